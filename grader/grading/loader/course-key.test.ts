import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { failingEveryWrite, losingPowerAtEveryWrite } from '#dev/failing-writes';
import { courseOf } from '#dev/tiny-course';
import { KEY_FILE, makeCourseKey, readCourseKey } from './course-key.ts';

const good = '9f2c41d7-83be-4a60-b5e1-07c9d2f8a634';
const withFile = (text: string | Uint8Array) => courseOf({ [KEY_FILE]: text });

test('whichever write fails, no part of a key is left, and the next attempt makes one', async () => {
  for await (const { root, where } of failingEveryWrite(() => courseOf({}), makeCourseKey)) {
    expect(readdirSync(root), where).not.toContain(KEY_FILE);
    expect(makeCourseKey(root), where).toBe(readCourseKey(root, {}));
    expect(readdirSync(root), where).toEqual([KEY_FILE]);
  }
});

test('a power failure leaves the whole key, or none if it has not been used yet', async () => {
  const root = courseOf({});
  let key: string | undefined;
  const make = () => {
    key = makeCourseKey(root);
  };
  for await (const { where, isFinished } of losingPowerAtEveryWrite(root, make))
    expect(isFinished ? [key] : [key, undefined], where).toContain(readCourseKey(root, {}));
});

test.each(['', ' \r\n'])('the blank key %j counts as none', (blank) => {
  const root = withFile(blank);
  expect(readCourseKey(root, { LOCKSTEP_KEY: blank })).toBeUndefined();
  expect(makeCourseKey(root)).toBe(readCourseKey(root, { LOCKSTEP_KEY: blank }));
  if (process.platform !== 'win32') expect(statSync(join(root, KEY_FILE)).mode & 0o077).toBe(0);
});

test.each([
  ['a', 'shorter than 20'],
  ['distributed-sys2027', 'shorter than 20'],
  [`a${' '.repeat(30)}b`, 'shorter than 20'],
  ['x'.repeat(40), 'repetitions'],
  ['passwordPasswordpassword', 'repetitions'],
  ['12345678901234567890', 'sequences'],
  ['zyxwvutsrqponmlkjihgfedcba', 'sequences'],
  ['qwertyuiopasdfghjkl123', 'sequences'],
])('the weak key %j is refused, with the command that makes a good one', (key, why) => {
  const said = (source: string) => new RegExp(`in ${source} .*${why}.*node -p`);
  expect(() => readCourseKey(withFile(good), { LOCKSTEP_KEY: key })).toThrow(said('LOCKSTEP_KEY'));
  expect(() => readCourseKey(withFile(key), {})).toThrow(said(KEY_FILE));
});

test.each([good, 'correct horse battery staple', '30571946820473915268'])('%j is accepted', (key) => {
  expect(readCourseKey(withFile(`\ufeff${key}\r\n`), {})).toBe(key);
});

test('a key that cannot be used is refused when it is read, so it claims no folder of results', () => {
  expect(() => readCourseKey(withFile(Buffer.from(good, 'utf16le')), {})).toThrow('one line of UTF-8');
  expect(() => readCourseKey(courseOf({ [`${KEY_FILE}/a`]: '' }), {})).toThrow('cannot be read: it is a folder');
});
