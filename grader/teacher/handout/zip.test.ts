import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { unzipSync } from 'fflate';
import { expect, test } from 'vitest';
import { type Entry, fromBuffer } from 'yauzl';
import { courseOf } from '#dev/tiny-course';
import { writeZip, zipOf } from './zip.ts';

test('an archive has exactly the files that it was given', async () => {
  const files = fc.dictionary(fc.constantFrom('a', 'b/c.ts', 'Zoë/张.txt', '..d'), fc.uint8Array({ maxLength: 500 }));
  await fc.assert(
    fc.asyncProperty(files, async (given) => {
      const zip = await zipOf(Object.entries(given).map(([path, bytes]) => [path, async () => Buffer.from(bytes)]));
      expect(unzipSync(new Uint8Array(zip))).toEqual(given);
    }),
  );
});

test.each([
  ['#!/bin/sh', 0o100755],
  ['text', 0o100644],
])('only a script is executable: %s', async (content, mode) => {
  const zip = await zipOf([['file', content]]);
  const entry = await new Promise<Entry>((resolve) => fromBuffer(zip, (_, opened) => opened.on('entry', resolve)));
  expect(entry.externalFileAttributes >>> 16).toBe(mode);
});

test('a path must stay inside the archive', async () => {
  await expect(zipOf([['../notes.txt', '']])).rejects.toThrow('outside the archive');
});

test('an archive has no date, and a failed write keeps the old one', async () => {
  const folder = courseOf({});
  const path = join(folder, 'a.zip');
  await writeZip(path, [['old', '']]);
  await expect(
    writeZip(path, [
      ['new', ''],
      ['/outside', ''],
    ]),
  ).rejects.toThrow('a.zip');
  const entry = await new Promise<Entry>((resolve) =>
    fromBuffer(readFileSync(path), (_, opened) => opened.on('entry', resolve)),
  );
  expect([readdirSync(folder), entry.fileName, entry.getLastModDate().getFullYear()]).toEqual([['a.zip'], 'old', 2000]);
});
