/** Why a client reports no answer, or a wrong one. Each function returns undefined if the run shows nothing. */
import { showName } from '#course';
import { noRetry } from './asking.ts';
import { asksIn, type Handler, questionOf, type Run, receives, serverOf } from './run.ts';

const reports = ({ outputs }: Handler, id: string) => outputs.some((it) => it.id === id);

/** Follows a question until it gets stuck: it is not sent, not sent again, or its answer is not reported. */
export function stuckQuestion(run: Run): string | undefined {
  const question = questionOf(run);
  if (question === undefined) return undefined;
  const { node, n, id, name, own } = question;
  const server = serverOf(run);
  const ask = own.findLast((it) => asksIn(it, id).some(({ to }) => to === server));
  if (ask === undefined) return `${node} was asked ${name} in #${n}, but never sent the server an ask with that id.`;
  const answer = own.find((it) => it.from === server && receives(it, 'answer', id));
  if (answer === undefined) return noRetry(question, ask);
  if (own.some((it) => reports(it, id))) return undefined;
  const [other] = answer.outputs;
  const did = other === undefined ? 'output nothing' : `reported ${showName(other.id)} instead`;
  return `The answer to ${name} reached ${node} in #${answer.n}, and onMessage ${did}.`;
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

export function reportWithoutAnswer(run: Run, { id }: { readonly id: string }): string | undefined {
  if (run.second === undefined) return undefined;
  const { node, n, from, message } = run.second;
  if (message === undefined) return `${node} reported a ticket in #${n}, where no message had arrived.`;
  if (from !== serverOf(run)) return `The message in #${n} comes from ${from}, and not from the server.`;
  if (id === message.id) return undefined;
  return (
    `In #${n}, ${node} received the answer to ${showName(message.id)}, and reported ${showName(id)}. Take ` +
    'the id from the message.'
  );
}
