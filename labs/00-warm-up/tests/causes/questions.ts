/** Why a client reports no answer, or a wrong one. Each function returns undefined if the run shows nothing. */
import { showName } from '#course';
import { noRetry } from './asking.ts';
import { asksIn, type Handler, questionOf, type Run, receives, serverOf } from './run.ts';

const reports = ({ outputs }: Handler, id: string) => outputs.some((it) => it.id === id);

/** Why a question whose answer never arrives is not asked again. */
export function stuckQuestion(run: Run): string | undefined {
  const question = questionOf(run);
  if (question === undefined) return undefined;
  const { id, own } = question;
  const server = serverOf(run);
  if (own.some((it) => it.from === server && receives(it, 'answer', id))) return undefined;
  const ask = own.findLast((it) => asksIn(it, id).some(({ to }) => to === server));
  return ask && noRetry(question, ask);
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
  if (message === undefined) return undefined;
  if (from !== serverOf(run)) return `The message in #${n} comes from ${from}, and not from the server.`;
  if (id === message.id) return undefined;
  return (
    `In #${n}, ${node} received the answer to ${showName(message.id)}, and reported ${showName(id)}. Take ` +
    'the id from the message.'
  );
}
