/**
 * Lab 00: the scenarios of `server-answers`. Even the skeleton answers every ask, so only `lost-ticket`, which it
 * cannot finish, earns that rule's points. The other two are the duties of part D, and accept any ticket.
 */
import { script, typed, unscored } from '#course';
import * as warmUp from '#lab/00-warm-up';

const { workload } = typed<warmUp.WarmUpTypes>();

const gives = (id: string, ticket?: number) => warmUp.gives(id, ticket, 'c1');

/** In ms. */
const CRASH_AT = 1000;
const ASKED_AGAIN_AT = [1100, 1350, 2000, 5000];

/**
 * The scripted client asks q1 before the crash, and `id` after it. Like a real client it asks several times, so the
 * server may ignore asks while it recovers.
 */
function askedAfterCrash(id: string) {
  const ask = (after: number, asked: string) => ({ node: 'c1', after, request: warmUp.question(asked) });
  const requests = [ask(1, 'q1'), ...ASKED_AGAIN_AT.map((at) => ask(at, id))];
  return {
    properties: [unscored(warmUp.executedAtMostOnce)],
    ownRule: unscored(warmUp.serverAnswers),
    world: {
      ...warmUp.world(1, { until: CRASH_AT + 2 * warmUp.GRACE }),
      workload: workload({ init: () => ({ state: null, requests }) }),
    },
    script: [
      script.wait(CRASH_AT),
      script.crash('s'),
      script.wait(5),
      script.restart('s'),
      script.expect(
        gives(id),
        warmUp.GRACE,
        `After the restart, c1 asked ${id} ${ASKED_AGAIN_AT.length} times, but the server sent it no answer.`,
      ),
    ],
  };
}

export const answerScenarios = [
  warmUp.scriptedD.scenario({
    id: 'lost-ticket',
    title: 'an answer is lost, and the client asks again',
    properties: [],
    ownRule: warmUp.serverAnswers,
    world: warmUp.world(1, { filters: [{ type: 'answer', nth: 1, then: { kind: 'drop' } }], until: 3 * warmUp.GRACE }),
    script: [
      warmUp.asks('c1', 'q1'),
      script.expect(gives('q1'), warmUp.GRACE, 'The server sent c1 no answer to q1.'),
      // A server may take an ask that closely follows another for a duplicate, and ignore it.
      script.wait(warmUp.SERVER_GRACE),
      warmUp.asks('c1', 'q1'),
      script.assume(gives('q1', 1), warmUp.GRACE, 'c1 asked q1 again, but the server did not answer with ticket 1.'),
      warmUp.end,
    ],
  }),
  warmUp.scriptedD.scenario({
    id: 'new-after-a-crash',
    title: 'the server restarts, and is asked a new question',
    ...askedAfterCrash('q2'),
  }),
  warmUp.scriptedD.scenario({
    id: 'repeated-after-a-crash',
    title: 'the server restarts, and is asked the same question as before',
    ...askedAfterCrash('q1'),
  }),
];
