/** What the likely causes of this lab ask of a failing run. A handler's `n` is the number of its event. */
import { type FailingRun, type NodeId, occasionOf, type RanHandler, type Receipt, sent } from '#course';
import type { AcceptorStatus, PaxosMessage, PaxosOptions, ProposerStatus } from '../../messages.ts';
import type { PaxosTypes } from '../protocol.ts';

/** Which fields a status has depends on the agent's role. */
type Types = Omit<PaxosTypes, 'status'> & { readonly status: Partial<AcceptorStatus & ProposerStatus> | null };

export type Run = FailingRun<Types>;
export type Handler = RanHandler<Types>;

type Type = PaxosMessage['type'];
export type Message<T extends Type> = Extract<PaxosMessage, { type: T }>;
type Answer = Receipt<Types, Message<'promise' | 'accepted'>>;

/** All agents have the same options. */
export const optionsIn = ({ nodes }: Run) => nodes[0]?.options as PaxosOptions;

export const majorityIn = (run: Run): number => Math.floor(optionsIn(run).acceptors.length / 2) + 1;

/** Qualifies a statement about the handlers of one boot. It is empty for the first boot. */
export const sinceRestart = ([start]: readonly Handler[]): string =>
  start !== undefined && start.boot > 1 ? ` since it restarted in #${start.n}` : '';

/** "2 of 3 acceptors" */
export const shareOf = (run: Run, answers: readonly Handler[]): string =>
  `${senders(answers).length} of ${optionsIn(run).acceptors.length} acceptors`;

export const recipients = (handlers: readonly Handler[], type: Type): NodeId[] => [
  ...new Set(sent(handlers, type).map(({ to }) => to)),
];

export const senders = (handlers: readonly Handler[]): NodeId[] => [
  ...new Set(handlers.flatMap(({ from }) => from ?? [])),
];

/** The first of these answers with which a majority has sent the same number. */
export const majorityAt = <R extends Answer>(run: Run, answers: readonly R[]): R | undefined =>
  answers.find(
    ({ n, message }) =>
      senders(answers.filter((it) => it.n <= n && it.message.n === message.n)).length >= majorityIn(run),
  );

/** Describes a second answer from one acceptor, if there is one. All `answers` are for the same number. */
export function duplicateIn(answers: readonly Answer[]): string | undefined {
  for (const { n, node, from, message } of answers) {
    const first = answers.find((it) => it.from === from && it.n < n);
    if (first === undefined) continue;
    return (
      `${node} receives \`${message.type}\` for ${message.n} from ${from} twice, in #${first.n} and #${n}. ` +
      'Check whether it counts that acceptor twice.'
    );
  }
  return undefined;
}

interface Timer {
  readonly ms: number;
  readonly setIn: Handler;
  /** It replaced a timer of the same name that would have fired sooner. */
  readonly isPostponed: boolean;
}

/** In µs. */
const deadlineOf = (setIn: Handler, ms: number): number => setIn.event.at + 1000 * ms;

/** By name: the timers that are set after these handlers of one boot. */
function timersAfter(handlers: readonly Handler[]): Map<string, Timer> {
  const timers = new Map<string, Timer>();
  for (const handler of handlers) {
    if (handler.timer !== undefined) timers.delete(handler.timer);
    for (const effect of handler.event.effects) {
      if (effect.kind === 'cancel-timer') timers.delete(effect.name);
      if (effect.kind !== 'set-timer') continue;
      const { name, ms } = effect;
      const old = timers.get(name);
      const isPostponed = old !== undefined && deadlineOf(old.setIn, old.ms) < deadlineOf(handler, ms);
      timers.set(name, { ms, setIn: handler, isPostponed });
    }
  }
  return timers;
}

/** The timer whose firing ran this handler, if one did. */
export function timerBehind(run: Run, { node, n, timer }: Handler): Timer | undefined {
  return timer === undefined ? undefined : timersAfter(run.handlersOf(node).filter((it) => it.n < n)).get(timer);
}

/** "1.828 ms (0.09 Δ)". An upper bound needs `Math.ceil`, or it may be false. */
export const lengthOf = (run: Run, ms: number, round = Math.round): string =>
  `${round(1000 * ms) / 1000} ms (${round((100 * ms) / optionsIn(run).delay) / 100} Δ)`;

/** Why no timer woke an agent within `limit` Δ of a handler. */
export function lateTimer(run: Run, since: Handler, limit: number): string | undefined {
  const { node, boot } = since;
  const most = limit * optionsIn(run).delay;
  const own = run.handlers.filter(
    (it) => it.node === node && it.boot === boot && it.event.at <= deadlineOf(since, most),
  );
  const [timer, ...others] = timersAfter(own).values();
  if (timer === undefined) {
    const last = own.findLast((it) => it.n > since.n && (it.timer || it.event.effects.some(isCancellation))) ?? since;
    return `After #${last.n}, ${node} has no timer set, so it does not try again on its own.`;
  }
  if (others.length > 0) return undefined;
  const { ms, setIn, isPostponed } = timer;
  if (ms > most)
    return (
      `In #${setIn.n}, ${node} sets its timer for ${lengthOf(run, ms)}. ` +
      `It may wait at most ${lengthOf(run, most)}.`
    );
  if (!isPostponed || setIn.n <= since.n || setIn.sends.length > 0) return undefined;
  return `${node} sets its timer again ${occasionOf(setIn)}. That replaces the earlier deadline with a later one.`;
}

const isCancellation = ({ kind }: { readonly kind: string }): boolean => kind === 'cancel-timer';
