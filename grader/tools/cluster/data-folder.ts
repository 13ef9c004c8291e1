/** The folder that holds a cluster's write-ahead logs. It records whose it is, and only one launcher may use it. */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { NodeId } from '#contract';
import { describeFileError, isAlive, UsageError } from '#grading';
import { syncFolder } from './node/wal.ts';

const OWNER = 'owner.txt';
const LOCK = /^lock-(\d+)$/;

export const walOf = (folder: string, node: NodeId): string => join(folder, `${node}.wal`);

/**
 * Creates and locks the folder, and returns the function that unlocks it. `owner` describes the cluster in words. If
 * `isScratch`, the logs are deleted both now and when the folder is unlocked. Throws a UsageError.
 */
export function claimFolder(folder: string, owner: string, isScratch: boolean): () => void {
  const lock = join(folder, `lock-${process.pid}`);
  const clear = () => {
    for (const name of readdirSync(folder))
      if (/\.wal(\.new)?$/.test(name)) rmSync(join(folder, name), { force: true });
  };
  try {
    mkdirSync(folder, { recursive: true });
    // Each launcher first announces itself and then looks for others, so two can never both succeed.
    writeFileSync(lock, '');
    checkAlone(folder);
    if (isScratch) clear();
    else checkOwner(folder, owner);
  } catch (error) {
    if (existsSync(lock)) rmSync(lock);
    if (error instanceof UsageError) throw error;
    const why = (error as NodeJS.ErrnoException).code === 'EEXIST' ? 'it is a file' : describeFileError(error);
    throw new UsageError(`The data folder ${folder} cannot be used: ${why}. Choose another one with --data.`);
  }
  return () => {
    if (isScratch && existsSync(folder)) clear();
    rmSync(lock, { force: true });
  };
}

function checkAlone(folder: string): void {
  for (const name of readdirSync(folder)) {
    const pid = Number(LOCK.exec(name)?.[1] ?? process.pid);
    if (pid === process.pid) continue;
    if (isAlive(pid))
      throw new UsageError(
        `The data folder ${folder} is in use by process ${pid}. Stop that cluster, or choose another folder with ` +
          `--data. (If that process is not Lockstep, delete the file ${name} in the folder.)`,
      );
    rmSync(join(folder, name), { force: true });
  }
}

function checkOwner(folder: string, owner: string): void {
  const [file, draft] = [join(folder, OWNER), join(folder, `${OWNER}.new`)];
  if (existsSync(file)) {
    const found = readFileSync(file, 'utf8').trim();
    if (found === owner) return;
    throw new UsageError(
      `The data folder ${folder} belongs to another cluster: ${found}. This one is ${owner}. ` +
        'Choose another folder with --data, or delete this one to start over.',
    );
  }
  rmSync(draft, { force: true });
  if (readdirSync(folder).some((name) => !LOCK.test(name)))
    throw new UsageError(`The data folder ${folder} contains other files. Choose a new or empty folder with --data.`);
  writeFileSync(draft, `${owner}\n`, { flush: true });
  renameSync(draft, file);
  for (const each of [folder, dirname(folder)]) syncFolder(each);
}
