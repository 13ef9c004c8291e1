/** The cells of part A. */
import { cellsOf, type Receiver, type Relation, whether } from '#course';
import type { JobTypes } from '#lab/09-mapreduce-gfs-bigtable';
import type { JobMessage, Of, Task } from '../../../../labs/09-mapreduce-gfs-bigtable/messages.ts';
import { messagesOf, ofType } from './history.ts';

type Node = Receiver<JobTypes>;
type On<Type> = Relation<Of<JobMessage, Type>, JobTypes>;

const toCoordinator = cellsOf<JobTypes>('coordinator');
const toWorker = cellsOf<JobTypes>('worker');

const isSame = (a: Task | null | undefined, b: Task | null | undefined) =>
  a?.phase === b?.phase && a?.index === b?.index;

// ── The coordinator ─────────────────────────────────────────────────────────────────────────────────────────────────

const jobPhase: Relation<unknown, JobTypes> = {
  values: ['maps', 'reduces', 'finished'],
  of(_, { received, sent, options }) {
    const committed = new Set(messagesOf(received, 'heartbeat').flatMap(({ reduces }) => reduces));
    if (committed.size === options.reduces) return 'finished';
    return messagesOf(sent, 'assign').some(({ task }) => task.phase === 'reduce') ? 'reduces' : 'maps';
  },
};

const lastHeartbeatOf = (worker: string, { received }: Node) =>
  ofType(received, 'heartbeat').findLast(({ from }) => from === worker)?.message;

const running: On<'heartbeat'> = {
  values: ['nothing', 'its latest task', 'a task that another has got since', 'an earlier task'],
  of({ running }, { sent, from }) {
    if (running === null) return 'nothing';
    const assigned = ofType(sent, 'assign');
    if (!isSame(running, assigned.findLast(({ to }) => to === from)?.message.task)) return 'an earlier task';
    const latestWorker = assigned.findLast(({ message }) => isSame(running, message.task))?.to;
    return latestWorker === from ? 'its latest task' : 'a task that another has got since';
  },
};

/** How a list of finished tasks has changed since the worker's previous heartbeat. */
const changeOf = (list: 'maps' | 'reduces'): On<'heartbeat'> => ({
  values: ['unchanged', 'lose a task', 'gain a new task', 'gain a task that was reported before'],
  of(heartbeat, node) {
    const before = lastHeartbeatOf(node.from, node)?.[list] ?? [];
    if (before.some((it) => !heartbeat[list].includes(it))) return 'lose a task';
    const gained = heartbeat[list].filter((it) => !before.includes(it));
    if (gained.length === 0) return 'unchanged';
    const isKnown = messagesOf(node.received, 'heartbeat').some((it) => it[list].some((task) => gained.includes(task)));
    return isKnown ? 'gain a task that was reported before' : 'gain a new task';
  },
});

const coordinatorCells = [
  toCoordinator('heartbeat', { phase: jobPhase, running }),
  toCoordinator('heartbeat', { phase: jobPhase, maps: changeOf('maps') }, [
    {
      when: { phase: 'finished', maps: 'gain a new task' },
      because: 'A reduce task has fetched the output of every map, from where the coordinator had heard it to be.',
    },
  ]),
  toCoordinator('heartbeat', { phase: jobPhase, reduces: changeOf('reduces') }, [
    {
      when: { phase: 'maps', reduces: ['lose a task', 'gain a new task', 'gain a task that was reported before'] },
      because: 'No reduce task has been assigned, so none has been committed.',
    },
    { when: { phase: 'finished', reduces: 'gain a new task' }, because: 'Every reduce task has been reported.' },
  ]),
  toCoordinator(
    'missing',
    {
      phase: jobPhase,
      'source still listed': whether(({ map, source }, node) => !!lastHeartbeatOf(source, node)?.maps.includes(map)),
    },
    [{ when: { phase: 'maps' }, because: 'Only a reduce task fetches, and none has been assigned.' }],
  ),
];

// ── A worker ────────────────────────────────────────────────────────────────────────────────────────────────────────

const latestTask = ({ received }: Node) => messagesOf(received, 'assign').at(-1)?.task;

function hasReported({ phase, index }: Task, { sent }: Node): boolean {
  const heartbeat = messagesOf(sent, 'heartbeat').at(-1);
  return heartbeat?.[phase === 'map' ? 'maps' : 'reduces'].includes(index) ?? false;
}

const hasPart = ({ map, reduce }: { map: number; reduce: number }, { received }: Node) =>
  messagesOf(received, 'part').some((it) => it.map === map && it.reduce === reduce);

const callsOf = ({ sent }: Node) => sent.flatMap(({ message }) => ('file' in message ? message : []));

/** What has become of the latest task that it was assigned. */
const phase: Relation<unknown, JobTypes> = {
  values: ['just booted', 'mapping', 'fetching', 'reducing', 'committing', 'idle'],
  of(_, node) {
    const task = latestTask(node);
    if (task === undefined) return 'just booted';
    if (hasReported(task, node)) return 'idle';
    if (task.phase === 'map') return 'mapping';
    const fetches = messagesOf(node.sent, 'fetch').filter(({ reduce }) => reduce === task.index);
    if (fetches.some((it) => !hasPart(it, node))) return 'fetching';
    return callsOf(node).length > messagesOf(node.received, 'reply').length ? 'committing' : 'reducing';
  },
};

const assignedTask: On<'assign'> = {
  values: ['its latest', 'an earlier one that it has finished', 'another map task', 'another reduce task'],
  of({ task }, node) {
    if (isSame(task, latestTask(node))) return 'its latest';
    return hasReported(task, node) ? 'an earlier one that it has finished' : `another ${task.phase} task`;
  },
};

const fetchedPart: On<'part'> = {
  values: ['awaited', 'a repetition', 'for another task', 'fetched before this boot'],
  of(part, node) {
    const { map, reduce } = part;
    const isFetched = messagesOf(node.sent, 'fetch').some((it) => it.map === map && it.reduce === reduce);
    if (!isFetched) return 'fetched before this boot';
    if (!isSame({ phase: 'reduce', index: reduce }, latestTask(node))) return 'for another task';
    return hasPart(part, node) ? 'a repetition' : 'awaited';
  },
};

const repliedCall: On<'reply'> = {
  values: ['of this boot', 'of an earlier boot'],
  of: ({ id, file }, node) =>
    callsOf(node).some((it) => it.id === id && it.file === file) ? 'of this boot' : 'of an earlier boot',
};

const workerCells = [
  toWorker('assign', { phase, task: assignedTask }, [
    { when: { phase: 'just booted', task: 'its latest' }, because: 'It has not been assigned a task in this boot.' },
  ]),
  toWorker('fetch', {
    phase,
    'has the output': whether(({ map }, node) => hasReported({ phase: 'map', index: map }, node)),
  }),
  toWorker('part', { phase, part: fetchedPart }, [
    {
      when: { phase: 'just booted', part: ['awaited', 'a repetition', 'for another task'] },
      because: 'Only an `assign` says where to fetch from.',
    },
    { when: { phase: 'mapping', part: ['awaited', 'a repetition'] }, because: 'Its latest task is a map task.' },
    {
      when: { phase: ['reducing', 'committing'], part: 'awaited' },
      because: 'A worker that awaits a part counts as fetching.',
    },
  ]),
  toWorker('missing', { phase }),
  toWorker('reply', { phase, call: repliedCall }, [
    {
      when: { phase: 'just booted', call: 'of this boot' },
      because: 'A worker has nothing to write before its first task.',
    },
  ]),
];

export const jobCells = [...coordinatorCells, ...workerCells];
