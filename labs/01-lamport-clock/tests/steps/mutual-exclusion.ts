/** The checks of part B: mutual exclusion. */

import { type AnyProperty, lessonStep, type Script, typed } from '#course';
import * as clocks from '../index.ts';
import { checksOf, handles, SOON, tellsOthers } from './common.ts';
import { acknowledgesLater, advancesClock, oneRequestTime, queuesAsSent } from './rules.ts';

const { ask, expect, heal, hold, never, output, release, sends, sendsMatching, status, wait } =
  typed<clocks.MutexTypes>().script;

const mutex = checksOf(clocks.mutexProtocol, true);
const { clockAndStatus, gc1OneHolder, releaseOf, requestOf } = clocks;
const two = clocks.named(2);

const requests = (node: string, id = `r-${node}`) => handles(node, requestOf(id));
const releases = (node: string, id = `r-${node}`) => handles(node, releaseOf(id));
const enters = (node: string, why: string, id = `r-${node}`) =>
  expect(output(node, { type: 'granted', id }), SOON, `${why}, so ${node} should output \`granted\` for ${id}.`);
const takes = (node: string, id = `r-${node}`) => [
  requests(node, id),
  enters(node, 'Nobody else wants the resource', id),
];
const waits = (node: string, why: string) => never(output(node), SOON, `${why}, so ${node} should not enter.`);
const queues = (node: string, ...owners: string[]) =>
  expect(
    status(
      node,
      ({ queue }) =>
        queue
          .map(({ process }) => process)
          .toSorted()
          .join() === owners.join(),
    ),
    SOON,
    owners.length === 0
      ? `${node}'s queue should now be empty.`
      : `${node}'s queue should now hold one request from ${owners.join(' and one from ')}, and nothing else.`,
  );
/** Simultaneous requests, which get equal times. */
const together = (...nodes: string[]) => [nodes.map((node) => ask(node, requestOf(`r-${node}`))), wait(SOON)];
/** Nothing reaches a fourth process, so nobody may enter, and a mistake in step B4 is not blamed on step B3. */
const beforeEntry = (hint: string, script: Script, properties: AnyProperty[] = []) =>
  mutex(hint, [hold({ to: 'p4' }), script], properties, clocks.named(4));

// p2 usually goes first, because a design may let the first process enter at time 1 without waiting.
export const mutexChecks = [
  ...lessonStep('B1', 'Fields and status', 'mutual-exclusion.ts', [
    mutex('The status at the start', [
      expect(
        status('p1', ({ holding, queue }) => !holding && queue.length === 0),
        SOON,
        'At the start, `holding` should be false, and the queue empty.',
      ),
    ]),
    mutex('Using 0 for no request', [
      expect(status('p1', { requested: null }), SOON, 'At the start, `requested` should be null.'),
    ]),
  ]),
  ...lessonStep('B2', 'Request', 'mutual-exclusion.ts', [
    mutex('Sending the request', [
      hold({}),
      requests('p2'),
      tellsOthers('request'),
      expect(
        status('p2', ({ time }) => time > 0),
        SOON,
        "A request is an event, so the clock in p2's status should advance.",
      ),
    ]),
    mutex('Advancing the clock for each copy', [hold({}), requests('p2')], [oneRequestTime]),
    mutex('Leaving your own request out of the queue', [hold({}), requests('p2'), queues('p2', 'p2')], [queuesAsSent]),
    mutex('The status of a waiting process', [hold({}), requests('p2')], [clockAndStatus]),
  ]),
  ...lessonStep('B3', 'Receive', 'mutual-exclusion.ts', [
    beforeEntry('The acknowledgement', [
      requests('p2'),
      ['p1', 'p3'].map((from) =>
        expect(sends(from, 'p2', { type: 'acknowledge' }), SOON, `${from} should acknowledge p2's request.`),
      ),
      never(
        sendsMatching({ type: 'acknowledge', to: ['p1', 'p3'] }),
        SOON,
        'Only p2 has made a request, so only p2 should get acknowledgements.',
      ),
    ]),
    beforeEntry(
      'Queueing the wrong request',
      [together('p2', 'p3'), queues('p1', 'p2', 'p3'), queues('p2', 'p2', 'p3')],
      [queuesAsSent],
    ),
    beforeEntry(
      'Not advancing the clock for every message',
      [hold({ from: 'p1' }), requests('p1'), requests('p2'), requests('p3'), release({ to: ['p2', 'p3'] }), wait(SOON)],
      [acknowledgesLater, advancesClock, clockAndStatus],
    ),
  ]),
  ...lessonStep('B4', 'Enter', 'mutual-exclusion.ts', [
    mutex('What entering needs', [takes('p2'), waits('p1', 'p1 has made no request')], [], two),
    mutex('What entering needs', [takes('p2')]),
    ...['p1', 'p3'].map((from) =>
      mutex('Not waiting for everybody', [
        hold({ from }),
        requests('p2'),
        waits('p2', `Nothing has arrived from ${from}`),
        requests(from === 'p1' ? 'p3' : 'p1'),
        waits('p2', `Nothing has arrived from ${from}`),
      ]),
    ),
    mutex(
      'Entering only once',
      [takes('p2'), requests('p3'), waits('p2', 'p2 already holds the resource'), queues('p2', 'p2', 'p3')],
      [clockAndStatus],
    ),
    mutex('Misjudging who is first', [takes('p2'), requests('p1'), waits('p1', "p2's request is earlier")]),
    mutex(
      'Misjudging who is first',
      [
        together('p1', 'p2', 'p3'),
        expect({ kind: 'output' }, SOON, 'Three requests have the same time, and one of them should be granted.'),
      ],
      [gc1OneHolder],
    ),
    mutex(
      'Misjudging who is first',
      [hold({ from: 'p3', to: 'p1' }), requests('p3'), requests('p2'), requests('p1'), heal('late'), wait(SOON)],
      [gc1OneHolder],
    ),
    mutex('Checking only when a message arrives', [requests('p1'), enters('p1', 'p1 is alone')], [], ['p1']),
  ]),
  ...lessonStep('B5', 'Release', 'mutual-exclusion.ts', [
    mutex(
      'Letting go',
      [takes('p2'), hold({}), releases('p2'), tellsOthers('release'), queues('p2')],
      [clockAndStatus, gc1OneHolder, advancesClock],
    ),
    mutex('Letting go', [takes('p2'), requests('p1'), hold({}), releases('p2'), queues('p2', 'p1')]),
    mutex('Removing the wrong request', [takes('p2'), requests('p1'), releases('p2'), queues('p3', 'p1')]),
    mutex('Checking only when an acknowledgement arrives', [
      takes('p2'),
      requests('p1'),
      releases('p2'),
      enters('p1', 'p2 has released the resource'),
    ]),
    mutex('Removing the wrong request', [
      takes('p2'),
      requests('p1'),
      hold({ from: 'p2', to: 'p3' }),
      releases('p2'),
      enters('p1', 'p2 has released the resource'),
      releases('p1'),
      queues('p3', 'p2'),
    ]),
    mutex(
      'The next turn',
      [takes('p2'), releases('p2'), takes('p2', 'again'), releases('p2', 'again'), takes('p1'), releases('p1')],
      [clockAndStatus, gc1OneHolder, clocks.messagesPerEntry],
    ),
    mutex(
      'Trusting an old message',
      [
        takes('p2'),
        releases('p2'),
        hold({}),
        requests('p2', 'again'),
        waits('p2', 'Nothing has arrived since its new request'),
      ],
      [],
      two,
    ),
    // p3's turn raises p2's clock, so that p1's delayed release is older than p2's request.
    mutex('Trusting an old message', [
      takes('p1'),
      hold({ from: 'p1', to: 'p2' }),
      releases('p1'),
      takes('p3'),
      releases('p3'),
      hold({ to: 'p1' }),
      requests('p2'),
      release({ from: 'p1', type: 'release' }),
      waits('p2', "p1's only new message is a release that is older than p2's request"),
    ]),
  ]),
];
