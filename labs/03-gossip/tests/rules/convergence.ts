/** Convergence: whether all copies end up equal. Judged from the answers to the `get`s that end every run. */
import {
  causeOf,
  entry,
  type Facts,
  type NodeId,
  Overdue,
  type PropertyContext,
  type Ref,
  type Rule,
  showName,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { GossipOutput } from '../../messages.ts';
import { certificateNotKeptAnywhere, certificateRestamped } from '../causes/certificates.ts';
import { entryNotKept, exchangesStop, notExchanged, notMailed, sumsCollide } from '../causes/exchanges.ts';
import { type GossipTypes, isScripted } from '../protocol.ts';
import {
  type Change,
  changeOf,
  compare,
  type EntryAt,
  isSame,
  type KeyAt,
  named,
  show,
  stamped,
  type Told,
  table,
  toldBy,
} from './entries.ts';
import { exchangeOverdue } from './exchange-cycles.ts';

const { property } = typed<GossipTypes>();

interface Answer {
  /** The id of the `get`. */
  readonly id: string;
  /** null: no such item. Undefined: it has not been answered yet. */
  readonly told?: Told | null;
  readonly ref: Ref;
}

interface Latest extends Told {
  /** The sites that have had it. */
  readonly sites: NodeId[];
  /** The first output that showed it. */
  readonly since: Ref;
}

interface Ending {
  readonly nodes: readonly NodeId[];
  /** By key: the entries with the latest time in any output. Any of them may win, if it wins everywhere. */
  readonly latest: { [key: string]: Latest[] };
  /** By site and key: the last answer since the site started, or what it has stored since that answer. */
  readonly answers: { [site: NodeId]: { [key: string]: Answer } };
  /** By key and site: the stamps of the deletions it was asked for; null: not seen yet. */
  readonly deletions: { [where: string]: (string | null)[] };
  /**
   * By key and site: a crash interrupted a deletion, and the site has output no entry since. The deletion may have
   * taken effect unseen.
   */
  readonly cutOff: { [where: string]: true };
  /** By key and site: it has stored a certificate with a stamp that no deletion had. */
  readonly restamped: { [where: string]: true };
  /**
   * The keys whose latest entry a site has overwritten with one of its own that is no later. The safety rules charge
   * for that, and the points should not also depend on whether another site happened to have a copy.
   */
  readonly overwritten: { [key: string]: true };
  /** By site: the checksum that it last sent, unless it has stored something or crashed since. */
  readonly sums: { [site: NodeId]: string | undefined };
  /** By site and id: the changes that it has yet to report as done. */
  readonly owed: { [site: NodeId]: { [id: string]: Change } };
  /** In µs, and only for the words of a violation. Undefined if the sites have no certificates that expire. */
  readonly times: Times | undefined;
}

interface Times {
  /** τ₁ + τ₂ */
  readonly lifetime: number;
  /** By key: the last request to delete it. */
  readonly deleted: { [key: string]: number };
  /** By key and site: its last `stored`. */
  readonly stored: { [where: string]: number };
}

function timesIn({ nodes, options }: PropertyContext<GossipTypes>): Times | undefined {
  const { tau1, tau2 = 0 } = options[nodes[0] ?? ''] ?? {};
  return tau1 === undefined ? undefined : { lifetime: 1000 * (tau1 + tau2), deleted: table(), stored: table() };
}

const fold = {
  initial: (context: PropertyContext<GossipTypes>): Ending => ({
    nodes: context.nodes,
    latest: table(),
    answers: Object.fromEntries(context.nodes.map((node) => [node, table()])),
    deletions: table(),
    cutOff: table(),
    restamped: table(),
    overwritten: table(),
    sums: table(),
    owed: Object.fromEntries(context.nodes.map((node) => [node, table()])),
    times: timesIn(context),
  }),
  on: {
    request(state: Ending, fact: Facts<GossipTypes>['request']): Ending {
      const { node, request, ref } = fact;
      if (request.type === 'get') (state.answers[node] ?? {})[request.key] = { id: request.id, ref };
      if (request.type === 'delete') entry(state.deletions, `${request.key} ${node}`, []).push(null);
      if (request.type === 'delete' && state.times) state.times.deleted[request.key] = fact.at;
      const change = changeOf(request, fact);
      if (change !== undefined) (state.owed[node] ?? {})[change.id] = change;
      return state;
    },
    crash(state: Ending, { node }: Facts['crash']): Ending {
      for (const { key, value } of Object.values(state.owed[node] ?? {}))
        if (value === null) state.cutOff[`${key} ${node}`] = true;
      state.owed[node] = table();
      state.answers[node] = table();
      state.sums[node] = undefined;
      return state;
    },
    send(state: Ending, { node, message }: Facts<GossipTypes>['send']): Ending {
      // A design that sends `parts` need not use `sum`.
      if (message.type === 'checksum' && message.parts === undefined) state.sums[node] = message.sum;
      return state;
    },
    output(state: Ending, fact: Facts<GossipTypes>['output']): Ending {
      const { node, ref, value: output } = fact;
      if (output.type === 'stored') state.sums[node] = undefined;
      if (output.type === 'stored' && state.times) state.times.stored[`${output.key} ${node}`] = fact.at;
      let told = toldBy(fact);
      if (output.type === 'updated') {
        // A change that is reported as complete counts, whatever was stored.
        const change = state.owed[node]?.[output.id];
        told = change && { key: change.key, value: change.value, stamp: output.stamp };
        delete state.owed[node]?.[output.id];
      } else {
        const site = state.answers[node] ?? {};
        const answer = site[output.key];
        if (answer && (output.type === 'value' ? answer.id === output.id : answer.told !== undefined))
          site[output.key] = { id: answer.id, told: told === undefined || told.value === null ? null : told, ref };
      }
      if (told === undefined) return state;
      if (!wasAsked(state, told)) {
        state.restamped[`${told.key} ${node}`] = true;
        return state;
      }
      delete state.cutOff[`${told.key} ${node}`];
      if (state.latest[told.key]?.some((last) => overwrites(node, told, last))) state.overwritten[told.key] = true;
      noteLatest(state, fact, told, output.type === 'updated');
      return state;
    },
  },
} as const;

/** A certificate does not count as `last`, because a site may go back to an older item once it has discarded one. */
function overwrites(node: NodeId, { value, stamp }: Told, last: Latest): boolean {
  if (stamp.site !== node || last.value === null || !last.sites.includes(node)) return false;
  return stamp.time < last.stamp.time || (isSame(stamp, last.stamp) && value !== last.value);
}

/** `isRequested`: the value is the one that the application gave, which is the correct one for this stamp. */
function noteLatest(
  { latest }: Ending,
  { node, ref }: Facts<GossipTypes>['output'],
  told: Told,
  isRequested: boolean,
): void {
  const rivals = entry(latest, told.key, []);
  const time = rivals[0]?.stamp.time ?? -1;
  if (told.stamp.time < time) return;
  if (told.stamp.time > time) rivals.length = 0;
  const same = rivals.find(({ stamp }) => isSame(stamp, told.stamp));
  if (same === undefined)
    rivals.push({ key: told.key, value: told.value, stamp: told.stamp, sites: [node], since: ref });
  else if (!same.sites.includes(node)) same.sites.push(node);
  if (same !== undefined && isRequested) Object.assign(same, told);
}

/** A site creates one certificate for each deletion requested from it. An awakening does not create another. */
function wasAsked({ deletions }: Ending, { key, value, stamp }: Told): boolean {
  if (value !== null || isScripted(stamp.site)) return true;
  const stamps = deletions[`${key} ${stamp.site}`] ?? [];
  const open = stamps.indexOf(null);
  if (open >= 0 && !stamps.includes(show(stamp))) stamps[open] = show(stamp);
  return stamps.includes(show(stamp));
}

const matches = (told: Told | null | undefined, last: Told): boolean =>
  last.value === null ? told === null : told?.value === last.value && isSame(told.stamp, last.stamp);

/** What a site ends up with for a key, and what it should. */
interface Outcome {
  readonly node: NodeId;
  readonly told: Told | null;
  readonly ref: Ref;
  readonly last: Latest;
}

/** If the sites end up with different entries that have the latest time, the order of `nodes` says which is right. */
function winnerOf({ nodes, latest, answers }: Ending, key: string): Latest | undefined {
  const rivals = [...(latest[key] ?? [])].sort((a, b) => compare(b.stamp, a.stamp, nodes));
  return rivals.find((it) => nodes.some((node) => matches(answers[node]?.[key]?.told, it))) ?? rivals[0];
}

function outcomesOf(state: Ending): Outcome[] {
  const { nodes, answers, cutOff } = state;
  const isAlone = nodes.filter((node) => !isScripted(node)).length === 1;
  const winners = table<Latest | undefined>();
  return nodes.flatMap((node) =>
    Object.entries(answers[node] ?? {}).flatMap(([key, { told, ref }]) => {
      // If there are other sites, they show whether an interrupted deletion took effect.
      if (told === undefined || (told === null && isAlone && cutOff[`${key} ${node}`])) return [];
      winners[key] ??= winnerOf(state, key);
      const last = winners[key];
      return last === undefined ? [] : [{ node, told, ref, last }];
    }),
  );
}

/** The entry is the latest one, and `has` is what the site ends up with. */
interface Behind extends EntryAt {
  readonly has: Told | null;
}

const behindOf = ({ node, told, last: { key, value, stamp } }: Outcome): Behind => ({
  node,
  key,
  value,
  stamp,
  has: told,
});

function explained({ node, has, ...last }: Behind): string {
  const own = has === null ? named({ key: last.key, value: null }) : stamped(has);
  const was = last.value === null ? `${showName(last.key)} was deleted` : `the latest is ${named(last)}`;
  return `${node} ends up with ${own}; ${was} with stamp ${show(last.stamp)}.`;
}

const endsBehind = violationKind(explained);
const endsBehindWithSameSum = violationKind(
  (it: Behind & { other: NodeId }) =>
    `${explained(it)} ${it.node} and ${it.other} send the same checksum, although their copies differ.`,
);
const comesBackLate = violationKind(
  (it: Behind & Lateness) =>
    `${explained(it)} ${it.node} stores the obsolete copy ${it.afterMs} ms after the deletion. That is more ` +
    `than τ₁ + τ₂ (${it.lifetimeMs} ms), but an awakening starts these periods again.`,
);
const changeUnanswered = violationKind(
  ({ node, id }: { node: NodeId; id: string }) => `${node} received request ${showName(id)}, but never output updated.`,
);
const getUnanswered = violationKind(({ node, key }: KeyAt) => `${node} never answered the get for ${showName(key)}.`);

/** A site that has the latest entry, and sends the same checksum as the one that lacks it. */
function withSameSum({ nodes, answers, sums }: Ending, { node, last }: Outcome): NodeId | undefined {
  if (sums[node] === undefined) return undefined;
  return nodes.find((it) => sums[it] === sums[node] && matches(answers[it]?.[last.key]?.told, last));
}

interface Lateness {
  readonly afterMs: number;
  readonly lifetimeMs: number;
}

/** Undefined unless a deleted item is back so late that only an awakened certificate can stop it. */
function latenessOf({ times }: Ending, { node, last }: Outcome): Lateness | undefined {
  const [deleted, stored] = [times?.deleted[last.key], times?.stored[`${last.key} ${node}`]];
  if (!times || last.value !== null || deleted === undefined || stored === undefined) return undefined;
  if (stored - deleted <= times.lifetime) return undefined;
  return { afterMs: Math.round((stored - deleted) / 1000), lifetimeMs: times.lifetime / 1000 };
}

const noAnswer = causeOf<object>(
  [changeUnanswered, getUnanswered],
  'The handler of that request has no such output, or the output does not match the request.',
);

/** Of the rules that rest on anti-entropy. */
const notRepaired = [
  noAnswer,
  causeOf(endsBehindWithSameSum, sumsCollide),
  causeOf(exchangeOverdue, exchangesStop),
  entryNotKept,
  notExchanged,
];

/** A site that has had the latest entry has output `stored` for it. It then fails to answer a get with it. */
function missingOutput({ node, last: { key, value, stamp, sites } }: Outcome): Partial<GossipOutput> {
  if (!sites.includes(node)) return { type: 'stored', key, value, stamp };
  return { type: 'value', key, value, stamp: value === null ? null : stamp };
}

function behind(state: Ending): Overdue | undefined {
  const outcome = outcomesOf(state).find(({ told, last }) => !matches(told, last) && !state.overwritten[last.key]);
  if (outcome === undefined) return undefined;
  const { node, last } = outcome;
  const other = withSameSum(state, outcome);
  return new Overdue(
    {
      nodes: [node],
      must: `learn the latest entry for ${showName(last.key)}`,
      absent: { kind: 'output', pattern: missingOutput(outcome) },
      since: last.since,
    },
    other === undefined ? endsBehind(behindOf(outcome)) : endsBehindWithSameSum({ ...behindOf(outcome), other }),
  );
}

const awaitedAnswer = (node: NodeId, type: 'updated' | 'value', { id, ref }: Answer) =>
  ({
    nodes: [node],
    must: `answer ${showName(id)}`,
    absent: { kind: 'output', pattern: { type, id } },
    since: ref,
  }) as const;

function unanswered({ nodes, owed, answers }: Ending): Overdue | undefined {
  for (const node of nodes) {
    const [change] = Object.values(owed[node] ?? {});
    if (change !== undefined)
      return new Overdue(awaitedAnswer(node, 'updated', change), changeUnanswered({ node, id: change.id }));
    const [key = '', get] = Object.entries(answers[node] ?? {}).find(([, { told }]) => told === undefined) ?? [];
    if (get !== undefined) return new Overdue(awaitedAnswer(node, 'value', get), getUnanswered({ node, key }));
  }
  return undefined;
}

/** Every site gets the latest entry. */
const ending = (rule: Omit<Rule, 'class'>) =>
  property<Ending>({
    ...rule,
    ...fold,
    class: 'liveness',
    kind: 'eventually',
    missing: (state) => unanswered(state) ?? behind(state),
  });

function wentBack(state: Ending, outcome: Outcome): Violation {
  const { told, ref, last } = outcome;
  const field = told?.value === last.value ? 'stamp' : 'value';
  const lateness = latenessOf(state, outcome);
  return new Violation(
    { facts: [ref], subject: { kind: 'output', path: [field], expected: { is: last[field] } }, effects: [last.since] },
    lateness === undefined ? endsBehind(behindOf(outcome)) : comesBackLate({ ...behindOf(outcome), ...lateness }),
  );
}

/** No site that has had the latest deletion, or the latest update, goes back on it for good, or shuts it out. */
function lasting(change: 'a deletion' | 'an update', rule: Rule) {
  const covered = (state: Ending) =>
    outcomesOf(state).filter(({ node, last }) =>
      last.value === null
        ? change === 'a deletion' && last.sites.includes(node)
        : change === 'an update' && (last.sites.includes(node) || state.restamped[`${last.key} ${node}`]),
    );
  return property<Ending>({
    ...rule,
    ...fold,
    class: 'safety',
    isGuarantee: true,
    kind: 'always',
    goal: `a site has had ${change} that is the latest for its key, and answers a get for that key at the end`,
    exercised: (state) => covered(state).length > 0,
    atEnd(state) {
      const lost = covered(state).find(({ told, last }) => !state.latest[last.key]?.some((it) => matches(told, it)));
      return lost && wentBack(state, lost);
    },
  });
}

export const mailArrives = ending({
  id: 'mail-arrives',
  rule:
    'If no mail is lost, every site ends up with the latest entry for every key, however the mail is reordered. ' +
    'Every request is answered.',
  source: 'Demers et al. 1987, §1.2: on receiving (v, t), a site replaces its own pair if that has a smaller timestamp',
  cause: [noAnswer, entryNotKept, notMailed],
  lecture: 'direct-mail',
});

export const converges = ending({
  id: 'converges',
  rule:
    'Once updates stop and the sites can reach each other, every site ends up with the latest entry for every key. ' +
    'Every request is answered, and different copies have different sums.',
  source: 'Demers et al. 1987, §1.3: anti-entropy',
  cause: notRepaired,
  lecture: 'anti-entropy',
});

export const everywhereInTheEnd = ending({
  id: 'everywhere-in-the-end',
  rule:
    'With an anti-entropy exchange every `antiEntropy` cycles, an update reaches every site even if its rumour did ' +
    'not, and the latest entry for every key wins.',
  source: 'Demers et al. 1987, §1.5: a rumour may die before it has reached all sites; anti-entropy repairs that',
  cause: notRepaired,
  lecture: 'rumours-and-anti-entropy',
});

export const staysDeleted = lasting('a deletion', {
  class: 'liveness',
  id: 'stays-deleted',
  rule:
    'An item that was deleted and has not been updated since does not come back for good, if its obsolete copies ' +
    'return within τ₁, or within τ₁ + τ₂ if a retention site is up. An awakening starts these periods again.',
  source: 'Demers et al. 1987, §2 and §2.1',
  cause: [certificateNotKeptAnywhere],
  lecture: 'death-certificates',
});

export const reinstatedSurvives = lasting('an update', {
  class: 'liveness',
  id: 'reinstated-survives',
  rule: 'An item that was updated after its last deletion is not cancelled by a certificate.',
  source: 'Demers et al. 1987, §2.2: the activation timestamp',
  cause: [certificateRestamped, entryNotKept],
  lecture: 'activation-timestamps',
});
