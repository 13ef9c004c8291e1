/** Defines the `lectures` and `show` commands. */
import { type Command, Option } from 'commander';
import { didYouMean } from '../../engine/base/nearest.ts';
import { type Commands, day, outputFile, portNumber, siteUrl } from '../flags.ts';
import type { EditionFlags } from './lectures.ts';
import type { ShowArguments } from './show.ts';

const withEdition = (command: Command, readers: EditionFlags['edition']): Command =>
  command
    .addOption(
      new Option('--edition <readers>', "the instructors' edition includes all answers and unreleased chapters")
        .choices(['students', 'instructors'])
        .default(readers),
    )
    .option('--date <day>', "the students' edition as of this day (default: today)", day)
    .addOption(
      new Option('--editor <tests>', "which tests the labs' pages grade with, or none to publish only their lessons")
        .choices(['all-tests', 'public-tests', 'none'])
        .default('all-tests'),
    );

export function lectureCommands({ add, context, end }: Commands): void {
  const lectures = add('lectures', 'serve, build or check the lecture notes');
  const show = add('show', 'find the shortest correct run in which something happens');
  const commands = () => import('./lectures.ts');
  withEdition(lectures.command('serve', { isDefault: true }), 'instructors')
    .allowExcessArguments()
    .hook('preAction', ({ args: [word] }) => {
      if (word === undefined) return;
      const names = lectures.commands.map((it) => it.name());
      lectures.error(
        `There is no command "lectures ${word}".${didYouMean(word, names)} Available commands: ${names.join(', ')}.`,
      );
    })
    .description('serve the notes locally with live reload (the default)')
    .option('--port <n>', 'the port', portNumber, 4300)
    .action(async (flags: EditionFlags & { port: number }) =>
      end(await (await commands()).serveLectures(flags, context)),
    );
  withEdition(lectures.command('build'), 'students')
    .description('write a static site')
    .option('--out <folder>', 'where to write it (default: .lockstep/site, or .lockstep/site-for-instructors)')
    .option('--url <address>', 'where you will publish it, so that previews of its links have an image', siteUrl)
    .action(async (flags: EditionFlags & { out: string }) =>
      end(await (await commands()).buildLectures(flags, context)),
    );
  lectures
    .command('check')
    .description('check the notes for problems without writing anything')
    .argument('[chapter]', 'only this chapter')
    .action(async (chapter: string | undefined) => end(await (await commands()).checkLectures(chapter, context)));
  lectures
    .command('run')
    .description('list the events in a figure, showing the text that its marks are matched against')
    .argument('<chapter>', 'a number such as 05, or part of a name')
    .argument('<figure>', "its export in the chapter's figures.ts")
    .action(async (chapter: string, name: string) => end(await (await commands()).listRun(chapter, name, context)));

  show
    .argument('<lab>', 'a number such as 01, or part of a name')
    .requiredOption(
      '--until <rule-or-state>',
      'the id of a rule, or fields of a status or an output: "role=leader,term=2" or s2:role=leader',
    )
    .option('--test <id>', 'search only the world of this test')
    .addOption(new Option('--format <format>', 'default: text, or svg if --out ends in .svg').choices(['text', 'svg']))
    .option('--out <file>', 'write the run to this file', outputFile)
    .action(async (lab: string, flags: Omit<ShowArguments, 'lab'>) => {
      const { show } = await import('./show.ts');
      end(await show({ ...flags, lab }, context));
    });
}
