/** Defines the commands that exist only in the student copy. */
import type { Platform } from '../student/hand-in/hosted.ts';
import { type Commands, labHelp, platform } from './flags.ts';

export function studentCommands({ add, context, end }: Commands): void {
  add('update', 'update to a new version of the course, keeping your work')
    .argument('[version]', 'the zip archive or the folder from your teacher')
    .option('--undo', 'undo the last update')
    .action(async (source: string | undefined, { undo }: { undo?: boolean }) => {
      const { update } = await import('./commands/update.ts');
      end(await update({ source, undo }, context));
    });
  add('lectures', 'open the lecture notes in your browser').action(async () => {
    const { openLectures } = await import('./commands/open-lectures.ts');
    end(await openLectures(context));
  });
  add('autograde', 'grade one submission on a platform, for its autograder', { hidden: true })
    .argument('<lab>', labHelp)
    .addArgument(platform())
    .argument('<folder>', "the platform's folder")
    .action(async (lab: string, platform: Platform, folder: string) => {
      const { autograde } = await import('./commands/autograde.ts');
      end(await autograde({ lab, platform, folder }, context));
    });
}
