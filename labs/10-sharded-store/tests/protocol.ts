/** The protocols of lab 10, and the types of their rules. */
import { type Protocol, record, roleOf, Type, type TypesOf, testsOf } from '#course';
import { Answer, ClientRequest, GroupStatus, type StoreOptions } from '../messages.ts';

/** Students design their own messages, so no rule looks inside one. */
export const message = Type.Record(Type.String(), Type.Unknown());

export const client = roleOf('Client', { request: ClientRequest, output: Answer });

// Groups have no outputs. They share the clients' schema so that no rule has to deal with null.
const store = {
  id: 'sharded-store',
  message,
  roles: {
    client,
    group: {
      ...roleOf('GroupHost', { output: Answer, status: GroupStatus }),
      hosts: 'group.ts',
      hostedFields: ['group'],
    },
  },
} satisfies Protocol;

export const MemberStatus = record({ ...GroupStatus.properties, role: Type.String(), term: Type.Integer() });

const onRaft = {
  id: 'sharded-store-on-raft',
  message,
  roles: {
    client: { ...client, file: 'raft-host.ts', export: 'MemberClient', hosts: 'client.ts', hostedFields: ['client'] },
    member: {
      ...roleOf('Member', { output: Answer, status: MemberStatus }),
      file: 'raft-host.ts',
      hostedFields: ['raft', 'group'],
    },
  },
} satisfies Protocol;

export const parts = {
  A: testsOf('A', store),
  B: testsOf('B', store),
  C: testsOf('C', store),
  D: testsOf('D', store),
  E: testsOf('E', onRaft),
};
export type Part = keyof typeof parts;

/** The same under another id, by which the playground knows that it may crash the groups of a counterexample. */
const withFailovers = { ...store, id: 'sharded-store-with-failovers' };

export const testsFor = (part: Part, takesSnapshots: boolean) =>
  takesSnapshots && part !== 'E' ? testsOf(part, withFailovers) : parts[part];

export type StoreTypes = TypesOf<typeof store, StoreOptions>;
