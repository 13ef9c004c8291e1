/** What the page tells a student when their files have changed without an edit, or could not. */
import type { Obstacle } from '../../grading/work/carry-plan.ts';

/** `earlier`, here and below: the id of the lab that this one continues. */
export const labName = (earlier: string): string => `lab ${earlier.slice(0, 2)}`;

export const carryOverLabel = (earlier: string): string => `Carry over your code from ${labName(earlier)}`;

export const carriedNotice = (earlier: string): string => `This lab starts from your code for ${labName(earlier)}.`;

export const nothingToCarryNotice = (earlier: string): string =>
  `This browser has none of your code for ${labName(earlier)}. If you have a zip, open it on that lab's page first.`;

export function obstacleNotice(obstacle: Obstacle, earlier: string): string {
  const { name } = obstacle;
  const lab = labName(earlier);
  const start = `Your code for ${lab} was not carried over`;
  const choose = `choose "${carryOverLabel(earlier)}" in the Files menu`;
  switch (obstacle.kind) {
    case 'missing':
      return `${start}, because it has no ${name}. Open the page for ${lab}, and then ${choose} here.`;
    case 'unreadable':
      return `${start}. ${name}: ${obstacle.problem.text}. ${obstacle.problem.fix}`;
    case 'reserved':
      return (
        `${start}, because this lab comes with a file called ${name}. In ${lab}, move the code in your ${name} to a ` +
        `file with another name, and update your imports. Then ${choose} here.`
      );
    case 'edited':
    case 'differs':
      return (
        `Your latest code for ${lab} was not carried over, because ${name} is different in this lab. ` +
        `To replace the files here and keep a backup, ${choose}.`
      );
    default:
      return obstacle satisfies never;
  }
}

export const mergedNotice = (name: string): string =>
  `Your teacher has changed the skeleton of ${name}. The changes were merged into your file.`;

export const conflictNotice = (name: string): string =>
  `Your teacher has changed a part of ${name} that you also edited, so your file was left as it is. ` +
  'To see the new skeleton, reset the file: your version will be kept as a backup.';

const labList = (labs: readonly string[]): string => new Intl.ListFormat('en-GB').format(labs.map(labName));

export const backedUpNotice = (file: string, labs: readonly string[]): string =>
  `${file} has your code and progress for ${labList(labs)}. ` +
  'To get them back, choose "Restore all labs" in the Files menu of any lab.';

/** Ids of labs. */
export function restoredNotice(restored: readonly string[], skipped: readonly string[]): string {
  const done = `Restored ${labList(restored)}. Any code that this replaced is still available in its lab's Files menu.`;
  const failed =
    `This browser's storage is full or switched off, so ${labList(skipped)} could not be restored. ` +
    'Keep the file. To work on a lab that was skipped, go to its page and choose "Restore all labs" there.';
  return [...(restored.length > 0 ? [done] : []), ...(skipped.length > 0 ? [failed] : [])].join(' ');
}

export const OUTDATED_NOTICE = 'Your teacher has changed this lab since you opened this tab. Reload the page.';

export const RESTORE_NOTICE = 'If this replaced any of your work, you can restore it from the Files menu.';
