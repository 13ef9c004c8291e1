/**
 * Scenarios of part D, for `server-answers`. Even the skeleton answers every ask, so only `lost-ticket`, which it
 * cannot finish, earns that rule's points. The other two are the duties of part D, and accept any ticket.
 */
import { filters, script, typed, unscored } from '#course';
import * as warmUp from '#lab/00-warm-up';

const { workload } = typed<warmUp.WarmUpTypes>();
const { asks, GRACE, question, SERVER_GRACE, scriptedD, world } = warmUp;
const { assume, crash, end, expect, restart, wait } = script;
const { drop } = filters;

const gives = (id: string, ticket?: number) => warmUp.gives(id, ticket, 'c1');

/** In ms. */
const CRASH_AT = 1000;
const ASKED_AGAIN_AT = [1100, 1350, 2000, 5000];

/**
 * The scripted client asks q1 before the crash, and `id` after it. Like a real client it asks several times, so the
 * server may ignore asks while it recovers.
 */
function askedAfterCrash(id: string) {
  const ask = (after: number, asked: string) => ({ node: 'c1', after, request: question(asked) });
  const requests = [ask(1, 'q1'), ...ASKED_AGAIN_AT.map((at) => ask(at, id))];
  return {
    properties: [unscored(warmUp.executedAtMostOnce)],
    ownRule: unscored(warmUp.serverAnswers),
    world: {
      ...world(1, { until: CRASH_AT + 2 * GRACE }),
      workload: workload({ init: () => ({ state: null, requests }) }),
    },
    script: [
      wait(CRASH_AT),
      crash('s'),
      wait(5),
      restart('s'),
      expect(
        gives(id),
        GRACE,
        `After the restart, c1 asked ${id} ${ASKED_AGAIN_AT.length} times, but the server sent it no answer.`,
      ),
    ],
  };
}

export const ticketScenarios = [
  scriptedD.scenario({
    id: 'lost-ticket',
    title: 'an answer is lost, and the client asks again',
    properties: [],
    ownRule: warmUp.serverAnswers,
    world: world(1, { filters: [drop({ type: 'answer', nth: 1 })], until: 3 * GRACE }),
    script: [
      asks('c1', 'q1'),
      expect(gives('q1'), GRACE, 'The server sent c1 no answer to q1.'),
      // A server may take an ask that closely follows another for a duplicate, and ignore it.
      wait(SERVER_GRACE),
      asks('c1', 'q1'),
      assume(gives('q1', 1), GRACE, 'c1 asked q1 again, but the server did not answer with ticket 1.'),
      end(),
    ],
  }),
  scriptedD.scenario({
    id: 'new-after-a-crash',
    title: 'the server restarts, and is asked a new question',
    ...askedAfterCrash('q2'),
  }),
  scriptedD.scenario({
    id: 'repeated-after-a-crash',
    title: 'the server restarts, and is asked the same question as before',
    ...askedAfterCrash('q1'),
  }),
];
