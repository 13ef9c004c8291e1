/**
 * The `lockstep` command, from the command line to an exit code. `commands/` has one file per command, which takes its
 * arguments as data; this file parses them from the command line. To add a command, write such a file and add a method
 * here that loads it.
 */
import { Command, type CommandOptions, Option } from 'commander';
import { kitVersion } from '../grading/loader/kit.ts';
import { clusterCommands } from './cluster-commands.ts';
import type { DebugArguments } from './commands/debug.ts';
import type { EtcdArguments } from './commands/etcd.ts';
import type { HintArguments } from './commands/hint.ts';
import type { ReplayArguments } from './commands/replay.ts';
import type { Context } from './context.ts';
import { type ExitCode, exit } from './exit.ts';
import { explain } from './explain.ts';
import {
  type Commands,
  eventNumber,
  type GradeFlags,
  officialKeyFromFlags,
  outputFile,
  partLetter,
  portNumber,
  positive,
  seedNumber,
  sourceFromFlags,
  withProgram,
} from './flags.ts';
import { playCommand } from './play-command.ts';
import { studentCommands } from './student-commands.ts';

const teachersHeading = 'For teachers:';
const optionalLabHelp = 'a number such as 01, or part of a name (default: your current lab)';

export async function main(argv: readonly string[], context: Context): Promise<ExitCode> {
  const line = await commandLineOf(context);
  try {
    return await line.run(argv);
  } catch (error) {
    return explain(error, context, line.isForTeachers(argv[0]));
  }
}

/** All commands with their options, for the command reference. */
export const commandsOf = async (context: Context): Promise<readonly Command[]> =>
  (await commandLineOf(context)).program.commands;

async function commandLineOf(context: Context): Promise<CommandLine> {
  if (context.isStudentCopy) return new CommandLine(context);
  const { teacherCommands } = await import('./teacher/teacher-commands.ts');
  return new CommandLine(context, teacherCommands);
}

const commandNamed = (name: string | undefined, parent: Command | undefined): Command | undefined =>
  parent?.commands.find((it) => it.name() === name);

class CommandLine {
  private code: ExitCode = exit.ok;
  private readonly context: Context;
  readonly program = new Command('lockstep');

  constructor(context: Context, teacherCommands?: (program: Command, commands: Commands) => void) {
    this.context = context;
    const { terminal } = context;
    this.program
      .description('Labs in distributed systems, graded by deterministic fault injection.')
      .version(kitVersion(), '--version', "show Lockstep's version")
      .exitOverride()
      .configureOutput({
        writeOut: (text) => terminal.out(text),
        writeErr: (text) => terminal.err(text),
        outputError: (text, write) => write(text.replace(/^error: (.)/, (_, first: string) => first.toUpperCase())),
        getOutHelpWidth: () => terminal.width,
        getErrHelpWidth: () => terminal.width,
        getOutHasColors: () => terminal.color,
        getErrHasColors: () => terminal.color,
      })
      // Printing "[options]" after each name would leave too few of the 80 columns for the descriptions.
      .configureHelp({
        subcommandTerm: (command) => `${command.name()} ${command.usage()}`.replace(/ \[options\]/, '').trim(),
      })
      .helpCommand('help [command]', 'show what a command does and its options')
      .helpOption('-h, --help', 'show this help')
      .addHelpText(
        'after',
        '\nStart with `npx lockstep list`, then `npx lockstep watch 00`.\nExit codes: ' +
          '0 full points, 1 points missing, 2 usage error, 3 mistake in the course, 4 not established.',
      );
    this.list();
    this.start();
    this.grade();
    this.watch();
    this.replay();
    this.debug();
    this.hint();
    this.reset();
    const commands: Commands = {
      add: (name, description, options) => this.command(name, description, options),
      context,
      end: (code) => {
        this.code = code;
      },
    };
    playCommand(commands);
    clusterCommands(commands);
    this.etcd();
    this.doctor();
    if (teacherCommands === undefined) studentCommands(commands);
    else {
      this.program.commandsGroup(teachersHeading);
      teacherCommands(this.program, commands);
    }
  }

  async run(argv: readonly string[]): Promise<ExitCode> {
    const [first, name, subcommand] = argv;
    // Commander's `help` reads only one word.
    const nested = first === 'help' ? commandNamed(subcommand, commandNamed(name, this.program)) : undefined;
    if (argv.length === 0) this.program.outputHelp();
    else if (nested !== undefined) nested.outputHelp();
    else await this.program.parseAsync([...argv], { from: 'user' });
    return this.code;
  }

  isForTeachers(name: string | undefined): boolean {
    return commandNamed(name, this.program)?.helpGroup() === teachersHeading;
  }

  private command(usage: string, description: string, options?: CommandOptions): Command {
    const command = this.program.command(usage, options).description(description);
    const name = usage.split(' ')[0] ?? usage;
    return command
      .showHelpAfterError(`To see its options: npx lockstep help ${name}`)
      .configureHelp({ showGlobalOptions: false });
  }

  private list() {
    this.command('list', 'list the labs with their parts and points, and your progress').action(async () => {
      const { list } = await import('./commands/list.ts');
      this.code = await list(this.context);
    });
  }

  private start() {
    this.command('start', 'start a lab, copying your code from the lab that it continues')
      .argument('[lab]', 'a number such as 01, or part of a name (default: only show your current lab)')
      .addOption(new Option('--from <whose>', 'whose code to start from').choices(['own', 'reference']).default('own'))
      .action(async (lab: string | undefined, { from }: { from: 'own' | 'reference' }) => {
        const { startLab } = await import('./commands/start.ts');
        this.code = await startLab({ lab, from }, this.context);
      });
  }

  private grade() {
    withProgram(
      this.command('grade', 'grade a lab and show what fails, and why').argument(
        '[lab]',
        `${optionalLabHelp}, or "all" for one line per lab`,
      ),
    )
      .option(
        '--full',
        'run all seeds and schedules, as when your points are calculated (implied by --path and --official)',
      )
      .option('--show <id>', 'show this failure instead of the most important one, or a run of this test')
      .option('--verbose', 'list every rule and test; draw every field, and all of a run that passes')
      .option('--part <letter>', 'only this part', partLetter)
      .option('--test <id>', 'only this test; if it passes, show one of its runs')
      .option('--seed <n>', 'only this seed, in every storm, sweep and statistical test', seedNumber)
      .addOption(
        new Option('--seeds <n>', 'override the number of seeds per storm').argParser(positive).conflicts('seed'),
      )
      .option('--states <n>', 'at most this many states per model check', positive)
      .option('--runs <n>', 'at most this many runs per sweep or statistical test', positive)
      .addOption(
        new Option(
          '--format <format>',
          'the report format; json and html explain the first three failures, and problems is for editors',
        )
          .choices(['text', 'json', 'html', 'junit', 'problems'])
          .default('text'),
      )
      .option('--out <file>', 'also write the report to this file', outputFile)
      .option('--official', "use the class's secret seeds, which the report reveals")
      .option('--key <key>', 'the course key (default: the LOCKSTEP_KEY environment variable, or the file .course-key)')
      .option('--student <id>', "use this id's seeds instead of the class's")
      .action(async (lab: string | undefined, flags: GradeFlags) => {
        const args = {
          ...flags,
          lab,
          source: sourceFromFlags(flags),
          official: await officialKeyFromFlags(flags, this.context),
        };
        if (lab === 'all') {
          const { gradeAll } = await import('./commands/grade-all.ts');
          this.code = await gradeAll(args, this.context);
        } else {
          const { grade } = await import('./commands/grade.ts');
          this.code = await grade(args, this.context);
        }
      });
  }

  private watch() {
    this.command('watch', 'regrade a lab every time you save')
      .argument('[lab]', optionalLabHelp)
      .option('--part <letter>', 'only this part', partLetter)
      .option('--plain', 'print sentences instead of drawing a screen (for screen readers)')
      .action(async (lab: string | undefined, flags: { part?: string; plain?: boolean }) => {
        const { watchLab } = await import('./commands/watch.ts');
        this.code = await watchLab({ lab, ...flags }, this.context);
      });
  }

  private replay() {
    this.command('replay', 'replay a saved run')
      .argument('<file>', 'a file in .lockstep/')
      .option('--live', 'run the current program on the same schedule')
      .option('--full', 'also list every event of the run, one per line')
      .addOption(new Option('--format <format>', 'text or json').choices(['text', 'json']).default('text'))
      .addOption(new Option('--open', 'step through the run in your browser').conflicts(['format', 'full']))
      .action(async (file: string, flags: Omit<ReplayArguments, 'file'>) => {
        const { replay } = await import('./commands/replay.ts');
        this.code = await replay({ ...flags, file }, this.context);
      });
  }

  private debug() {
    withProgram(
      this.command('debug', 'run the current counterexample once, under a debugger').argument(
        '[lab]',
        `${optionalLabHelp}, or a file in .lockstep/`,
      ),
      'debug',
      { hidesPath: true },
    )
      .option('--event <n>', 'stop at this event, from the # column of the diagram (default: last)', eventNumber)
      .option('--show <id>', 'use this failure instead of the most important one')
      .option('--part <letter>', 'only this part', partLetter)
      .option('--test <id>', 'a run of this test, even if it passes')
      .option('--seed <n>', 'the run with this seed', seedNumber)
      .option('--port <n>', 'wait for the debugger on this port (default: 9229)', portNumber)
      .action(async (lab: string | undefined, flags: GradeFlags & Pick<DebugArguments, 'event' | 'port'>) => {
        const { debug } = await import('./commands/debug.ts');
        this.code = await debug({ ...flags, lab, source: sourceFromFlags(flags) }, this.context);
      });
  }

  private hint() {
    this.command('hint', 'show the next hint')
      .argument('[lab]', optionalLabHelp)
      .argument('[about]', 'a step (A1, A2, …), a part (A, B, …) or a rule')
      .option('--level <n>', 'show the nth hint; later hints reveal more', positive)
      .option('--all', 'show all hints for the step, part or rule')
      .addOption(new Option('--where').hideHelp())
      .action(
        async (first: string | undefined, second: string | undefined, flags: Omit<HintArguments, 'lab' | 'about'>) => {
          const isPart = second === undefined && /^[a-z]\d?$/i.test(first ?? ''); // `hint B`, `hint B2`
          const lab = isPart ? undefined : first;
          const about = isPart ? first : second;
          const { hint } = await import('./commands/hint.ts');
          this.code = await hint({ lab, about, ...flags }, this.context);
        },
      );
  }

  private reset() {
    this.command('reset', 'restore the skeleton, after backing up your work')
      .argument('[lab]', optionalLabHelp)
      .option('--file <name>', 'only this file')
      .option('--yes', 'do not ask for confirmation')
      .action(async (lab: string | undefined, flags: { file?: string; yes?: boolean }) => {
        const { reset } = await import('./commands/reset.ts');
        this.code = await reset({ lab, ...flags }, this.context);
      });
  }

  private etcd() {
    this.command('etcd', 'run your Raft server alongside etcd (needs Go)')
      .addOption(
        new Option('--plays <servers>', 'which servers etcd replaces').choices(['one', 'others', 'all']).default('one'),
      )
      .option('--solution', 'run the reference solution instead of your server')
      .option('--part <letter>', 'only this part', partLetter)
      .option('--seeds <n>', 'seeds per storm', positive, 20)
      .action(async (flags: EtcdArguments) => {
        const { etcd } = await import('./commands/etcd.ts');
        this.code = await etcd(flags, this.context);
      });
  }

  private doctor() {
    this.command('doctor', 'check whether Lockstep works on this machine').action(async () => {
      const { doctor } = await import('./commands/doctor.ts');
      this.code = await doctor(this.context);
    });
  }
}
