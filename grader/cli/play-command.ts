/** Defines the `play` command. */
import { Option } from 'commander';
import type { PlayArguments } from './commands/play.ts';
import {
  type Commands,
  outputFile,
  type ProgramFlags,
  partLetter,
  portNumber,
  sourceFromFlags,
  withProgram,
} from './flags.ts';

export function playCommand({ add, context, end }: Commands): void {
  withProgram(add('play', "open the lab's page: watch your program run, and inject faults by hand"), 'run')
    .argument('[lab]', 'a number such as 06, part of a name, or a .lockstep file (default: your current lab)')
    .option('--part <letter>', 'start with a world for this part', partLetter)
    .addOption(new Option('--challenge <id>', 'play this challenge instead, on a page of its own').conflicts('part'))
    .addOption(new Option('--faults', 'watch your program run under random faults').conflicts('challenge'))
    .option('--port <n>', 'the port to serve the page on (default: a free one)', portNumber)
    .option('--no-open', 'print the address, but do not open a browser')
    .addOption(
      new Option('--out <file>', 'write one self-contained page instead of serving it')
        .argParser(outputFile)
        .conflicts('port'),
    )
    .action(async (what: string | undefined, flags: ProgramFlags & Omit<PlayArguments, 'what' | 'source'>) => {
      const { play } = await import('./commands/play.ts');
      const source = sourceFromFlags(flags);
      end(await play({ ...flags, what, source: source.kind === 'handed-in' ? undefined : source }, context));
    });
}
