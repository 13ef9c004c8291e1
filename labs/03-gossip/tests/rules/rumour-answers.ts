/** Part C: the feedback that a site gives. */
import { causeOf, type Facts, type NodeId, Overdue, showName, typed, Violation, violationKind } from '#course';
import type { Entry } from '../../messages.ts';
import type { RumourTypes } from '../protocol.ts';
import { entriesOf, isSame, type KeyAt } from './entries.ts';
import {
  isCycle,
  isRecent,
  nameOf,
  type Rounds,
  restarts,
  rounds,
  rumoursOf,
  siteOf,
  stored,
} from './rumour-rounds.ts';

const { property } = typed<RumourTypes>();

/** The true answer to a rumour, or null if either is acceptable. */
function answerTo(state: Rounds, { key, stamp }: Entry, fact: Facts<RumourTypes>['deliver']): boolean | null {
  const site = siteOf(state, fact);
  const mine = site.known[key];
  if (site.unsure[key] || isRecent(state, site, site.restarted, fact.at)) return null;
  if (mine === undefined || stamp.time > mine.stamp.time) return true;
  const isMine = isSame(stamp, mine.stamp);
  if (!isRecent(state, site, mine, fact.at)) return isMine || stamp.time < mine.stamp.time ? false : null;
  // The handout allows either answer for an entry that anti-entropy has just delivered. A site's own update comes back
  // within the same cycle only if another site spread it too early.
  const isOpen = site.exchanged === site.cycle || stamp.site === fact.node || state.options.cycles === 'timer';
  return isMine && !isOpen ? true : null;
}

interface Feedback extends KeyAt {
  readonly to: NodeId;
  readonly needed: boolean;
}

const says = ({ node, to, key, needed }: Feedback): string =>
  `${node} tells ${to} that ${showName(key)} was ${needed ? 'needed' : 'not needed'}`;

const emptyFeedback = violationKind(
  ({ node, to }: Pick<Feedback, 'node' | 'to'>) => `${node} sends ${to} a feedback message with no entries.`,
);
const noSuchRumour = violationKind((it: Feedback) => `${says(it)}, but it had no such rumour from ${it.to} to answer.`);
const newsDenied = violationKind((it: Feedback) => `${says(it)}, but it did not have it when this cycle started.`);
const newsClaimed = violationKind((it: Feedback) => `${says(it)}, but it had it when this cycle started.`);
const neverAnswered = violationKind(
  ({ node, to, key }: Omit<Feedback, 'needed'>) => `${node} never told ${to} whether ${showName(key)} was needed.`,
);

export const neededBeforeTheCycle = property<Rounds>({
  ...rounds,
  id: 'needed-before-the-cycle',
  rule:
    'Each rumour that arrives is answered once, before the next cycle. ' +
    'It was needed if the receiver did not have it when this cycle started.',
  source: `${rounds.source}: feedback; the lab treats a cycle as one instant`,
  cause: [
    causeOf(emptyFeedback, 'A message that carries no rumours needs no feedback.'),
    causeOf<KeyAt>(
      [neverAnswered, noSuchRumour],
      'Each rumour in a message needs exactly one answer, with its stamp, addressed to its sender.',
    ),
    causeOf(
      newsDenied,
      'An entry that is news in this cycle is `needed` for every site that brings it before the next one.',
    ),
    causeOf(
      newsClaimed,
      '`needed` must depend on the stamp that was in the copy when the cycle started, whether it is hot or not.',
    ),
  ],
  goal: 'two sites bring the same news to a third in one cycle',
  on: {
    ...restarts,
    output: stored,
    deliver(state, fact) {
      const site = siteOf(state, fact);
      const { arrived, cycle, known } = site;
      if (fact.message.type === 'contents') site.exchanged = cycle;
      site.handling = entriesOf(fact.message).map(({ key }) => key);
      for (const entry of rumoursOf(fact.message)) {
        const answer = answerTo(state, entry, fact);
        state.wasKnown ||= answer === false;
        if (known[entry.key] !== undefined && answer) state.exercised = true;
        const what = `${fact.from} ${nameOf(entry)}`;
        // In push-pull two sites may choose each other. The rumour then arrives with both contacts, and one answer is
        // enough.
        const { times = 0, answers = 0, needed: before } = arrived[what] ?? {};
        const needed = answers < times && before !== answer ? null : answer;
        arrived[what] = { from: fact.from, key: entry.key, ref: fact.ref, needed, times: times + 1, answers };
      }
      return state;
    },
    send(state, fact) {
      const { node, to, ref, message } = fact;
      if (message.type !== 'feedback') return state;
      if (message.entries.length === 0) return new Violation({ facts: [ref] }, emptyFeedback({ node, to }));
      for (const [index, answer] of message.entries.entries()) {
        const { key, needed } = answer;
        const rumour = siteOf(state, fact).arrived[`${to} ${nameOf(answer)}`];
        if (rumour === undefined || rumour.answers === rumour.times)
          return new Violation(
            { facts: [ref], subject: { kind: 'send', path: ['entries', index] } },
            noSuchRumour({ node, to, key, needed }),
          );
        if (rumour.needed === !needed) {
          const subject = { kind: 'send', path: ['entries', index, 'needed'], expected: { is: !needed } } as const;
          return new Violation(
            { facts: [rumour.ref, ref], subject },
            (needed ? newsClaimed : newsDenied)({ node, to, key, needed }),
          );
        }
        rumour.answers++;
      }
      return state;
    },
    request(state, fact) {
      const site = siteOf(state, fact);
      site.handling = fact.request.type === 'update' ? [fact.request.key] : [];
      if (!isCycle(fact)) return state;
      const unanswered =
        state.options.lose.feedback && Object.values(site.arrived).find(({ answers }) => answers === 0);
      if (unanswered) {
        const { from, key, ref } = unanswered;
        return new Overdue(
          {
            nodes: [fact.node],
            must: `send ${from} feedback on ${showName(key)}`,
            absent: { kind: 'send', pattern: { type: 'feedback' }, to: [from] },
            since: ref,
          },
          neverAnswered({ node: fact.node, to: from, key }),
        );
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
