/** What is graded: one class per part. `partA.scenario(…)` and similar calls define a test for that part. */

import {
  type Loose,
  type NodeId,
  type PropertyContext,
  type Protocol,
  type Role,
  roleOf,
  type TSchema,
  type TypesOf,
  testsOf,
} from '#course';
import * as messages from '../messages.ts';

const protocol = <Message extends TSchema, Request extends TSchema, Output extends TSchema, Status extends TSchema>(
  name: string,
  message: Message,
  schemas: { request: Request; output: Output; status: Status },
) => ({
  id: name,
  message,
  roles: { process: roleOf(name, schemas) },
});

export const clockProtocol = protocol('LamportClock', messages.ClockMessage, {
  request: messages.ClockRequest,
  output: messages.ClockOutput,
  status: messages.ClockStatus,
});

export const mutexProtocol = protocol('MutualExclusion', messages.MutexMessage, {
  request: messages.MutexRequest,
  output: messages.MutexOutput,
  status: messages.MutexStatus,
});

export const vectorProtocol = protocol('VectorClock', messages.VectorMessage, {
  request: messages.VectorRequest,
  output: messages.VectorOutput,
  status: messages.VectorStatus,
});

export const physicalProtocol = protocol('PhysicalClock', messages.PhysicalMessage, {
  request: messages.PhysicalRequest,
  output: messages.PhysicalOutput,
  status: messages.PhysicalStatus,
});

export type ClockTypes = TypesOf<typeof clockProtocol>;
export type MutexTypes = TypesOf<typeof mutexProtocol>;
export type VectorTypes = TypesOf<typeof vectorProtocol>;
/** For the rules that parts A and C share. */
export type LogicalTypes = TypesOf<typeof clockProtocol | typeof vectorProtocol>;
export type PhysicalTypes = TypesOf<typeof physicalProtocol, messages.PhysicalOptions>;
/** Only played processes and the nodes of part D have options. */
export type AnyPartTypes = TypesOf<
  typeof clockProtocol | typeof mutexProtocol | typeof vectorProtocol | typeof physicalProtocol,
  Loose<messages.PhysicalOptions | messages.PlayedOptions>
>;

export const partA = testsOf('A', clockProtocol);
export const partB = testsOf('B', mutexProtocol);
export const partC = testsOf('C', vectorProtocol);
export const partD = testsOf('D', physicalProtocol);

/** Adds the role `played`, filled by this class of `played.ts`. */
const withPlayed = ({ id, message, roles }: Protocol & { roles: { process: Role } }, name: string): Protocol => ({
  id,
  message,
  roles: { ...roles, played: { ...roles.process, file: 'played.ts', export: name, isPlayed: true } },
});

export const playedA = testsOf('A', withPlayed(clockProtocol, 'PlayedClock'));
export const playedB = testsOf('B', withPlayed(mutexProtocol, 'PlayedMutex'));
export const playedC = testsOf('C', withPlayed(vectorProtocol, 'PlayedVector'));

export const isPlayed = (options: unknown): boolean => Object.hasOwn(options ?? {}, 'step');

/** The processes of a world that the test plays. A violation never blames them. */
export const playedIn = ({ nodes, options }: Pick<PropertyContext<ClockTypes>, 'nodes' | 'options'>): NodeId[] =>
  nodes.filter((node) => isPlayed(options[node]));
