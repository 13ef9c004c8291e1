/** Why a client asks too late, or too often. Each function returns undefined if the run shows nothing. */
import { showValue } from '#course';
import { WAIT_MAX } from '../protocol.ts';
import { asksIn, type Handler, type Question, questionOf, type Run, receives } from './run.ts';

/** The wait begins with the ask that was not repeated in time. */
export function lateRetry(run: Run): string | undefined {
  const question = questionOf(run);
  const { first } = run;
  if (question === undefined || first === undefined || asksIn(first, question.id).length === 0) return undefined;
  return noRetry(question, first);
}

/** What became of the timer that should have repeated this ask. */
export function noRetry({ node, id, name, own }: Question, ask: Handler): string | undefined {
  const set = ask.timersSet;
  if (set.length === 0 && ask.timer !== undefined)
    return (
      `When the timer ${showValue(ask.timer)} fired in #${ask.n}, ${node} asked ${name} again, but did not set the ` +
      'timer again. A timer fires only once.'
    );
  // A client may have a timer for each question, or a single one that is already running.
  const earlier = own.filter(({ n }) => n < ask.n);
  const candidates = set.length > 0 ? set : [...runningAfter(earlier)].filter((it) => !isQuestion(own, it.name));
  if (candidates.length === 0) return `${node} asked ${name} in #${ask.n}, but set no timer to ask again.`;
  const timer = candidates.length === 1 ? candidates[0] : candidates.find((it) => it.name === id);
  if (timer === undefined) return undefined;
  const theTimer = `the timer ${showValue(timer.name)}`;
  const afterAsk = `After ${node} asked ${name} in #${ask.n}`;
  if (timer.ms > WAIT_MAX)
    return `${afterAsk}, ${theTimer} was running, but it was set for ${Math.round(timer.ms)} ms.`;
  for (const later of own.filter(({ n }) => n >= ask.n)) {
    if (later !== ask && (later.timer === timer.name || asksIn(later, id).length > 0)) return undefined;
    const change = later.event.effects.findLast((it) => 'name' in it && it.name === timer.name);
    if (change?.kind === 'cancel-timer')
      return `${afterAsk}, it cancelled ${theTimer} in #${later.n}, although ${name} had not been answered.`;
    if (change !== undefined && later !== ask)
      return (
        `${afterAsk}, it set ${theTimer} again in #${later.n}, before it had fired. Setting a timer replaces the ` +
        'one with the same name.'
      );
  }
  return undefined;
}

const isQuestion = (own: readonly Handler[], id: string) => own.some(({ request }) => request?.id === id);

function runningAfter(handlers: readonly Handler[]) {
  const running = new Map<string, { readonly name: string; readonly ms: number }>();
  for (const { timer, event } of handlers) {
    if (timer !== undefined) running.delete(timer);
    for (const effect of event.effects) {
      if (effect.kind === 'set-timer') running.set(effect.name, effect);
      if (effect.kind === 'cancel-timer') running.delete(effect.name);
    }
  }
  return running.values();
}

export function needlessAsk(run: Run): string | undefined {
  const question = questionOf(run);
  const { second } = run;
  if (question === undefined || second === undefined) return undefined;
  const { node, id, name, own } = question;
  if (own.some((it) => it.n <= second.n && receives(it, 'answer', id))) {
    if (second.timer === undefined) return undefined;
    return (
      `The timer ${showValue(second.timer)} fired in #${second.n}, after the answer had arrived. Cancel it, or ` +
      'check in onTimer that the question is still waiting.'
    );
  }
  const asks = own.filter((it) => asksIn(it, id).length > 0);
  const copies = asks.find((it) => asksIn(it, id).length > 1);
  if (copies !== undefined) return `${node} sent more than one ask for ${name} in a single handler, #${copies.n}.`;
  const resendMs = run.viewOf(node)?.options.resendMs ?? 0;
  for (const ask of asks) {
    const short = ask.timersSet.find((it) => it.ms < resendMs && asks.some(({ timer }) => timer === it.name));
    if (short !== undefined)
      return `In #${ask.n}, ${node} set its timer for ${Math.floor(short.ms)} ms, which is less than resendMs.`;
  }
  const prompted = asks.slice(1).find(({ timer }) => timer === undefined);
  return prompted && `${node} repeated ${name} in #${prompted.n}, where no timer had fired.`;
}
