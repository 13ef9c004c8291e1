/** What a failing run of part A shows about its cause. */
import {
  type FailingRun,
  type NodeId,
  outputs,
  type RanHandler,
  received,
  sent,
  showName,
  showValue,
  times,
} from '#course';
import type { Pair, Task } from '../../messages.ts';
import type { JobTypes } from '../protocol.ts';
import { answeredCall, currentBoot, repetition, secondHalf, silentNode } from './run.ts';

type Run = FailingRun<JobTypes>;
type Handler = RanHandler<JobTypes>;
type Handlers = readonly Handler[];

/** The output file that a violation is about. */
type OfFile = { readonly file: string };

const optionsOf = ({ nodes }: Run) => nodes.find(({ role }) => role === 'worker')?.options as JobTypes['options'];
const nameOf = ({ phase, index }: Task) => `${phase} task ${index}`;
const isSame = (a: Task | null, b: Task) => a?.phase === b.phase && a.index === b.index;
const taskOf = ({ type, index }: { type: Task['phase']; index: number }): Task => ({ phase: type, index });
const fileOf = (run: Run, index: number) => `${optionsOf(run).output}/${index}`;

const reduceTaskFor = (run: Run, file: string): number =>
  times(optionsOf(run).reduces, (index) => fileOf(run, index)).indexOf(file);

const mapResults = (handlers: Handlers) =>
  handlers.flatMap((by) => (by.request?.type === 'mapped' ? { ...by.request, by } : []));

/** Whether the worker has run this map task in its current boot, or says that it has the output. */
function hasOutput(run: Run, node: NodeId, map: number): boolean {
  const own = currentBoot(run, node);
  return (
    mapResults(own).some((it) => it.index === map) || sent(own, 'heartbeat').some((it) => it.message.maps.includes(map))
  );
}

/** The last result of `reduce` that a worker had when it sent this call to the file system. */
function executionBehind(run: Run, call: Handler | undefined) {
  const caller = run.senderOf(call);
  const by = caller && run.bootUpTo(caller).findLast(({ request }) => request?.type === 'reduced');
  return by?.request?.type === 'reduced' ? { ...by.request, by } : undefined;
}

export function removedFile({ second }: Run): string | undefined {
  if (second?.message === undefined) return undefined;
  const call = `${second.from}'s \`${second.message.type}\` in #${second.n}`;
  return `${call} takes it away. There is no need for that: a rename replaces its target in one step.`;
}

export function partialFile(run: Run): string | undefined {
  const { handlers, second } = run;
  if (second?.message === undefined || !('file' in second.message)) return undefined;
  const { type, file } = second.message;
  const name = showName(file);
  const call = `${second.from}'s \`${type}\` in #${second.n}`;
  if (type !== 'rename') return `${call} goes straight to ${name}. Write a temporary file, and rename it.`;
  const earlier = handlers.filter(({ n }) => n < second.n);
  const emptied = outputs(earlier, 'renamed', 'removed').findLast((it) => it.value.file === file)?.by.n ?? 0;
  const writes = received(earlier, 'append', 'create').filter(({ n, message }) => message.file === file && n > emptied);
  const refusal = sent<JobTypes, 'reply'>(writes, 'reply').find(({ message }) => message.error !== null);
  if (refusal !== undefined)
    return (
      `The file system refuses a block with \`${refusal.message.error}\` in #${refusal.by.n}, ` +
      `yet ${name} is renamed.`
    );
  const last = writes.at(-1);
  const result = executionBehind(run, last);
  if (last === undefined || result === undefined) return undefined;
  const foreign = writes.find((it) => executionBehind(run, it)?.by !== result.by);
  if (foreign !== undefined)
    return `${second.from} renames ${name}, which holds blocks of different executions (#${foreign.n}, #${last.n}).`;
  const { length } = writes.flatMap(({ message }) => message.records);
  const wanted = result.records.length;
  if (length === wanted) return undefined;
  return (
    `\`reduce\` returns ${wanted} ${wanted === 1 ? 'record' : 'records'} in #${result.by.n}, ` +
    `but ${name} has ${length} when it is renamed.`
  );
}

/** The same for any order of the items. */
const canonical = (items: readonly unknown[]): string => `${items.map((it) => JSON.stringify(it)).sort()}`;

export function wrongInput(run: Run, { file }: OfFile): string | undefined {
  const result = executionBehind(run, run.second);
  if (result?.index !== reduceTaskFor(run, file)) return undefined;
  const call = outputs(run.bootUpTo(result.by), 'reduce').findLast(({ by }) => by !== result.by);
  if (call === undefined) return undefined;
  const {
    by,
    value: { index, groups },
  } = call;
  const parts = received(run.bootUpTo(by), 'part').map(({ message, from, n }) => ({ ...message, from, n }));
  const own = parts.filter(({ reduce }) => reduce === index);
  const mapped = mapResults(run.handlers);
  // A worker may combine the values of a key before it sends them.
  const keysOf = (pairs: readonly Pair[] = []) => canonical([...new Set(pairs.map(([key]) => key))]);
  const altered = own.find(
    ({ map, pairs }) => !mapped.some((it) => it.index === map && keysOf(it.parts[index]) === keysOf(pairs)),
  );
  if (altered !== undefined)
    return (
      `The part that ${by.node} gets from ${altered.from === by.node ? 'itself' : altered.from} in #${altered.n} ` +
      `is not what map task ${altered.map} produced for reduce task ${index}.`
    );
  const isUsed = ([key]: Pair) => groups.some((it) => it.key === key);
  const foreign = parts.findLast(({ reduce, pairs }) => reduce !== index && pairs.some(isUsed));
  if (foreign !== undefined)
    return (
      `${by.node} starts reduce task ${index} in #${by.n} with a key from the part that it got ` +
      `for reduce task ${foreign.reduce} in #${foreign.n}.`
    );
  // A worker need not fetch its own output.
  const inputs = times(
    optionsOf(run).maps,
    (map) =>
      own.findLast((it) => it.map === map)?.pairs ??
      mapped.findLast((it) => it.index === map && it.by.node === by.node && it.by.n <= by.n)?.parts[index],
  );
  const pairs = inputs.flatMap((it) => it ?? []);
  const surplus = groups.find(({ key, values }) => values.length > pairs.filter(([it]) => it === key).length)?.key;
  const withSurplus = own.filter((it) => it.pairs.some(([key]) => key === surplus));
  const [again, earlier] = repetition(withSurplus.toReversed(), ({ map }) => map);
  if (again && earlier)
    return (
      `${by.node} gets the part of map task ${again.map} in #${earlier.n} and again in #${again.n}, ` +
      `and passes \`reduce\` too many values for the key ${showValue(surplus ?? '')}.`
    );
  const absent = mapped.find((it) => inputs[it.index] === undefined && it.parts[index]?.length !== 0);
  if (absent !== undefined)
    return `${by.node} starts reduce task ${index} in #${by.n} without a part from map task ${absent.index}.`;
  const passed = groups.flatMap(({ key, values }) => values.map((value) => [key, value]));
  if (inputs.includes(undefined) || canonical(passed) === canonical(pairs)) return undefined;
  return (
    `${by.node} has every map task's part, but the groups that it makes of them in #${by.n} do not hold ` +
    'exactly their pairs.'
  );
}

export function unsortedGroups(run: Run, { file }: OfFile): string | undefined {
  const call = outputs(run.handlers, 'reduce').findLast(
    ({ value }) =>
      value.index === reduceTaskFor(run, file) &&
      value.groups.some(({ key }, i) => key < (value.groups[i - 1]?.key ?? key)),
  );
  if (call === undefined) return undefined;
  const { node, n } = call.by;
  return (
    `The groups that ${node} passes to \`reduce\` in #${n} are not sorted. ` +
    'If it does sort them, check that it compares their keys with `<`.'
  );
}

export function earlyEnd(run: Run, { file }: OfFile): string | undefined {
  const { coordinator } = optionsOf(run);
  const index = reduceTaskFor(run, file);
  // In a design in which the coordinator renames the files, a report means something else.
  if (sent(run.handlers, 'rename').some(({ by }) => by.node === coordinator)) return undefined;
  const report = received(run.handlers, 'heartbeat').find(({ message }) => message.reduces.includes(index));
  const by = run.senderOf(report);
  if (by === undefined) return `No heartbeat has told ${coordinator} that reduce task ${index} is committed.`;
  const call = answeredCall(run, by);
  return (
    `${by.node} reports reduce task ${index} in #${by.n}, although no rename to its file has succeeded.` +
    (call === undefined ? '' : ` It has just received the reply to ${call}.`)
  );
}

export function repeatedTask(run: Run, { task }: { readonly task: Task }): string | undefined {
  const { first, second, handlers } = run;
  if (first === undefined || second === undefined) return undefined;
  const orders = received(handlers, 'assign').filter(({ n, message }) => n <= second.n && isSame(message.task, task));
  const one = orders.find(({ node }) => node === first.node);
  const other = orders.findLast(({ node }) => node === second.node);
  if (one === undefined || other === undefined) return undefined;
  if (one === other) return `${one.node} starts the task twice, although it gets only one \`assign\` for it.`;
  if (one.node === other.node)
    return `${one.node} is assigned the task in #${one.n} and again in #${other.n}, and starts it twice.`;
  return (
    `The coordinator assigns the task to ${one.node} in #${run.senderOf(one)?.n}, ` +
    `and also to ${other.node} in #${run.senderOf(other)?.n}.`
  );
}

const commitOf = (run: Run, index: number) =>
  outputs(run.handlers, 'renamed', 'created', 'appended').find(
    ({ value }) => ('to' in value ? value.to : value.file) === fileOf(run, index),
  )?.by;

function failedCommit(run: Run): string | undefined {
  const isMissing = (file: string) => !outputs(run.handlers, 'renamed').some(({ value }) => value.to === file);
  const rename = received(run.handlers, 'rename').findLast(({ message }) => isMissing(message.to));
  const refusal = sent(run.handlers, 'reply').find(({ by, message }) => message.error === 'too-large' || by === rename);
  if (!refusal?.message.error) return undefined;
  const {
    by,
    to,
    message: { file, error },
  } = refusal;
  const isEmpty = error === 'missing' && executionBehind(run, by)?.records.length === 0;
  const hint = isEmpty ? ' Even a task without records must create its file.' : '';
  return `${to}'s \`${by.message?.type}\` of ${showName(file)} fails with \`${error}\` in #${by.n}.${hint}`;
}

/** If the worker lists this map task in none of its boots: the first result that a later heartbeat leaves out. */
function firstUnlisted(run: Run, node: NodeId, map: number): Handler | undefined {
  const own = run.handlers.filter((it) => it.node === node);
  const heartbeats = sent(own, 'heartbeat');
  if (heartbeats.some(({ message }) => message.maps.includes(map))) return undefined;
  return mapResults(own).find(
    ({ index, by }) => index === map && heartbeats.some((it) => it.by.boot === by.boot && it.by.n > by.n),
  )?.by;
}

/** A result that the coordinator never hears of. */
function unreportedWork(run: Run, late: Handlers): string | undefined {
  const { workers, reduces } = optionsOf(run);
  const heard = received(run.handlers, 'heartbeat');
  const reports = times(reduces, (index) => heard.find(({ message }) => message.reduces.includes(index))?.n);
  const heartbeats = workers.flatMap((node) => sent(currentBoot(run, node), 'heartbeat'));
  for (const node of workers) {
    const early = currentBoot(run, node).filter((it) => !late.includes(it));
    const map = mapResults(early).find(({ index }) => !heartbeats.some(({ message }) => message.maps.includes(index)));
    if (map !== undefined) {
      const { n } = firstUnlisted(run, node, map.index) ?? map.by;
      return `${node} finishes map task ${map.index} in #${n}, but its heartbeats never list it as finished.`;
    }
    for (const [index, report] of reports.entries()) {
      if (report !== undefined || heartbeats.some((it) => it.message.reduces.includes(index))) continue;
      const commit = commitOf(run, index);
      if (commit && !late.includes(commit) && early.some((it) => it === run.senderOf(commit)))
        return `${node} commits reduce task ${index} in #${commit.n}, but its heartbeats never list it as committed.`;
    }
  }
  return undefined;
}

/** The worker's newest task waits for a map output that its source does not have. */
function stuckWorker(run: Run, late: Handlers, node: NodeId): string | undefined {
  const own = currentBoot(run, node);
  const orders = received(own, 'assign');
  const task = orders.at(-1)?.message.task;
  // A worker has had time to act only on an order that is not recent.
  const order = task && orders.findLast((it) => isSame(it.message.task, task) && !late.includes(it));
  if (!task || !order || outputs(own, 'map', 'reduce').some((it) => isSame(taskOf(it.value), task))) return undefined;
  if (task.phase === 'map' ? hasOutput(run, node, task.index) : commitOf(run, task.index)) return undefined;
  const running = sent(own, 'heartbeat').at(-1)?.message.running ?? null;
  const fetches = sent(own, 'fetch').filter(({ message }) => task.phase === 'reduce' && message.reduce === task.index);
  const parts = received(own, 'part').filter(({ message }) => message.reduce === task.index);
  const unanswered = fetches.filter((it) => !parts.some(({ message }) => message.map === it.message.map));
  const fetch = unanswered.findLast(({ by }) => !late.includes(by));
  if (fetch === undefined) return undefined;
  const {
    to: source,
    by,
    message: { map },
  } = fetch;
  if (hasOutput(run, source, map)) return undefined;
  const again = sent(late, 'assign').findLast(({ message }) => message.sources[map] === source)?.by;
  const why = whyNoOutput(run, source, map, (again ?? by).n);
  if (again !== undefined)
    return `The \`assign\` of #${again.n} still names ${source} as the source of map task ${map}, but ${why}.`;
  if (!isSame(running, task)) return undefined;
  return (
    `${node} asks ${source === node ? 'itself' : source} for the output of map task ${map} in #${by.n}, ` +
    `but ${why}. ${node}'s last heartbeat still shows ${nameOf(task)} as running.`
  );
}

/** For a worker that lacks a map task's output, on which another node relies in the event `n`. */
function whyNoOutput(run: Run, node: NodeId, map: number, n: number): string {
  const result = mapResults(run.handlers).findLast(({ index, by }) => index === map && by.node === node && by.n < n);
  const crash = result && run.crashesOf(node).find((it) => it > result.by.n);
  return crash === undefined
    ? `${node} has not finished that task by then`
    : `${node} crashed in #${crash}, after it ran that task`;
}

/** A heartbeat from a worker that is idle, and is given nothing. */
function idleWorker(late: Handlers) {
  const busy = [
    ...sent(late, 'assign').map(({ to }) => to),
    ...sent(late, 'heartbeat').flatMap(({ by, message }) => (message.running === null ? [] : by.node)),
  ];
  return received(late, 'heartbeat').findLast(({ from }) => !busy.includes(from));
}

function unassignedTask(run: Run, late: Handlers): string | undefined {
  const { coordinator, workers, maps, reduces } = optionsOf(run);
  const heartbeats = sent(late, 'heartbeat');
  const lost = times(maps, (index): Task => ({ phase: 'map', index })).filter(
    ({ index }) => !workers.some((node) => hasOutput(run, node, index)),
  );
  const open = times(reduces, (index): Task => ({ phase: 'reduce', index })).filter((it) => !commitOf(run, it.index));
  const orders = sent(run.handlers, 'assign');
  const task = (lost.length > 0 ? lost : open).find(
    (it) =>
      !heartbeats.some(({ message }) => isSame(message.running, it)) &&
      !sent(late, 'assign').some((order) => isSame(order.message.task, it)),
  );
  const idle = idleWorker(late);
  if (task === undefined || idle === undefined || open.length === 0) return undefined;
  const order = orders.findLast((it) => isSame(it.message.task, task));
  const crash = order && run.crashesOf(order.to).find((n) => n > order.by.n);
  const fate = crash === undefined ? '' : `, and that worker crashed in #${crash}`;
  return (
    `${coordinator} hears that ${idle.from} is idle (#${idle.n}), but does not give it ${nameOf(task)}, ` +
    'which no worker claims to be running.' +
    (order === undefined ? '' : ` That task last went to ${order.to} in #${order.by.n}${fate}.`)
  );
}

/** Where a job that does not finish has stopped. */
export function stalledJob(run: Run): string | undefined {
  const late = secondHalf(run);
  return (
    failedCommit(run) ??
    unreportedWork(run, late) ??
    optionsOf(run).workers.flatMap((node) => stuckWorker(run, late, node) ?? [])[0] ??
    silentNode(run, late, 'worker') ??
    unassignedTask(run, late)
  );
}

export function noBackup(run: Run): string | undefined {
  const late = secondHalf(run);
  const idle = idleWorker(late);
  const slow = sent(late, 'heartbeat').findLast(({ message }) => message.running !== null);
  if (idle === undefined || !slow?.message.running) return undefined;
  const {
    by,
    message: { running },
  } = slow;
  const isRecent = outputs(late, 'map', 'reduce').some((it) => isSame(taskOf(it.value), running));
  const hasBackup = sent(run.handlers, 'assign').some((it) => isSame(it.message.task, running) && it.to !== by.node);
  if (isRecent || hasBackup) return undefined;
  return (
    `${by.node} is still running ${nameOf(running)}, and ${idle.from} is idle (#${idle.n}), ` +
    'but no other worker is ever assigned that task.'
  );
}
