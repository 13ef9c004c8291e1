/** Likely causes that are read from the failing run. Each function returns undefined if the run shows nothing. */
import { type FailingRun, mentions, type RanHandler, showName, showValue } from '#course';
import type { Answer } from '../../messages.ts';
import type { WarmUpTypes } from './protocols.ts';

type Run = FailingRun<WarmUpTypes>;
type Handler = RanHandler<WarmUpTypes>;

/** The longest that a client may wait before it asks again, in ms. */
export const waitMax = 500;

const serverOf = ({ nodes }: Run) => nodes.find(({ role }) => role === 'server')?.node;
const sends = (handler: Handler, type: string, id: string) =>
  handler.sends.filter(({ message }) => message.type === type && message.id === id);
const receives = ({ message }: Handler, type: string, id: string) => message?.type === type && message.id === id;
const reports = ({ outputs }: Handler, id: string) => outputs.some((it) => it.id === id);

/** The question that the violation is about, and all the handlers of its client. */
function questionOf({ because, handlers, first, nodes }: Run) {
  const named = handlers.filter(({ request }) => request !== undefined && mentions(because, showName(request.id)));
  // A question may have the id of a node, which the sentence names too.
  const isPlain = ({ request }: Handler) => nodes.every(({ node }) => node !== request?.id);
  const asked = named.find((it) => it === first) ?? named.find(isPlain) ?? named[0];
  if (asked?.request === undefined) return undefined;
  const { node, n, request } = asked;
  return { node, n, id: request.id, name: showName(request.id), own: handlers.filter((it) => it.node === node) };
}

type Question = NonNullable<ReturnType<typeof questionOf>>;

// ── The client ──────────────────────────────────────────────────────────────────────────────────────────────────────

/** Follows a question until it gets stuck: it is not sent, not sent again, or its answer is not reported. */
export function stuckQuestion(run: Run): string | undefined {
  const question = questionOf(run);
  if (question === undefined) return undefined;
  const { node, n, id, name, own } = question;
  const server = serverOf(run);
  const ask = own.findLast((it) => sends(it, 'ask', id).some(({ to }) => to === server));
  if (ask === undefined) return `${node} was asked ${name} in #${n}, but never sent the server an ask with that id.`;
  const answer = own.find((it) => it.from === server && receives(it, 'answer', id));
  if (answer === undefined) return noRetry(question, ask);
  if (own.some((it) => reports(it, id))) return undefined;
  const [other] = answer.outputs;
  const did = other === undefined ? 'output nothing' : `reported ${showName(other.id)} instead`;
  return `The answer to ${name} reached ${node} in #${answer.n}, and onMessage ${did}.`;
}

/** The wait begins with the ask that was not repeated in time. */
export function lateRetry(run: Run): string | undefined {
  const question = questionOf(run);
  const { first } = run;
  if (question === undefined || first === undefined || sends(first, 'ask', question.id).length === 0) return undefined;
  return noRetry(question, first);
}

/** What became of the timer that should have repeated this ask. */
function noRetry({ node, id, name, own }: Question, ask: Handler): string | undefined {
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
  if (timer.ms > waitMax) return `${afterAsk}, ${theTimer} was running, but it was set for ${Math.round(timer.ms)} ms.`;
  for (const later of own.filter(({ n }) => n >= ask.n)) {
    if (later !== ask && sends(later, 'ask', id).length > 0) return undefined;
    if (later !== ask && later.timer === timer.name)
      return `${afterAsk}, ${theTimer} fired in #${later.n}, but onTimer did not ask ${name} again.`;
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
  const asks = own.filter((it) => sends(it, 'ask', id).length > 0);
  const copies = asks.find((it) => sends(it, 'ask', id).length > 1);
  if (copies !== undefined) return `${node} sent more than one ask for ${name} in a single handler, #${copies.n}.`;
  const resendMs = run.nodes.find((it) => it.node === node)?.options.resendMs ?? 0;
  for (const ask of asks) {
    const short = ask.timersSet.find((it) => it.ms < resendMs && asks.some(({ timer }) => timer === it.name));
    if (short !== undefined)
      return `In #${ask.n}, ${node} set its timer for ${Math.floor(short.ms)} ms, which is less than resendMs.`;
  }
  const prompted = asks.slice(1).find(({ timer }) => timer === undefined);
  return prompted && `${node} repeated ${name} in #${prompted.n}, where no timer had fired.`;
}

export function secondReport({ handlers, second }: Run): string | undefined {
  if (second?.message?.type !== 'answer') return undefined;
  const { node, n, message, outputs } = second;
  const name = showName(message.id);
  if (outputs.filter(({ id }) => id === message.id).length > 1)
    return `${node} output the answer to ${name} more than once in a single handler, #${n}.`;
  const first = handlers.find((it) => it.n < n && reports(it, message.id) && receives(it, 'answer', message.id));
  if (first === undefined || !reports(second, message.id)) return undefined;
  return (
    `${node} reported ${name} in #${first.n}, and did not ignore another answer to it in #${n}. Report an answer ` +
    'only if its question is still waiting, whatever the ticket.'
  );
}

export function reportWithoutAnswer(run: Run): string | undefined {
  if (run.second === undefined) return undefined;
  const { node, n, from, message, outputs } = run.second;
  if (message === undefined) return `${node} reported a ticket in #${n}, where no message had arrived.`;
  if (from !== serverOf(run)) return `The message in #${n} comes from ${from}, and not from the server.`;
  const other = outputs.find(({ id }) => id !== message.id && mentions(run.because, showName(id)));
  return (
    other &&
    `In #${n}, ${node} received the answer to ${showName(message.id)}, and reported ${showName(other.id)}. Take ` +
      'the id from the message.'
  );
}

// ── The server ──────────────────────────────────────────────────────────────────────────────────────────────────────

export function silentServer(run: Run): string | undefined {
  const question = questionOf(run);
  if (question === undefined) return undefined;
  const { node, id, name } = question;
  const server = serverOf(run);
  const own = run.handlers.filter((it) => it.node === server);
  const answer = own.findLast((it) => sends(it, 'answer', id).length > 0);
  if (answer !== undefined && sends(answer, 'answer', id).every(({ to }) => to !== node))
    return `In #${answer.n}, ${server} did not send the answer to ${node}, which had asked.`;
  const ask = own.find((it) => it.n > (answer?.n ?? -1) && receives(it, 'ask', id) && !it.event.cut);
  if (ask === undefined) return undefined;
  const sinceBoot = own.filter(({ boot }) => boot === ask.boot && boot > (answer?.boot ?? 1));
  // A restart does not explain why a new question is ignored if others are answered.
  const restart = answer === undefined && sinceBoot.some((it) => it.sends.length > 0) ? undefined : sinceBoot[0];
  const when = `#${ask.n}${restart === undefined ? '' : `, after the restart in #${restart.n}`}`;
  if (answer === undefined) return `${name} reached ${server} in ${when}, but ${server} sent no answer with that id.`;
  return (
    `${server} answered ${name} in #${answer.n}, but not when it was asked again in ${when}. It cannot know ` +
    'whether that answer arrived, so it must repeat it.'
  );
}

const answersIn = (handler: Handler | undefined): Answer[] =>
  handler?.sends.flatMap(({ message }) => (message.type === 'answer' ? [message] : [])) ?? [];

/** The latest answer that the last one contradicts, because they share either the question or the ticket. */
function contradicted({ handlers, second }: Run) {
  const given = handlers.flatMap((handler) => answersIn(handler).map((answer) => ({ ...answer, handler })));
  for (const { id, ticket } of answersIn(second)) {
    const then =
      given.findLast((it) => it.id === id && it.ticket !== ticket) ??
      given.findLast((it) => it.id !== id && it.ticket === ticket);
    if (then !== undefined) return { ...then, isRepeated: then.id === id };
  }
  return undefined;
}

export function wrongTicket(run: Run): string | undefined {
  const { second, handlers } = run;
  if (second === undefined) return undefined;
  const { node } = second;
  const own = handlers.filter((it) => it.node === node);
  const earlier = contradicted(run);
  if (earlier === undefined) return halfWritten(own);
  const { handler, id, isRepeated } = earlier;
  const answered = `${node} answered ${showName(id)} in #${handler.n}`;
  if (handler.boot === second.boot) {
    if (!isRepeated) return halfWritten(own);
    if (namesInheritedKey(run)) return undefined;
    return (
      `${answered}, and gave it another ticket in #${second.n}, with no crash in between. Check how it records ` +
      'an id, and how it looks one up.'
    );
  }
  const asked = own.find((it) => receives(it, 'ask', id))?.n ?? 0;
  const writes = own.filter(({ n }) => n >= asked && n <= handler.n).flatMap((it) => it.writes);
  if (writes.length === 0)
    return `${answered} before it had stored anything for it, and later crashed. Write to this.storage first.`;
  if (writes.every(({ lazy }) => lazy)) return `${answered} after only a lazy write, which a crash may undo.`;
  const check = isRepeated ? 'the question is stored with its ticket, read back' : 'the count is stored, read back';
  return (
    halfWritten(own) ??
    `${answered} and wrote to storage, but after a restart it went on as if it had not. Check that ${check} in ` +
      `onStart, and used in #${second.n}.`
  );
}

/** A crash that interrupted a handler after fewer writes than the server makes for another ask. */
function halfWritten(own: readonly Handler[]): string | undefined {
  const asks = own.filter(({ message }) => message?.type === 'ask');
  const whole = asks.find(({ writes }) => writes.length > 1);
  if (whole === undefined) return undefined;
  const { node, n, writes } = whole;
  const cut = asks.find((it) => it.event.cut?.lost && it.writes.length > 0 && it.writes.length < writes.length);
  return (
    cut &&
    `${node} crashed in #${cut.n} after write ${cut.writes.length}, but an ask may take ${writes.length} writes, ` +
      `as in #${n}. A crash can separate any two, so store a question and its ticket in one.`
  );
}

/** Whether the violation names a question such as `constructor`, which every plain object seems to contain. */
export const namesInheritedKey = ({ because, handlers }: Run): boolean =>
  handlers.some(({ message }) => message !== undefined && message.id in {} && mentions(because, message.id));
