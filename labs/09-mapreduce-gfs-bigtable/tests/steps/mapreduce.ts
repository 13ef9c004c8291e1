/** The checks of part A. Most run one node among scripted peers, so that they reach no code of a later step. */
import {
  type AnyProperty,
  type Json,
  lessonStep,
  type Script,
  script,
  Type,
  tagged,
  testNamed,
  times,
  withHint,
} from '#course';
import { JobMessage, type JobOptions, type Of, type Pair, type Task } from '../../messages.ts';
import * as lab from '../index.ts';
import { publicTests, words } from '../public.suite.ts';
import { DELAY, SOON, says, tells } from './common.ts';

const { ask, crash, expect, heal, hold, may, never, output, pause, reboot, resume, sends, sendsMatching, wait } =
  script;
const { PERIOD } = lab;

const scripted = {
  ...lab.chunkservers.roles.scripted,
  request: tagged('send', { to: Type.String(), message: JobMessage }),
};
const protocol = { ...lab.partA.protocol, id: 'scripted-job', roles: { ...lab.partA.protocol.roles, scripted } };

/** The rules take every request for the result of a user's function, so they must not see those to scripted nodes. */
function withRequestsTo(node: string, rule: AnyProperty): AnyProperty {
  if (rule.kind !== 'always') return rule;
  const filtered: typeof rule = {
    ...rule,
    on: { ...rule.on, request: (state, fact) => (fact.node === node ? rule.on.request?.(state, fact) : state) },
  };
  return filtered;
}

/** The script plays all other nodes but the file system, and the user's functions too. */
function alone(node: string, script: Script, options: Partial<JobOptions>, properties: AnyProperty[] = []) {
  const nodes = lab
    .jobNodes(words, lab.jobOptions(words, 3, { timeout: 5 * PERIOD, ...options }))
    .map((it) => (it.id === node || it.id === 'gfs' ? it : { ...it, role: 'scripted' }));
  const plan = { nodes, network: { delay: DELAY, fifo: true }, until: 100 * PERIOD };
  return {
    protocol,
    world: { plan },
    properties: properties.map((it) => withRequestsTo(node, it)),
    script,
  };
}

const worker = (hint: string, script: Script, properties: AnyProperty[] = []) =>
  withHint(hint, alone('w1', script, { maps: 2 }, properties));
const coordinator = (hint: string, options: Partial<JobOptions>, script: Script) =>
  withHint(hint, alone('co', script, options));

/** A whole job on two workers. `periods`: how long a task of each phase takes. */
const job = (hint: string, script: Script, properties: AnyProperty[] = [], periods = { map: 2, reduce: 2 }) =>
  withHint(hint, {
    protocol: lab.partA.protocol,
    world: lab.calmJob(words, lab.jobOptions(words, 2), (_, { phase }) => periods[phase] * PERIOD),
    properties: [...lab.jobSafety, ...properties],
    script,
  });

const map = (index: number): Task => ({ phase: 'map', index });
const reduce = (index: number): Task => ({ phase: 'reduce', index });
const finished = output('co', { type: 'finished' });

// ── For a coordinator among scripted workers ──

const idleHeartbeat = (maps: number[], reduces: number[] = []) => ({ type: 'heartbeat', running: null, maps, reduces });
const idle = (from: string, maps: number[] = [], reduces: number[] = []) =>
  tells(from, 'co', idleHeartbeat(maps, reduces));
const assigns = (task: Partial<Task>, to: string | string[] = ['w1', 'w2', 'w3']) =>
  sends('co', to, { type: 'assign', task });

/** w1 and w2 report at the same moment. */
const bothIdle = (first: number[] = [], second: number[] = []) => [
  says('w1', 'co', idleHeartbeat(first)),
  says('w2', 'co', idleHeartbeat(second)),
];

const w1GetsMap = [
  idle('w1'),
  expect(assigns({ phase: 'map' }, 'w1'), SOON, 'w1 said that it is idle, but co assigned it no map task.'),
];
const bothMapsAssigned = times(2, (index) =>
  expect(assigns(map(index)), SOON, `There are two map tasks and two idle workers, but neither got map ${index}.`),
);

// ── For a worker among scripted peers ──

const assign = (task: Task, sources: string[] = task.phase === 'map' ? [] : ['w2', 'w3']) =>
  tells('co', 'w1', { type: 'assign', task, sources });
const mapped = (index: number, parts: Pair[][] = [[], []]) => [
  ask('w1', { type: 'mapped', index, execution: 1 + index, parts }),
  wait(0.01 * PERIOD),
];
const onesFor = (keys: string[]) => keys.map((key): Pair => [key, '1']);
const part = (map: number, reduce: number, keys: string[] = []) =>
  tells(map === 0 ? 'w2' : 'w3', 'w1', { type: 'part', map, reduce, pairs: onesFor(keys) });
const fetch = (map: number, reduce: number) => tells('w2', 'w1', { type: 'fetch', map, reduce });

type Heartbeat = Of<JobMessage, 'heartbeat'>;
const reports = (fits: (heartbeat: Heartbeat) => boolean) =>
  sendsMatching({ from: 'w1', to: 'co', type: 'heartbeat', where: (it) => fits(it as Heartbeat) });
const reportsNothing = reports(({ running, maps, reduces }) => running === null && maps.length + reduces.length === 0);
const reportsReduce = (index: number) => reports(({ reduces }) => reduces.includes(index));
const startsMap = output('w1', { type: 'map' });
const startsReduce = output('w1', { type: 'reduce' });

/** `wanted`: each key with its values, such as "a: 1 1, b: 1". */
function reducesGroups(wanted: string) {
  function where(value: Json): boolean {
    const { index, groups = [] } = value as { index: number; groups?: { key: string; values: string[] }[] };
    return index === 1 && groups.map(({ key, values }) => `${key}: ${values.join(' ')}`).join(', ') === wanted;
  }
  return expect(
    { kind: 'output', node: 'w1', where, fields: { type: 'reduce', index: 1 } },
    SOON,
    `w1 has both parts of reduce 1, and should output \`reduce\` with these groups, in this order: ${wanted}.`,
  );
}

/** w1 runs reduce 1 until its result arrives. By default, that is more than one block. */
const reduced = (execution = 1, keys = ['a', 'b', 'c']) => [
  assign(reduce(1)),
  part(0, 1, keys),
  part(1, 1),
  may(startsReduce, SOON),
  ask('w1', { type: 'reduced', index: 1, execution, records: onesFor(keys) }),
];
const renames = expect(
  output('gfs', { type: 'renamed', to: 'out/1' }),
  4 * PERIOD,
  'Reduce 1 has its result, but no file was renamed to out/1.',
);

export const mapReduce = [
  ...lessonStep('A1', 'Report', 'worker.ts', [
    worker('The first heartbeat', [
      expect(reportsNothing, SOON, 'w1 sent co no heartbeat with `running: null` and two empty lists.'),
    ]),
    worker(
      'Setting the timer only once',
      times(5, () => expect(reportsNothing, 1.1 * PERIOD, 'A period passed without a heartbeat from w1.')),
    ),
  ]),
  ...lessonStep('A2', 'Assign', 'coordinator.ts', [
    coordinator('Which tasks are needed', { maps: 1 }, [
      idle('w1'),
      expect(
        assigns(map(0), 'w1'),
        SOON,
        'w1 said that it is idle, but co did not assign it the only map task, map 0.',
      ),
    ]),
    coordinator('Giving everybody the same task', { maps: 2 }, [bothIdle(), bothMapsAssigned]),
    coordinator('Giving everybody the same task', { maps: 1 }, [
      w1GetsMap,
      idle('w2'),
      never(assigns(map(0), 'w2'), SOON, 'co gave w2 the task that w1 has, although `backups` is false.'),
    ]),
    coordinator('Assigning a task only once', { maps: 1 }, [
      w1GetsMap,
      idle('w1'),
      expect(assigns(map(0), 'w1'), SOON, 'w1 still says that it is idle, but co did not assign it map 0 again.'),
    ]),
    coordinator('Two tables are enough', { maps: 2 }, [
      w1GetsMap,
      idle('w1'),
      idle('w2'),
      expect(
        assigns({ phase: 'map' }, 'w2'),
        SOON,
        'w1 should have only one of the two maps, but w2 did not get the other.',
      ),
    ]),
    coordinator('Which tasks are needed', { maps: 2 }, [
      w1GetsMap,
      idle('w1', [0]),
      expect(assigns(map(1), 'w1'), SOON, 'w1 reported the output of map 0, but co did not assign it map 1.'),
    ]),
    coordinator('Which tasks are needed', { maps: 1 }, [
      bothIdle([0]),
      times(2, (index) =>
        expect(assigns(reduce(index)), SOON, `The only map is done, but neither idle worker got reduce ${index}.`),
      ),
    ]),
    coordinator('Finding the sources', { maps: 3 }, [
      bothIdle([1], [0, 2]),
      expect(
        sends('co', ['w1', 'w2'], { type: 'assign', sources: ['w2', 'w1', 'w2'] }),
        SOON,
        'w1 has map 1, and w2 has maps 0 and 2, but co assigned no reduce task with the sources w2, w1, w2.',
      ),
    ]),
    coordinator('Finding the sources', { maps: 1 }, [
      w1GetsMap,
      idle('w2'),
      never(
        sendsMatching({
          type: 'assign',
          to: 'w2',
          where: (it) => [undefined, 'w1', 'w2'].includes(Object(it).sources[0]),
        }),
        SOON,
        'The only map is still running on w1, so no task is ready for w2. But co assigned it one.',
      ),
    ]),
  ]),
  ...lessonStep('A3', 'Map', 'worker.ts', [
    worker('Starting a task', [
      assign(map(1)),
      expect(output('w1', { type: 'map', index: 1 }), SOON, 'w1 was assigned map 1, but did not output `map` for it.'),
    ]),
    worker('What the heartbeat says', [
      assign(map(1)),
      expect(
        reports(({ running, maps }) => running?.index === 1 && maps.length === 0),
        SOON,
        'No heartbeat said that map 1 is running, and has no output yet.',
      ),
      mapped(1),
      expect(
        reports(({ running, maps }) => running === null && maps.join() === '1'),
        SOON,
        'Map 1 has ended, but no heartbeat had `running: null` and `maps: [1]`.',
      ),
      assign(map(0)),
      mapped(0),
      expect(
        reports(({ maps }) => maps.includes(0) && maps.includes(1)),
        SOON,
        'w1 has run two maps, but no heartbeat listed both.',
      ),
    ]),
    worker('Restarting the running task', [
      assign(map(0)),
      assign(map(0)),
      never(startsMap, SOON, 'w1 started map 0 again while it was running it.'),
    ]),
    worker('Repeating a finished task', [
      assign(map(1)),
      mapped(1),
      assign(map(1)),
      never(startsMap, SOON, 'w1 started map 1 again, although it has its output.'),
    ]),
    worker('Starting a task', [
      assign(map(0)),
      assign(map(1)),
      expect(
        output('w1', { type: 'map', index: 1 }),
        SOON,
        'w1 was assigned map 1 while it was running map 0, but did not switch to it.',
      ),
    ]),
  ]),
  ...lessonStep('A4', 'Shuffle', 'worker.ts', [
    worker('Fetching and serving', [
      assign(reduce(1)),
      ['w2', 'w3'].map((source, map) =>
        expect(
          sends('w1', source, { type: 'fetch', map, reduce: 1 }),
          SOON,
          `w1 was assigned reduce 1, but did not fetch its part of map ${map} from ${source}.`,
        ),
      ),
    ]),
    worker('Fetching and serving', [
      assign(map(0)),
      mapped(0, [[], onesFor(['a'])]),
      fetch(0, 1),
      expect(
        sends('w1', 'w2', { type: 'part', map: 0, reduce: 1, pairs: onesFor(['a']) }),
        SOON,
        'w1 did not answer the `fetch` with part 1 of map 0.',
      ),
      fetch(0, 0),
      expect(
        sends('w1', 'w2', { type: 'part', map: 0, reduce: 0 }),
        SOON,
        'w1 did not send part 0 of map 0, which is empty.',
      ),
    ]),
    worker('Inventing an empty part', [
      fetch(0, 1),
      never(sendsMatching({ type: 'part' }), SOON, 'w1 sent a part of a map whose output it does not have.'),
    ]),
    worker('Counting parts instead of maps', [
      assign(reduce(1)),
      times(2, () => [
        part(0, 1, ['a']),
        never(startsReduce, 0.5 * PERIOD, 'w1 output `reduce` without the part of map 1.'),
      ]),
    ]),
    worker('Grouping and sorting', [
      assign(reduce(1)),
      part(1, 1, ['b', 'a']),
      part(0, 1, ['b']),
      reducesGroups('a: 1, b: 1 1'),
    ]),
    worker('Grouping and sorting', [
      assign(reduce(1)),
      part(0, 1, ['constructor', '9', 'Z', '10']),
      part(1, 1),
      reducesGroups('10: 1, 9: 1, Z: 1, constructor: 1'),
    ]),
    worker('Counting parts instead of maps', [
      assign(reduce(1)),
      part(0, 1, ['a']),
      part(0, 1, ['a']),
      part(1, 1),
      reducesGroups('a: 1'),
      part(1, 1),
      never(startsReduce, SOON, 'A second copy of a part made w1 output `reduce` again.'),
    ]),
    worker('Mixing the parts of two tasks', [
      assign(reduce(0)),
      assign(reduce(1)),
      part(0, 1, ['a']),
      part(1, 0, ['b']),
      never(startsReduce, SOON, 'w1 took a late part of reduce 0 for a part of reduce 1.'),
    ]),
    worker('Mixing the parts of two tasks', [
      assign(reduce(0)),
      part(1, 0, ['b']),
      assign(reduce(1)),
      part(0, 1, ['a']),
      never(startsReduce, SOON, 'w1 kept a part of reduce 0, and used it for reduce 1.'),
    ]),
    worker('Staying on the task', [
      assign(reduce(1)),
      part(0, 1, ['a']),
      assign(reduce(1)),
      part(1, 1),
      reducesGroups('a: 1'),
    ]),
    worker('Staying on the task', [
      assign(map(1)),
      assign(reduce(1)),
      mapped(1),
      part(0, 1, ['a']),
      part(1, 1),
      reducesGroups('a: 1'),
    ]),
    worker('Staying on the task', [
      assign(map(1)),
      mapped(1),
      assign(reduce(1)),
      expect(sendsMatching({ type: 'fetch' }), SOON, 'w1 has finished map 1, and did not start on reduce 1.'),
    ]),
  ]),
  ...lessonStep('A5', 'Commit', 'worker.ts', [
    worker('Writing the file', [reduced(), renames], [lab.outputAtomic, lab.onlyOutputFiles]),
    worker('Reporting the task', [
      reduced(),
      expect(
        reports(({ running, reduces }) => running === null && reduces.join() === '1'),
        5 * PERIOD,
        'w1 has committed reduce 1, but no heartbeat had `running: null` and `reduces: [1]`.',
      ),
      assign(reduce(1)),
      never(sendsMatching({ type: 'fetch' }), SOON, 'w1 started reduce 1 again, although it has committed it.'),
    ]),
    worker('Reporting before the rename is done', [
      hold({ type: 'rename' }),
      reduced(),
      never(
        reports(({ reduces }) => reduces.length > 0),
        2 * PERIOD,
        'w1 reported a reduce task while its rename was still on the way.',
      ),
    ]),
    worker('Reporting before the rename is done', [
      hold({ type: 'rename' }),
      reduced(),
      wait(PERIOD),
      assign(reduce(0)),
      heal('late'),
      never(reportsReduce(0), SOON, 'w1 reported reduce 0, but the rename that succeeded was for reduce 1.'),
    ]),
    worker('Writing no file for an empty task', [
      reduced(1, []),
      expect(output('gfs'), SOON, 'Reduce 1 has no records, and w1 wrote no file for it.'),
      expect(reportsReduce(1), 4 * PERIOD, 'Reduce 1 has no records, and w1 did not commit it.'),
    ]),
    worker(
      'Sharing a temporary file',
      [hold({ type: 'rename' }), reduced(), wait(PERIOD), reboot('w1'), heal(), reduced(2), renames],
      [lab.outputAtomic],
    ),
    coordinator('Finishing the job', { maps: 1 }, [
      ['w1', 'w1', 'w2'].map((from) => [
        idle(from, [0], [1]),
        never(finished, SOON, 'co output `finished`, but nobody has reported reduce 0.'),
      ]),
      idle('w1'),
      idle('w2', [0], [0]),
      expect(finished, SOON, 'Both reduce tasks have been reported, but co did not output `finished`.'),
    ]),
    coordinator('Finishing the job', { maps: 1 }, [
      idle('w1', [0], [0]),
      expect(assigns(reduce(1)), SOON, 'w1 reported reduce 0, but co did not assign it reduce 1.'),
    ]),
    job(
      'Reporting the task',
      [expect(finished, 40 * PERIOD, 'A job without faults did not finish.')],
      [lab.noWastedWork],
    ),
  ]),
  ...lessonStep('A6', 'Give up', 'coordinator.ts', [
    job('A timer for each worker', [
      may(startsMap, 3 * PERIOD),
      crash('w1'),
      expect(finished, 50 * PERIOD, 'w1 died in its first map task, and w2 did not finish the job.'),
    ]),
    coordinator('Keeping lost map outputs', { maps: 1 }, [
      idle('w1', [0]),
      wait(9 * PERIOD),
      idle('w2'),
      expect(
        assigns(map(0), 'w2'),
        SOON,
        'w1 fell silent with the only output of map 0, but co did not give that map to w2.',
      ),
    ]),
    coordinator('A timer for each worker', { maps: 1 }, [w1GetsMap, wait(9 * PERIOD), w1GetsMap]),
    coordinator('Giving up on a slow task', { maps: 1 }, [
      w1GetsMap,
      wait(1.5 * PERIOD),
      idle('w2'),
      never(assigns(map(0), 'w2'), SOON, 'co gave away the task of w1, which had been silent for less than `timeout`.'),
    ]),
    job(
      'Giving up on a slow task',
      [expect(finished, 50 * PERIOD, 'A job with slow map tasks did not finish.')],
      [lab.noWastedWork],
      { map: 7, reduce: 1 },
    ),
    worker('Dropping a shuffle', [
      assign(reduce(1)),
      part(1, 1),
      wait(8 * PERIOD),
      assign(reduce(1), ['w3', 'w3']),
      expect(
        sends('w1', 'w3', { type: 'fetch', map: 0 }),
        SOON,
        'w2 sent no part for longer than `timeout`, but w1 did not turn to the source in the next `assign`.',
      ),
    ]),
    worker('Dropping a shuffle', [
      assign(reduce(1)),
      wait(3 * PERIOD),
      part(0, 1, ['a']),
      part(1, 1),
      reducesGroups('a: 1'),
    ]),
    worker('Leaving the shuffle timer running', [
      assign(reduce(1)),
      part(0, 1),
      part(1, 1),
      never(reportsNothing, 7 * PERIOD, 'w1 dropped a reduce task that had all of its parts.'),
    ]),
    worker('Leaving the shuffle timer running', [
      assign(reduce(1)),
      assign(map(0)),
      never(reportsNothing, 7 * PERIOD, 'w1 dropped the map task that had replaced its reduce task.'),
    ]),
    job('Keeping lost map outputs', [
      may(
        reports(({ maps }) => maps.length > 0),
        9 * PERIOD,
      ),
      reboot('w1'),
      expect(finished, 50 * PERIOD, 'w1 restarted just after it had reported a map, and the job did not finish.'),
    ]),
    job(
      'A timer for each worker',
      [
        may(startsReduce, 20 * PERIOD),
        pause('w1'),
        wait(8 * PERIOD),
        crash('w2'),
        resume('w1'),
        expect(finished, 70 * PERIOD, 'w1 came back from a long pause as w2 died, but did not finish the job.'),
      ],
      [],
      { map: 1, reduce: 6 },
    ),
  ]),
  ...lessonStep('A7', 'Back up', 'coordinator.ts', [
    coordinator('Preferring a backup to a new task', { maps: 2, backups: true }, [bothIdle(), bothMapsAssigned]),
    withHint('A third choice', testNamed(publicTests, 'slow-map')),
    withHint('Backing up only the maps', testNamed(publicTests, 'slow-reduce')),
  ]),
];
