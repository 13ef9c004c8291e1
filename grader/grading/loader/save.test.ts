import { execFileSync } from 'node:child_process';
import {
  closeSync,
  constants,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { save } from './save.ts';

let folder = '';
const at = (name: string) => join(folder, name);
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lockstep-save-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

test('a file is replaced, and nothing is left next to it', () => {
  writeFileSync(at('report'), 'old');
  expect(save(at('report'), 'new')).toEqual({ kind: 'saved' });
  expect(readFileSync(at('report'), 'utf8')).toBe('new');
  expect(readdirSync(folder)).toEqual(['report']);
});

test('a folder is refused', () => {
  mkdirSync(at('report'));
  expect(save(at('report'), 'new')).toEqual({ kind: 'refused', why: 'it is a folder' });
});

describe.skipIf(process.platform === 'win32')('links, devices and pipes are not replaced', () => {
  test.each(['there', 'not there yet'])('a link to a file that is %s', (which) => {
    mkdirSync(at('elsewhere'));
    if (which === 'there') writeFileSync(at('elsewhere/report'), 'old');
    symlinkSync('elsewhere/report', at('link'));
    expect(save(at('link'), 'new')).toEqual({ kind: 'saved' });
    expect(readFileSync(at('elsewhere/report'), 'utf8')).toBe('new');
    expect(lstatSync(at('link')).isSymbolicLink()).toBe(true);
    expect(readdirSync(at('elsewhere'))).toEqual(['report']);
  });

  // A pipe stands in for a device. If root ran broken code on a link to /dev/null, that would replace the device.
  test('a link to a special file', () => {
    execFileSync('mkfifo', [at('pipe')]);
    symlinkSync('pipe', at('link'));
    const reader = openSync(at('pipe'), constants.O_RDONLY | constants.O_NONBLOCK);
    expect(save(at('link'), 'new')).toEqual({ kind: 'saved' });
    closeSync(reader);
    expect([lstatSync(at('link')).isSymbolicLink(), lstatSync(at('pipe')).isFIFO()]).toEqual([true, true]);
  });

  test('a pipe: its reader gets the text', () => {
    execFileSync('mkfifo', [at('pipe')]);
    expect(save(at('pipe'), 'new')).toEqual({ kind: 'refused', why: 'nothing reads from it' });
    const reader = openSync(at('pipe'), constants.O_RDONLY | constants.O_NONBLOCK);
    expect(save(at('pipe'), 'new')).toEqual({ kind: 'saved' });
    const got = Buffer.alloc(10);
    expect(got.toString('utf8', 0, readSync(reader, got))).toBe('new');
    closeSync(reader);
    expect(lstatSync(at('pipe')).isFIFO()).toBe(true);
  });
});
