/** The folder that holds a cluster's write-ahead logs. One cluster owns it, and one launcher uses it at a time. */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { NodeId } from '#contract';
import { UsageError } from '../grading/course/errors.ts';
import { listFolder } from '../grading/loader/clutter.ts';
import { describeFileError, makeFolderDurably, renameDurably, syncFolder } from '../grading/loader/save.ts';
import { isAlive } from '../grading/sandbox/process/temp-folder.ts';
import { noMetadata, positionFileOf, Wal } from './node/wal.ts';

const OWNER = 'owner.txt';
const LOCK = /^lock-(\d+)$/;

export interface Claim {
  /** Whether the logs have just been created. */
  readonly isNew: boolean;
  /** What the logs record: the description, and a tag that no other folder has. */
  readonly owner: string;
  readonly unlock: () => void;
}

export const walOf = (folder: string, node: NodeId): string => join(folder, `${node}.wal`);

/**
 * Creates and locks the folder. `description` names the cluster and the program. A new folder gets an empty log
 * for each of `nodes`, so a log that is missing later has been lost. If `isScratch`, the folder always counts as new,
 * and the logs are deleted when it is unlocked. Throws a UsageError.
 */
export function claimFolder(folder: string, description: string, nodes: readonly NodeId[], isScratch = false): Claim {
  const lock = join(folder, `lock-${process.pid}`);
  const newOwner = `${description} (id ${randomBytes(4).toString('hex')})`;
  const createLogs = () => {
    for (const node of nodes) new Wal(walOf(folder, node), { node, owner: newOwner }, noMetadata, () => []).close();
  };
  let oldOwner: string | undefined;
  try {
    makeFolderDurably(dirname(folder));
    mkdirSync(folder, { recursive: true });
    // Each launcher first announces itself and then looks for others, so two can never both succeed.
    writeFileSync(lock, '');
    checkAlone(folder);
    oldOwner = isScratch ? undefined : ownerOf(folder, description);
    if (isScratch) createLogs();
    else if (oldOwner === undefined) initialise(folder, newOwner, createLogs);
  } catch (error) {
    if (existsSync(lock)) rmSync(lock);
    if (error instanceof UsageError) throw error;
    const why = (error as NodeJS.ErrnoException).code === 'EEXIST' ? 'it is a file' : describeFileError(error);
    throw new UsageError(`The data folder ${folder} cannot be used: ${why}. Choose another one with --data.`);
  }
  const unlock = () => {
    for (const log of isScratch ? nodes.map((node) => walOf(folder, node)) : []) {
      rmSync(log, { force: true });
      rmSync(dirname(positionFileOf(log)), { force: true, recursive: true });
    }
    rmSync(lock, { force: true });
  };
  return { isNew: oldOwner === undefined, owner: oldOwner ?? newOwner, unlock };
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

/** Undefined if the folder has none yet. Throws a UsageError if it does not fit the description. */
function ownerOf(folder: string, description: string): string | undefined {
  const file = join(folder, OWNER);
  if (!existsSync(file)) return undefined;
  const owner = readFileSync(file, 'utf8').trim();
  if (owner.replace(/ \(id \w+\)$/, '') === description) return owner;
  throw new UsageError(
    `The data folder ${folder} belongs to another cluster: ${owner}. This one is ${description}. ` +
      'Choose another folder with --data, or delete this one to start over.',
  );
}

function initialise(folder: string, owner: string, createLogs: () => void): void {
  const file = join(folder, OWNER);
  const draft = join(folder, `${OWNER}.new`);
  // A draft means that an earlier attempt was interrupted.
  const others = existsSync(draft) ? [] : listFolder(folder).filter((name) => !LOCK.test(name));
  if (others.some((name) => name.endsWith('.wal')))
    throw new UsageError(
      `The data folder ${folder} has logs, but no ${OWNER} that says whose they are. Put that file back, or choose ` +
        'another folder with --data.',
    );
  if (others.length > 0)
    throw new UsageError(`The data folder ${folder} contains other files. Choose a new or empty folder with --data.`);
  syncFolder(dirname(folder));
  writeFileSync(draft, `${owner}\n`);
  syncFolder(folder); // logs that survive a power failure without the draft would be refused
  createLogs();
  renameDurably(draft, file);
}
