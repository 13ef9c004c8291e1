/** What the sweeps of several parts share. Times are in ms. */
import type { Json, NodeId, NodePlan, WorldPlan } from '#course';
import { crashOf, disturbed, filters, inTurn, type SweepStep, unscored } from '#course';
import * as redis from '#lab/08-redis';
import type { Claim, Message, ScriptedRequest } from '../../../../labs/08-redis/messages.ts';

const { PERIOD } = redis;

export const DELAY = 2;

/** For worlds in which every server and sentinel is the student's, and which end as the specification promises. */
export const allRulesOf = (part: Parameters<typeof redis.idsOf>[0]) => [
  ...redis.judging(part, ...redis.idsOf(part)),
  ...(part === 'A' ? [] : [unscored(redis.rules['replicas-converge'])]),
];

/** Such a world. Its faults end at `healAt`, and the nodes then have `patience` to converge. */
export function convergingPlan(
  nodes: readonly NodePlan[],
  healAt: number,
  patience: number,
  {
    up = nodes.map(({ id }) => id),
    moves,
  }: { up?: NodeId[]; moves?: Parameters<typeof redis.endsWhenRecovered>[1] } = {},
): WorldPlan {
  // In most designs, that is one more round of periodic messages. The storms watch for longer.
  const endsWhen = { ...redis.endsWhenRecovered(up, moves), for: 1.1 * PERIOD };
  return { nodes, network: { delay: DELAY }, healAt, up, until: healAt + patience, endsWhen };
}

/** The specification's "in the end" for part A. */
export const IN_THE_END_OF_A = 10 * PERIOD;

export interface Asked {
  readonly node: NodeId;
  readonly request: Json;
  /** Default: at once. */
  readonly after?: number;
}

/** Simultaneous requests would be made in any order. */
export const inOrder = (all: readonly Asked[]): Asked[] => all.map((it, i) => ({ ...it, after: i / 4 }));

export const asks = (name: string, ...all: Asked[]): SweepStep => ({
  name,
  at: (at) => ({ requests: all.map(({ after = 0, ...it }) => ({ at: at + after, ...it })) }),
});

export const restarts = (node: NodeId): SweepStep => ({ name: `${node} restarts`, at: crashOf([node], 1) });

export const nothing: SweepStep = { name: 'nothing', lasts: 0, at: () => ({}) };

/** The step's time gives the command an id and a key of its own. */
export const writesTo = (node: NodeId): SweepStep => ({
  name: `a client writes to ${node}`,
  lasts: 5,
  at(at) {
    const id = Math.round(at);
    return { requests: [{ at, node, request: redis.set(id, redis.keyOf(0, id)) }] };
  },
});

export const timePasses = (lasts: number): SweepStep => ({ name: `${lasts} ms pass`, lasts, at: () => ({}) });

/** Requests that make a played node talk to the subject. Without a message, it stops. */
export function talkingTo(subject: NodeId) {
  const to = (node: NodeId, request: ScriptedRequest): Asked => ({ node, request });
  return {
    says: (node: NodeId, message: Message) => to(node, redis.send(subject, message)),
    repeats: (node: NodeId, message?: Message) =>
      to(node, { type: 'repeat', to: subject, ...(message && { message }) }),
    answers: (node: NodeId, on: Message['type'], message?: Message) =>
      to(node, { type: 'reply', on, ...(message && { message }) }),
  };
}

export const heartbeat = (claim: Claim, { currentEpoch = claim.epoch, offset = 0, suspects = [] as NodeId[] } = {}) =>
  ({ type: 'heartbeat', claim, currentEpoch, offset, suspects }) satisfies Message;

/** Every node but the subject is played. Those ignore hellos and heartbeats, so it saves time to drop them. */
export const playedPlan = (nodes: readonly NodePlan[], subject: NodeId, until: number): WorldPlan => ({
  nodes: nodes.map((it) => (it.id === subject ? it : redis.scripted(it.id))),
  network: { delay: DELAY, filters: [filters.drop({ from: subject, type: ['hello', 'heartbeat'] })] },
  until,
});

/** The subject boots, goes through the steps, and is then watched for `tail`. */
export function playedSteps(
  nodes: readonly NodePlan[],
  subject: NodeId,
  steps: readonly SweepStep[],
  { gap, tail }: { gap: number; tail: number },
) {
  const { parts, end } = inTurn(steps, { from: 0, gap });
  return { plan: disturbed(playedPlan(nodes, subject, end + tail), ...parts) };
}
