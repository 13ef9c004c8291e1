/** The nodes of a store. Clients are c1, c2, …, and operators o1, o2, …. In part E, g1 consists of g1a to g1c. */
import { type NodeId, type NodePlan, numbered } from '#course';
import type { Options, StoreOptions } from '../../messages.ts';

/** In ms: the period of all worlds but the storms, and how long a message takes in them. */
export const PERIOD = 100;
export const DELAY = PERIOD / 10;

export const storeOptions = (owners: StoreOptions['owners'], groups: number, period = PERIOD): StoreOptions => ({
  groups: numbered('g', groups),
  owners,
  period,
});

/** Without `takesSnapshots`, no group may crash. With it, a group may crash only between handlers. */
export const storeNodes = (options: StoreOptions, clients: readonly NodeId[], takesSnapshots: boolean): NodePlan[] => [
  ...clients.map((id) => ({ id, role: 'client', options })),
  ...options.groups.map((id) => ({ id, role: 'group', options: { ...options, takesSnapshots } })),
];

const LETTERS = [...'abcde'];
export const MEMBERS_MAX = LETTERS.length;

export const membersOf = (group: NodeId, count = 3): NodeId[] =>
  LETTERS.slice(0, count).map((letter) => group + letter);

/** Only what parts A and B of lab 06 need. */
export const raftOptions = (period: number): Options => ({
  electionTimeoutMin: 1.5 * period,
  electionTimeoutMax: 3 * period,
  heartbeatInterval: period / 2,
  preVote: false,
  checkQuorum: false,
  maxEntries: 20,
  compactAfter: null,
});

export function raftNodes(store: StoreOptions, clients: readonly NodeId[]): NodePlan[] {
  const members = Object.fromEntries(store.groups.map((group) => [group, membersOf(group)]));
  const options = { ...store, ...raftOptions(store.period), members };
  return [
    ...clients.map((id) => ({ id, role: 'client', options })),
    ...store.groups.flatMap((group) => membersOf(group)).map((id) => ({ id, role: 'member', options })),
  ];
}
