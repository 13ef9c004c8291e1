/** Liveness properties: what must happen when all servers are up and the network is healthy. */
import { type NodeId, Overdue, type Ref, type Rule, typed, violationKind } from '#course';
import * as raft from '#lab/06-raft-replication';
import { stalled } from '../causes/progress.ts';
import type { MembershipTypes } from '../protocol.ts';
import { describeRequest } from './requests.ts';
import { configurationApplied, describeLastCommitted, retriesInVain } from './waits.ts';

const { property } = typed<MembershipTypes>();

/** Request ids from this value up belong to the changes that the operator keeps retrying after healing. */
export const INSISTS = 1000;

export const changesMade: Rule = {
  id: 'changes-made',
  class: 'liveness',
  rule: 'A leader makes the valid changes that it is asked for, refuses the others, and keeps serving its clients.',
  source: 'thesis §4.1, §4.2',
  cause: [stalled],
  lecture: 'one-server-at-a-time',
};

export const mixedClusterWorks: Rule = {
  id: 'mixed-cluster-works',
  class: 'liveness',
  rule:
    'A cluster of your servers and ours elects leaders, replicates entries, transfers leadership and changes ' +
    'its membership.',
  source: 'the handout',
  cause: [stalled],
  lecture: 'the-model',
};

interface Recovery {
  /** The latest configuration that any server has applied. */
  configuration: raft.Configuration | undefined;
  index: number;
  lateIndex: number | null;
  /** The latecomer's first request. */
  lateAsked: Ref | null;
  readonly commits: raft.Commits;
  /** The changes that the operator has retried since that configuration. */
  pending: { readonly change: raft.Change; readonly ref: Ref }[];
  readonly commitIndices: Map<NodeId, number>;
}

interface Committed {
  readonly configuration: raft.Configuration;
}

const lateCommandUnapplied = violationKind(
  ({ configuration }: Committed) => `${raft.noLateCommand()} ${describeLastCommitted(configuration)}`,
);

const staysJoint = violationKind(
  ({ configuration }: Committed) =>
    `The joint configuration is never completed. ${describeLastCommitted(configuration)}`,
);

const memberBehind = violationKind(
  ({ node, index, commitIndex }: raft.Behind) =>
    `Index ${index} is committed. At the end of the run, member ${node} has commitIndex ${commitIndex}.`,
);

/** The rule as a storm checks it: the operator's change succeeds, and all members that are up apply a new command. */
export const recovers = (rule: Rule) =>
  property<Recovery>({
    ...rule,
    kind: 'eventually',
    initial: (context) => ({
      configuration: context.nodes.map((node) => raft.firstConfiguration(context, node))[0],
      index: 0,
      lateIndex: null,
      lateAsked: null,
      commits: new raft.Commits(),
      pending: [],
      commitIndices: new Map(),
    }),
    on: {
      request(state, fact) {
        const change = fact.request;
        if ('client' in change && change.client === raft.LATECOMER) state.lateAsked ??= fact.ref;
        if ('id' in change && change.id >= INSISTS && change.type !== 'transfer')
          state.pending.push({ change, ref: fact.ref });
        return state;
      },
      output(state, fact) {
        const { value } = fact;
        if (value.type !== 'applied') return state;
        state.lateIndex ??= raft.lateIndexOf(value);
        if (value.command.type !== 'configuration' || value.index <= state.index) return state;
        state.configuration = value.command;
        state.index = value.index;
        state.pending = [];
        return state;
      },
      status(state, { node, after, ref }) {
        state.commits.add(after.commitIndex, ref);
        state.commitIndices.set(node, after.commitIndex);
        return state;
      },
      crash(state, { node }) {
        state.commitIndices.delete(node);
        return state;
      },
    },
    missing({ configuration, index, lateIndex, lateAsked, commits, pending, commitIndices }) {
      if (configuration === undefined) return undefined;
      if (lateIndex === null) return raft.lateCommandMissing(lateAsked, lateCommandUnapplied({ configuration }));
      if (configuration.next !== null)
        return new Overdue(
          {
            nodes: [],
            must: 'commit the new configuration',
            absent: configurationApplied,
            since: commits.after(index - 1),
          },
          staysJoint({ configuration }),
        );
      const [first] = pending;
      const last = pending.at(-1);
      // Two rounds of requests may have been in flight when the operator's goal was reached.
      if (first !== undefined && last !== undefined && pending.length > 2 * commitIndices.size) {
        const { change } = last;
        return new Overdue(
          { nodes: [], must: `carry out ${describeRequest(change)}`, absent: configurationApplied, since: first.ref },
          retriesInVain({ change, configuration }),
        );
      }
      const needed = Math.max(index, lateIndex);
      const behind = [...commitIndices].find(([id, it]) => it < needed && raft.isMember(configuration, id));
      if (behind === undefined) return undefined;
      const [node, commitIndex] = behind;
      return new Overdue(
        {
          nodes: [node],
          must: `commit index ${needed}`,
          absent: { kind: 'status' },
          since: commits.after(commitIndex),
        },
        memberBehind({ node, index: needed, commitIndex }),
      );
    },
  });
