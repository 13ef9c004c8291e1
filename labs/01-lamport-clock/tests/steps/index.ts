/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import {
  type AnyProperty,
  bothWays,
  expectations,
  lessonStep,
  type MessageFilter,
  type NestedScript,
  type Protocol,
  script,
  testNamed,
  times,
  typed,
  withHint,
} from '#course';
import * as clocks from '../index.ts';
import { publicTests } from '../public.suite.ts';
import { acknowledgesLater, advancesClock, oneRequestTime, oneStamp, queuesAsSent } from '../step-rules.ts';

const { expect, hold, never, output, release, releaseAll, sends, wait } = script;
const { sendsMatching } = typed<clocks.AnyPartTypes>().script;

/** In ms. A message takes 1 ms, and the specification gives a delivery 40. */
const SOON = 45;
const { must, mustNot } = expectations(SOON);

/** Makes a request, and waits until the messages that it causes have arrived. */
const asks = (node: string, type: string, id: string, to?: string) => [clocks.asks(node, type, id, to), wait(SOON)];

const checksOf =
  (protocol: Protocol, fifo = false) =>
  (subject: string, script: NestedScript, properties: AnyProperty[] = [], nodes = clocks.named(3)) =>
    withHint(subject, {
      protocol,
      world: clocks.calm(nodes, 5000, { network: { delay: 1, fifo } }),
      properties,
      script: script.flat(),
    });

// ── A. Logical clock ────────────────────────────────────────────────────────────────────────────────────────────────

const logical = checksOf(clocks.clockProtocol);
const clockRules = [clocks.clockCondition, oneStamp, clocks.oneOutputPerEvent];

const outputs = (node: string, kind: string, id: string) =>
  must(output(node, { type: 'event', kind, id }), `${node} should output an event of kind '${kind}' for ${id}.`);
const nothingMore = (node: string) => mustNot(output(node), `${node} should output each event only once.`);
const locals = (node: string, count: number) => times(count, (i) => asks(node, 'local', `${node}.${i + 1}`)).flat();
const sendsOnce = [
  hold({}),
  ...asks('p1', 'send', 'm1', 'p3'),
  must(sends('p1', 'p3', { type: 'event', id: 'm1' }), 'p1 should send the message m1 to p3.'),
  mustNot(sendsMatching({}), 'p1 should send just one message, to p3.'),
];

const orders = (
  subject: string,
  { call, check }: typeof clocks.totalOrder,
  nodes: string[],
  pairs: [number, string, number, string][],
) =>
  withHint(subject, {
    call,
    check,
    cases: {
      table: pairs.flatMap(([time, process, otherTime, otherProcess]) =>
        bothWays({ time, process }, { time: otherTime, process: otherProcess }, nodes),
      ),
    },
  });

const partA = [
  ...lessonStep('A1', 'Local events', 'lamport-clock.ts', [
    logical('What to output', [asks('p1', 'local', 'e1'), outputs('p1', 'local', 'e1'), nothingMore('p1')]),
    logical(
      'Not advancing the clock itself',
      [times(3, (i) => clocks.asks('p1', 'local', `e${i + 1}`)), wait(1)],
      clockRules,
    ),
  ]),
  ...lessonStep('A2', 'Sends', 'lamport-clock.ts', [
    logical('The message', [
      sendsOnce,
      locals('p1', 1),
      mustNot(sendsMatching({}), 'A local event should send nothing.'),
    ]),
    logical('The output of a send', [sendsOnce, outputs('p1', 'send', 'm1'), nothingMore('p1')]),
    logical(
      'Stamping the message and the output differently',
      [locals('p1', 1), sendsOnce, asks('p1', 'send', 'm2', 'p2')],
      clockRules,
    ),
  ]),
  ...lessonStep('A3', 'Receives', 'lamport-clock.ts', [
    logical('What a receive outputs', [
      asks('p1', 'send', 'm1', 'p2'),
      outputs('p2', 'receive', 'm1'),
      nothingMore('p2'),
    ]),
    logical('Moving past the stamp', [locals('p1', 4), asks('p1', 'send', 'm1', 'p2'), locals('p2', 1)], clockRules),
    ...[1, 4].map((count) =>
      logical(
        'Not advancing when the message is not ahead',
        [
          locals('p2', count),
          asks('p1', 'send', 'm1', 'p2'),
          outputs('p2', 'receive', 'm1'),
          asks('p2', 'local', 'e1'),
        ],
        clockRules,
      ),
    ),
  ]),
  ...lessonStep('A4', 'The total order', 'lamport-clock.ts', [
    orders(
      'The time comes first',
      clocks.totalOrder,
      ['p1', 'p2'],
      [
        [1, 'p1', 2, 'p1'],
        [9, 'p2', 10, 'p1'],
        [2, 'p2', 2 ** 40, 'p1'],
      ],
    ),
    orders('Breaking a tie', clocks.tiesByNodes, ['p1', 'p2'], [[3, 'p1', 3, 'p2']]),
    orders('Putting an event before itself', clocks.tiesByNodes, ['p1', 'p2'], [[3, 'p1', 3, 'p1']]),
    orders(
      'Comparing ids as strings',
      clocks.tiesByNodes,
      ['n2', 'n10', 'n1'],
      [
        [3, 'n2', 3, 'n10'],
        [3, 'n2', 3, 'n1'],
      ],
    ),
  ]),
];

// ── B. Mutual exclusion ─────────────────────────────────────────────────────────────────────────────────────────────

const mutex = checksOf(clocks.mutexProtocol, true);
const { status } = typed<clocks.MutexTypes>().script;
const { clockAndStatus, gc1OneHolder } = clocks;
const two = clocks.named(2);

const requests = (node: string, id = `r-${node}`) => asks(node, 'request', id);
const releases = (node: string, id = `r-${node}`) => asks(node, 'release', id);
const enters = (node: string, why: string, id = `r-${node}`) =>
  must(output(node, { type: 'granted', id }), `${why}, so ${node} should output \`granted\` for ${id}.`);
const takes = (node: string, id = `r-${node}`) => [
  ...requests(node, id),
  enters(node, 'Nobody else wants the resource', id),
];
const waits = (node: string, why: string) => mustNot(output(node), `${why}, so ${node} should not enter.`);
const queues = (node: string, ...owners: string[]) =>
  must(
    status(
      node,
      ({ queue }) =>
        queue
          .map(({ process }) => process)
          .toSorted()
          .join() === owners.join(),
    ),
    owners.length === 0
      ? `${node}'s queue should now be empty.`
      : `${node}'s queue should now hold one request from ${owners.join(' and one from ')}, and nothing else.`,
  );
/** Simultaneous requests, which get equal times. */
const together = (...nodes: string[]) => [
  ...nodes.map((node) => clocks.asks(node, 'request', `r-${node}`)),
  wait(SOON),
];
const tellsOthers = (type: string) => [
  ...['p1', 'p3'].map((to) => must(sends('p2', to, { type }), `p2 should send ${to} a \`${type}\`.`)),
  mustNot(sendsMatching({ from: 'p2', to: ['p1', 'p3'] }), 'p2 should send each of the others just one message.'),
];

/** Nothing reaches a fourth process, so nobody may enter, and a mistake in step B4 is not blamed on step B3. */
const beforeEntry = (subject: string, script: NestedScript, properties: AnyProperty[] = []) =>
  mutex(subject, [hold({ to: 'p4' }), ...script], properties, clocks.named(4));

// p2 usually goes first, because a design may let the first process enter at time 1 without waiting.
const partB = [
  ...lessonStep('B1', 'Fields and status', 'mutual-exclusion.ts', [
    mutex('The status at the start', [
      must(
        status('p1', ({ holding, queue }) => !holding && queue.length === 0),
        'At the start, `holding` should be false, and the queue empty.',
      ),
    ]),
    mutex('Using 0 for no request', [
      must(
        status('p1', ({ requested }) => requested === null),
        'At the start, `requested` should be null.',
      ),
    ]),
  ]),
  ...lessonStep('B2', 'Request', 'mutual-exclusion.ts', [
    mutex('Sending the request', [
      hold({}),
      requests('p2'),
      tellsOthers('request'),
      must(
        status('p2', ({ time }) => time > 0),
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
        must(sends(from, 'p2', { type: 'acknowledge' }), `${from} should acknowledge p2's request.`),
      ),
      mustNot(
        sendsMatching({ type: 'acknowledge', to: ['p1', 'p3'] }),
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
        must({ kind: 'output' }, 'Three requests have the same time, and one of them should be granted.'),
      ],
      [gc1OneHolder],
    ),
    mutex(
      'Misjudging who is first',
      [hold({ from: 'p3', to: 'p1' }), requests('p3'), requests('p2'), requests('p1'), releaseAll, wait(SOON)],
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

// ── C. Vector clock and causal broadcast ────────────────────────────────────────────────────────────────────────────

const vector = checksOf(clocks.vectorProtocol);
const vectorRules = [clocks.vectorExactness, oneStamp, clocks.oneOutputPerEvent];

const broadcasts = (node: string, id: string) => asks(node, 'broadcast', id);
const delivers = (node: string, id: string, origin: string) =>
  must(output(node, { type: 'deliver', id, origin }), `${node} should now deliver ${id}, with the origin ${origin}.`);
/** p2's nth broadcast may or may not count itself. */
const countsOwn = (nth: number) =>
  must(
    sendsMatching({
      type: 'broadcast',
      where: ({ after }) => [`0,${nth - 1},0`, `0,${nth},0`].includes(String(after)),
    }),
    `This is p2's broadcast number ${nth}, and nobody else has broadcast, so \`after\` should be [0, ${nth - 1}, 0].`,
  );
const precedes = (subject: string, table: number[][][]) =>
  withHint(subject, { call: clocks.happenedBefore.call, check: clocks.happenedBefore.check, cases: { table } });
/** Vectors of ten entries. */
const onlyAt = (place: number, count: number) => times(10, (i) => (i === place ? count : 0));
const samples = [onlyAt(0, 9), onlyAt(0, 10), onlyAt(9, 1), onlyAt(9, 2), times(10, () => 3)];
/** p2 answers p1's question, which does not reach p3. */
const answered = [hold({ from: 'p1', to: 'p3' }), ...broadcasts('p1', 'Q'), ...broadcasts('p2', 'A')];

const partC = [
  ...lessonStep('C1', 'Events', 'vector-clock.ts', [
    vector(
      'Counting your own events',
      [
        asks('p2', 'local', 'e1'),
        outputs('p2', 'local', 'e1'),
        locals('p3', 2),
        locals('p1', 1),
        sendsOnce,
        outputs('p1', 'send', 'm1'),
      ],
      vectorRules,
      ['p3', 'p1', 'p2'],
    ),
    vector(
      'A receive merges and counts',
      [
        locals('p2', 1),
        asks('p1', 'send', 'm1', 'p2'),
        outputs('p2', 'receive', 'm1'),
        locals('p1', 1),
        asks('p2', 'local', 'e1'),
      ],
      vectorRules,
    ),
    vector(
      'Not taking the maximum in every position',
      [
        asks('p1', 'send', 'm1', 'p2'),
        asks('p3', 'send', 'm2', 'p2'),
        asks('p2', 'send', 'm3', 'p3'),
        asks('p2', 'send', 'm4', 'p3'),
        locals('p2', 3),
        locals('p1', 2),
      ],
      vectorRules,
    ),
  ]),
  ...lessonStep('C2', 'Comparisons', 'vector-clock.ts', [
    precedes('Comparing every position', [
      [
        [1, 0],
        [1, 1],
      ],
      [
        [1, 1],
        [1, 0],
      ],
      [
        [1, 3],
        [2, 0],
      ],
      [
        [2, 0],
        [1, 3],
      ],
      ...samples.flatMap((u) => samples.filter((v) => v !== u).map((v) => [u, v])),
    ]),
    precedes('Letting an event happen before itself', [times(2, () => [2, 1])]),
    withHint('Checking only one direction', testNamed(publicTests, 'concurrent-table')),
  ]),
  ...lessonStep('C3', 'Broadcast', 'vector-clock.ts', [
    vector(
      'One event and its messages',
      [hold({}), broadcasts('p2', 'b1'), tellsOthers('broadcast'), outputs('p2', 'send', 'b1'), locals('p2', 1)],
      vectorRules,
    ),
    vector(
      'Delivering your own',
      [hold({}), broadcasts('p2', 'b1'), delivers('p2', 'b1', 'p2')],
      [clocks.causalDelivery],
    ),
    vector('Sending the clock as the second vector', [
      locals('p2', 2),
      asks('p1', 'send', 'm1', 'p2'),
      hold({}),
      broadcasts('p2', 'b1'),
      countsOwn(1),
    ]),
    vector('Not counting your own broadcasts', [
      hold({}),
      times(3, (i) => broadcasts('p2', `b${i + 1}`)).flat(),
      countsOwn(3),
    ]),
  ]),
  ...lessonStep('C4', 'Deliver', 'vector-clock.ts', [
    vector(
      'When a broadcast is ready',
      [
        locals('p1', 2),
        ['b1', 'b2'].flatMap((id) => [...broadcasts('p1', id), delivers('p2', id, 'p1')]),
        clocks.asks('p2', 'broadcast', 'b3'),
        broadcasts('p3', 'b4'),
        delivers('p1', 'b3', 'p2'),
        delivers('p1', 'b4', 'p3'),
      ],
      [clocks.causalDelivery],
    ),
    vector(
      'The arrival is an event',
      [
        locals('p3', 1),
        answered,
        outputs('p3', 'receive', 'A'),
        releaseAll,
        outputs('p3', 'receive', 'Q'),
        asks('p3', 'local', 'e1'),
      ],
      vectorRules,
    ),
    vector(
      'Checking only part of the vector',
      [answered, broadcasts('p2', 'B'), broadcasts('p3', 'C')],
      [clocks.causalDelivery, clocks.noNeedlessWait],
    ),
    vector(
      'Checking only part of the vector',
      [hold({ nth: 1 }), broadcasts('p1', 'b1'), broadcasts('p1', 'b2')],
      [clocks.causalDelivery],
    ),
    vector(
      'Not looking again after a delivery',
      [
        hold({ to: 'p3' }),
        answered,
        broadcasts('p2', 'B'),
        broadcasts('p2', 'C'),
        [3, 1, 2].flatMap((nth) => [release({ from: 'p2', nth }), wait(2)]),
        releaseAll,
        delivers('p3', 'Q', 'p1'),
        ['A', 'B', 'C'].map((id) => delivers('p3', id, 'p2')),
      ],
      [clocks.causalDelivery],
    ),
  ]),
];

// ── D. Physical clock ───────────────────────────────────────────────────────────────────────────────────────────────

const TAU = 80;
const KAPPA = 0.05;

interface Setting {
  readonly rules?: readonly AnyProperty[];
  /** What the local clocks of p1, p2 and p3 start at, in ms. */
  readonly offsets?: readonly number[];
  readonly rate?: number;
  /** By sender: until when its messages are held back, in ms. Default: none ever arrives. */
  readonly heldUntil?: { readonly [from: string]: number };
}

/** Three processes in a line, with p2 in the middle. A message takes 10 ms. */
function physical(
  subject: string,
  script: NestedScript,
  { rules = [], offsets = [1000.25, 100.5, 500], rate = 1, heldUntil = {} }: Setting = {},
) {
  const until = 20 * TAU;
  const links: Record<string, number>[] = [{ p2: 9 }, { p1: 8, p3: 6 }, { p2: 7 }];
  const nodes = links.map((mu, i) => ({
    id: `p${i + 1}`,
    role: 'process',
    options: { neighbours: Object.keys(mu), tau: TAU, mu, xi: 5, kappa: KAPPA },
    clock: { offset: offsets[i] ?? 0, rate },
  }));
  // A script starts too late to hold what `onStart` sends.
  const filters = nodes.map(
    ({ id }): MessageFilter => ({
      from: id,
      window: [0, heldUntil[id] ?? until],
      then: { kind: 'hold', until: heldUntil[id] ?? until },
    }),
  );
  return withHint(subject, {
    protocol: clocks.physicalProtocol,
    world: { plan: { nodes, network: { delay: 10, filters }, until } },
    properties: rules,
    script: script.flat(),
  });
}

const syncs = (to: string) =>
  expect(sends('p2', to, { type: 'sync' }), 2 * TAU, `p2 should send its neighbour ${to} a \`sync\` in every round.`);
const read = (id: string) => clocks.asks('p2', 'read', id);
/** Readings that span more than three rounds. */
const readings = times(12, (i) => [read(`r${i + 1}`), wait(23.3)]).flat();
const readsAbout = (time: number, why: string) => [
  read(`at ${time}`),
  expect(
    { kind: 'output', node: 'p2', where: (it) => Math.abs(Object(it).time - time) < 0.01 },
    TAU,
    `${why}, so p2 should read ${time}.`,
  ),
];
const valueRules = [clocks.neverSetBack, clocks.clockRate, clocks.timePassedOn, clocks.statusShowsClock];
const hearsP1 = { heldUntil: { p1: 0 } };

const partD = [
  ...lessonStep('D1', 'Send the time', 'physical-clock.ts', [
    physical('One round of messages', [
      syncs('p1'),
      syncs('p3'),
      never(
        sendsMatching({ from: 'p1', to: 'p3' }),
        2 * TAU,
        'p3 is not a neighbour of p1, so p1 should send it nothing.',
      ),
    ]),
    physical(
      'Not setting the timer again',
      times(4, () => [syncs('p1'), syncs('p3')]),
    ),
    physical('Waiting too long on a slow clock', [wait(4 * TAU)], {
      rules: [clocks.sentEveryTau],
      rate: 1.0001 - KAPPA,
    }),
    physical('Computing C', [wait(3 * TAU)], { rules: valueRules, rate: 1.01 }),
  ]),
  ...lessonStep('D2', 'Read', 'physical-clock.ts', [
    physical(
      'What a read outputs',
      [
        ['e1', 'e2'].flatMap((id) => [
          read(id),
          expect(output('p2', { type: 'reading', id }), TAU, `p2 should output a reading with the id ${id}.`),
        ]),
        mustNot(output('p2'), 'p2 should answer each read once.'),
        readings,
      ],
      { rules: [clocks.sentEveryTau] },
    ),
    physical('Reporting a stale or rounded time', [readings], { rules: valueRules }),
  ]),
  ...lessonStep('D3', 'Set forward', 'physical-clock.ts', [
    physical(
      'The new value of C',
      [wait(100), readsAbout(1098.25, "p1's clock shows 1100.25, and its message took 2 ms longer than `mu`")],
      hearsP1,
    ),
    physical('Sending the local clock', [readings], { ...hearsP1, rules: valueRules }),
    physical('Setting the clock back', [readings], { heldUntil: { p1: 0, p3: 100 }, rules: [clocks.neverSetBack] }),
    physical('Miscalculating a second correction', [readings], {
      heldUntil: { p3: 0, p1: 100 },
      offsets: [503, 100, 500],
      rules: valueRules,
    }),
    physical('Leave the timer alone', [wait(4 * TAU)], {
      heldUntil: { p1: 0, p2: 0, p3: 0 },
      rules: [clocks.sentEveryTau],
    }),
  ]),
];

export const stepChecks = [...partA, ...partB, ...partC, ...partD];
