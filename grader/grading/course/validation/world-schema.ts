/** The schemas of a world's plan, its workload and a script. The types that they mirror explain the fields. */
import type * as Plan from '../../../engine/simulator/plan.ts';
import type { Instruction, Watch } from '../../../engine/simulator/script.ts';
import type { StoreContent } from '../../../engine/trace/events.ts';
import { isDescription } from '../../../engine/trace/violation-data.ts';
import type { PlannedWorld } from '../suite.ts';
import { messageType, node, patternProblem, requestProblem, roleName } from './protocol-schema.ts';
import {
  anything,
  atLeast,
  byKind,
  described,
  either,
  type Fields,
  flag,
  func,
  isObject,
  list,
  number,
  object,
  oneOf,
  oneOrMore,
  optional,
  refined,
  type Schema,
  satisfying,
  text,
  tuple,
} from './schema.ts';

const ms = satisfying('a number of milliseconds ≥ 0', (value) => typeof value === 'number' && value >= 0);
const probability = satisfying(
  'a number from 0 to 1',
  (value) => typeof value === 'number' && value >= 0 && value <= 1,
);
const range = tuple('[from, to], in milliseconds', ms, ms);
const exponential = object({ mean: ms, max: ms });
const distribution = either('milliseconds: a number, [from, to] or { mean, max }', (value) => {
  if (typeof value === 'number') return ms;
  if (Array.isArray(value)) return range;
  return isObject(value) ? exponential : undefined;
});

export const nodeIds = list(node);
export const sides = tuple('two lists of nodes', nodeIds, nodeIds);

const disk = object<Plan.DiskPlan>({
  pairs: atLeast(1),
  softRead: optional(probability),
  nullWrite: optional(probability),
  badWrite: optional(probability),
  torn: optional(probability),
  softReads: optional(atLeast(1)),
  badWrites: optional(atLeast(1)),
  cleanedWithin: optional(ms),
});

const storage = object<StoreContent>({
  keys: list(tuple('[key, value]', text, anything)),
  logs: list(tuple('[log, first index, values]', text, atLeast(0), list(anything))),
});

const nodePlan = object<Plan.NodePlan>({
  id: text,
  role: roleName,
  options: optional(anything),
  clock: optional(object({ offset: optional(number), rate: optional(number) })),
  writeLatency: optional(distribution),
  storage: optional(storage),
  disk: optional(disk),
});

export const nodes = refined<readonly Plan.NodePlan[]>(list(nodePlan), (plans, path, scope) => {
  if (plans.length === 0) return `${path} is empty. Add a node, with an id and a role.`;
  const twice = plans.findIndex(({ id }, place) => plans.findIndex((it) => it.id === id) < place);
  if (twice >= 0) return `${path}[${twice}].id is "${plans[twice]?.id}" again. Give each node its own id.`;
  scope.nodes = new Map(plans.map(({ id, role }) => [id, role]));
  return undefined;
});

/**
 * Worlds of different sizes may share a match, so only one of its nodes has to exist. A match without any is probably
 * misspelt, but does no harm. So only the first world is refused for it: a rare seed must not stop a grading.
 */
const ends = refined<string | readonly string[]>(oneOrMore(text), (given, path, scope) => {
  const ids = [given].flat();
  if (scope.isLaterWorld || ids.length === 0 || ids.some((id) => scope.nodes?.has(id))) return undefined;
  return oneOrMore(node).problem(given, path, scope);
});

const matchFields: Fields<Plan.MessageMatch> = {
  from: optional(ends),
  to: optional(ends),
  type: optional(oneOrMore(messageType)),
  nth: optional(oneOrMore(atLeast(1))),
  window: optional(range),
  where: optional(func),
};
const match = object<Plan.MessageMatch>(matchFields);

const filter = object<Plan.MessageFilter>({
  ...matchFields,
  chance: optional(probability),
  then: byKind<Plan.FilterAction>("an action, such as { kind: 'drop' }", {
    deliver: { delay: distribution },
    drop: {},
    duplicate: { copies: atLeast(0), spread: distribution, notBefore: optional(ms) },
    hold: { until: ms },
    reorder: { by: distribution },
  }),
});

const page = { node, copy: oneOf(0, 1), page: atLeast(0) };

const fault = byKind<Plan.Fault>('a fault', {
  crash: {
    node,
    at: ms,
    u: optional(probability),
    beforeWriteAfter: optional(oneOf('send', 'write')),
    afterSend: optional(func),
    waitMs: optional(ms),
    restartAfter: optional(ms),
  },
  pause: { node, at: ms, for: ms },
  clock: { node, at: ms, rate: optional(number), step: optional(ms) },
  decay: { ...page, at: ms, disaster: optional(flag) },
  revive: { ...page, at: ms },
  partition: { at: ms, for: ms, sides, oneWay: optional(flag) },
  triggered: {
    at: ms,
    before: optional(ms),
    trigger: func,
    nth: optional(atLeast(1)),
    victim: oneOf('sender', 'receiver'),
    among: optional(nodeIds),
    fault: oneOf('crash', 'pause', 'partition'),
    cutFrom: optional(nodeIds),
    delay: optional(ms),
    for: ms,
  },
});

export const requests = list(refined(object<Plan.RequestPlan>({ at: ms, node, request: anything }), requestProblem));

const allNodes = oneOf('all');

const planFields = object<Plan.WorldPlan>({
  nodes,
  network: object<Plan.NetworkPlan>({ delay: distribution, fifo: optional(flag), filters: optional(list(filter)) }),
  faults: optional(list(fault)),
  requests: optional(requests),
  observe: optional(list(ms)),
  healAt: optional(ms),
  up: optional(either("'all' or a list of nodes", (value) => (typeof value === 'string' ? allNodes : nodeIds))),
  until: described('the time at which the run ends, in milliseconds', ms),
  endsWhen: optional(object({ holds: func, for: ms })),
  eventsMax: optional(atLeast(1)),
  tieOrder: optional(nodeIds),
  hasManualTimers: optional(flag),
});

const plan = refined<Plan.WorldPlan>(planFields, ({ faults = [], healAt = Number.POSITIVE_INFINITY }, path) => {
  const late = faults.findIndex(({ at }) => at >= healAt);
  if (late < 0) return undefined;
  return `${path}.faults[${late}].at is not before healAt (${healAt} ms). Move the fault earlier, or heal later.`;
});

export const workload = object<Plan.Workload>({
  init: func,
  onOutput: optional(func),
  onTime: optional(func),
  onLeftOut: optional(func),
});

const workloadRequest = object<Plan.WorkloadRequest>({
  node,
  after: ms,
  request: anything,
  optional: optional(flag),
  isWork: optional(flag),
});

export const workloadReaction = object<Plan.WorkloadReaction<unknown>>(
  {
    state: anything,
    requests: optional(list(refined(workloadRequest, requestProblem))),
    wake: optional(list(object({ after: ms, key: text }, { isOpen: true }))),
  },
  { isOpen: true },
);

export const world = object<PlannedWorld>({ plan, workload: optional(workload) }, { isOpen: true });

const fields = optional(anything);

const watch = byKind<Watch>('something to wait for, such as an output', {
  sent: { match, fields },
  delivered: { match, fields },
  output: { node: optional(node), where: optional(func), fields },
  status: { node, where: func, fields },
});

const blame = {
  blames: optional(either('a list of nodes or a function', (value) => (typeof value === 'function' ? func : nodeIds))),
};
const waiting = { what: watch, within: ms };
const description = satisfying('a sentence, or a described violation', isDescription);

const instruction = byKind<Instruction>('an instruction', {
  request: { node, request: anything },
  crash: { node },
  restart: { node },
  pause: { node },
  resume: { node },
  'crash-inside': { node, keep: atLeast(0), torn: optional(oneOf('bad', 'old')) },
  decay: page,
  revive: page,
  'disk-outcomes': { node, puts: optional(list(oneOf('good', 'null', 'bad'))), softGets: optional(list(flag)) },
  hold: { match },
  release: { match },
  discard: { match },
  'release-all': {},
  end: {},
  wait: { ms },
  expect: {
    ...waiting,
    description,
    mayBeEarly: optional(flag),
    progress: optional(func),
    sinceRequestTo: optional(node),
    explain: optional(func),
    ...blame,
  },
  never: { ...waiting, description, ...blame },
  may: waiting,
  assume: { ...waiting, description },
});

const watchKinds: readonly unknown[] = ['sent', 'delivered', 'output', 'status'] satisfies Watch['kind'][];

/** What `output(…)` and its like return is easily taken for an instruction. */
const instructionNotWatch: Schema = {
  ...instruction,
  problem: (value, path, scope) =>
    isObject(value) && watchKinds.includes(value.kind)
      ? `${path} only says what to wait for. Put it inside \`expect\`, \`never\`, \`assume\` or \`may\`.`
      : instruction.problem(value, path, scope),
};

export const script = list(
  refined<Instruction>(instructionNotWatch, (it, path, scope) => {
    if (it.kind === 'request') return requestProblem(it, path, scope);
    return 'what' in it ? patternProblem(it.what, `${path}.what`, scope) : undefined;
  }),
);
