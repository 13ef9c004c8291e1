/** How the monitors say what is wrong with a handler, and the parts of violations that several of them have. */
import type { ExpectedValue, Gap, HandlerEvidence, Millis, NodeId, Ref, Subject } from '#course';
import { listOf, showMs, violationKind } from '#course';
import type { Message, ServerStatus } from '../../messages.ts';
import { list, nameOf } from './common.ts';

type Path = NonNullable<Subject['path']>;

/** Without a `path`, the effect should not have happened at all. */
const wrongEffect =
  (kind: 'send' | 'output') =>
  ({ ref }: { readonly ref: Ref }, path: Path = [], expected?: ExpectedValue): HandlerEvidence => ({
    subject: { kind, in: ref, path, ...(expected && { expected }) },
  });
export const wrongSend = wrongEffect('send');
export const wrongOutput = wrongEffect('output');

export const wrongStatus = (path: Path, expected?: ExpectedValue): HandlerEvidence => ({
  subject: { kind: 'status', path, ...(expected && { expected }) },
});

/** The `data` of the status have the wrong value for this key. `expected` is null if they should not have the key. */
export function wrongData(data: ServerStatus['data'], key: string, expected: string | null): HandlerEvidence {
  const index = data.findIndex((it) => it[0] === key);
  if (index < 0) return wrongStatus(['data']);
  return expected === null ? wrongStatus(['data', index]) : wrongStatus(['data', index, 1], { is: expected });
}

/** No such message went to any of these nodes. */
export const unsent = (pattern: Pick<Message, 'type'> & Record<string, unknown>, to: readonly NodeId[]) =>
  ({ absent: { kind: 'send', pattern, to } }) as const;

/** The details of a missed deadline. */
export interface Late {
  readonly node: NodeId;
  readonly waited: Millis;
}

/** Begins the sentence about a missed deadline. */
export const hadTime = ({ node, waited }: Late): string => `${node} had ${showMs(waited)}`;

export const fallsSilent = violationKind(
  ({ node, to, types, silence }: Gap) => `${node} sent no ${listOf(types, 'or')} to ${to} for ${showMs(silence)}.`,
);

export const votesTwice = violationKind(
  ({ node, epoch, candidates }: { node: NodeId; epoch: number; candidates: NodeId[] }) =>
    `${node} voted for both ${list(candidates.map((it) => nameOf(it, node)))} in epoch ${epoch}.`,
);
