/**
 * Part C: what §1.4 promises about each cycle. These rules are checked in worlds of rounds, where a site's cycle starts
 * with its `cycle` request and lasts until the next one, and each key is updated only once.
 */
import { type NodeId, typed, Violation } from '#course';
import type { RumourOptions } from '../../messages.ts';
import type { RumourTypes } from './protocols.ts';
import {
  answered,
  isCycle,
  type Known,
  limits,
  nameOf,
  type Rounds,
  rounds,
  rumoursOf,
  type SiteState,
  siteOf,
  stored,
} from './rumour-rounds.ts';

const { property } = typed<RumourTypes>();

export const neededBeforeTheCycle = property<Rounds>({
  ...rounds,
  id: 'needed-before-the-cycle',
  rule:
    'Each rumour that arrives is answered once, before the next cycle. ' +
    'It was needed if the receiver did not have it when this cycle started.',
  source: `${rounds.source}: feedback; all contacts of a cycle count as simultaneous`,
  cause:
    'The answer is based on the current copy, but if two sites bring the same news in one cycle, both were ' +
    'needed. Or an answer is missing or sent twice.',
  goal: 'two sites bring the same news to a third in one cycle',
  on: {
    output: stored,
    deliver(state, fact) {
      const site = siteOf(state, fact);
      const { arrived, cycle, known } = site;
      if (fact.message.type === 'contents') site.exchanged = cycle;
      for (const entry of rumoursOf(fact.message)) {
        const mine = known[nameOf(entry)];
        const isNews = mine === undefined || mine.cycle === cycle;
        // The handout allows either answer for an entry that anti-entropy has just delivered. A site's own update comes
        // back within the same cycle only if another site spread it too early.
        const isOpen = mine?.cycle === cycle && (site.exchanged === cycle || entry.stamp.site === fact.node);
        const needed = isOpen ? null : isNews;
        state.wasKnown ||= !isNews;
        if (mine !== undefined && needed) state.exercised = true;
        const what = `${fact.from} ${nameOf(entry)}`;
        // In push-pull two sites may choose each other. The rumour then arrives with both contacts, and one answer is
        // enough.
        const { times = 0, given = 0 } = arrived[what] ?? {};
        arrived[what] = { from: fact.from, key: entry.key, ref: fact.ref, needed, times: times + 1, given };
      }
      return state;
    },
    send(state, fact) {
      const { node, to, ref, message } = fact;
      if (message.type !== 'feedback') return state;
      if (message.entries.length === 0)
        return new Violation(`${node} sends ${to} a feedback message with no entries.`, ref, ref);
      for (const answer of message.entries) {
        const rumour = siteOf(state, fact).arrived[`${to} ${nameOf(answer)}`];
        const said = `${node} tells ${to} that ${answer.key} was ${answer.needed ? 'needed' : 'not needed'}`;
        if (rumour === undefined || rumour.given === rumour.times)
          return new Violation(`${said}, but it had no such rumour from ${to} to answer.`, ref, ref);
        const had = rumour.needed ? 'did not have it' : 'had it';
        if (rumour.needed === !answer.needed)
          return new Violation(`${said}, but it ${had} when this cycle started.`, rumour.ref, ref);
        rumour.given++;
      }
      return state;
    },
    request(state, fact) {
      if (!isCycle(fact)) return state;
      const site = siteOf(state, fact);
      const unanswered = state.options.lose.feedback && Object.values(site.arrived).find(({ given }) => given === 0);
      if (unanswered) {
        const { from, key, ref } = unanswered;
        return new Violation(`${fact.node} never told ${from} whether ${key} was needed.`, ref, fact.ref);
      }
      site.arrived = {};
      site.cycle++;
      return state;
    },
  },
});

/** The same rule, for worlds of two sites. */
export const notNeededLater = property<Rounds>({
  ...neededBeforeTheCycle,
  kind: 'always',
  goal: 'a rumour reaches a site that already had it before the cycle',
  exercised: ({ wasKnown }) => wasKnown,
});

/** For push, at the end of a cycle: checks what the site sent, and its status. */
function pushed(node: NodeId, known: Known, { hot }: SiteState, options: RumourOptions) {
  const { key, unnecessary, told } = known;
  const [may, must] = limits(options);
  known.cooling ||= unnecessary >= may;
  if (known.owed && told === null) {
    const contacts = options.lose.feedback ? 'unnecessary contacts in a row' : 'contacts';
    return (
      `${node} did not spread ${key} in the last cycle, though it was hot; ${contacts}: ` +
      `${unnecessary}, and interest is lost after ${may}.`
    );
  }
  if (hot?.includes(key) === false && told !== null && unnecessary < may)
    return (
      `${node} spread ${key} in the last cycle and has not lost interest in it, but its status does not ` +
      'list it as hot.'
    );
  if (hot?.includes(key) === true && told === null && unnecessary >= must)
    return `${node} has lost interest in ${key} and did not spread it in the last cycle, but its status lists it as hot.`;
  return undefined;
}

/**
 * For pull and push-pull, at the end of a cycle. A site does not control how many contacts a cycle has, and their
 * answers count as one. Only answers that arrived count, since the site cannot know about lost ones. In worlds of
 * rounds the rest all arrive before the next cycle, so every design has the same count when that cycle starts.
 */
function pulled(node: NodeId, known: Known, { cycle, hot }: SiteState, options: RumourOptions) {
  const { key, lost } = known;
  const { feedback } = options.lose;
  const [may, must] = limits(options);
  const useful = feedback ? known.useful : known.told === null ? null : false;
  if (useful !== null) known.uselessCycles = useful ? 0 : known.uselessCycles + 1;
  known.useful = null;
  known.lost ||= known.uselessCycles >= must;
  known.cooling ||= known.uselessCycles >= may;
  // A design need not list a rumour as hot in the cycle in which it arrived.
  const listed = known.cycle < cycle ? hot?.includes(key) : undefined;
  const wrong =
    listed === false && !known.cooling
      ? `does not list ${key} as hot`
      : listed === true && lost
        ? `lists ${key} as hot a cycle after it lost interest`
        : undefined;
  if (wrong === undefined) return undefined;
  const contacts = feedback ? 'only unnecessary contacts' : 'contacts';
  return (
    `${node}'s status ${wrong}; cycles in a row with ${contacts}: ${known.uselessCycles}, and interest is lost ` +
    `after ${may}. All contacts of one cycle count as one${feedback ? ', useful if any was' : ''}.`
  );
}

/** What a site must spread in each cycle (push), and what it must not spread yet. */
export const hotRumoursAreTold = property<Rounds>({
  ...rounds,
  id: 'hot-rumours-are-told',
  rule:
    'In push, a site sends each of its hot rumours once per cycle, all to the same partner. ' +
    'In every form, a site sends a rumour no earlier than the cycle after it arrived, and sends `rumours` with no ' +
    'entries only to ask. Its status lists what is hot, in pull too. In the blind forms, no site sends `feedback`.',
  source: `${rounds.source}: an infected site chooses another at random, and sends it the update`,
  cause:
    'Interest is lost too early (in pull, the answers in one cycle count as one contact); ' +
    'or a cold rumour becomes hot again when other sites send it; or a new rumour is not made hot, or is passed ' +
    'on immediately; or a site has more than one partner, or can choose itself.',
  goal: 'a site spreads two hot rumours in one cycle',
  on: {
    output: stored,
    deliver: answered,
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
        return new Violation(`${node} sends feedback to ${to}, but with feedback: false no site may do so.`, ref, ref);
      if (message.type !== 'rumours') return state;
      if (message.entries.length === 0 && (push || !message.pull))
        return new Violation(
          `${node} sends ${to} a rumours message with no entries, which is only allowed as a pull request.`,
          ref,
          ref,
        );
      for (const entry of message.entries) {
        const known = site.known[nameOf(entry)];
        if (known === undefined) continue;
        const { key, told } = known;
        const violation = (because: string) => new Violation(because, known.ref, ref);
        // The site that made an update may send it to a site that pulls in the same cycle.
        if (known.cycle === site.cycle && (push || entry.stamp.site !== node))
          return violation(`${node} spreads ${key} in the cycle in which it arrived.`);
        if (push && told !== null)
          return violation(`${node} sends ${key} to ${to}, but has already sent it to ${told} in the same cycle.`);
        if (push && site.partner !== null && site.partner !== to)
          return violation(`${node} sends rumours to ${site.partner} and to ${to} in one cycle.`);
        if (!lose.feedback) known.unnecessary++;
        known.told = to;
        site.partner = to;
      }
      state.exercised ||= Object.values(site.known).filter(({ told }) => told !== null).length > 1;
      return state;
    },
    request(state, fact) {
      if (!isCycle(fact)) return state;
      const { options } = state;
      const push = options.exchange === 'push';
      const site = siteOf(state, fact);
      const isAlone = Object.keys(state.sites).length === 1; // shrinking may remove the other sites
      for (const known of Object.values(site.known)) {
        const because = (push ? pushed : pulled)(fact.node, known, site, options);
        if (because !== undefined) return new Violation(because, push ? known.ref : known.heard, fact.ref);
        known.told = null;
        known.owed = !isAlone && !known.cooling;
      }
      site.partner = null;
      site.cycle++;
      return state;
    },
  },
});

/** Checked only for push with a counter. In the other forms, no single message shows that interest was lost. */
export const interestIsLost = property<Rounds>({
  ...rounds,
  id: 'interest-is-lost',
  rule:
    'With a counter, a site stops spreading a rumour after k unnecessary contacts in a row or, if blind, ' +
    'after k contacts.',
  source: `${rounds.source}: counter`,
  cause:
    'Answers are not counted, or are counted for all rumours together; ' +
    'or a rumour becomes hot again when other sites send it; or it is removed one contact too late.',
  goal: 'a site has k unnecessary contacts in a row or, if blind, k contacts',
  on: {
    output: stored,
    deliver(state, fact) {
      answered(state, fact);
      const [, must] = limits(state.options);
      if (fact.message.type === 'feedback' && Number.isFinite(must))
        state.exercised ||= Object.values(siteOf(state, fact).known).some(({ unnecessary }) => unnecessary >= must);
      return state;
    },
    send(state, fact) {
      const { exchange, lose } = state.options;
      if (exchange !== 'push') return state;
      const [, must] = limits(state.options);
      for (const entry of rumoursOf(fact.message)) {
        const known = siteOf(state, fact).known[nameOf(entry)];
        if (known === undefined) continue;
        const were = lose.feedback ? 'were unnecessary' : 'used up its limit';
        if (known.unnecessary >= must) {
          const because =
            `${fact.node} spreads ${entry.key} again; ` +
            `its last ${known.unnecessary} contacts ${were}, and k is ${must}.`;
          return new Violation(because, known.ref, fact.ref);
        }
        if (!lose.feedback && ++known.unnecessary >= must) state.exercised = true;
      }
      return state;
    },
  },
});
