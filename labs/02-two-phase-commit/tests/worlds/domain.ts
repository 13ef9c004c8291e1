/** The domain: what this lab promises about its worlds. Storms draw from it, and the handout shows it as a table. */
import { endsOf, type Features, typed, type WorldPlan } from '#course';
import type { CommitOptions, CoordinatorRequest, Op, StableOptions } from '../../messages.ts';
import type { CommitTypes, StableTypes } from '../protocol.ts';

const { domain } = typed<StableTypes | CommitTypes>();

type Plan = WorldPlan<StableTypes | CommitTypes>;

const stableOptions = ({ nodes }: Plan): StableOptions[] =>
  nodes.flatMap(({ options }) => (options && 'softReads' in options ? [options] : []));

const commitOptions = ({ nodes }: Plan): CommitOptions[] =>
  nodes.flatMap(({ options }) => (options && 'coordinator' in options ? [options] : []));

const openings = (plan: Plan) => commitOptions(plan).flatMap(({ accounts }) => Object.entries(accounts));

const begun = ({ requests = [] }: Plan): CoordinatorRequest[] =>
  requests.flatMap(({ request }) => (request.type === 'begin' ? [request] : []));

const works = (plan: Plan): Op[][] => begun(plan).flatMap(({ work }) => Object.values(work));

const put = ({ requests = [] }: Plan): string[] =>
  requests.flatMap(({ request }) => (request.type === 'put' ? [request.data] : []));

/**
 * Ids are used as object keys in messages and statuses, so none is a property of every object, such as `constructor`.
 */
const ids = {
  'with a space': 'rent of May',
  'with a slash': 'user/7',
  'that share a prefix': 'user/70',
  'with a colon and a comma': 'a:1,b',
  'a number': '7',
  long: 'a name of sixty characters, which is as long as any name gets',
} as const;

export const promises = domain({
  pairs: {
    what: 'A: pages (`disk.pairs`)',
    from: 1,
    to: 1100,
    seen: ({ nodes }) => nodes.flatMap(({ disk }) => (disk === undefined ? [] : [disk.pairs])),
  },
  softReads: { what: 'A: `softReads`', from: 1, to: 4, seen: (plan) => stableOptions(plan).map((it) => it.softReads) },
  badWrites: { what: 'A: `badWrites`', from: 1, to: 4, seen: (plan) => stableOptions(plan).map((it) => it.badWrites) },
  cleanupEvery: {
    what: 'A: T_D (`cleanupEvery`)',
    from: 20,
    to: 500,
    unit: 'ms',
    seen: (plan) => stableOptions(plan).map((it) => it.cleanupEvery),
  },
  data: {
    what: 'A: the data of a put, often repeated',
    forms: {
      empty: '',
      '"null"': 'null',
      'a number': '0',
      'a name that every object has': 'constructor',
      long: 'a text that is longer than most, and does not fit into one line of a report',
    },
    seen: put,
  },
  length: {
    what: 'A: the length of the data',
    from: 0,
    to: 5000,
    unit: 'characters',
    seen: (plan) => put(plan).map((data) => data.length),
  },
  delay: {
    what: 'B, C: Δ (`delay`)',
    from: 2,
    to: 100,
    unit: 'ms',
    seen: (plan) => commitOptions(plan).map((it) => it.delay),
  },
  participants: {
    what: 'B, C: participants',
    from: 1,
    to: 40,
    seen: (plan) => commitOptions(plan).map((it) => it.participants.length),
  },
  parties: {
    what: 'B, C: participants of one transaction',
    from: 1,
    to: 40,
    seen: (plan) => begun(plan).map(({ work }) => Object.keys(work).length),
  },
  ops: {
    what: 'B, C: ops per participant in one transaction',
    from: 1,
    to: 40,
    seen: (plan) => works(plan).map((it) => it.length),
  },
  opening: {
    what: 'B, C: the initial balance of an account',
    from: 0,
    to: 10 ** 12,
    seen: (plan) => openings(plan).map(([, balance]) => balance),
  },
  amount: {
    what: 'B, C: the amount of an add',
    from: -(10 ** 12),
    to: 10 ** 12,
    seen: (plan) => works(plan).flatMap((ops) => ops.flatMap((op) => (op.type === 'add' ? [op.amount] : []))),
  },
  held: {
    what: 'B, C: accounts of a process; nearly as many transactions may be in doubt',
    from: 0,
    to: 140,
    seen: (plan) => commitOptions(plan).map(({ accounts }) => Object.keys(accounts).length),
  },
  history: {
    what: 'C: transactions in a run; a message or a doubt may outlast them all',
    from: 1,
    to: 540,
    seen: (plan) => (plan.faults?.some(({ kind }) => kind === 'crash') ? begun(plan).map((_, i) => i + 1) : []),
  },
  accounts: {
    what: 'B, C: accounts, each at one participant',
    forms: ids,
    seen: (plan) => openings(plan).map(([account]) => account),
  },
  transactions: { what: 'B, C: transaction ids', forms: ids, seen: (plan) => begun(plan).map(({ tx }) => tx) },
});

/** Most runs stay within these ranges, which keeps them short. */
export const usual = {
  pairs: { from: 1, to: 8 },
  participants: { from: 1, to: 5 },
  ops: { from: 1, to: 5 },
  opening: { from: 0, to: 1000 },
} as const;

export const features: Features<StableTypes | CommitTypes> = {
  'many pages': { seen: ({ nodes }) => nodes.some(({ disk }) => (disk?.pairs ?? 0) > usual.pairs.to) },
  'the most soft read errors': {
    seen: (plan) => stableOptions(plan).some(({ softReads }) => softReads === promises.softReads.to),
  },
  'the most bad writes': {
    seen: (plan) => stableOptions(plan).some(({ badWrites }) => badWrites === promises.badWrites.to),
  },
  'an extreme Δ': { seen: (plan) => commitOptions(plan).some(({ delay }) => endsOf(promises.delay).includes(delay)) },
  'a coordinator that stays down': { seen: ({ up = 'all' }) => up !== 'all' && !up.includes('c') },
  readers: { seen: (plan) => works(plan).some((ops) => ops.every((op) => op.type === 'read')) },
  refusals: { seen: ({ requests = [] }) => requests.some(({ request }) => request.type === 'refuse') },
  'large amounts': { seen: (plan) => openings(plan).some(([, balance]) => balance > usual.opening.to) },
  'many participants': {
    seen: (plan) => commitOptions(plan).some(({ participants }) => participants.length > usual.participants.to),
  },
};
