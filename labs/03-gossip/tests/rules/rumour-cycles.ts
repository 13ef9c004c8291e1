/** Part C: what a site tells in each cycle, and when exactly it loses interest. Judges only worlds of rounds. */
import { type NodeId, showName, typed, Violation } from '#course';
import type { RumourOptions } from '../../messages.ts';
import { goesCold, staysHot } from '../causes/rumours.ts';
import { finding } from '../causes/run.ts';
import type { RumourTypes } from '../protocol.ts';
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
  stored,
} from './rumour-rounds.ts';

const { property } = typed<RumourTypes>();

/** For push, at the end of a cycle: checks what the site sent, and its status. */
function pushed(node: NodeId, known: Known, { hot }: SiteState, options: RumourOptions) {
  const { key, unnecessary } = known;
  const isTold = known.told.length > 0;
  const [may, must] = limits(options);
  known.cooling ||= unnecessary >= may;
  known.useful = null;
  if (known.owed && !isTold) {
    const contacts = options.lose.feedback ? 'unnecessary contacts in a row' : 'contacts';
    return (
      `${node} did not spread ${showName(key)} in the last cycle, though it was hot; ${contacts}: ` +
      `${unnecessary}, and interest is lost after ${may}.`
    );
  }
  if (hot?.includes(key) === false && isTold && unnecessary < may)
    return (
      `${node} spread ${showName(key)} in the last cycle and has not lost interest in it, but its status does not ` +
      'list it as hot.'
    );
  if (hot?.includes(key) === true && !isTold && unnecessary >= must)
    return `${node} has lost interest in ${showName(key)} and no longer spreads it, but its status lists it as hot.`;
  return undefined;
}

/**
 * For pull and push-pull, at the end of a cycle. A site does not control how many contacts a cycle has, and their
 * answers count as one. Only answers that arrived count, since the site cannot know about lost ones. In worlds of
 * rounds the rest all arrive before the next cycle, so every design has the same count when that cycle starts.
 */
function pulled(node: NodeId, known: Known, { cycle, hot, askers }: SiteState, options: RumourOptions) {
  const { key, lost } = known;
  const { feedback } = options.lose;
  const [may, must] = limits(options);
  const useful = feedback ? known.useful : known.told.length === 0 ? null : false;
  if (useful !== null) known.uselessCycles = useful ? 0 : known.uselessCycles + 1;
  known.useful = null;
  known.lost ||= known.uselessCycles >= must;
  known.cooling ||= known.uselessCycles >= may;
  if (known.owed && !known.cooling) {
    const left = askers.find((asker) => !known.told.includes(asker));
    if (left !== undefined)
      return `${left} asked ${node} for rumours, but was not told ${showName(key)}, though it was hot.`;
    if (options.exchange === 'push-pull' && known.told.length === 0)
      return `${node} did not spread ${showName(key)} in the last cycle, though it was hot.`;
  }
  // A design need not list a rumour as hot in the cycle in which it arrived.
  const listed = known.cycle < cycle ? hot?.includes(key) : undefined;
  const wrong =
    listed === false && !known.cooling
      ? `does not list ${showName(key)} as hot`
      : listed === true && lost
        ? `lists ${showName(key)} as hot a cycle after it lost interest`
        : undefined;
  if (wrong === undefined) return undefined;
  const contacts = feedback ? 'only unnecessary contacts' : 'contacts';
  return (
    `${node}'s status ${wrong}; cycles in a row with ${contacts}: ${known.uselessCycles}, and interest is lost ` +
    `after ${may}. All contacts of one cycle count as one${feedback ? ', useful if any was' : ''}.`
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
    { saying: ['with feedback: false'], text: 'Check `lose.feedback` before you answer.' },
    {
      saying: ['only allowed as a pull request'],
      text: 'Unless the message asks for rumours, send it only if there is something to tell.',
    },
    {
      saying: ['in the cycle in which it arrived'],
      text: 'Keep new rumours apart until the next cycle starts, also from a site that asks for rumours.',
    },
    {
      saying: ['in the same cycle', 'sends rumours to'],
      text: 'Draw one partner for each cycle, and send it one message with all hot rumours.',
    },
    {
      saying: ['but its status'],
      text: '`hot` in the status must list exactly the rumours that the site still spreads.',
    },
    { saying: ['though it was hot', 'does not list', 'cycles in a row, but'], ...finding(goesCold) },
    finding(staysHot),
  ],
  goal: 'a site spreads two hot rumours in one cycle',
  on: {
    ...restarts,
    output: stored,
    deliver(state, fact) {
      const site = siteOf(state, fact);
      if (fact.message.type === 'contents') site.exchanged = site.cycle;
      if (fact.message.type === 'rumours' && fact.message.pull) site.askers.push(fact.from);
      return answered(state, fact);
    },
    status(state, fact) {
      siteOf(state, fact).hot = fact.after.hot;
      return state;
    },
    send(state, fact) {
      const { node, to, ref } = fact;
      const { exchange, lose } = state.options;
      const push = exchange === 'push';
      const site = siteOf(state, fact);
      const { message } = fact;
      if (message.type === 'feedback' && !lose.feedback)
        return new Violation(
          { facts: [ref] },
          `${node} sends feedback to ${to}, but with feedback: false no site may do so.`,
        );
      if (message.type !== 'rumours') return state;
      if (message.entries.length === 0 && (push || !message.pull))
        return new Violation(
          { facts: [ref] },
          `${node} sends ${to} a rumours message with no entries, which is only allowed as a pull request.`,
        );
      if (state.options.cycles === 'timer') return state;
      const [, must] = limits(state.options);
      for (const entry of message.entries) {
        const known = knownOf(site, entry);
        if (known === undefined || known.isOpen) continue;
        const { key, unnecessary } = known;
        const [told] = known.told;
        const violation = (because: string) => new Violation({ facts: [known.ref, ref] }, because);
        // The site that made an update may send it to a site that pulls in the same cycle.
        if (known.cycle === site.cycle && (push || entry.stamp.site !== node))
          return violation(`${node} spreads ${showName(key)} in the cycle in which it arrived.`);
        if (push && told !== undefined)
          return violation(
            `${node} sends ${showName(key)} to ${to}, but has already sent it to ${told} in the same cycle.`,
          );
        if (push && site.partner !== null && site.partner !== to)
          return violation(`${node} sends rumours to ${site.partner} and to ${to} in one cycle.`);
        if (push && unnecessary >= must) {
          const contacts = lose.feedback ? 'unnecessary contacts in a row' : 'contacts';
          return violation(`${node} spreads ${showName(key)} again; ${contacts}: ${unnecessary}, and k is ${must}.`);
        }
        if (!lose.feedback) known.unnecessary++;
        known.told.push(to);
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
        const because = (push ? pushed : pulled)(fact.node, known, site, options);
        if (because !== undefined) return new Violation({ facts: [push ? known.ref : known.heard, fact.ref] }, because);
        if (known.told.length > 0) known.told = [];
        known.owed = !known.cooling;
      }
      site.partner = null;
      site.askers = [];
      site.cycle++;
      return state;
    },
  },
});
