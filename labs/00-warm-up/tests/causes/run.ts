/** What this lab's likely causes ask of a failing run. Above all: which question is the violation about? */
import { type DetailedViolation, type FailingRun, type NodeId, type RanHandler, sent, showName } from '#course';
import type { Message } from '../../messages.ts';
import type { WarmUpTypes } from '../protocol.ts';

export type Run = FailingRun<WarmUpTypes>;
export type Handler = RanHandler<WarmUpTypes>;

export const serverOf = ({ nodes }: Run) => nodes.find(({ role }) => role === 'server')?.node;

/** The asks for this question that a handler sends. */
export const asksIn = (handler: Handler, id: string) => sent([handler], 'ask').filter((it) => it.message.id === id);

export const receives = ({ message }: Handler, type: Message['type'], id: string): boolean =>
  message?.type === type && message.id === id;

/** The `id` in the violation's details, in what is absent, or in the message or output that should not be there. */
export const questionIdIn = ({ details, absent, subject }: DetailedViolation): string | undefined =>
  details.id ?? Object(absent?.pattern).id ?? Object(subject?.value).id;

export interface Question {
  readonly id: string;
  /** The id as a sentence shows it. */
  readonly name: string;
  /** The client that was asked, the event in which that happened, and all the handlers of that client. */
  readonly node: NodeId;
  readonly n: number;
  readonly own: readonly Handler[];
}

/** The question that the violation is about. A script that asks only one need not say which. */
export function questionOf(run: Run): Question | undefined {
  const ids = new Set(run.handlers.flatMap(({ request }) => request?.id ?? []));
  const id = questionIdIn(run.violation) ?? (ids.size === 1 ? [...ids][0] : undefined);
  const asked = run.handlers.find(({ request }) => request?.id === id);
  if (id === undefined || asked === undefined) return undefined;
  return { id, name: showName(id), node: asked.node, n: asked.n, own: run.handlersOf(asked.node) };
}
