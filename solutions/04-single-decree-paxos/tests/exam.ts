/** The flaws that lab 04's exam can set. Their worlds are in `exam-worlds.ts`. */
import type { Flaw } from '#course';

const oneValue = 'At most one value is ever chosen, that is, accepted by a majority of acceptors with the same number.';
const onlyChosen =
  'A learner learns a value only if it has been chosen, that is, accepted by a majority of acceptors with the same ' +
  'number.';

const firstInPhaseTwo = 'p1 has promises for number 2 from a1 and a2, and has sent its accepts for x.';
const secondNotStarted = 'p2 will try to get y chosen, with number 3, once you send it its request.';
const retry = 'When p1’s timer fires, it starts again with number 4.';
const bothInPhaseTwo =
  `${firstInPhaseTwo} Since then, p2 has received promises for number 3 from a2 and a3, and has sent its accepts ` +
  `for y. No accept has arrived yet. ${retry}`;
const unprepared = 'An acceptor can accept a proposal whose prepare it has missed.';
const counting =
  'l1 counts acceptors by proposal number, and learns the value in the message that completes a majority. Every ' +
  '“accepted” that an acceptor sends counts as an acceptance, even if its status does not change.';

export const flaws: Flaw[] = [
  {
    variant: 'promises-anything',
    part: 'B',
    world: 'no-duplicates',
    flaw:
      'An acceptor answers every prepare with a promise, and records that number as the one that it has promised, ' +
      'whatever it promised before.',
    situation: `${firstInPhaseTwo} ${secondNotStarted}`,
    guarantee: oneValue,
    cause:
      'An acceptor promised 3 and reported nothing, so p2 was free to propose y. A late prepare for 2 then lowered ' +
      'that promise, so the acceptor accepted x after all, and both proposals got a majority.',
  },
  {
    variant: 'promise-in-memory',
    part: 'B',
    world: 'one-crash',
    flaw: 'After a restart, an acceptor remembers the proposal that it has accepted, but not what it has promised.',
    situation: `${firstInPhaseTwo} Only a1 has accepted so far. ${secondNotStarted}`,
    guarantee: oneValue,
    cause:
      'An acceptor promised 3 and reported nothing, so p2 was free to propose y. It forgot that promise in a crash ' +
      'and accepted x with number 2, so both proposals got a majority.',
  },
  {
    variant: 'acceptance-promises-nothing',
    part: 'B',
    world: 'both-in-phase-two',
    flaw:
      'When an acceptor accepts a proposal, it does not raise its promise to that proposal’s number. As usual, it ' +
      'keeps only the proposal that it accepted last.',
    situation: `${bothInPhaseTwo} ${unprepared}`,
    guarantee: oneValue,
    cause:
      'a1 accepted y with number 3 while its promise stayed at 2, so the late accept for x replaced y. p1’s next ' +
      'majority of promises therefore reported only x, which was chosen with number 4 as well as y with number 3.',
  },
  {
    variant: 'first-acceptance-stays',
    part: 'B',
    world: 'both-in-phase-two',
    flaw:
      'An acceptor keeps, and reports in its promises, only the first proposal that it accepted. It still accepts ' +
      'later proposals by the usual rule: it raises its promise and answers “accepted”.',
    situation: `${bothInPhaseTwo} ${unprepared}`,
    guarantee: oneValue,
    cause:
      'a1 accepted x and then y, but still reported x, although it belonged to the majority for y. p1’s other ' +
      'promise for number 4 reported nothing, so p1 proposed x, and both values were chosen.',
  },
  {
    variant: 'counts-messages',
    part: 'B',
    world: 'three-acceptors',
    flaw: 'To decide whether a majority has promised, a proposer counts promise messages instead of acceptors.',
    situation: `${firstInPhaseTwo} ${secondNotStarted} ${unprepared}`,
    guarantee: oneValue,
    cause:
      'p2 counted one acceptor’s promise twice, and proposed y without having heard from a majority. The other two ' +
      'acceptors chose x without p2 finding out, and y, with its higher number, was chosen too.',
  },
  {
    variant: 'any-promise-counts',
    part: 'B',
    world: 'both-in-phase-one',
    flaw: 'While a proposer collects promises, it does not check which proposal number a promise is for.',
    situation:
      'p1 wants x, and has sent prepares for number 2. p2 wants y, and a2 and a3 have promised its number, 3. ' +
      `No promise has arrived yet. ${retry} ${unprepared}`,
    guarantee: oneValue,
    cause:
      'p1 counted an old promise for 2 towards number 4, although that promise did not stop its sender from ' +
      'accepting y with number 3. So p1 proposed x instead of y, and both got a majority.',
  },
  {
    variant: 'last-report-wins',
    part: 'B',
    world: 'both-in-phase-two',
    flaw:
      'If several promises report an accepted proposal, a proposer takes the value from the one that arrived last, ' +
      'whatever the proposals’ numbers.',
    situation: bothInPhaseTwo,
    guarantee: oneValue,
    cause:
      'For number 4, p1 heard first of y with number 3 and then of x with number 2, and proposed x. It had to take ' +
      'the highest-numbered report, because y could be chosen with number 3, and it was.',
  },
  {
    variant: 'chooses-again',
    part: 'C',
    world: 'learner-later',
    flaw:
      'A proposer keeps collecting promises after it has sent its accepts. With each further promise, it picks its ' +
      'value again by the usual rule, and sends accepts again with the same number.',
    situation:
      `${firstInPhaseTwo} p2 wants y. a2 and a3 have promised its number, 3, but those promises have not arrived ` +
      `yet. ${counting}`,
    guarantee: onlyChosen,
    cause:
      'p2 proposed y with number 3, and then x with the same number, because a1’s late promise reported x. l1 ' +
      'relies on each number having one value, so it took acceptances of two different values for a majority.',
  },
  {
    variant: 'number-in-memory',
    part: 'C',
    world: 'one-proposer',
    flaw: 'After a restart, a proposer starts again from its first proposal number.',
    situation:
      'p1 has promises for number 1 from a1 and a2, and has sent its accepts for x. Its next request is for y, but ' +
      'it keeps the first value that it was given since it last started. An acceptor ignores a prepare for the ' +
      `number that it has already promised. ${counting}`,
    guarantee: onlyChosen,
    cause:
      'After its restart, p1 reused number 1, counted a promise from before the crash, and proposed y with the same ' +
      'number as x. l1 relies on each number having one value, so it took acceptances of two different values for a ' +
      'majority.',
  },
  {
    variant: 'counts-values',
    part: 'C',
    world: 'learner',
    flaw: 'A learner counts the acceptors that have accepted each value, and ignores the proposal numbers.',
    situation: `${firstInPhaseTwo} ${secondNotStarted}`,
    guarantee: onlyChosen,
    cause:
      'One acceptor accepted x with number 2, and another with number 3, after p2 had adopted x from a promise. l1 ' +
      'added these up, although neither proposal had a majority, so x was not chosen.',
  },
];
