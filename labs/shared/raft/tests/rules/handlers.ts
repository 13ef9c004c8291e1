/** What rules ask about one handler call of a server, and how they say what is wrong with it. */
import {
  type Absence,
  type Description,
  type ExpectedValue,
  type Micros,
  type Millis,
  millisBetween,
  type NodeId,
  type OrPlain,
  type Ref,
  type Subject,
  showMs,
  Violation,
} from '#course';
import type { ElectionOptions, ElectionStatus, RaftMessage } from '../../messages.ts';
import { isFromLeader } from '../protocol.ts';

/** A handler starts at `began` and ends at `at`, in µs. The two differ when the disk is slow. */
export interface Moment {
  readonly began: Micros;
  readonly at: Micros;
  readonly ref: Ref;
}

/** One handler call at one server. At a boot, `before` is the follower state that the server must start in. */
export interface Handler extends Moment {
  readonly node: NodeId;
  readonly from: NodeId | null;
  readonly message: RaftMessage | null;
  readonly sends: readonly { readonly to: NodeId; readonly message: RaftMessage }[];
  readonly before: ElectionStatus;
  readonly after: ElectionStatus;
}

// ── What a handler did ──────────────────────────────────────────────────────────────────────────────────────────────

export const hearsLeader = ({ message, before }: Handler): boolean =>
  message !== null && isFromLeader(message) && message.term >= before.term;

/** For a handler in which `hearsLeader` holds. The server may not have accepted the sender as its leader. */
export function describeHearing({ from, message, before, after }: Handler): string {
  if (after.leader === from && after.term === message?.term) return 'heard from its leader';
  return `received ${message?.type} for ${message?.term === before.term ? 'its own' : 'a newer'} term`;
}

/** `candidate`: by default the sender of the message, or any server if there is no message. */
export const grantsVote = ({ sends, from }: Handler, candidate = from): boolean =>
  sends.some(({ to, message }) => message.type === 'voteReply' && message.granted && to === (candidate ?? to));

/** Starts a sentence about a message that should have had another effect. */
export const describeReceipt = ({ node, before, message, from }: Handler): string =>
  `${node}, ${before.role} in term ${before.term}, receives ${message?.type} for term ${message?.term} from ${from}.`;

export const becomesLeader = ({ before, after }: Handler): boolean =>
  after.role === 'leader' && (before.role !== 'leader' || before.term !== after.term);

/** It moved to a term that it did not learn from a message. */
export const beginsTerm = ({ before, after, message }: Handler): boolean =>
  after.term > before.term && after.term !== message?.term;

// ── What is wrong with it ───────────────────────────────────────────────────────────────────────────────────────────

/** After this handler, a field of the status is not as expected. */
export const wrongStatus = ({ ref }: Moment, field: string, expected: ExpectedValue, description: Description) =>
  new Violation({ facts: [ref], subject: { kind: 'status', path: [field], expected } }, description);

/** A field of a message that this handler sends is not as expected. */
export const wrongMessage = <Message extends RaftMessage>(
  { ref }: Moment,
  message: Message,
  field: keyof Message & string,
  expected: ExpectedValue,
  description: Description,
) =>
  new Violation({ facts: [ref], subject: { kind: 'send', matching: message, path: [field], expected } }, description);

/** This handler should not have sent the message at all. */
export const forbiddenMessage = ({ ref }: Moment, message: RaftMessage, description: Description) =>
  new Violation({ facts: [ref], subject: { kind: 'send', matching: message } }, description);

/** This handler grants a vote that it should have refused. */
export const wrongVote = ({ ref }: Moment, description: Description) =>
  new Violation({ facts: [ref], subject: grantedVote }, description);

export const grantedVote: Subject = {
  kind: 'send',
  matching: { granted: true },
  path: ['granted'],
  expected: { is: false },
};

/** An absent message with these fields, to this server or to any. */
export const messageTo = (to: NodeId | null, pattern: Partial<RaftMessage>): Absence => ({
  kind: 'send',
  pattern,
  ...(to !== null && { to: [to] }),
});

export const stepDown: Absence = { kind: 'status', pattern: { role: 'follower' } };

// ── Time ────────────────────────────────────────────────────────────────────────────────────────────────────────────

/** The maximum clock drift, fast or slow. */
export const DRIFT = 0.01;

export interface Timed {
  readonly options: ElectionOptions;
  /** When the server's last pause or wait for the disk ended, µs. */
  resumed: number;
}

/** A server may count ticks, so every deadline has a margin of half a heartbeat interval. */
const margin = (ms: number, { options }: Timed): number => options.heartbeatInterval / 2 + 2 * DRIFT * ms;

/** Whether clearly less than `ms` have passed between two moments. */
export const isWithin = (ms: OrPlain<Millis>, since: Moment, now: Moment, server: Timed): boolean =>
  millisBetween(since.began, now.at) < ms - margin(ms, server);

/** Whether clearly more than `ms` have passed. After a pause the wait starts over. */
export const isOverdue = (ms: OrPlain<Millis>, since: Moment, now: Moment, server: Timed): boolean =>
  (now.at - Math.max(since.at, server.resumed)) / 1000 > ms + margin(ms, server);

export const elapsed = (since: Moment, now: Moment): string => showMs(millisBetween(since.at, now.at));
