/** Reads the records that had no version: one gzipped JSON file each in .kept/, next to the files of the cache. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { remove } from '../../../student/hand-in/files.ts';
import { setAside } from './durable.ts';
import type { Records } from './records.ts';
import { historiesIn, isHistoryName, KEPT, namesIn } from './traces.ts';

const SUFFIX = '.json.gz';

const oldNamesIn = (folder: string): string[] =>
  namesIn(join(folder, KEPT)).flatMap((name) => (name.endsWith(SUFFIX) ? name.slice(0, -SUFFIX.length) : []));

const isCache = (name: string): boolean => /^[\da-f]{32,}$/.test(name);
const fileOf = (folder: string, name: string): string => join(folder, KEPT, name + SUFFIX);
const ledgerNameOf = (file: string): string =>
  `record-${createHash('sha256').update(JSON.stringify(file)).digest('hex').slice(0, 32)}`;

/** The intact records, and a sentence for each of the others. Undefined if the folder has none of this kind. */
export function readOldRecords(folder: string): { records: Records; problems: string[] } | undefined {
  const names = oldNamesIn(folder).filter((name) => !isCache(name));
  if (names.length === 0) return undefined;
  const problems: string[] = [];
  /** `isExpected`: something that was written after it is there. */
  const read = (name: string, isExpected = false) => {
    if (!isExpected && !names.includes(name)) return undefined;
    try {
      return JSON.parse(gunzipSync(readFileSync(fileOf(folder, name))).toString()); // gzip has a checksum
    } catch {
      problems.push(`${fileOf(folder, name)} is ${names.includes(name) ? 'damaged' : 'missing'}.`);
      return undefined;
    }
  };

  const written = Object.assign({}, ...names.filter((name) => name.startsWith('written-')).map((name) => read(name)));
  const histories = [...Object.keys(written).filter(isHistoryName), ...historiesIn(folder)];
  const ledgers = [...new Set(['history.csv', 'gradebook-history.csv', ...histories])].flatMap((file) => {
    const ledger = read(ledgerNameOf(file), histories.includes(file));
    return ledger === undefined ? [] : [[file, ledger]];
  });
  const name = read('quiz', 'key.html' in written);
  const codes = read('codes', 'key.html' in written) ?? [];
  const records: Records = {
    ledgers: Object.fromEntries(ledgers),
    grading: read('history', histories.includes('history.csv')),
    work: read('work', 'uploads.csv' in written),
    exports: read('exports', 'moodle-all.csv' in written || 'canvas-all.csv' in written),
    extensions: read('extensions'),
    quiz: name && { name, codes },
    written,
  };
  return { records, problems };
}

/** Once the new records are durable, moves the old ones to where they cannot be taken for current ones. */
export function retireOldRecords(folder: string): void {
  for (const name of oldNamesIn(folder)) {
    if (!isCache(name)) setAside(join(folder, KEPT, 'old-format'), name + SUFFIX, readFileSync(fileOf(folder, name)));
    remove(fileOf(folder, name));
  }
}
