/** Defines the `cluster` and `node` commands. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { ClusterArguments, NodeArguments } from './commands/cluster.ts';
import {
  type Commands,
  type ProgramFlags,
  partLetter,
  portNumber,
  positive,
  sourceFromFlags,
  withProgram,
} from './flags.ts';

const withShared = (command: Command): Command =>
  withProgram(command, 'run')
    .option('--port <n>', 'the (first) port for Redis clients; 0 picks a free one (default: 7379)', portNumber)
    .option('--data <folder>', "where the servers store their data (default: in the course's .lockstep/cluster)")
    .option('--plain', 'print lines instead of drawing a screen (for screen readers)');

function assignment(text: string, earlier: readonly string[] = []): string[] {
  if (!/^\w+=./.test(text)) throw new InvalidArgumentError('Write it as NAME=VALUE, such as heartbeatInterval=100.');
  return [...earlier, text];
}

export function clusterCommands({ add, context, end }: Commands): void {
  const commands = () => import('./commands/cluster.ts');
  withShared(add('cluster', 'run your nodes as real processes, with sockets and disks'))
    .argument('<lab>', 'a number such as 06, or part of a name')
    .option('--servers <n>', 'how many servers to start; in lab 10, for each group', positive, 3)
    .option('--part <letter>', 'which protocol to run, if the lab has several', partLetter)
    .option('--option <name=value>', 'change a field of this.options; may be repeated', assignment)
    .option('--input <files...>', 'the text files whose words lab 09 counts (default: its handout)')
    .addOption(
      new Option('--nemesis <seconds>', 'run clients under random faults, then check their history')
        .argParser(positive)
        .conflicts('data'),
    )
    .addOption(
      new Option(
        '--experiment',
        "compare lab 08's Redis with a real one and with Raft, under the same faults",
      ).conflicts(['data', 'port', 'option', 'nemesis']),
    )
    .action(async (lab: string, flags: ProgramFlags & Omit<ClusterArguments, 'lab' | 'source'>) =>
      end(await (await commands()).runCluster({ ...flags, lab, source: sourceFromFlags(flags) }, context)),
    );
  withShared(add('node', 'run one server of a cluster that spans several machines'))
    .argument('<file>', 'the cluster file (see labs/cluster.md)')
    .argument('<id>', 'the server to run here, such as s1')
    .option('--listen <host>', 'listen on this address instead of the one in the file')
    .option('--replace', "this server has lost its log: start it from a copy of the leader's data")
    .action(async (file: string, id: string, flags: ProgramFlags & Omit<NodeArguments, 'file' | 'id' | 'source'>) =>
      end(await (await commands()).runNode({ ...flags, file, id, source: sourceFromFlags(flags) }, context)),
    );
}
