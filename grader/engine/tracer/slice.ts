/**
 * Ranks the lines on which a failure depends, by a search for shortest paths backwards through the dependence graph.
 * The whole slice is most of the program, so only the distances make it useful. What did not happen is explained by
 * the branches that skipped it, as in a relevant slice (Gyimóthy, Beszédes and Forgács, 1999).
 */
import { eventOf } from '../trace/events.ts';
import type { SliceLine } from '../trace/provenance.ts';
import type { Path } from '../trace/violation-data.ts';
import { badValuesIn, originsOf } from './bad-values.ts';
import type { SliceCriterion } from './criterion.ts';
import type { DependenceGraph, Made } from './dependence-graph.ts';
import { describeAlias, describeFailure, describeLine } from './describe-evaluation.ts';
import {
  type Evaluation,
  evaluationsIn,
  isObject,
  isSameLine,
  lineOf,
  type Origin,
  operandOf,
  rootOf,
} from './evaluation.ts';
import { SkippedCode } from './skipped-code.ts';

/** The lengths of the edges, which `npm run bench -- lines` measures. */
const lengths = {
  /** From a read to the line that computed the value, and to one that only passed it on. */
  value: 0.5,
  copy: 0.25,
  /** From a read to the expression that chose its object, and its key. */
  object: 1.5,
  key: 0.5,
  /** From a write to the variable through which it was made. */
  alias: 0,
  /** From a read of a whole object to a recent change of it. */
  write: 0.25,
  /** From a statement to the condition, the call or the message that let it run. */
  control: 0.5,
  /** The same from a declaration or an operand. If its value is wrong, it matters less why it was computed. */
  controlOfValue: 2,
  /** From an exception to the call that it interrupted. */
  stack: 0.5,
  /** From a read to a branch that skipped a write to it. */
  skipped: 1,
  /** From an effect to its fields. */
  field: 1,
  /** From an effect to its other fields, if some are known to be wrong. */
  otherField: 2,
};

/** From a handler to its statements. */
const inHandler = { repeated: 0.25, action: 0.5, branch: 0.5, other: 2 };

/** What is added to the distance of a line that seldom explains anything. The search passes through it for free. */
const penalties = { copy: 1.5, dispatch: 3, status: 1.5, call: 1, initial: 1, constant: 1.5, sameStatement: 2 };

/** The distance of a NaN or a misused `undefined` that the search does not reach, and what its origin gains. */
const UNRELATED_BAD = 5;
const ORIGIN_BONUS = 2.5;
const DISTANCE_MAX = 12;
const LINES_MAX = 120;
/** How many evaluations the search may visit. */
const VISITS_MAX = 20_000;
/** Every length is a multiple of this, so the search can keep one list for each distance. */
const GRAIN = 0.25;

/** Each line comes with the number of its event. The nearest are first. `thrown`: where the run's error arose. */
export function sliceOf(
  graph: DependenceGraph,
  criterion: SliceCriterion,
  thrown?: Evaluation,
): [event: number, line: SliceLine][] {
  const search = new Search(graph);
  search.start(criterion, thrown);
  return search.run().slice(0, LINES_MAX);
}

interface Candidate {
  readonly evaluation: Evaluation;
  readonly distance: number;
  readonly role?: SliceLine['role'] | undefined;
}

class Search {
  private readonly graph: DependenceGraph;
  private readonly skipped: SkippedCode;
  private readonly queue: Evaluation[][] = [];
  private readonly distances = new Map<Evaluation, number>();
  /** The branches that the search has reached because of what they skipped, and that in words. */
  private readonly skips = new Map<Evaluation, string>();
  /** The declarations that give an object a second name, through which it is then changed. */
  private readonly aliases = new Set<Evaluation>();
  private readonly failing = new Set<Evaluation>();
  /** The values that are known to be wrong. For these, any `undefined` is suspect. */
  private readonly wrong: Evaluation[] = [];
  /** The last recorded condition of an endless loop, and how often it was evaluated. */
  private readonly passes = new Map<Evaluation, number>();
  private thrown: Evaluation | undefined;

  constructor(graph: DependenceGraph) {
    this.graph = graph;
    this.skipped = new SkippedCode(graph);
  }

  start({ effects, statuses, handlers, endless, absent }: SliceCriterion, thrown: Evaluation | undefined): void {
    const { graph } = this;
    this.thrown = thrown;
    if (thrown !== undefined) {
      this.failing.add(thrown);
      this.wrong.push(...evaluationsIn(thrown).slice(1));
      this.push(thrown, 0);
    }
    for (const { ref, paths, distance } of effects) {
      const made = graph.effects.get(ref);
      // A host has made the effect out of what the program returned.
      if (made === undefined) this.startInHandler(eventOf(ref), distance);
      else this.startInValue(made, paths, distance, true);
    }
    for (const { event, paths, distance } of statuses) {
      const made = graph.statuses.get(event);
      if (made !== undefined) this.startInValue(made, paths, distance, false);
    }
    for (const { event, distance } of handlers) this.startInHandler(event, distance);
    if (endless !== undefined) this.startInLoop(endless);
    if (absent === undefined) return;
    for (const { branch, distance, words } of this.skipped.effects(absent)) {
      if (words !== undefined && !this.skips.has(branch)) this.skips.set(branch, words);
      this.push(branch, absent.distance + distance);
    }
  }

  run(): [number, SliceLine][] {
    for (let place = 0; place < this.queue.length; place++) {
      // The loop also visits the evaluations that it adds.
      for (const it of this.queue[place] ?? []) {
        if (this.distances.has(it) || this.distances.size >= VISITS_MAX) continue;
        this.distances.set(it, place * GRAIN);
        this.visit(it, place * GRAIN);
      }
    }
    const candidates = [...this.distances].map(([evaluation, distance]): Candidate => {
      const role = this.failing.has(evaluation) ? 'failure' : undefined;
      return {
        evaluation,
        distance: distance + (role || this.aliases.has(evaluation) ? 0 : penaltyOf(evaluation)),
        role,
      };
    });
    const nearestFirst = [...candidates, ...this.origins()].sort(
      (a, b) => a.distance - b.distance || b.evaluation.frame.handler.event - a.evaluation.frame.handler.event,
    );
    const lines = new Map<string, Candidate>();
    for (const it of nearestFirst) {
      const key = `${it.evaluation.site.file}:${it.evaluation.site.line}`;
      const known = lines.get(key);
      if (known === undefined) lines.set(key, it);
      else if (it.evaluation === this.thrown) lines.set(key, { ...it, distance: known.distance });
    }
    return spreadOut([...lines.values()]).map(({ evaluation, distance, role }) => [
      evaluation.frame.handler.event,
      { ...lineOf(evaluation), text: this.textOf(evaluation), distance, ...(role && { role }) },
    ]);
  }

  private textOf(it: Evaluation): string {
    if (this.graph.isUndone(it)) return 'the node crashes before it gets here';
    if (it === this.thrown) return describeFailure(it);
    const root = rootOf(it);
    const passes = this.passes.get(it);
    if (passes !== undefined) return `${describeLine(it)}, and its condition is true at least ${passes} times`;
    // A statement may take several lines, and only the first has its result.
    const skips = isSameLine(root.site, it.site) ? this.skips.get(root) : undefined;
    const hasLooped = root.site.use.kind === 'condition' && root.site.use.isLoop && !root.isEmpty;
    if (skips !== undefined)
      return `${describeLine(root)}, ${hasLooped ? 'so no further iteration can' : 'and skips code that may'} ${skips}`;
    return this.aliases.has(it) ? describeAlias(it) : describeLine(it);
  }

  /** Where each NaN and each misused `undefined` arose. */
  private origins(): Candidate[] {
    const suspects = [
      ...this.wrong.filter((it) => it.isFinished && it.value === undefined && it.site.form.kind !== 'literal'),
      ...badValuesIn(this.graph),
    ];
    return suspects.flatMap((it) => {
      const reached = this.distances.get(it);
      const distance = Math.min(reached ?? UNRELATED_BAD, UNRELATED_BAD) - ORIGIN_BONUS;
      const role = reached === undefined ? undefined : 'origin';
      return originsOf(it).map((evaluation): Candidate => ({ evaluation, distance, role }));
    });
  }

  private push(it: Evaluation | undefined, distance: number): void {
    if (it === undefined || distance > DISTANCE_MAX || this.distances.has(it)) return;
    const place = Math.round(distance / GRAIN);
    this.queue[place] ??= [];
    this.queue[place].push(it);
  }

  private startInValue({ by, origin }: Made, paths: readonly Path[], distance: number, isEffect: boolean): void {
    const parts = paths.flatMap((path) => (path.length === 0 ? [] : (partAt(origin, path) ?? [])));
    for (const part of parts) {
      for (const it of originsIn(part)) this.push(it, distance);
      if (part.by !== undefined) this.wrong.push(part.by);
    }
    if (isEffect && distance === 0) this.failing.add(parts.find((it) => isInside(it.by, by))?.by ?? by);
    const further = parts.length === 0 ? 0 : lengths.otherField;
    this.push(by, distance + further);
    for (const it of originsIn(origin)) this.push(it, distance + further + lengths.field);
  }

  /** What a handler did, and the branches with which it decided against doing more. */
  private startInHandler(event: number, distance: number): void {
    for (const it of this.graph.statements.get(event) ?? []) {
      if (it.frame.handler.isStatus) continue;
      const isResult = it.site.use.kind === 'return' && it.frame.call === undefined;
      const acts = isResult || it.isWrite || it.effect !== undefined;
      const decides = this.skipped.skipsSomething(it);
      this.push(it, distance + (acts ? inHandler.action : decides ? inHandler.branch : inHandler.other));
    }
  }

  /** The statements that a handler that never ends was still repeating in the second half of what was recorded. */
  private startInLoop(event: number): void {
    const all = this.graph.statements.get(event) ?? [];
    const bySite = new Map<Evaluation['site'], Evaluation[]>();
    for (const it of all) {
      if (!bySite.has(it.site)) bySite.set(it.site, []);
      bySite.get(it.site)?.push(it);
    }
    const halfway = all[Math.floor(all.length / 2)]?.order ?? 0;
    for (const [{ use }, evaluations] of bySite) {
      const finished = evaluations.filter(({ isFinished }) => isFinished);
      // A recursive call never finishes.
      const last = finished.at(-1) ?? evaluations.at(-2);
      if (last === undefined || last.order < halfway || evaluations.length === 1) continue;
      // A loop that is entered again has another frame or another guard.
      const passes = finished.filter(({ frame, guard }) => frame === last.frame && guard === last.guard);
      const isEndless =
        use.kind === 'condition' &&
        use.isLoop &&
        passes.every((it) => it.value) &&
        passes.some((it) => it.order < halfway);
      if (isEndless) {
        this.passes.set(last, passes.length);
        this.failing.add(last);
      }
      this.push(last, isEndless ? 0 : inHandler.repeated);
    }
  }

  private visit(it: Evaluation, distance: number): void {
    const follow = (next: Evaluation | undefined, length: number) => this.push(next, distance + length);
    const followValue = (next: Evaluation | undefined) =>
      follow(next, next && (isCopy(next) || next.site.use.kind === 'return') ? lengths.copy : lengths.value);
    for (const operand of it.operands) follow(operand, operandLength(it, operand));
    followValue(it.source);
    follow(it.copier, lengths.value);
    const declaration = it.isWrite ? operandOf(it, 'object')?.source : undefined;
    if (declaration?.site.use.kind === 'declaration' && isCopy(declaration)) this.aliases.add(declaration);
    for (const result of it.returns ?? []) followValue(result);
    for (const write of it.writes ?? []) follow(write, lengths.write);
    const { call, handler } = it.frame;
    const isValue = it.parent !== undefined || it.site.use.kind === 'declaration';
    follow(it.guard ?? call ?? handler.trigger, isValue ? lengths.controlOfValue : lengths.control);
    // The stack of an exception.
    if (!it.isFinished) follow(call, lengths.stack);
    for (const { branch, words } of this.skipped.writesBefore(it)) {
      if (!this.skips.has(branch)) this.skips.set(branch, words);
      follow(branch, lengths.skipped);
    }
  }
}

/** A message that is written on ten lines must not fill the list. `nearestFirst` has one candidate for each line. */
function spreadOut(nearestFirst: readonly Candidate[]): Candidate[] {
  const counts = new Map<Evaluation['site'], number>();
  const spread = nearestFirst.map((it) => {
    const statement = rootOf(it.evaluation).site;
    const count = counts.get(statement) ?? 0;
    counts.set(statement, count + 1);
    return it.role === undefined && count > 0 ? { ...it, distance: it.distance + penalties.sameStatement } : it;
  });
  return spread.sort((a, b) => a.distance - b.distance);
}

const isInside = (part: Evaluation | undefined, whole: Evaluation): boolean =>
  part !== undefined && (part === whole || isInside(part.parent, whole));

/** A value that the path leads into without reaching its end is itself the wrong part. */
function partAt(whole: Origin, path: Path): Origin | undefined {
  let part = whole;
  for (const key of path) {
    const next = part.parts?.get(String(key));
    if (next === undefined) return part === whole ? undefined : part;
    part = next;
  }
  return part;
}

const originsIn = ({ by, copier, parts }: Origin): Evaluation[] => [
  ...[by, copier].filter((it) => it !== undefined),
  ...[...(parts?.values() ?? [])].flatMap(originsIn),
];

function operandLength(it: Evaluation, operand: Evaluation): number {
  const { form } = it.site;
  const isWrite = it.isWrite === true;
  switch (operand.site.use.kind) {
    case 'object':
      if (!it.isFinished && it.site.form.kind === 'call' && isObject(operand.value)) return lengths.object;
      if (isWrite) return operand.site.form.kind === 'variable' ? lengths.alias : lengths.object;
      // Without a part of its own, as with `list.length` or `map.get(key)` that finds nothing, it reads the whole.
      return it.source === undefined || !isObject(operand.value) ? 0 : lengths.object;
    case 'key':
      return lengths.key;
    case 'argument':
      // The search reaches the arguments of the program's own functions through their parameters.
      if (it.returns !== undefined && it.isFinished) return lengths.object;
      return it.effect !== undefined || it.source !== undefined ? lengths.key : 0;
    case 'property':
    case 'element':
      return form.kind === 'object' ? lengths.key : lengths.value;
    default:
      return 0;
  }
}

/** Whether it only passes on a value, as in `const { term } = message`. */
function isCopy({ site: { form, use }, operands }: Evaluation): boolean {
  if (form.kind === 'assign-member' || form.kind === 'assign-variables') return false;
  const isPlain =
    form.kind === 'variable' || (form.kind === 'member' && !operands.some((it) => it.site.use.kind === 'key'));
  return isPlain && use.kind !== 'condition' && use.kind !== 'loop';
}

/** It depends on the statement, and not on which of its parts the search has reached. */
function penaltyOf(it: Evaluation): number {
  const root = rootOf(it);
  const { use } = root.site;
  if (root.frame.handler.isStatus) return penalties.status;
  if (use.kind === 'switch' || (use.kind === 'condition' && isDispatch(root))) return penalties.dispatch;
  if (use.kind === 'return' && root.site.form.kind === 'literal' && root.guard !== undefined) return penalties.constant;
  if (use.kind === 'field') return penalties.initial;
  if (root.returns !== undefined && use.kind !== 'condition' && use.kind !== 'declaration') return penalties.call;
  return isCopy(root) ? penalties.copy : 0;
}

/** Whether a condition only tests the type of a message, or an option. */
const isDispatch = ({ operands }: Evaluation): boolean =>
  operands.length > 0 &&
  operands.every((it) => {
    const { form } = it.site;
    const owner = operandOf(it, 'object')?.site.form;
    return form.kind === 'member' && (form.name === 'type' || (owner?.kind === 'member' && owner.name === 'options'));
  });
