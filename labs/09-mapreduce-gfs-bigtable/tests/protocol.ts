/** The protocols of lab 09, and the types of their rules. */
import { type Protocol, roleOf, type TypesOf, testsOf } from '#course';
import * as messages from '../messages.ts';

const service = (name: string) => ({ file: 'services.ts', export: name });

const fileSystem = { ...roleOf('FileSystem', { output: messages.FileChange }), ...service('FileSystem') };

const mapReduce = {
  id: 'mapreduce',
  message: messages.JobMessage,
  roles: {
    coordinator: roleOf('Coordinator', { output: messages.CoordinatorOutput }),
    worker: roleOf('Worker', { request: messages.WorkerRequest, output: messages.WorkerOutput }),
    fileSystem,
  },
} satisfies Protocol;

// Servers have no outputs. They share the clients' schema so that no rule has to deal with null.
const chunkserver = roleOf('Chunkserver', { output: messages.ClientOutput, status: messages.Replica });
const scripted = {
  ...roleOf('Scripted', { isPlayed: true, request: messages.ScriptedRequest, output: messages.ClientOutput }),
  ...service('Scripted'),
};

const gfs = {
  id: 'gfs',
  message: messages.GfsMessage,
  roles: {
    master: roleOf('Master', { output: messages.ClientOutput }),
    chunkserver,
    client: roleOf('Client', { request: messages.ClientRequest, output: messages.ClientOutput }),
    scripted,
    scriptedClient: { ...scripted, isClient: true },
  },
} satisfies Protocol;

const bigtable = (id: string, name: string) =>
  ({
    id,
    message: messages.TabletMessage,
    roles: {
      server: roleOf(name, {
        request: messages.TabletRequest,
        output: messages.TabletOutput,
        status: messages.TabletStatus,
      }),
      chubby: { ...fileSystem, ...service('Chubby') },
      fileSystem,
    },
  }) satisfies Protocol;

export const partA = testsOf('A', mapReduce);
export const partB = testsOf('B', gfs);
/** For the tests in which the master and the clients are scripted. `liberties.ts` completes it. */
export const chunkservers = { ...gfs, id: 'chunkservers', roles: { chunkserver, scripted } };
export const partC = testsOf('C', bigtable('bigtable', 'TabletServer'));
export const partD = testsOf('D', bigtable('split', 'SplittingServer'));

/** Only the file system's options contain the job. */
export type JobTypes = TypesOf<typeof mapReduce, messages.JobOptions & { readonly job: Job }>;
export type GfsTypes = TypesOf<typeof gfs, messages.GfsOptions>;
export type TabletTypes = TypesOf<ReturnType<typeof bigtable>, messages.TabletOptions>;

/** `scatter` is not deterministic: it sends each word to a random key. Each map task reads one of the `splits`. */
export type Job = { readonly kind: 'word-count' | 'inverted-index' | 'scatter'; readonly splits: readonly string[] };

/** A record that was acknowledged to its client. */
export interface Acknowledged {
  readonly id: string;
  readonly version: number;
  readonly offset: number;
}
