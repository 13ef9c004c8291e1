/** The command lines of `lectures` and `show`. */
import { type Command, Option } from 'commander';
import { didYouMean } from '../course/nearest.ts';
import type { EditionFlags } from './commands/lectures.ts';
import type { ShowArguments } from './commands/show.ts';
import { type Commands, day, portNumber } from './flags.ts';

const withEdition = (command: Command, readers: EditionFlags['edition']): Command =>
  command
    .addOption(
      new Option('--edition <readers>', 'instructors get all answers, and chapters before their release')
        .choices(['students', 'instructors'])
        .default(readers),
    )
    .option('--date <day>', "the students' edition as of this day (default: today)", day);

export function lectureCommands({ add, context, end }: Commands): void {
  const lectures = add('lectures', 'serve, build or check the lecture notes');
  const show = add('show', 'find the shortest right run in which something happens');
  const commands = () => import('./commands/lectures.ts');
  withEdition(lectures.command('serve', { isDefault: true }), 'instructors')
    .allowExcessArguments()
    .hook('preAction', ({ args: [word] }) => {
      if (word === undefined) return;
      const names = lectures.commands.map((it) => it.name());
      lectures.error(
        `There is no command "lectures ${word}".${didYouMean(word, names)} There are: ${names.join(', ')}.`,
      );
    })
    .description('serve the notes on this machine, and show each change at once (the default)')
    .option('--port <n>', 'the port', portNumber, 4300)
    .action(async (flags: EditionFlags & { port: number }) =>
      end(await (await commands()).serveLectures(flags, context)),
    );
  withEdition(lectures.command('build'), 'students')
    .description('write a static site')
    .option('--out <folder>', 'where to (default: .lockstep/site, or .lockstep/site-for-instructors)')
    .action(async (flags: EditionFlags & { out: string }) =>
      end(await (await commands()).buildLectures(flags, context)),
    );
  lectures
    .command('check')
    .description('look for faults in the notes, and write nothing')
    .argument('[chapter]', 'only this chapter')
    .action(async (chapter: string | undefined) => end(await (await commands()).checkLectures(chapter, context)));
  lectures
    .command('run')
    .description('list the events of a figure, in the words that its marks match')
    .argument('<chapter>', '05, or a part of its name')
    .argument('<figure>', "its export in the chapter's figures.ts")
    .action(async (chapter: string, name: string) => end(await (await commands()).listRun(chapter, name, context)));

  show
    .argument('<lab>', '01, or a part of its name')
    .requiredOption(
      '--until <rule-or-state>',
      'the id of a rule, or fields of a status or an output: role=leader,term=2 or s2:role=leader',
    )
    .option('--test <id>', 'only in the world of this test')
    .addOption(new Option('--format <format>', 'default: text, or svg if --out ends so').choices(['text', 'svg']))
    .option('--out <file>', 'write the run to this file')
    .action(async (lab: string, flags: Omit<ShowArguments, 'lab'>) =>
      end(await (await import('./commands/show.ts')).show({ ...flags, lab }, context)),
    );
}
