/** What the likely causes of the election rules ask of a failing run. They must hold in labs 06 and 07 too. */
import { type FailingRun, type LikelyCause, type NodeId, type RanHandler, typed } from '#course';
import type { RaftTypes } from '../protocol.ts';

export type Run = FailingRun<RaftTypes>;
export type Ran = RanHandler<RaftTypes>;

/** The first of these functions that finds something supplies the cause. */
export const findings = (...texts: readonly ((run: Run) => string | undefined)[]): LikelyCause[] =>
  texts.map((text) => typed<RaftTypes>().cause({ text }));

/** The handlers of the same server in the same boot, up to and including this one. */
export const leadingUpTo = <H extends Pick<Ran, 'node' | 'boot' | 'n'>>(
  { handlers }: { readonly handlers: readonly H[] },
  { node, boot, n }: H,
): H[] => handlers.filter((it) => it.node === node && it.boot === boot && it.n <= n);

/** The handlers of one server, from that of the first fact to that of the second. */
export const between = ({ handlers, first, second }: Run): Ran[] =>
  first && second ? handlers.filter(({ node, n }) => node === second.node && first.n <= n && n <= second.n) : [];

export const viewOf = ({ nodes }: Run, node: NodeId) => nodes.find((it) => it.node === node);

/** "in #7, on voteReply from s2" */
export function occasionOf({
  n,
  from,
  message,
  timer,
  event,
}: Pick<Ran, 'n' | 'from' | 'message' | 'timer' | 'event'>): string {
  if (message !== undefined) return `in #${n}, on ${message.type} from ${from}`;
  if (timer !== undefined) return `in #${n}, when its timer \`${timer}\` fires`;
  return `in #${n}, ${event.cause.kind === 'start' ? 'when it boots' : 'on a request'}`;
}
