/** Lab 04 B: a proposer keeps trying, however often its attempts fail. s1 is a scripted proposer. */

import { filters, script, type Test, times } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { calm, DELTA, persuades, prepare, prepares, propose, says } = paxos;
const { scenario } = paxos.partB;
const { ask, assume, crash, expect, hold, restart, wait } = script;

/** s1 is ahead by this much each time. */
const AHEAD = 1_000_000;

const SMALL_DELTA = paxos.promises.delta.from;
/** In ms. With a small Δ, a design that polls does not run out of events. */
const OUTAGE = 5000 * SMALL_DELTA;

const proposers = paxos.named('p', 5);

/**
 * s1 is always ahead of p1, so every attempt is refused. A proposer that uses refusals jumps past the number that it is
 * told, and s1 then jumps past it again. One that ignores them stays behind. If p1's numbers grow so fast that it
 * passes s1 for good, it hears nothing, because promises are held back. Eventually s1 goes silent, and p1 must still
 * try again. The deadline counts from the refusal, which arrives at most Δ after the prepare.
 */
const refusedAgain = (delta: number) =>
  scenario({
    id: `refused-again-${delta}-ms`,
    title: `another proposer is always ahead, and then falls silent (Δ = ${delta} ms)`,
    properties: [],
    ownRule: paxos.nextAttempt,
    world: calm({ acceptors: 1, proposers: 1, scripted: 1, delta }, 500, {
      network: { delay: delta / 2, filters: [filters.delay({ from: 's1' }, delta / 100)] },
    }),
    script: [
      hold({ from: 'a1', to: 'p1', type: 'promise' }),
      says('s1', 'a1', prepare(AHEAD)),
      wait(delta),
      ask('p1', propose('x')),
      assume(prepares('p1', 1), 5 * delta, 'p1 was asked to propose x, but sent no prepare.'),
      times(10, (i) => [
        says('s1', 'a1', prepare((i + 2) * AHEAD)),
        expect(
          prepares('p1', 1),
          31 * delta + 1,
          'p1 has a value, and no promise has reached it, but it sent no further prepare for ' +
            `${paxos.deltas(30, delta)}.`,
        ),
      ]),
    ],
  });

export const retryScenarios: readonly Test[] = [
  /** No acceptor answers. Backoff needs a cap, or the proposer is slow to notice that the acceptor is back. */
  scenario({
    id: 'patience-has-an-end',
    title: 'five proposers are given a value while the only acceptor is down for a long time',
    properties: [paxos.nextAttempt],
    ownRule: paxos.nextAttempt,
    world: calm({ acceptors: 1, proposers: 5 }, 500),
    script: [
      crash('a1'),
      proposers.map((proposer) => ask(proposer, propose('x'))),
      times(10, () =>
        expect(
          prepares('p5', 1),
          30 * DELTA + 1,
          `a1, the only acceptor, is down. p5 has a value to propose, but sent no prepare for ${paxos.deltas(30)}.`,
        ),
      ),
      proposers.slice(0, 4).map(crash),
      restart('a1'),
      assume(persuades('p5', 'x', 1), 35 * DELTA, 'a1 restarted, but never accepted x.'),
    ],
  }),

  scenario({
    id: 'long-outage',
    title: 'the only acceptor comes back after 5,000 Δ',
    properties: [],
    ownRule: paxos.chosenInTheEnd,
    world: calm({ acceptors: 1, proposers: 1, delta: SMALL_DELTA }, 100 * OUTAGE, {
      network: { delay: SMALL_DELTA / 2 },
    }),
    script: [
      crash('a1'),
      ask('p1', propose('x')),
      wait(OUTAGE),
      restart('a1'),
      // Enough even for a backoff without a cap.
      expect(persuades('p1', 'x', 1), 50 * OUTAGE, 'a1 is up again, but p1 never got it to accept x.'),
      crash('p1'), // ends the run even if p1 never falls silent
    ],
  }),

  refusedAgain(DELTA),
  refusedAgain(SMALL_DELTA),
];
