/** Defines the commands that exist only in the student copy. */
import type { Platform } from '../student/hand-in/hosted.ts';
import { type Commands, labHelp, platform } from './flags.ts';

export function studentCommands({ add, context, end }: Commands): void {
  add('update', 'update to a new version of the course, keeping your work')
    .argument('[version]', 'the zip archive or the folder from your teacher')
    .option('--undo', 'undo the last update')
    .action(async (source: string | undefined, { undo }: { undo?: boolean }) =>
      end(await (await import('./commands/update.ts')).update({ source, undo }, context)),
    );
  add('lectures', 'open the lecture notes in your browser').action(async () =>
    end(await (await import('./commands/open-lectures.ts')).openLectures(context)),
  );
  add('autograde', 'grade one submission on a platform, for its autograder', { hidden: true })
    .argument('<lab>', labHelp)
    .addArgument(platform())
    .argument('<folder>', "the platform's folder")
    .action(async (lab: string, platform: Platform, folder: string) =>
      end(await (await import('./commands/autograde.ts')).autograde({ lab, platform, folder }, context)),
    );
}
