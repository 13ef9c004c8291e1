/**
 * Part C: what §1.4 promises of each cycle. It is judged in worlds of rounds: a site's cycle begins with its `cycle`
 * request and lasts until the next one, and each key gets only one update.
 */
import { type NodeId, typed, Violation } from '#course';
import type { RumourOptions } from '../messages.ts';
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
  rule: 'Every rumour that arrives is answered once, before the next cycle; it was needed if its receiver did not have it when this cycle began.',
  source: `${rounds.source}: feedback; all contacts of a cycle count as made at one time`,
  cause:
    'The answer looks at the copy as it is now: when two sites bring the same news in one cycle, both were needed. Or an answer is missing, or given twice.',
  goal: 'the same news is brought to a site by two others in one cycle',
  on: {
    output: stored,
    deliver(state, fact) {
      const site = siteOf(state, fact);
      const { arrived, cycle, known } = site;
      if (fact.message.type === 'contents') site.exchanged = cycle;
      for (const entry of rumoursOf(fact.message)) {
        const mine = known[nameOf(entry)];
        const isNews = mine === undefined || mine.cycle === cycle;
        // The handout leaves open what anti-entropy has just brought. A site's own update comes back within its cycle only
        // if another site has told it too early.
        const isOpen = mine?.cycle === cycle && (site.exchanged === cycle || entry.stamp.site === fact.node);
        const needed = isOpen ? null : isNews;
        state.wasKnown ||= !isNews;
        if (mine !== undefined && needed) state.exercised = true;
        const what = `${fact.from} ${nameOf(entry)}`;
        // In push-pull two sites may choose each other: then the rumour comes with both contacts, and one answer is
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
        return new Violation(`${node} sends ${to} a feedback without answers.`, ref, ref);
      for (const answer of message.entries) {
        const rumour = siteOf(state, fact).arrived[`${to} ${nameOf(answer)}`];
        const said = `${node} answers ${to} that ${answer.key} was ${answer.needed ? 'needed' : 'not needed'}`;
        if (rumour === undefined || rumour.given === rumour.times)
          return new Violation(`${said}, but it had no such rumour from ${to} to answer.`, ref, ref);
        const had = rumour.needed ? 'did not have it' : 'had it';
        if (rumour.needed === !answer.needed)
          return new Violation(`${said}; it ${had} when this cycle began.`, rumour.ref, ref);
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
  goal: 'a rumour comes to a site that had it before the cycle',
  exercised: ({ wasKnown }) => wasKnown,
});

/** Push, at the end of a cycle: what is wrong with what the site told, and with its status. */
function pushed(node: NodeId, known: Known, { hot }: SiteState, options: RumourOptions) {
  const { key, unnecessary, told } = known;
  const [may, must] = limits(options);
  known.cooling ||= unnecessary >= may;
  if (known.owed && told === null) {
    const contacts = options.lose.feedback ? 'unnecessary contacts in a row' : 'contacts';
    return `${node} did not tell ${key} in the last cycle, though it was hot; ${contacts}: ${unnecessary}, and interest is lost after ${may}.`;
  }
  if (hot?.includes(key) === false && told !== null && unnecessary < may)
    return `${node} told ${key} in the last cycle, and has not lost interest in it, but its status does not call it hot.`;
  if (hot?.includes(key) === true && told === null && unnecessary >= must)
    return `${node} has lost interest in ${key}, and did not tell it in the last cycle, but its status calls it hot.`;
  return undefined;
}

/**
 * Pull and push-pull, at the end of a cycle. How many contacts a cycle has is not the site's own choice, and their answers
 * count as one. Only answers that arrived count: of one that was lost the site knows nothing. In worlds of rounds all the
 * others come before the next cycle, so the count at its beginning is the same in every design.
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
  // In the cycle in which it came, a design may not call it hot yet.
  const listed = known.cycle < cycle ? hot?.includes(key) : undefined;
  const wrong =
    listed === false && !known.cooling
      ? `does not call ${key} hot`
      : listed === true && lost
        ? `calls ${key} hot a cycle after its interest was lost`
        : undefined;
  if (wrong === undefined) return undefined;
  const contacts = feedback ? 'unnecessary contacts only' : 'contacts';
  return `${node}'s status ${wrong}; cycles in a row with ${contacts}: ${known.uselessCycles}, and interest is lost after ${may}. All contacts of one cycle count as one${feedback ? ', useful if any was' : ''}.`;
}

/** What a site must tell in each cycle (push), and what it must not tell yet. */
export const hotRumoursAreTold = property<Rounds>({
  ...rounds,
  id: 'hot-rumours-are-told',
  rule: 'Push: in every cycle a site tells each of its hot rumours once, all to the same partner. In every form: a site tells a rumour only from the cycle after that in which it came, and it sends `rumours` without entries only to ask. Its status lists what is hot, in pull too. Blind, no site answers.',
  source: `${rounds.source}: an infected site chooses another at random, and sends it the update`,
  cause:
    'Interest is lost too early (in pull the answers of one cycle count as one contact), or a rumour in which interest was lost becomes hot again when others tell it; or what arrives is not made hot, or is told on at once; or there is more than one partner, or the partner may be the site itself.',
  goal: 'a site tells two hot rumours in one cycle',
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
        return new Violation(`${node} answers ${to}; with feedback: false, no site does.`, ref, ref);
      if (message.type !== 'rumours') return state;
      if (message.entries.length === 0 && (push || !message.pull))
        return new Violation(
          `${node} sends ${to} a rumours message without entries; only a site that pulls does that, to ask.`,
          ref,
          ref,
        );
      for (const entry of message.entries) {
        const known = site.known[nameOf(entry)];
        if (known === undefined) continue;
        const { key, told } = known;
        const broken = (because: string) => new Violation(because, known.ref, ref);
        // A site that pulls in the cycle of an update may be told of it by the update's own site.
        if (known.cycle === site.cycle && (push || entry.stamp.site !== node))
          return broken(`${node} tells ${key} in the cycle in which it came.`);
        if (push && told !== null)
          return broken(`${node} tells ${key} to ${to}, and has told it to ${told} in the same cycle.`);
        if (push && site.partner !== null && site.partner !== to)
          return broken(`${node} tells rumours to ${site.partner} and to ${to} in one cycle.`);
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
      const isAlone = Object.keys(state.sites).length === 1; // a shrunk run may leave the others out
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

/** Judged where a site counts and pushes: elsewhere no single message shows that interest is lost. */
export const interestIsLost = property<Rounds>({
  ...rounds,
  id: 'interest-is-lost',
  rule: 'Counter: after k unnecessary contacts in a row a site does not tell that rumour any more; blind, after k contacts.',
  source: `${rounds.source}: counter`,
  cause:
    'Answers are not counted, or counted for all rumours together; a rumour that is told again by others becomes hot again; or it is removed one contact too late.',
  goal: 'a site has k unnecessary contacts in a row, or k where nobody answers',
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
        const were = lose.feedback ? 'were unnecessary' : 'are all that it may have';
        if (known.unnecessary >= must) {
          const because = `${fact.node} tells ${entry.key} again; its last ${known.unnecessary} contacts ${were}, and k is ${must}.`;
          return new Violation(because, known.ref, fact.ref);
        }
        if (!lose.feedback && ++known.unnecessary >= must) state.exercised = true;
      }
      return state;
    },
  },
});
