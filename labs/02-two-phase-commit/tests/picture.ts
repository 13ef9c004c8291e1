/** The two copies of each page in part A; each process's transactions, records and locks in parts B and C. */
import {
  type Box,
  type DetailedViolation,
  type DrawPicture,
  involves,
  type Json,
  type Loose,
  legendOf,
  type NodeView,
  own,
  type Picture,
  withDashes,
} from '#course';
import type { CommitTypes, StableTypes } from './protocol.ts';
import { done, type Tx, transactionOf } from './rules/ledger.ts';

type Storage = NodeView<StableTypes>;
type Process = NodeView<CommitTypes>;

const PAGES_MAX = 4;
const TRANSACTIONS_MAX = 4;
const ACCOUNTS_MAX = 3;

export const picture: DrawPicture = (nodes, violation) =>
  nodes[0]?.role === 'storage' ? pages(nodes[0], violation) : bank(nodes, violation);

/** What was last written successfully to this copy of the page, unless it has gone bad since. */
export const contentOf = ({ pages, damage }: Storage, page: number, copy: number): string =>
  damage[copy]?.get(page) ?? JSON.stringify(pages.get(page)?.[copy] ?? null);

function pages(storage: Storage, violation: DetailedViolation | undefined): Picture {
  const { node, pages, requests, status } = storage;
  const asked = requests.flatMap(({ request }) => ('page' in request ? [request.page] : []));
  const involved = [violation?.details, violation?.absent?.pattern].flatMap<number>((it) => Object(it).page ?? []);
  const shown = last([...pages.keys(), ...asked, ...involved], PAGES_MAX).sort((a, b) => a - b);
  const lost = status?.lost ?? [];
  const boxes = shown.flatMap((page, i) => {
    const texts = [0, 1].map((copy) => contentOf(storage, page, copy));
    const colour = lost.includes(page) || texts.includes('bad') ? 'bad' : 'good';
    return texts.map(
      (text, copy): Box => ({
        column: 2 * i + copy,
        text,
        ...(texts[0] === texts[1] ? { colour } : { isTentative: true }),
      }),
    );
  });
  return withDashes('the two boxes differ', violation, {
    legend:
      'Each box shows what was last written successfully to that copy (null: nothing), unless it has gone bad since.',
    columns: shown.flatMap((page) => [`page ${page}, copy 0`, `page ${page}, copy 1`]),
    rows: [{ node, summary: lost.length === 0 ? 'lists no page as lost' : `lists as lost: ${lost.join(', ')}`, boxes }],
  });
}

const looks: { readonly [state: string]: Pick<Box, 'colour' | 'isTentative'> } = {
  collecting: { isTentative: true },
  prepared: { colour: 1, isTentative: true },
  'voted yes': { colour: 1, isTentative: true },
  committed: { colour: 'good' },
  aborted: { colour: 'bad' },
  'voted no': { colour: 'bad' },
  'output commit': { colour: 'good' },
  'output abort': { colour: 'bad' },
};

function bank(nodes: readonly Process[], violation: DetailedViolation | undefined): Picture {
  const isInvolved = (name: string) => involves(violation, name);
  const subject = violation && transactionOf(violation);
  const begun = nodes.flatMap(({ requests }) => requests.filter(({ request }) => request.type === 'begin'));
  const holders = nodes.flatMap(({ status }) => Object.values(status?.locks ?? {}));
  const open = [...nodes.flatMap(inDoubt), ...holders];
  const all = begun.map(({ request }) => request.tx);
  // A transaction that is still in doubt, or holds a lock, matters more than the ones that began after it.
  const chosen = last([...all, ...open, ...all.filter((tx) => tx === subject || isInvolved(tx))], TRANSACTIONS_MAX);
  const shown = all.filter((tx) => chosen.includes(tx));
  const accounts = nodes.map((process) => accountsOf(process, isInvolved));
  const width = Math.max(0, ...accounts.map(({ length }) => length));
  const isReport = violation !== undefined;
  const balances = nodes.flatMap(({ status }) => Object.keys(status?.balances ?? {}));
  const legend = [
    width > 0 ? 'Balances, then the state of each transaction.' : 'The state of each transaction.',
    omission(accounts.flat().length, balances.length, 'balances'),
    omission(shown.length, all.length, 'transactions'),
    nodes.some((process) => shown.some((tx) => stateOf(process, tx, true)?.startsWith('output'))) &&
      'A box with "output" shows an outcome that the process has output, but that its status does not list.',
  ];
  return withDashes('undecided', violation, {
    legend: isReport ? legendOf(...legend) : 'Balances and locks, then the state of each transaction.',
    columns: [...Array.from({ length: width }, () => ''), ...shown],
    rows: nodes.map((process, i) => {
      const transactions = shown.flatMap((tx, column): Box[] => {
        const text = stateOf(process, tx, isReport);
        if (text === undefined) return [];
        // The peers that the test plays need no log.
        const records = !process.role.startsWith('played') && { detail: recordsOf(process, tx) };
        return [{ column: width + column, text, ...records, ...looks[text] }];
      });
      const role = /coordinator/i.test(process.role) ? 'coordinator' : 'participant';
      const boxes = [...(accounts[i] ?? []), ...transactions];
      if (inDoubt(process).length === 0) return { node: process.node, summary: role, boxes };
      return { node: process.node, summary: 'in doubt', colour: 1, isHighlighted: true, boxes };
    }),
  });
}

const omission = (shown: number, all: number, what: string) =>
  shown < all && `Only ${shown} of ${all} ${what} are shown.`;

/** The last `most` distinct values. */
const last = <T>(values: readonly T[], most: number): T[] => [...new Set([...values].reverse())].slice(0, most);

export const inDoubt = (process: Process): Tx[] =>
  Object.keys(process.status?.tx ?? {}).filter((tx) => stateOf(process, tx) === 'prepared');

/** If there are too many accounts to show, those that the violation involves come first, then the locked ones. */
function accountsOf({ status }: Process, isInvolved: (name: string) => boolean): Box[] {
  const { balances = {}, locks = {} }: Loose<CommitTypes['status']> = status ?? { tx: {} };
  const all = Object.keys(balances).reverse();
  const names = last([...all, ...Object.keys(locks), ...all.filter(isInvolved)], ACCOUNTS_MAX).sort();
  return names.map((name, column) => {
    const text = `${name}: ${own(balances, name) ?? '?'}`;
    const holder = own(locks, name);
    // The lock is not a detail, which a narrow picture would leave out.
    return holder === undefined ? { column, text } : { column, text: `${text}, locked by ${holder}`, colour: 1 };
  });
}

/**
 * A status need not list every transaction, so outputs, votes and requests fill the gaps. A report says when it goes by
 * an output, because the process may have forgotten that since.
 */
function stateOf(process: Process, tx: Tx, isReport = false): string | undefined {
  const { status, outputs, sent, requests, isUp, boot } = process;
  const listed = own<string>(status?.tx, tx);
  const decided = outputs.findLast(({ value }) => value.tx === tx);
  // A node that crashes inside a handler reports no new status.
  const isStale = !isUp && (listed === 'prepared' ? decided?.boot === boot : listed === 'collecting');
  if (listed !== undefined && !isStale) return listed;
  if (decided !== undefined) {
    const { outcome } = decided.value;
    if (!isReport) return done(outcome);
    const opposite = outcome === 'commit' ? 'abort' : 'commit';
    const saysBoth = sent.some(({ message: it }) => it.tx === tx && 'outcome' in it && it.outcome === opposite);
    return saysBoth ? `output ${outcome}, but sent ${opposite}` : `output ${outcome}`;
  }
  const message = sent.findLast(({ message }) => message.type === 'vote' && message.tx === tx)?.message;
  if (message?.type === 'vote') return message.vote === 'read-only' ? message.vote : `voted ${message.vote}`;
  const begin = requests.find(({ request }) => request.type === 'begin' && request.tx === tx);
  return begin && (isUp && begin.boot === boot ? 'collecting' : 'interrupted');
}

function recordsOf({ log }: Process, tx: Tx): string {
  const count = log('tx').filter((record: Json) => Object(record).tx === tx).length;
  return `with ${count} in log('tx')`;
}
