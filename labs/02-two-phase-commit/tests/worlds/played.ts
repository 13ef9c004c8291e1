/**
 * Worlds with one of your nodes, either the coordinator or the participant p1. The tests play all the others. These are
 * correct programs, so whatever they send is legal, even in a shrunk run. The network withholds, delays and repeats
 * their messages transaction by transaction, so that each kind of message arrives in each state.
 */
import {
  type Draw,
  type MessageFilter,
  type Mixture,
  type NodeId,
  type NodePlan,
  type PlannedWorld,
  sharesOf,
  textsOf,
  times,
  within,
} from '#course';
import type { Balances, CommitOptions, Op, PlayedOptions } from '../../messages.ts';
import { isPlayed, patience, settle, type Tx, type Work } from '../rules/ledger.ts';
import { add, begin, isOf, read } from './bank.ts';
import { promises, usual } from './domain.ts';
import { delays, drawCrash, rough } from './storms.ts';

type Manner = Omit<PlayedOptions, keyof CommitOptions>;

/** `c` and the participants. p1 has the accounts. `mannerOf` returns undefined for a node that is not played. */
export function castOf(
  participants: readonly NodeId[],
  accounts: Balances,
  delay: number,
  mannerOf: (node: NodeId) => Manner | undefined,
): NodePlan[] {
  return ['c', ...participants].map((id) => {
    const manner = mannerOf(id);
    const [own, played] = id === 'c' ? ['coordinator', 'playedCoordinator'] : ['participant', 'playedParticipant'];
    const options = { coordinator: 'c', participants, accounts: id === 'p1' ? accounts : {}, delay, ...manner };
    return { id, role: manner === undefined ? own : played, options };
  });
}

export const playedIds = (count: number): NodeId[] => times(count, (i) => `s${i + 1}`);

function drawAccounts(draw: Draw, has: Mixture): Balances {
  const count = within(draw, { from: 2, to: 16 }, 'accounts');
  const { from, to } = has('large amounts') ? promises.opening : usual.opening;
  const range = { from, to: draw.unusual('upper limit on balances', to, usual.opening.to) };
  const names = textsOf(draw, promises.accounts, count, (i) => `account ${i + 1}`, 'accounts');
  return Object.fromEntries(names.map((name) => [name, within(draw, range, 'opening', name)]));
}

/** A few ops. Some take exactly the opening balance, or one more. A played participant only receives money. */
function drawOps(draw: Draw, has: Mixture, accounts: Balances, node: NodeId, tx: Tx): Op[] {
  const names = isPlayed(node) ? [`${node}.a`, `${node}.b`] : Object.keys(accounts);
  const onlyReads = has('readers') && draw.chance('only reads', tx, node) < 0.2;
  const most = has('large amounts') ? draw.unusual('upper limit on amounts', promises.amount.to, 10) : 10;
  const ops: Op[] = [];
  for (let n = draw.integer(1, 3, 'ops', tx, node); n > 0; n--) {
    const account = draw.pick(names, 'account', tx, node, n);
    const isRead = ops.some((op) => op.type === 'read' && op.account === account);
    const all = Math.min(accounts[account] ?? 0, most - 1);
    const takes = !isPlayed(node) && draw.chance('takes', tx, n) < 0.2;
    const amount = takes
      ? draw.pick([0 - all, -all - 1, -most], 'amount', tx, n)
      : within(draw, { from: 0, to: most }, 'amount', tx, node, n);
    if (!isRead && (onlyReads || (n > 1 && draw.chance('looks', tx, node, n) < 0.5))) ops.push(read(account));
    else if (!onlyReads) ops.push(add(account, amount));
  }
  return ops;
}

/** How late a message can be, in Δ. */
const lateness = 30;

/** What one node may miss, or receive late, about one transaction. */
const gaps = {
  coordinator: [['vote'], ['acknowledge'], ['acknowledge', 'inquire']],
  participant: [['prepare'], ['decision'], ['decision', 'answer'], ['decision', 'answer'], ['inquire']],
} as const;

/** Up to two filters for a transaction that begins at `at` ms. A loss may last until the repair. */
function drawGaps(draw: Draw, tx: Tx, work: Work, at: number, delay: number): MessageFilter[] {
  const participants = Object.keys(work);
  return times(draw.integer(0, 2, 'gaps', tx), (i): MessageFilter => {
    const isAtP1 = 'p1' in work && draw.chance('gap at p1', tx, i) < 0.4;
    const participant = isAtP1 ? 'p1' : draw.pick(participants, 'gap at', tx, i);
    const link =
      draw.chance('gap at c', tx, i) < 0.3
        ? { from: participant, to: 'c', type: draw.pick(gaps.coordinator, 'gap', tx, i) }
        : {
            ...(draw.chance('only from c', tx, i) < 0.5 && { from: 'c' }),
            to: participant,
            type: draw.pick(gaps.participant, 'gap', tx, i),
          };
    const lasts = draw.between(1, draw.pick([6, lateness], 'gap up to', tx, i), 'gap for', tx, i) * delay;
    const match = { ...link, where: isOf(tx) };
    return draw.chance('gap is a loss', tx, i) < 0.6
      ? { ...match, window: [0, at + 2 * lasts], then: { kind: 'drop' } }
      : { ...match, then: { kind: 'reorder', by: [lasts / 2, lasts] } };
  });
}

/**
 * `part`: in part C your node crashes, played participants ask p1 too, and a played coordinator may disappear at the
 * repair. The last transaction touches every account, so it finds any lock that was never released.
 */
export function amongPlayed(draw: Draw, has: Mixture, part: 'B' | 'C'): PlannedWorld {
  const delay = within(draw, promises.delay, 'Δ');
  const judged = draw.chance('judged') < 0.6 ? 'p1' : 'c';
  const isCrowded = has('many participants') && draw.chance('crowded') < 0.3;
  const others = playedIds(within(draw, isCrowded ? { from: 6, to: 12 } : { from: 1, to: 4 }, 'played'));
  const own = judged === 'p1' ? [judged] : [];
  const accounts = drawAccounts(draw, has);
  const ids = textsOf(draw, promises.transactions, draw.integer(14, 22, 'count'), (i) => `${8 + i}`, 'transactions');
  const span = ids.length * draw.pick([0.3, 1, 2, 4], 'pace') * draw.between(0.7, 1.4, 'pace', 'factor');
  const transactions = ids.map((tx) => {
    const share = draw.chance('everybody', tx) < 0.2 ? 1 : 1 / others.length;
    const some = others.filter((node) => draw.chance('takes part', tx, node) < share);
    const parties = judged === 'p1' ? [...own, ...some] : [...new Set([draw.pick(others, 'first', tx), ...some])];
    const work = Object.fromEntries(parties.map((node) => [node, drawOps(draw, has, accounts, node, tx)]));
    return { tx, work, at: (1 + draw.between(0, span, 'at', tx)) * delay };
  });
  const nodes = castOf([...own, ...others], accounts, delay, (node) => {
    if (node === judged) return undefined;
    const locked = ids.filter((tx) => draw.chance('locked', tx, node) < 0.15);
    return {
      timeout: within(draw, { from: 3, to: patience }, 'timeout', node) * delay,
      asksWriters: part === 'C' && judged === 'p1',
      // Where p1 crashes, it may rely on a coordinator that never forgets. `acknowledged-is-recorded` charges for that.
      forgetsCommits: part === 'B',
      lockedAt: Object.fromEntries(locked.map((tx) => [tx, draw.integer(1, 2, 'locked at', tx, node)])),
    };
  });
  const healAt = (span + draw.between(5, lateness, 'repair')) * delay;
  const over = healAt + (lateness + settle) * delay;
  const everything = (node: NodeId) => (isPlayed(node) ? [node] : Object.keys(accounts)).map((it) => add(it, 0));
  const last = Object.fromEntries([...own, 's1'].map((node) => [node, everything(node)]));
  const refused = judged === 'p1' && has('refusals') ? transactions : [];
  const requests = [
    ...transactions.map(({ tx, work, at }) => ({ at, node: 'c', request: begin(tx, work) })),
    ...refused
      .filter(({ tx }) => draw.chance('refuses', tx) < 0.25)
      .map(({ tx, at }) => ({
        at: at + draw.between(-1, 4, 'refused at', tx) * delay,
        node: 'p1',
        request: { type: 'refuse', tx },
      })),
    { at: over, node: 'c', request: begin('last', last) },
  ];
  const filters: MessageFilter[] = [
    ...transactions.flatMap(({ tx, work, at }) => drawGaps(draw, tx, work, at, delay)),
    {
      type: 'prepare',
      chance: draw.between(0, 0.4, 'prepared twice'),
      then: { kind: 'duplicate', copies: 1, spread: [0, 2 * delay] },
    },
    ...[2, lateness].map(
      (spread): MessageFilter => ({
        to: judged,
        chance: draw.between(0.1, 0.5, 'copied', spread),
        then: { kind: 'duplicate', copies: 2, spread: [0, spread * delay] },
      }),
    ),
    ...rough(sharesOf(draw, { lost: 0.15, doubled: 0.3, late: 0.3 }, 0.3), delay),
  ];
  const faults = Array.from({ length: part === 'C' ? within(draw, { from: 1, to: 8 }, 'crashes') : 0 }, (_, i) => ({
    ...drawCrash(draw, judged, draw.between(1, healAt / delay - 3, 'crash at', i), delay, i),
    restartAfter: draw.between(0.01, 2, 'restart after', i) * delay,
  }));
  const isGone = part === 'C' && judged === 'p1' && draw.chance('gone') < 0.4;
  const network = { delay: delays(delay), filters };
  const until = over + (patience + 1) * delay;
  return { plan: { nodes, network, faults, requests, healAt, until, ...(isGone && { up: [...own, ...others] }) } };
}
