/**
 * Part A: what an acceptor has said binds it. Three rules read what it says, in messages and in its status. How it keeps
 * this is its own business.
 */
import { type NodeId, type Ref, type Rule, typed, Violation } from '#course';
import type { AcceptorStatus, PaxosMessage, Proposal } from '../messages.ts';
import { isAcceptor, type PaxosTypes } from './protocol.ts';

const { property } = typed<PaxosTypes<'acceptor' | 'scripted'>>();

/** What an acceptor has said, and must know from then on. */
interface Word {
  promised: { n: number; ref: Ref };
  /** By number. */
  accepted: { [n: number]: { readonly value: string; readonly ref: Ref } };
  /** By number: the values that others have asked it to accept. */
  readonly asked: { [n: number]: string };
  /** It had promised something when it crashed. */
  bound: boolean;
  /** It has not shown its status since a crash: what it has forgotten, the crash has taken. */
  crashed: boolean;
}

interface Words {
  readonly of: { readonly [acceptor: NodeId]: Word };
  exercised: boolean;
}

type RuleId = 'promise-kept' | 'acceptance-reported' | 'survives-crashes';

/** It does not keep its word. */
interface Breach {
  readonly rule: RuleId;
  readonly because: string;
  /** Where it gave its word. */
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
const broken = ({ crashed }: Word, rule: RuleId, first: Ref, said: string, now: string): Breach => ({
  rule: crashed ? 'survives-crashes' : rule,
  because: `${said}. ${crashed ? 'After a crash it' : 'It'}${now}.`,
  first,
});

const unasked = (node: NodeId, says: string, proposal: Proposal): Breach => ({
  rule: 'acceptance-reported',
  because: `Nobody asked ${node} to accept ${show(proposal)}. It${says} it.`,
});

/** It says "accepted": something that it was asked to accept, and that no promise forbids. */
function accepts(node: NodeId, word: Word, proposal: Proposal): Breach | undefined {
  const { promised, accepted, asked } = word;
  const { n, value } = proposal;
  if (accepted[n]?.value === value) return undefined; // it may say again what it accepted before the promise
  if (asked[n] !== value) return unasked(node, ' accepts', proposal);
  if (n >= promised.n) return undefined;
  word.accepted = {}; // this one may have taken the place of all others
  const now = ` accepts ${show(proposal)}, and ${n} is less`;
  return broken(word, 'promise-kept', promised.ref, `${node} promised ${promised.n}`, now);
}

/** It says that `report` is the highest below `limit` that it has accepted. From here on that is its word. */
function reports(node: NodeId, word: Word, report: Proposal | null, limit: number, says: string): Breach | undefined {
  const { accepted, asked } = word;
  if (report !== null && (accepted[report.n]?.value ?? asked[report.n]) !== report.value)
    return unasked(node, says, report);
  const reported = report?.n ?? 0;
  const highest = highestOf(word, limit);
  if (highest === undefined || highest.n <= reported) return undefined;
  for (const n of Object.keys(accepted).map(Number)) if (n > reported) delete accepted[n];
  const said = `${node} accepted ${show(highest)}`;
  return broken(word, 'acceptance-reported', highest.ref, said, `${says} ${show(report)}`);
}

/** Its status must know what it has said. */
function shows(node: NodeId, word: Word, status: AcceptorStatus, ref: Ref): Breach | undefined {
  const { promised } = word;
  if (status.promised >= promised.n)
    return reports(node, word, status.accepted, Number.POSITIVE_INFINITY, 's status says that it has accepted');
  word.promised = { n: status.promised, ref };
  const now = `s status says that it has promised ${status.promised || 'nothing'}`;
  return broken(word, 'promise-kept', promised.ref, `${node} promised ${promised.n}`, now);
}

type About = Rule & { readonly id: RuleId; readonly goal: string };

/** A rule about what acceptors remember. `tries`: this message puts an acceptor to the test. */
const remembering = (about: About, tries: (word: Word, message: PaxosMessage) => boolean) => {
  const judged = (state: Words, found: Breach | undefined, ref: Ref): Words | Violation =>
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
        if (word === undefined || after === null) return state; // null: the test plays this acceptor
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
    rule: 'An acceptor that has promised n accepts no proposal with a number less than n.',
    source: 'Lamport 2001, §2.2, P1a',
    cause:
      'The number of an accept is not compared with the number promised; or a prepare with a lower number, or an accept, has set the promise back.',
    lecture: 'acceptors',
    goal: 'an acceptor that has promised n is asked to accept a proposal with a lower number',
  },
  ({ promised }, message) => message.type === 'accept' && message.n < promised.n,
);

export const acceptanceReported = remembering(
  {
    id: 'acceptance-reported',
    rule: 'A promise of n reports the highest-numbered proposal below n that the acceptor has accepted. The acceptor accepts and reports only what it was asked to accept.',
    source: 'Lamport 2001, §2.2, phase 1(b)',
    cause:
      'The promise does not carry what was accepted, or only the first acceptance is kept: a later one with a higher number must take its place. Or an older accept that came after a newer one has replaced it: never go back. If a crash comes before ①: was everything stored in one write?',
    lecture: 'acceptors',
    goal: 'an acceptor that has accepted a proposal is asked for a promise with a higher number',
  },
  (word, message) => message.type === 'prepare' && highestOf(word, message.n) !== undefined,
);

export const survivesCrashes = remembering(
  {
    id: 'survives-crashes',
    rule: 'An acceptor still knows after a crash what it has promised and accepted: that is in stable storage before the answer leaves.',
    source: 'Lamport 2001, §2.5',
    cause:
      'Fields are lost in a crash; only this.storage is left when onStart runs. And a crash may fall between any two effects of a handler: first write, then send; and one write is safer than two.',
    lecture: 'stable-storage',
    goal: 'an acceptor that has promised something crashes, comes back, and is asked again',
  },
  ({ bound }) => bound,
);
