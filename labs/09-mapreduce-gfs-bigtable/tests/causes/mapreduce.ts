/** What a failing run of part A shows about its cause. */
import { type FailingRun, mentions, type NodeId, type RanHandler, showName, showValue, times } from '#course';
import type { Pair, Task } from '../../messages.ts';
import type { JobTypes } from '../rules/protocols.ts';
import { answeredCall, bootUntil, crashOf, lately, outputs, received, senderOf, sent, silentNode } from './run.ts';

type Run = FailingRun<JobTypes>;
type Handlers = readonly RanHandler<JobTypes>[];

const optionsOf = ({ nodes }: Run) => nodes.find(({ role }) => role === 'worker')?.options as JobTypes['options'];
const nameOf = ({ phase, index }: Task) => `${phase} task ${index}`;
const isSame = (a: Task | null, b: Task) => a?.phase === b.phase && a.index === b.index;
const taskOf = ({ type, index }: { type: Task['phase']; index: number }): Task => ({ phase: type, index });
const fileOf = (run: Run, index: number) => `${optionsOf(run).output}/${index}`;

/** The reduce task whose output file the violation names. */
const namedTask = (run: Run): number =>
  times(optionsOf(run).reduces, (index) => fileOf(run, index)).findIndex((file) => mentions(run.because, file));

const mapResults = (handlers: Handlers) =>
  handlers.flatMap((by) => (by.request?.type === 'mapped' ? { ...by.request, by } : []));

/** The last result of `reduce` that a worker had when it sent this call to the file system. */
function executionBehind(run: Run, call: RanHandler<JobTypes> | undefined) {
  const caller = senderOf(run, call);
  const by = caller && bootUntil(run, caller).findLast(({ request }) => request?.type === 'reduced');
  return by?.request?.type === 'reduced' ? { ...by.request, by } : undefined;
}

export function partialFile(run: Run): string | undefined {
  const { handlers, second } = run;
  if (second?.message === undefined || !('file' in second.message)) return undefined;
  const { type, file } = second.message;
  const name = showName(file);
  if (run.because.includes('is now gone'))
    return (
      `${second.from} ${type}s ${name} in #${second.n}. There is no need: ` +
      'a rename replaces its target in one step.'
    );
  if (type !== 'rename')
    return `${second.from} writes to ${name} itself in #${second.n}, instead of renaming a complete file to that name.`;
  const emptied = outputs(handlers, 'renamed', 'removed').findLast((it) => it.file === file && it.by !== second);
  const blocks = received(handlers, 'append', 'create').filter(
    ({ n, message }) => message.file === file && n > (emptied?.by.n ?? 0),
  );
  const own = executionBehind(run, second);
  const foreign = blocks.find((it) => it.outputs.length > 0 && executionBehind(run, it)?.by !== own?.by);
  if (own === undefined) return undefined;
  if (foreign !== undefined)
    return `${second.from} renames ${name}, which also holds a block of another execution (#${foreign.n}).`;
  const [refusal] = sent<JobTypes, 'reply'>(blocks, 'reply').filter(({ error }) => error !== null);
  if (refusal !== undefined)
    return `The file system refuses a block with \`${refusal.error}\` in #${refusal.by.n}, yet ${name} is renamed.`;
  const { length } = blocks.flatMap(({ message }) => message.records);
  if (length === own.records.length) return undefined;
  return (
    `The result of reduce in #${own.by.n} has a length of ${own.records.length}, ` +
    `but ${name} has ${length} when it is renamed.`
  );
}

export function wrongInput(run: Run): string | undefined {
  const result = executionBehind(run, run.second);
  const call = result && outputs(bootUntil(run, result.by), 'reduce').at(-1);
  if (call === undefined) return undefined;
  const { index, groups, by } = call;
  if (index !== namedTask(run)) return `${by.node} commits the result of reduce task ${index} under another's name.`;
  const before = bootUntil(run, by);
  const parts = received(before, 'part').map(({ message, from, n }) => ({ ...message, from, n }));
  const own = parts.filter(({ reduce }) => reduce === index);
  const keysOf = (pairs: readonly Pair[] = []) => JSON.stringify([...new Set(pairs.map(([key]) => key))].sort());
  const mapped = mapResults(run.handlers);
  const altered = own.find(
    ({ map, pairs }) => !mapped.some((it) => it.index === map && keysOf(it.parts[index]) === keysOf(pairs)),
  );
  if (altered !== undefined)
    return (
      `The part that ${altered.from} sends (#${altered.n}) is not what map task ${altered.map} produced for this ` +
      'task.'
    );
  const isUsed = ([key]: Pair) => groups.some((it) => it.key === key);
  const foreign = parts.findLast(({ reduce, pairs }) => reduce !== index && pairs.some(isUsed));
  if (foreign !== undefined)
    return (
      `${by.node} passes reduce task ${index} pairs that came in a part for task ${foreign.reduce} ` +
      `(#${foreign.n}).`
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
  for (const part of own.filter((it) => it.pairs.some(([key]) => key === surplus)).reverse()) {
    const earlier = own.findLast(({ map, n }) => map === part.map && n < part.n);
    if (earlier !== undefined)
      return (
        `${by.node} gets the part of map task ${part.map} in #${earlier.n} and again in #${part.n}, ` +
        `and uses ${showValue(surplus ?? '')} too often.`
      );
  }
  if (inputs.includes(undefined))
    return (
      `${by.node} starts reduce task ${index} in #${by.n} without a part from map task ` +
      `${inputs.indexOf(undefined)}.`
    );
  return (
    `${by.node} had every map task's part, but the groups that it makes of them in #${by.n} do not hold ` +
    'exactly their pairs.'
  );
}

export function unsortedGroups({ handlers }: Run): string | undefined {
  const call = outputs(handlers, 'reduce').findLast(({ groups }) =>
    groups.some(({ key }, i) => key < (groups[i - 1]?.key ?? key)),
  );
  return (
    call && `The groups that ${call.by.node} passes to reduce in #${call.by.n} are not sorted. Compare keys with <.`
  );
}

export function earlyEnd(run: Run): string | undefined {
  const { coordinator } = optionsOf(run);
  const index = namedTask(run);
  // In a design in which the coordinator renames the files, a report means something else.
  if (sent(run.handlers, 'rename').some(({ by }) => by.node === coordinator)) return undefined;
  const report = received(run.handlers, 'heartbeat').find(({ message }) => message.reduces.includes(index));
  const by = senderOf(run, report);
  if (by === undefined) return `No heartbeat has told ${coordinator} that reduce task ${index} is committed.`;
  const call = answeredCall(run, by);
  return (
    `${by.node} reports reduce task ${index} in #${by.n}, although no rename to its file has succeeded.` +
    (call === undefined ? '' : ` The reply that it gets there is to ${call}.`)
  );
}

export function repeatedTask(run: Run): string | undefined {
  const { first, second, handlers } = run;
  const call = second && outputs([second], 'map', 'reduce').at(-1);
  if (first === undefined || call === undefined) return undefined;
  const task = taskOf(call);
  const orders = sent(handlers, 'assign').filter((it) => isSame(it.task, task));
  const order = orders.findLast(({ receiver }) => receiver === call.by.node);
  const other = orders.find(({ receiver }) => receiver === first.node);
  if (order === undefined || other === undefined) return undefined;
  if (order === other) return `${first.node} starts the task twice, although it was assigned to it only once.`;
  if (first.node === call.by.node)
    return `The coordinator repeats its \`assign\` in #${order.by.n}, and ${first.node} takes that for a new task.`;
  const [one, two] = other.by.n < order.by.n ? [other, order] : [order, other];
  return (
    `The coordinator assigns the task to ${one.receiver} in #${one.by.n}, ` +
    `and also to ${two.receiver} in #${two.by.n}.`
  );
}

const commitOf = (run: Run, index: number) =>
  outputs(run.handlers, 'renamed', 'created', 'appended').find(
    (it) => ('to' in it ? it.to : it.file) === fileOf(run, index),
  )?.by;

const currentBoot = ({ handlers, nodes }: Run, node: NodeId): Handlers => {
  const { isUp, boot } = nodes.find((it) => it.node === node) ?? {};
  return handlers.filter((it) => isUp && it.node === node && it.boot === boot);
};

function failedCommit(run: Run): string | undefined {
  const isMissing = (file: string) => !outputs(run.handlers, 'renamed').some(({ to }) => to === file);
  const rename = received(run.handlers, 'rename').findLast(({ message }) => isMissing(message.to));
  const refusal = sent(run.handlers, 'reply').find(
    ({ file, error }) => error === 'too-large' || (error !== null && file === rename?.message.file),
  );
  if (refusal === undefined) return undefined;
  const { by, receiver, file, error } = refusal;
  const isEmpty = error === 'missing' && executionBehind(run, by)?.records.length === 0;
  return (
    `The file system answers ${receiver}'s \`${by.message?.type}\` of ${showName(file)} with \`${error}\` in ` +
    `#${by.n}.` +
    (isEmpty ? ' Even a task without records must create its file.' : '')
  );
}

/** A result that the coordinator never hears of, or does not act on. */
function unreportedWork(run: Run, late: Handlers): string | undefined {
  const { coordinator, workers, reduces } = optionsOf(run);
  const heard = received(run.handlers, 'heartbeat');
  const reports = times(reduces, (index) => heard.find(({ message }) => message.reduces.includes(index))?.n ?? NaN);
  const last = Math.max(...reports);
  if (last < (late[0]?.n ?? 0))
    return `By #${last}, ${coordinator} has heard of every reduce task, but it does not output \`finished\`.`;
  for (const node of workers) {
    const own = currentBoot(run, node);
    const heartbeats = sent(own, 'heartbeat');
    const isOld = (it: RanHandler<JobTypes>) => !late.includes(it);
    const map = mapResults(own).find(({ index, by }) => isOld(by) && !heartbeats.some((it) => it.maps.includes(index)));
    if (map !== undefined)
      return `${node} finishes map task ${map.index} in #${map.by.n}, but none of its heartbeats reports it.`;
    for (const [index, report] of reports.entries()) {
      const commit = commitOf(run, index);
      if (Number.isNaN(report) && commit && isOld(commit) && own.includes(senderOf(run, commit) ?? commit))
        return `${node} commits reduce task ${index} in #${commit.n}, but none of its heartbeats reports it.`;
    }
  }
  return undefined;
}

/** The newest order of each worker: it is ignored, or its input never arrives. */
function stuckWorker(run: Run, late: Handlers): string | undefined {
  const { coordinator, workers } = optionsOf(run);
  for (const node of workers) {
    const own = currentBoot(run, node);
    const orders = received(own, 'assign');
    const task = orders.at(-1)?.message.task;
    // A worker has had time to act only on an order that is not recent.
    const order = task && orders.findLast((it) => isSame(it.message.task, task) && !late.includes(it));
    if (!task || !order || outputs(own, 'map', 'reduce').some((it) => isSame(taskOf(it), task))) continue;
    if (task.phase === 'reduce' && commitOf(run, task.index)) continue;
    const fetches = sent(own, 'fetch').filter(({ reduce }) => task.phase === 'reduce' && reduce === task.index);
    if (fetches.length === 0) {
      const { running } = sent(own, 'heartbeat').at(-1) ?? {};
      if (running && !isSame(running, task)) continue;
      return `${node} is assigned ${nameOf(task)} in #${order.n}, but never starts it.`;
    }
    const parts = received(own, 'part').filter(({ message }) => message.reduce === task.index);
    const fetch = fetches.findLast(({ map, by }) => !late.includes(by) && !parts.some((it) => it.message.map === map));
    if (fetch === undefined) {
      if (fetches.some(({ map }) => !parts.some((it) => it.message.map === map))) continue;
      return (
        `${node} gets every part that it asks for (the last in #${parts.at(-1)?.n}), ` +
        `but never starts reduce task ${task.index}.`
      );
    }
    const { map, receiver: source, by } = fetch;
    if (mapResults(currentBoot(run, source)).some((it) => it.index === map && it.by.n < by.n))
      return `${source} has the output of map task ${map}, but sends no \`part\` for the \`fetch\` of #${by.n}.`;
    const hasRun = mapResults(run.handlers).some((it) => it.index === map && it.by.node === source);
    const why = hasRun ? `crashed in #${crashOf(run, source)}, after it ran that task` : 'has not finished that task';
    const again = sent(late, 'assign').findLast((it) => it.sources[map] === source);
    if (again !== undefined)
      return (
        `In #${again.by.n}, ${coordinator} still names ${source} as the source of map task ${map}, ` +
        `but ${source} ${why}.`
      );
    if (isSame(sent(own, 'heartbeat').at(-1)?.running ?? null, task))
      return (
        `${node} asks ${source} for the output of map task ${map} in #${by.n}, and never gives up, ` +
        `but ${source} ${why}.`
      );
  }
  return undefined;
}

/** A heartbeat from a worker that is idle, and is given nothing. */
function idleWorker(late: Handlers) {
  const busy = [
    ...sent(late, 'assign').map(({ receiver }) => receiver),
    ...sent(late, 'heartbeat').flatMap(({ running, by }) => (running === null ? [] : by.node)),
  ];
  return received(late, 'heartbeat').findLast(({ from }) => !busy.includes(from));
}

function unassignedTask(run: Run, late: Handlers): string | undefined {
  const { coordinator, maps, reduces } = optionsOf(run);
  const heartbeats = sent(late, 'heartbeat');
  const held = optionsOf(run).workers.flatMap((node) => [
    ...mapResults(currentBoot(run, node)).map(({ index }) => index),
    ...sent(currentBoot(run, node), 'heartbeat').flatMap((it) => it.maps),
  ]);
  const lost = times(maps, (index): Task => ({ phase: 'map', index })).filter(({ index }) => !held.includes(index));
  const open = times(reduces, (index): Task => ({ phase: 'reduce', index })).filter((it) => !commitOf(run, it.index));
  const orders = sent(run.handlers, 'assign');
  const task = (lost.length > 0 ? lost : open).find(
    (it) =>
      !heartbeats.some(({ running }) => isSame(running, it)) &&
      !sent(late, 'assign').some((order) => isSame(order.task, it)),
  );
  const idle = idleWorker(late);
  if (task === undefined || idle === undefined || open.length === 0) return undefined;
  const order = orders.findLast((it) => isSame(it.task, task));
  const crash = order && crashOf(run, order.receiver);
  const fate = order && crash !== undefined && crash > order.by.n ? `, which crashed in #${crash}` : '';
  return (
    `${coordinator} hears that ${idle.from} is idle (#${idle.n}), but does not give it ${nameOf(task)}, ` +
    'which nobody is running.' +
    (order === undefined ? '' : ` That task last went to ${order.receiver} in #${order.by.n}${fate}.`)
  );
}

/** Where a job that does not finish has stopped. */
export function stalledJob(run: Run): string | undefined {
  const late = lately(run);
  return (
    failedCommit(run) ??
    unreportedWork(run, late) ??
    stuckWorker(run, late) ??
    silentNode(run, late, 'worker') ??
    unassignedTask(run, late)
  );
}

export function noBackup(run: Run): string | undefined {
  const late = lately(run);
  const idle = idleWorker(late);
  const slow = sent(late, 'heartbeat').findLast(({ running }) => running !== null);
  if (idle === undefined || !slow?.running) return undefined;
  const { running, by } = slow;
  if (sent(run.handlers, 'assign').some((it) => isSame(it.task, running) && it.receiver !== by.node)) return undefined;
  return (
    `${by.node} is still running ${nameOf(running)}, and ${idle.from} is idle (#${idle.n}), ` +
    'but no other worker is ever assigned that task.'
  );
}
