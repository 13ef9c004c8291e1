/** Makes our peers forgo liberties, and watches whether a program's own nodes take one. */
import type { Json, NodeId } from '#contract';
import { type AnyProperty, property } from '../../engine/checkers/property.ts';
import type { Prune } from '../../engine/model-checker/model.ts';
import type { NodePlan, WorldPlan } from '../../engine/simulator/plan.ts';
import type { Interceptor, Send } from '../../engine/simulator/world-state.ts';
import type { Choice } from '../../engine/trace/transcript.ts';
import { Violation } from '../../engine/trace/violation.ts';
import type { Liberty } from './liberty.ts';
import { referenceName } from './manifest.ts';
import type { Protocol, Test } from './suite.ts';

/** A step's check has none, because it may assume the lesson's design. */
export const libertiesOf = (test: Test): readonly Liberty[] =>
  test.kind === 'property-test' || test.kind === 'statistical-test' || test.step !== undefined
    ? []
    : (test.protocol.liberties ?? []);

/** The ids of all tests in which the program's own nodes are watched. */
export const watchedTestsOf = ({ watchedIn, alsoWatchedIn = [] }: Liberty) => [...watchedIn, ...alsoWatchedIn];

/** The choice that makes our peers forgo this liberty throughout a run. */
export const forgoing = ({ id }: Liberty): Choice => ({ identity: `liberty ${id}`, deviation: 'forgone' });

export const isForgoing = ({ deviation }: Choice): boolean => deviation === 'forgone';

export const isForgoneIn = (choices: readonly Choice[], liberty: Liberty): boolean =>
  choices.some(({ identity }) => identity === forgoing(liberty).identity);

/** Whether the test or the solution plays this role in place of one of the program's nodes. */
function isOurPeer(role: string, { roles }: Protocol): boolean {
  const { isPlayed = false, isClient = false, file = '' } = roles[role] ?? {};
  return (isPlayed && !isClient) || file.startsWith(referenceName(''));
}

export const ourPeers = (nodes: readonly NodePlan[], protocol: Protocol): NodeId[] =>
  nodes.filter(({ role }) => isOurPeer(role, protocol)).map(({ id }) => id);

/** Undefined if the choices forgo no liberty. */
export function interceptorOf(protocol: Protocol, plan: WorldPlan, choices: readonly Choice[]) {
  const forgone = protocol.liberties?.filter((it) => isForgoneIn(choices, it)) ?? [];
  if (forgone.length === 0) return undefined;
  const peers = ourPeers(plan.nodes, protocol);
  const isFifo = plan.network.fifo === true;
  return (): Interceptor => {
    const memories = new Map(forgone.map((liberty) => [liberty, liberty.memory?.initial()]));
    return {
      sent(send) {
        for (const [liberty, memory] of memories) liberty.memory?.note(memory, send);
      },
      replace(send) {
        let messages = [send.message];
        if (!peers.includes(send.node)) return messages;
        for (const [{ instead }, memory] of memories)
          messages = messages.flatMap((message) => instead({ ...send, message }, memory, isFifo) ?? [message]);
        return messages;
      },
    };
  };
}

interface Watching {
  readonly memory: Json;
  isTaken: boolean;
}

const unwatched = ({ memory }: Liberty): Watching => ({ memory: memory?.initial() ?? null, isTaken: false });

function watch(liberty: Liberty, state: Watching, send: Send, counts: boolean): Watching {
  state.isTaken ||= counts && liberty.instead(send, state.memory, false) !== undefined;
  liberty.memory?.note(state.memory, send);
  return state;
}

/** A model check tries every schedule, so it forgoes a liberty by ending the paths on which these peers take it. */
export const pruneOf = (liberty: Liberty, peers: readonly NodeId[]): Prune<Watching> => ({
  initial: () => unwatched(liberty),
  on: { send: (state, send) => watch(liberty, state, send, peers.includes(send.node)) },
  when: ({ isTaken }) => isTaken,
});

/** An invariant, with the liberty's id: no node takes it, except for these. */
export const neverTaken = (liberty: Liberty, exempt: readonly NodeId[]): AnyProperty =>
  property<Watching>({
    ...liberty.convention,
    id: liberty.id,
    kind: 'always',
    goal: 'the run ends',
    exercised: () => true,
    initial: () => unwatched(liberty),
    on: {
      send(state, send) {
        const { isTaken } = watch(liberty, state, send, !exempt.includes(send.node));
        return isTaken ? new Violation({ facts: [send.ref] }, `${send.node} ${liberty.does}.`) : state;
      },
    },
  });
