/**
 * A world in which one node runs a failover among played peers, and has to wait for one of their answers. Designs reach
 * each stage at different times, so the stall begins with a message, and not at a fixed time. Times are in ms.
 */
import type { Fault, NodeId, NodePlan, PlannedWorld } from '#course';
import { typed } from '#course';
import * as redis from '#lab/08-redis';
import type { Message } from '../../../../labs/08-redis/messages.ts';
import { type Asked, DELAY, inOrder, playedPlan } from './common.ts';

const { endsWhen, whereMessage, workload } = typed<redis.RedisTypes>();
const { PERIOD } = redis;

/** What happens while the answer is stalled. */
export interface Meanwhile {
  readonly name: string;
  /** They follow each other closely. `epoch` is the highest that the subject has stood in or been told of. */
  readonly news?: (epoch: number) => readonly Asked[];
  /** It strikes the subject before any news arrives. */
  readonly fault?: 'crash' | 'pause';
}

export const calm: Meanwhile = { name: 'nothing happens' };

export const upsetsOf = (subject: NodeId): Meanwhile[] => [
  calm,
  { name: `${subject} restarts`, fault: 'crash' },
  { name: `${subject} is paused`, fault: 'pause' },
];

interface StalledAnswer {
  readonly nodes: readonly NodePlan[];
  readonly subject: NodeId;
  /** What the peers do at the start. It may tell the subject of epochs up to `FIRST_EPOCH`. */
  readonly opening: readonly Asked[];
  /** How a peer reacts to a message from the subject. */
  readonly answer: (peer: NodeId, message: Message) => readonly Asked[];
  /** This peer's reactions to this type of message are held back. */
  readonly stalls: { readonly peer: NodeId; readonly type: Message['type'] };
  readonly duration: number;
  readonly meanwhile: Meanwhile;
  /** If given, the first such answer is prompt, and this news then undoes the failover. The next answer stalls. */
  readonly undoing?: Meanwhile['news'];
  /** When to stop waiting for the stage. Default: when the slowest design has reached it. */
  readonly until?: number;
}

/** It leaves room below for elections that the subject has missed. */
export const FIRST_EPOCH = 9;

/** Long enough for the deadline of the next step of a failover to pass. */
const TAIL = 3.5 * PERIOD;

interface State {
  readonly phase: 'first failover' | 'before' | 'stalled' | 'after';
  readonly epoch: number;
  readonly held: readonly Asked[];
}

const delayed = (all: readonly Asked[], by = 0) => all.map((it) => ({ ...it, after: by + (it.after ?? 0) }));

export function stalledAnswer(it: StalledAnswer): PlannedWorld {
  const { nodes, subject, opening, answer, stalls, duration, meanwhile, undoing, until = redis.LONG_ENOUGH } = it;
  const isStalling = whereMessage(({ type }) => type === stalls.type);
  const faults: Fault[] = [];
  if (meanwhile.fault !== undefined)
    faults.push({
      kind: 'triggered',
      at: 0,
      trigger: (message, _from, to) => to === stalls.peer && isStalling(message),
      victim: 'sender',
      fault: meanwhile.fault,
      nth: undoing ? 2 : 1,
      delay: DELAY / 2,
      // A pause outlasts the stall, so that the answer and the timers arrive together.
      for: meanwhile.fault === 'pause' ? duration + PERIOD / 2 : 1,
    });
  return {
    plan: {
      ...playedPlan(nodes, subject, until),
      faults,
      endsWhen: endsWhen<State>({ holds: (_, { phase }) => phase === 'after', for: TAIL }),
    },
    workload: workload<State>({
      init: () => ({
        state: { phase: undoing ? 'first failover' : 'before', epoch: FIRST_EPOCH, held: [] },
        requests: delayed(opening),
      }),
      onOutput(state, peer, output) {
        if (output?.type !== 'received') return { state };
        const { message } = output;
        const epoch = Math.max(state.epoch, 'epoch' in message ? message.epoch : 0);
        const reactions = answer(peer, message);
        if (state.phase === 'after' || peer !== stalls.peer || message.type !== stalls.type)
          return { state: { ...state, epoch }, requests: delayed(reactions) };
        if (state.phase === 'first failover') {
          const requests = [...delayed(reactions), ...delayed(inOrder(undoing?.(epoch) ?? []), PERIOD / 4)];
          return { state: { ...state, phase: 'before', epoch }, requests };
        }
        const stalled: State = { phase: 'stalled', epoch, held: [...state.held, ...reactions] };
        if (state.phase === 'stalled') return { state: stalled };
        const requests = delayed(inOrder(meanwhile.news?.(epoch) ?? []));
        return { state: stalled, requests, wake: [{ after: duration, key: 'release' }] };
      },
      onTime: ({ epoch, held }) => ({ state: { phase: 'after', epoch, held: [] }, requests: delayed(held) }),
    }),
  };
}
