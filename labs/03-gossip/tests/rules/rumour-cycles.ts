/** Part C: what a site tells in each cycle, and when exactly it loses interest. Judges only worlds of rounds. */
import {
  causeOf,
  type Description,
  type Facts,
  type NodeId,
  type Subject,
  showName,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { RumourOptions } from '../../messages.ts';
import { goesCold, staysHot } from '../causes/rumours.ts';
import type { Run } from '../causes/run.ts';
import type { RumourTypes } from '../protocol.ts';
import { type KeyAt, partOf } from './entries.ts';
import {
  answered,
  isCycle,
  type Known,
  knownOf,
  limits,
  type Rounds,
  restarts,
  rounds,
  type SiteState,
  siteOf,
  spreading,
  stored,
} from './rumour-rounds.ts';

const { property } = typed<RumourTypes>();

/** `count`: the contacts (push) or the cycles (otherwise) that count towards losing interest. */
interface Counted extends KeyAt {
  readonly count: number;
  readonly options: RumourOptions;
}

interface Sent extends KeyAt {
  readonly to: NodeId;
  /** A site that it has already sent rumours to in this cycle. */
  readonly earlier: NodeId;
}

const contactsIn = ({ count, options }: Counted): string =>
  `${options.lose.feedback ? 'unnecessary contacts in a row' : 'contacts'}: ${count}`;

function cyclesIn({ count, options }: Counted): string {
  const { feedback } = options.lose;
  return (
    `cycles in a row with ${feedback ? 'only unnecessary contacts' : 'contacts'}: ${count}, and interest is lost ` +
    `after ${limits(options)[0]}. All contacts of one cycle count as one${feedback ? ', useful if any was' : ''}`
  );
}

const notSpread = violationKind((it: Counted) => {
  const { node, key, options } = it;
  const why =
    options.exchange === 'push' ? `; ${contactsIn(it)}, and interest is lost after ${limits(options)[0]}` : '';
  return `${node} did not spread ${showName(key)} in the last cycle, though it was hot${why}.`;
});
const askerNotTold = violationKind(
  ({ node, key, asker }: KeyAt & { asker: NodeId }) =>
    `${asker} asked ${node} for rumours, but was not told ${showName(key)}, though it was hot.`,
);
const askerNotToldAgain = violationKind(
  ({ node, key, asker }: KeyAt & { asker: NodeId }) =>
    `${asker} asked ${node} for rumours, but was not told ${showName(key)} again, though it was still hot.`,
);
const spreadButUnlisted = violationKind(
  ({ node, key }: KeyAt) =>
    `${node} spread ${showName(key)} in the last cycle and has not lost interest in it, but its status does not ` +
    'list it as hot.',
);
const listedButNotSpread = violationKind(
  ({ node, key }: KeyAt) =>
    `${node} has lost interest in ${showName(key)} and no longer spreads it, but its status lists it as hot.`,
);
const unlistedTooSoon = violationKind(
  (it: Counted) => `${it.node}'s status does not list ${showName(it.key)} as hot; ${cyclesIn(it)}.`,
);
const listedTooLong = violationKind(
  (it: Counted) =>
    `${it.node}'s status lists ${showName(it.key)} as hot a cycle after it lost interest; ${cyclesIn(it)}.`,
);
const feedbackWhenBlind = violationKind(
  ({ node, to }: Pick<Sent, 'node' | 'to'>) =>
    `${node} sends feedback to ${to}, but with feedback: false no site may do so.`,
);
const emptyRumours = violationKind(
  ({ node, to }: Pick<Sent, 'node' | 'to'>) =>
    `${node} sends ${to} a rumours message with no entries, which is only allowed as a pull request.`,
);
const spreadAtOnce = violationKind(
  ({ node, key }: KeyAt) => `${node} spreads ${showName(key)} in the cycle in which it arrived.`,
);
const spreadTwice = violationKind(
  ({ node, key, to, earlier }: Sent) =>
    `${node} sends ${showName(key)} to ${to}, but has already sent it to ${earlier} in the same cycle.`,
);
const twoPartners = violationKind(
  ({ node, to, earlier }: Omit<Sent, 'key'>) => `${node} sends rumours to ${earlier} and to ${to} in one cycle.`,
);
const spreadTooLong = violationKind(
  (it: Counted) =>
    `${it.node} spreads ${showName(it.key)} again; ${contactsIn(it)}, and k is ${limits(it.options)[1]}.`,
);

/** The request that starts the next cycle. */
type NextCycle = Facts<RumourTypes>['request'];

/** The status that is wrong is the one from before that request. */
const hotIn = ({ reported }: SiteState): Subject => ({ kind: 'status', in: reported, path: ['hot'] });

/** For push, at the end of a cycle: checks what the site sent, and its status. */
function pushed({ node, ref }: NextCycle, known: Known, site: SiteState, options: RumourOptions) {
  const { key, unnecessary } = known;
  const { hot, began } = site;
  const isTold = known.told.length > 0;
  const [may, must] = limits(options);
  known.cooling ||= unnecessary >= may;
  known.useful = null;
  if (known.owed && !isTold)
    return new Violation(
      { facts: [known.ref, ref], absent: spreading, due: [began, ref] },
      notSpread({ node, key, count: unnecessary, options }),
    );
  if (hot?.includes(key) === false && isTold && unnecessary < may)
    return new Violation({ facts: [known.ref, ref], subject: hotIn(site) }, spreadButUnlisted({ node, key }));
  if (hot?.includes(key) === true && !isTold && unnecessary >= must)
    return new Violation({ facts: [known.ref, ref], subject: hotIn(site) }, listedButNotSpread({ node, key }));
  return undefined;
}

/**
 * For pull and push-pull, at the end of a cycle. A site does not control how many contacts a cycle has, and their
 * answers count as one. Only answers that arrived count, since the site cannot know about lost ones. In worlds of
 * rounds the rest all arrive before the next cycle, so every design has the same count when that cycle starts.
 */
function pulled({ node, ref }: NextCycle, known: Known, site: SiteState, options: RumourOptions) {
  const { key, lost, heard } = known;
  const { cycle, began, hot } = site;
  const { feedback } = options.lose;
  const [may, must] = limits(options);
  const useful = feedback ? known.useful : known.told.length === 0 ? null : false;
  if (useful !== null) known.uselessCycles = useful ? 0 : known.uselessCycles + 1;
  known.useful = null;
  known.lost ||= known.uselessCycles >= must;
  known.cooling ||= known.uselessCycles >= may;
  if (known.owed && !known.cooling) {
    const [pull] = known.pulls;
    if (pull !== undefined) {
      const { asker } = pull;
      return new Violation(
        { facts: [heard, ref], absent: { ...spreading, to: [asker] }, due: [pull.ref, ref] },
        (known.told.includes(asker) ? askerNotToldAgain : askerNotTold)({ node, key, asker }),
      );
    }
    if (options.exchange === 'push-pull' && known.told.length === 0)
      return new Violation(
        { facts: [heard, ref], absent: spreading, due: [began, ref] },
        notSpread({ node, key, count: known.uselessCycles, options }),
      );
  }
  // A design need not list a rumour as hot in the cycle in which it arrived.
  const listed = known.cycle < cycle ? hot?.includes(key) : undefined;
  const isWrong = listed === false ? !known.cooling : listed === true && lost;
  if (!isWrong) return undefined;
  return new Violation(
    { facts: [heard, ref], subject: hotIn(site) },
    (listed ? listedTooLong : unlistedTooSoon)({ node, key, count: known.uselessCycles, options }),
  );
}

export const rumourCycles = property<Rounds>({
  ...rounds,
  id: 'rumour-cycles',
  rule:
    'A site tells all its hot rumours to one partner per cycle (push), and to each site that asks (pull), from the ' +
    'cycle after they arrived until `lose` says that it loses interest. It sends `rumours` with no entries only to ' +
    'ask. Its status lists what is hot. In the blind forms, no site sends `feedback`.',
  source: `${rounds.source}: an infected site chooses another at random, and sends it the update`,
  cause: [
    causeOf(feedbackWhenBlind, 'Check `lose.feedback` before you answer.'),
    causeOf(emptyRumours, 'Unless the message asks for rumours, send it only if there is something to tell.'),
    causeOf(
      spreadAtOnce,
      'Keep new rumours apart until the next cycle starts, also from a site that asks for rumours.',
    ),
    causeOf<object>(
      [spreadTwice, twoPartners],
      'Draw one partner for each cycle, and send it one message with all hot rumours.',
    ),
    causeOf(
      [spreadButUnlisted, listedButNotSpread],
      '`hot` in the status must list exactly the rumours that the site still spreads.',
    ),
    causeOf(
      askerNotToldAgain,
      'Answer every message that asks for rumours, even if its sender has already been told them in this cycle. ' +
        'The earlier message may have been lost.',
    ),
    causeOf<KeyAt, Run>([notSpread, askerNotTold, spreadButUnlisted, unlistedTooSoon], goesCold),
    causeOf([listedTooLong, spreadTooLong], staysHot),
    // A script has waited for a site to tell a rumour.
    { text: goesCold, if: ({ violation }: Run) => violation.absent?.kind === 'send' },
  ],
  goal: 'a site spreads two hot rumours in one cycle',
  on: {
    ...restarts,
    output: stored,
    deliver(state, fact) {
      const site = siteOf(state, fact);
      if (fact.message.type === 'contents') site.exchanged = site.cycle;
      if (fact.message.type === 'rumours' && fact.message.pull)
        for (const known of Object.values(site.known))
          if (known.owed) known.pulls.push({ asker: fact.from, ref: fact.ref });
      return answered(state, fact);
    },
    status(state, fact) {
      const site = siteOf(state, fact);
      site.hot = fact.after.hot;
      site.reported = fact.ref;
      return state;
    },
    send(state, fact) {
      const { node, to, ref } = fact;
      const { exchange, lose } = state.options;
      const push = exchange === 'push';
      const site = siteOf(state, fact);
      const { message } = fact;
      if (message.type === 'feedback' && !lose.feedback)
        return new Violation({ facts: [ref] }, feedbackWhenBlind({ node, to }));
      if (message.type !== 'rumours') return state;
      if (message.entries.length === 0 && (push || !message.pull))
        return new Violation({ facts: [ref] }, emptyRumours({ node, to }));
      if (state.options.cycles === 'timer') return state;
      const [, must] = limits(state.options);
      for (const entry of message.entries) {
        const known = knownOf(site, entry);
        if (known === undefined || known.isOpen) continue;
        const { key, unnecessary } = known;
        const [told] = known.told;
        const violation = (description: Description) =>
          new Violation({ facts: [known.ref, ref], subject: partOf(fact, entry) }, description);
        // The site that made an update may send it to a site that pulls in the same cycle.
        if (known.cycle === site.cycle && (push || entry.stamp.site !== node))
          return violation(spreadAtOnce({ node, key }));
        if (push && told !== undefined) return violation(spreadTwice({ node, key, to, earlier: told }));
        if (push && site.partner !== null && site.partner !== to)
          return new Violation({ facts: [known.ref, ref] }, twoPartners({ node, to, earlier: site.partner }));
        if (push && unnecessary >= must)
          return violation(spreadTooLong({ node, key, count: unnecessary, options: state.options }));
        if (!lose.feedback) known.unnecessary++;
        known.told.push(to);
        if (known.pulls.length > 0) known.pulls = known.pulls.filter(({ asker }) => asker !== to);
        site.partner = to;
      }
      state.exercised ||= Object.values(site.known).filter(({ told }) => told.length > 0).length > 1;
      return state;
    },
    request(state, fact) {
      if (!isCycle(fact)) return state;
      const { options } = state;
      const push = options.exchange === 'push';
      const site = siteOf(state, fact);
      // A site that is alone has nobody to tell, so it does not matter when it loses interest.
      const isAlone = Object.keys(state.sites).length === 1;
      for (const known of Object.values(site.known)) {
        if (known.isOpen || isAlone) continue;
        const violation = (push ? pushed : pulled)(fact, known, site, options);
        if (violation !== undefined) return violation;
        if (known.told.length > 0) known.told = [];
        if (known.pulls.length > 0) known.pulls = [];
        known.owed = !known.cooling;
      }
      site.partner = null;
      site.cycle++;
      site.began = fact.ref;
      return state;
    },
  },
});
