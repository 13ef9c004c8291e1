/** `this.disk`: what a program sees of its disks. Frozen closures, as in `storage-view.ts`. */
import type { Disk as DiskMembers, PageRead } from '#contract';
import type { Copy } from '../trace/events.ts';
import type { Disk } from './disk.ts';
import { describeRefused, type NodeActions } from './node-actions.ts';

export function diskFor(actions: NodeActions, disk: Disk | undefined): DiskMembers {
  if (disk === undefined)
    return actions.nodeError(
      'refused',
      `${actions.node.id} has no disk: only this.storage is available in this world.`,
    );
  const check = (what: string, copy: unknown, page: unknown): void => {
    if (copy !== 0 && copy !== 1)
      actions.nodeError('refused', `disk.${what}(copy, page) takes copy 0 or 1, not ${describeRefused(copy)}.`);
    if (typeof page !== 'number' || !Number.isSafeInteger(page) || page < 0 || page >= disk.pairs)
      actions.nodeError(
        'refused',
        `disk.${what}(copy, page) takes a page from 0 to ${disk.pairs - 1}, not ${describeRefused(page)}.`,
      );
  };
  return Object.freeze({
    pairs: disk.pairs,
    put: Object.freeze((copy: Copy, page: number, data: unknown): void => {
      check('put', copy, page);
      actions.put(disk, copy, page, actions.json('disk.put', data));
    }),
    get: Object.freeze((copy: Copy, page: number): PageRead => {
      check('get', copy, page);
      return actions.get(disk, copy, page);
    }),
  });
}
