import { readdirSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { contentsOf } from '#dev/commands';
import { courseOf } from '#dev/tiny-course';
import { digestAt, writeSteps } from './write-steps.mjs';

const stepOf = (root: string, path: string, text: string | null) => ({
  path,
  before: digestAt(join(root, path)),
  after: text === null ? null : btoa(text),
});

test.each<[Record<string, string>, string | null, Record<string, string>]>([
  [{ a: 'old' }, 'new', { a: 'new' }],
  [{}, 'new', { a: 'new' }],
  [{ a: 'edited' }, 'new', { a: 'edited', 'a.new': 'new' }],
  [{ a: 'old' }, null, {}],
  [{ a: 'edited' }, null, { a: 'edited' }],
  [{ 'a/mine': '' }, null, { 'a/mine': '' }],
])('in %j, a step from "old" to %j leaves %j, however often it runs', (files, text, expected) => {
  const step = stepOf(courseOf({ a: 'old' }), 'a', text);
  const root = courseOf(files);
  const beside = 'a.new' in expected ? ['a.new'] : [];
  expect([writeSteps(root, [step]), writeSteps(root, [step]), contentsOf(root)]).toEqual([beside, beside, expected]);
});

test('folders are created and removed as needed, and an error names its step', () => {
  const root = courseOf({ 'a/b/c/old': '', 'a/mine': '' });
  const removals = ['a/b/c/old', 'gone/old', 'a/mine/old'].map((path) => stepOf(root, path, null));
  writeSteps(root, [...removals, stepOf(root, 'a/x/y/new', '')]);
  expect(readdirSync(join(root, 'a')).sort()).toEqual(['mine', 'x']);
  expect(() => writeSteps(root, [stepOf(root, 'a/mine/z', '')])).toThrow(expect.objectContaining({ path: 'a/mine/z' }));
});

test.skipIf(process.platform === 'win32')('links are followed, and only scripts are executable', () => {
  const root = courseOf({ script: 'old' });
  symlinkSync('script', join(root, 'link'));
  writeSteps(root, [stepOf(root, 'link', '#!/bin/sh'), stepOf(root, 'text', '# Title')]);
  expect(['script', 'text'].map((name) => statSync(join(root, name)).mode & 0o100)).toEqual([0o100, 0]);
});
