/**
 * Part A: an acceptor is bound by what it has said. These three rules look only at its messages and its status, so it
 * may store its state however it likes.
 */
import { type NodeId, type Ref, type Rule, typed, Violation } from '#course';
import type { AcceptorStatus, PaxosMessage, Proposal } from '../../messages.ts';
import { isAcceptor, type PaxosTypes } from './protocol.ts';

const { property } = typed<PaxosTypes<'acceptor' | 'scripted'>>();

/** What an acceptor has said, and must remember from then on. */
interface Word {
  promised: { n: number; ref: Ref };
  /** By number. */
  accepted: { [n: number]: { readonly value: string; readonly ref: Ref } };
  /** By number: the values that others have asked it to accept. */
  readonly asked: { [n: number]: string };
  /** It had promised something when it crashed. */
  bound: boolean;
  /** It has not reported a status since its last crash, so anything that it has forgotten is blamed on the crash. */
  crashed: boolean;
}

interface Words {
  readonly of: { readonly [acceptor: NodeId]: Word };
  exercised: boolean;
}

type RuleId = 'promise-kept' | 'acceptance-reported' | 'survives-crashes';

/** An acceptor contradicts what it said earlier. */
interface Offence {
  readonly rule: RuleId;
  readonly because: string;
  /** The earlier statement. */
  readonly first?: Ref;
}

export const show = (proposal: Proposal | null): string =>
  proposal === null ? 'nothing' : `proposal ${proposal.n} (${proposal.value})`;

/** What it has accepted with the highest number less than `limit`. */
function highestOf({ accepted }: Word, limit = Number.POSITIVE_INFINITY): (Proposal & { ref: Ref }) | undefined {
  const numbers = Object.keys(accepted).map(Number);
  const n = Math.max(0, ...numbers.filter((it) => it < limit));
  const said = accepted[n];
  return said && { n, ...said };
}

/** "a1 promised 5. It accepts …", or, if a crash came in between, "After a crash it accepts …" */
const offence = ({ crashed }: Word, rule: RuleId, first: Ref, said: string, now: string): Offence => ({
  rule: crashed ? 'survives-crashes' : rule,
  because: `${said}. ${crashed ? 'After a crash it' : 'It'}${now}.`,
  first,
});

const unasked = (node: NodeId, says: string, proposal: Proposal): Offence => ({
  rule: 'acceptance-reported',
  because: `Nobody asked ${node} to accept ${show(proposal)}. It${says} it anyway.`,
});

/** Checks an `accepted`: the acceptor must have been asked to accept the proposal, and no promise may forbid it. */
function accepts(node: NodeId, word: Word, proposal: Proposal): Offence | undefined {
  const { promised, accepted, asked } = word;
  const { n, value } = proposal;
  if (accepted[n]?.value === value) return undefined; // it may repeat an acceptance from before the promise
  if (asked[n] !== value) return unasked(node, ' accepts', proposal);
  if (n >= promised.n) return undefined;
  word.accepted = {}; // this one may have replaced all the others
  const now = ` accepts ${show(proposal)}, although ${n} is lower`;
  return offence(word, 'promise-kept', promised.ref, `${node} promised ${promised.n}`, now);
}

/** Checks the claim that `report` is its highest acceptance below `limit`. From here on it is bound by that claim. */
function reports(node: NodeId, word: Word, report: Proposal | null, limit: number, says: string): Offence | undefined {
  const { accepted, asked } = word;
  if (report !== null && (accepted[report.n]?.value ?? asked[report.n]) !== report.value)
    return unasked(node, says, report);
  const reported = report?.n ?? 0;
  const highest = highestOf(word, limit);
  if (highest === undefined || highest.n <= reported) return undefined;
  for (const n of Object.keys(accepted).map(Number)) if (n > reported) delete accepted[n];
  const said = `${node} accepted ${show(highest)}`;
  return offence(word, 'acceptance-reported', highest.ref, said, `${says} ${show(report)}`);
}

/** Checks that its status agrees with what it has said. */
function shows(node: NodeId, word: Word, status: AcceptorStatus, ref: Ref): Offence | undefined {
  const { promised } = word;
  if (status.promised >= promised.n)
    return reports(node, word, status.accepted, Number.POSITIVE_INFINITY, 's status says that it has accepted');
  word.promised = { n: status.promised, ref };
  const now = `s status says that it has promised ${status.promised || 'nothing'}`;
  return offence(word, 'promise-kept', promised.ref, `${node} promised ${promised.n}`, now);
}

type About = Rule & { readonly id: RuleId; readonly goal: string };

/** A rule about what acceptors remember. `tries`: this message puts an acceptor to the test. */
const remembering = (about: About, tries: (word: Word, message: PaxosMessage) => boolean) => {
  const judged = (state: Words, found: Offence | undefined, ref: Ref): Words | Violation =>
    found?.rule === about.id ? new Violation(found.because, found.first ?? ref, ref) : state;
  const nothing = (): Word => ({ promised: { n: 0, ref: 0 }, accepted: {}, asked: {}, bound: false, crashed: false });
  return property<Words>({
    ...about,
    kind: 'always',
    exercised: ({ exercised }) => exercised,
    initial: ({ nodes }) => ({
      of: Object.fromEntries(nodes.filter(isAcceptor).map((id) => [id, nothing()])),
      exercised: false,
    }),
    on: {
      send(state, fact) {
        const { node, to, ref, message } = fact;
        const asked = state.of[to]?.asked;
        if (message.type === 'accept' && asked !== undefined) asked[message.n] ??= message.value;
        const word = state.of[node];
        if (word === undefined) return state;
        if (message.type === 'accepted') {
          const { n, value } = message;
          const found = accepts(node, word, { n, value });
          word.accepted[n] ??= { value, ref };
          return judged(state, found, ref);
        }
        if (message.type !== 'promise') return state;
        const { n, accepted } = message;
        const found = reports(node, word, accepted, n, ` promises ${n} and reports`);
        if (n >= word.promised.n) word.promised = { n, ref };
        if (accepted !== null) word.accepted[accepted.n] ??= { value: accepted.value, ref };
        return judged(state, found, ref);
      },
      status(state, { node, ref, after }) {
        const word = state.of[node];
        if (word === undefined || after === null) return state; // null: a scripted acceptor
        const found = shows(node, word, after, ref);
        word.crashed = false; // what it knows now was not lost in the crash
        return judged(state, found, ref);
      },
      deliver(state, fact) {
        const word = state.of[fact.node];
        if (word !== undefined) state.exercised ||= tries(word, fact.message);
        return state;
      },
      crash(state, { node }) {
        const word = state.of[node];
        if (word === undefined) return state;
        word.bound ||= word.promised.n > 0;
        word.crashed = true;
        return state;
      },
    },
  });
};

export const promiseKept = remembering(
  {
    id: 'promise-kept',
    rule: 'An acceptor that has promised n accepts no proposal numbered less than n.',
    source: 'Lamport 2001, §2.2, P1a',
    cause:
      'The number of an accept is not compared with the promised number; ' +
      'or a lower-numbered prepare, or an accept, has lowered the promise.',
    lecture: 'acceptors',
    goal: 'an acceptor that has promised n is asked to accept a proposal with a lower number',
  },
  ({ promised }, message) => message.type === 'accept' && message.n < promised.n,
);

export const acceptanceReported = remembering(
  {
    id: 'acceptance-reported',
    rule:
      'A promise for n reports the highest-numbered proposal below n that the acceptor has accepted. ' +
      'The acceptor accepts and reports only proposals that it was asked to accept.',
    source: 'Lamport 2001, §2.2, phase 1(b)',
    cause:
      'The promise does not report what was accepted; or only the first acceptance is stored, although a ' +
      'higher-numbered one must replace it; or an older accept that arrived late has replaced a newer one. ' +
      'If there is a crash before ①, check that everything is stored in a single write.',
    lecture: 'acceptors',
    goal: 'an acceptor that has accepted a proposal is asked for a promise with a higher number',
  },
  (word, message) => message.type === 'prepare' && highestOf(word, message.n) !== undefined,
);

export const survivesCrashes = remembering(
  {
    id: 'survives-crashes',
    rule:
      'After a crash, an acceptor still knows what it has promised and accepted: ' +
      'it writes both to stable storage before it sends the answer.',
    source: 'Lamport 2001, §2.5',
    cause:
      'Fields are lost in a crash, so only this.storage is left when onStart runs. A crash can also fall between ' +
      'any two effects of a handler, so write before you send, and prefer one write to two.',
    lecture: 'stable-storage',
    goal: 'an acceptor that has promised something crashes, restarts, and is asked again',
  },
  ({ bound }) => bound,
);
