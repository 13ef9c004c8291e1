/**
 * Part B: what a proposer may send out. Judged from messages alone, so the program may keep its accounts as it likes.
 */
import { entry, type NodeId, own, type Ref, typed, Violation } from '#course';
import type { PaxosMessage, Proposal } from '../messages.ts';
import { show } from './acceptor.ts';
import { isAcceptor, isProposer, majorityOf, type PaxosTypes, valueIn } from './protocol.ts';

const { property } = typed<PaxosTypes>();

interface Numbers {
  /** By number: the proposer that used it first. */
  readonly owner: { [n: number]: { readonly node: NodeId; readonly ref: Ref } };
  /** By number: the value it was sent out with, and whether its proposer has crashed since. */
  readonly out: { [n: number]: { readonly value: string; readonly ref: Ref; over: boolean } };
}

export const uniqueNumbers = property<Numbers>({
  id: 'unique-numbers',
  rule: 'No two proposers ever use the same number, and no number goes out with two values. So after a crash a proposer never prepares the number of a proposal that it has sent out.',
  source: 'Lamport 2001, §2.5 and §2.2 ("different proposals have different numbers")',
  cause:
    'The handler that sends the prepares must also write their number to stable storage (simplest: before it sends them); after a restart, begin above it. And a number gets its value once: one more promise must not make the proposer choose again.',
  lecture: 'numbers',
  kind: 'always',
  goal: 'two different numbers are used',
  exercised: ({ owner }) => Object.keys(owner).length > 1,
  initial: () => ({ owner: {}, out: {} }),
  on: {
    crash(state, { node }) {
      for (const [n, sent] of Object.entries(state.out)) if (state.owner[Number(n)]?.node === node) sent.over = true;
      return state;
    },
    send(state, fact) {
      const { node, ref, message } = fact;
      if (!isProposer(node) || (message.type !== 'prepare' && message.type !== 'accept')) return state;
      const { n } = message;
      const owner = entry(state.owner, n, { node, ref });
      if (owner.node !== node)
        return new Violation(`${owner.node} and ${node} both use the number ${n}.`, owner.ref, ref);
      if (message.type === 'prepare') {
        const before = state.out[n];
        if (!before?.over) return state;
        const because = `${node} sent out proposal ${n} (${before.value}) and crashed. Now it prepares ${n} again.`;
        return new Violation(because, before.ref, ref);
      }
      const first = entry(state.out, n, { value: message.value, ref, over: false });
      if (first.value === message.value) return state;
      const because = `${node} sends out number ${n} with two values: ${first.value}, then ${message.value}.`;
      return new Violation(because, first.ref, ref);
    },
  },
});

type Message<T extends PaxosMessage['type']> = Extract<PaxosMessage, { type: T }>;

/** What each acceptor reports in its promises of one number. It may promise twice, and report something newer. */
interface Reports {
  [acceptor: NodeId]: (Proposal | null)[];
}

interface Promises {
  readonly majority: number;
  readonly reports: { [n: number]: Reports };
  /** By proposer and value: the highest number with which any promise has ever reported it. */
  readonly known: { [proposer: NodeId]: { [value: string]: number } };
  /** Numbers whose proposal is out. */
  readonly done: { [n: number]: true };
  adopted: boolean;
}

export const p2c = property<Promises>({
  id: 'p2c',
  rule: 'A proposal n goes out only after a majority has promised n. Its value is that of the highest-numbered proposal that promises report; only if those of n report none is it free.',
  source: 'Lamport 2001, §2.2, P2c and phase 2(a)',
  cause:
    'The proposer counts a promise of another number, or one acceptor twice, or is content with less than a majority. Or the value is its own, or that of the first or the last promise, instead of the one with the highest number.',
  lecture: 'proposers',
  kind: 'always',
  goal: 'a proposal takes over a value that a promise reports',
  exercised: ({ adopted }) => adopted,
  initial: ({ nodes }) => ({ majority: majorityOf(nodes), reports: {}, known: {}, done: {}, adopted: false }),
  on: {
    send(state, fact) {
      const { node, to, ref, message } = fact;
      if (message.type === 'promise' && isAcceptor(node) && isProposer(to)) hears(state, node, to, message);
      // If it is out already, `unique-numbers` says that it has the same value.
      if (message.type !== 'accept' || !isProposer(node) || state.done[message.n]) return state;
      const { n, value } = message;
      const reports = state.reports[n] ?? {};
      const known = own(state.known[node], value) ?? 0;
      const because = wrongValue(n, known, reports, state.majority);
      if (because !== undefined)
        return new Violation(`${node} sends out proposal ${n} (${value}), but ${because}.`, ref, ref);
      state.done[n] = true;
      state.adopted ||= known > 0;
      delete state.reports[n];
      return state;
    },
  },
});

function hears(
  { reports, known, done }: Promises,
  from: NodeId,
  to: NodeId,
  { n, accepted }: Message<'promise'>,
): void {
  if (accepted !== null) {
    const values = entry(known, to, {});
    const before = entry(values, accepted.value, accepted.n);
    if (accepted.n > before) values[accepted.value] = accepted.n;
  }
  if (done[n]) return;
  const its = entry(entry(reports, n, {}), from, []);
  if (!its.some((report) => report?.n === accepted?.n)) its.push(accepted);
}

/**
 * P2c asks for some majority S. Each acceptor that has promised may be in S or not, so the value is right if there is any S
 * that it is right for: one that reports nothing, or nothing newer than a proposal with this value. `known` is the highest
 * number of such a proposal that the proposer has heard of, in whatever attempt: the proof asks only that it was sent out.
 */
function wrongValue(n: number, known: number, reports: Reports, majority: number): string | undefined {
  const promised = Object.keys(reports).sort();
  if (promised.length < majority) {
    const who = promised.length === 0 ? 'nobody' : `only ${promised.join(', ')}`;
    return `${who} ${promised.length > 1 ? 'have' : 'has'} promised ${n}: a majority is ${majority}`;
  }
  const inS = Object.values(reports).filter((each) => each.some((report) => (report?.n ?? 0) <= known));
  if (inS.length >= majority) return undefined;
  const reported = promised.map((acceptor) => `${acceptor} ${reports[acceptor]?.map(show).join(' and ')}`);
  return `those who promised ${n} report: ${reported.join(', ')}`;
}

interface Wanted {
  /** By proposer: the values that it may send out. */
  readonly may: { [proposer: NodeId]: { [value: string]: true } };
  /** Proposers that the application has given a value in this boot. */
  readonly given: { [proposer: NodeId]: true };
  sent: boolean;
}

const allow = ({ may }: Wanted, node: NodeId, value: string): void => {
  entry(entry(may, node, {}), value, true);
};

export const onlyProposed = property<Wanted>({
  id: 'only-proposed',
  rule: 'A proposer sends out the first value that the application gave it in a boot, or one that a promise reports to it.',
  source: 'Lamport 2001, §2.1; handout, part B',
  cause:
    'A proposer without a value of its own (a learner asked it, or it was told to lead) made one up. Or a later request has replaced the first.',
  lecture: 'proposers',
  kind: 'always',
  goal: 'a proposal is sent out',
  exercised: ({ sent }) => sent,
  initial: () => ({ may: {}, given: {}, sent: false }),
  on: {
    request(state, fact) {
      const value = valueIn(fact);
      if (value === undefined || state.given[fact.node]) return state;
      state.given[fact.node] = true;
      allow(state, fact.node, value);
      return state;
    },
    crash(state, { node }) {
      delete state.given[node];
      return state;
    },
    send(state, fact) {
      const { node, to, ref, message } = fact;
      if (message.type === 'promise' && message.accepted !== null) allow(state, to, message.accepted.value);
      if (message.type !== 'accept' || !isProposer(node)) return state;
      state.sent = true;
      if (own(state.may[node], message.value)) return state;
      const because = `${node} sends out the value ${message.value}. The application gave it ${state.given[node] ? 'another one first' : 'none'}, and no promise reports it.`;
      return new Violation(because, ref, ref);
    },
  },
});

interface Shown {
  /** By proposer: the number that it has prepared last since it booted. */
  readonly last: { [proposer: NodeId]: { readonly n: number; readonly ref: Ref } };
}

export const proposerStatus = property<Shown>({
  id: 'proposer-status',
  rule: 'The status of a proposer says which number it prepared last, and what it is doing.',
  source: 'handout, the interface',
  cause:
    'The phase is not set where the messages of the next phase leave, or not when a majority has accepted. Or the status shows a count of attempts instead of the number.',
  lecture: 'proposers',
  kind: 'always',
  goal: 'a proposer prepares a number',
  exercised: ({ last }) => Object.keys(last).length > 0,
  initial: () => ({ last: {} }),
  on: {
    crash(state, { node }) {
      delete state.last[node];
      return state;
    },
    send(state, fact) {
      const { node, ref, message } = fact;
      if (isProposer(node) && message.type === 'prepare') state.last[node] = { n: message.n, ref };
      return state;
    },
    status(state, { node, ref, after }) {
      const last = state.last[node];
      if (last === undefined || after === null) return state;
      const { n } = after;
      if (n === last.n) return state;
      return new Violation(`${node} prepared ${last.n} last, and its status says ${n}.`, last.ref, ref);
    },
  },
});
