/** The contents of the file system, rebuilt from its outputs. */
import type { FileChange, FileRecord, Pair } from '../../messages.ts';

export type Files = { name: string; records: FileRecord[]; isImmutable: boolean }[];

export const isChange = (output: { readonly type: string }): output is FileChange => 'file' in output;

/** A wrong program may write another part's kind of record, which then becomes a key that no job has. */
export const pairsIn = (records: readonly FileRecord[]): Pair[] =>
  records.map((it) => (Array.isArray(it) ? it : [JSON.stringify(it), '']));

/** Changes `files` in place, and keeps them sorted. */
export function applyChange(files: Files, change: FileChange): void {
  const take = (name: string) => {
    const index = files.findIndex((it) => it.name === name);
    return index < 0 ? undefined : files.splice(index, 1)[0];
  };
  const file = take(change.file) ?? { name: change.file, records: [], isImmutable: change.type === 'created' };
  if (change.type === 'removed') return;
  if (change.type === 'renamed') {
    take(change.to);
    file.name = change.to;
  } else file.records.push(...change.records);
  const next = files.findIndex(({ name }) => name > file.name);
  files.splice(next < 0 ? files.length : next, 0, file);
}
