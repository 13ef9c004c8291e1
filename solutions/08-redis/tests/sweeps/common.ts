/** What the sweeps of several parts share. Times are in ms. */
import type { Disturbed, Json, NodeId, NodePlan, WorldPlan } from '#course';
import { crashOf, disturbed, filters, unscored } from '#course';
import * as redis from '#lab/08-redis';
import type { Message, ScriptedRequest } from '../../../../labs/08-redis/messages.ts';

const { PERIOD } = redis;

export const DELAY = 2;

/** For worlds in which every server and sentinel is the student's, and which end as the specification promises. */
export const allRulesOf = (part: Parameters<typeof redis.idsOf>[0]) => [
  ...redis.judging(part, ...redis.idsOf(part)),
  ...(part === 'A' ? [] : [unscored(redis.rules['replicas-converge'])]),
];

/** Such a world. Its faults end at `healAt`, and the nodes then have `patience` to converge. */
export const convergingPlan = (nodes: readonly NodePlan[], healAt: number, patience: number): WorldPlan => ({
  nodes,
  network: { delay: DELAY },
  healAt,
  until: healAt + patience,
  endsWhen: redis.endsWhenRecovered(nodes.map(({ id }) => id)),
});

/** The specification's "in the end" for part A. */
export const IN_THE_END_OF_A = 10 * PERIOD;

/** One of a sequence of things that happen. */
export interface Step {
  readonly name: string;
  /** The time until the next step. Default: the sequence's own. */
  readonly takes?: number;
  readonly at: (time: number) => Partial<Disturbed>;
}

/** What the steps add to a plan, and when the last one is over. */
export function inTurn(steps: readonly Step[], start: number, gap: number) {
  let end = start;
  const parts = steps.map(({ at, takes = gap }) => {
    const part = at(end);
    end += takes;
    return part;
  });
  return { parts, end };
}

export interface Asked {
  readonly node: NodeId;
  readonly request: Json;
}

export const asks = (name: string, ...all: Asked[]): Step => ({
  name,
  at: (at) => ({ requests: all.map((it) => ({ at, ...it })) }),
});

export const restarts = (node: NodeId): Step => ({ name: `${node} restarts`, at: crashOf([node], 1) });

export const timePasses = (takes: number): Step => ({ name: `${takes} ms pass`, takes, at: () => ({}) });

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
  steps: readonly Step[],
  { gap, tail }: { gap: number; tail: number },
) {
  const { parts, end } = inTurn(steps, 0, gap);
  return { plan: disturbed(playedPlan(nodes, subject, end + tail), ...parts) };
}
