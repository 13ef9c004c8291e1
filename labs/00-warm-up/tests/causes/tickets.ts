/** Why a server gives no ticket, or a wrong one. Each function returns undefined if the run shows nothing. */
import { involves, received, sent, showName } from '#course';
import { type Handler, questionOf, type Run, receives, serverOf } from './run.ts';

export function silentServer(run: Run): string | undefined {
  const question = questionOf(run);
  if (question === undefined) return undefined;
  const { node, id, name } = question;
  const server = serverOf(run);
  const own = run.handlersOf(server);
  const answers = sent(own, 'answer').filter(({ message }) => message.id === id);
  const answer = answers.at(-1)?.by;
  if (answer === undefined) return undefined;
  if (!answers.some(({ by, to }) => by === answer && to === node))
    return `In #${answer.n}, ${server} did not send the answer to ${node}, which had asked.`;
  const ask = own.find((it) => it.n > answer.n && receives(it, 'ask', id) && it.event.cut === undefined);
  if (ask === undefined) return undefined;
  const restart = ask.boot > answer.boot ? run.bootUpTo(ask)[0] : undefined;
  const when = `#${ask.n}${restart === undefined ? '' : `, after the restart in #${restart.n}`}`;
  return (
    `${server} answered ${name} in #${answer.n}, but not when it was asked again in ${when}. It cannot know ` +
    'whether that answer arrived, so it must repeat it.'
  );
}

/** The latest answer that the last one contradicts, because they share either the question or the ticket. */
function contradicted({ handlers, second }: Run) {
  const answers = sent(handlers, 'answer').map(({ message, by }) => ({ ...message, handler: by }));
  for (const { id, ticket } of answers.filter(({ handler }) => handler === second)) {
    const earlier =
      answers.findLast((it) => it.id === id && it.ticket !== ticket) ??
      answers.findLast((it) => it.id !== id && it.ticket === ticket);
    if (earlier !== undefined) return { ...earlier, isRepeated: earlier.id === id };
  }
  return undefined;
}

export function wrongTicket(run: Run): string | undefined {
  const { second } = run;
  if (second === undefined) return undefined;
  const { node } = second;
  const own = run.handlersOf(node);
  const earlier = contradicted(run);
  if (earlier === undefined) return halfWritten(own);
  const { handler, id, isRepeated } = earlier;
  const answered = `${node} answered ${showName(id)} in #${handler.n}`;
  if (handler.boot === second.boot) {
    if (!isRepeated) return halfWritten(own);
    if (involvesInheritedKey(run)) return undefined;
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
  const asks = received(own, 'ask');
  const whole = asks.find(({ writes }) => writes.length > 1);
  if (whole === undefined) return undefined;
  const { node, n, writes } = whole;
  const cut = asks.find((it) => it.isCutShort && it.writes.length > 0 && it.writes.length < writes.length);
  return (
    cut &&
    `${node} crashed in #${cut.n} after write ${cut.writes.length}, but an ask may take ${writes.length} writes, ` +
      `as in #${n}. A crash can separate any two, so store a question and its ticket in one.`
  );
}

/** Whether the violation involves a question such as `constructor`, which every plain object seems to contain. */
export const involvesInheritedKey = ({ violation, handlers }: Run): boolean =>
  handlers.some(({ message }) => message !== undefined && message.id in {} && involves(violation, message.id));
