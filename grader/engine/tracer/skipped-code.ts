/** Finds the branches and `return` statements of a run that skipped code which may do something in particular. */
import type { NodeId } from '#contract';
import type { EffectKind } from '../trace/violation-data.ts';
import type { SliceCriterion } from './criterion.ts';
import type { DependenceGraph } from './dependence-graph.ts';
import { type Evaluation, type Frame, isObject, operandOf } from './evaluation.ts';
import { type Action, OUTSIDE, type Site, type Variable } from './sites.ts';
import { isInstance } from './snapshot.ts';

export interface Skip {
  readonly branch: Evaluation;
  /** Follows "skips code that may" or "no further iteration can". */
  readonly words: string;
}

const effectActions: Readonly<Record<EffectKind, readonly [action: Action, words: string] | undefined>> = {
  send: ['send', 'send'],
  output: ['output', 'output'],
  write: ['store', 'write to the storage'],
  put: ['store', 'write to the disk'],
  'set-timer': ['set-timer', 'set a timer'],
  'cancel-timer': ['cancel-timer', 'cancel a timer'],
  status: undefined,
};

/** What is added to the distance of a branch that fits less well. */
const further = { otherType: 2, otherKind: 3, otherNode: 1.5, later: 0.5, return: 1 };

export class SkippedCode {
  private readonly sites: readonly Site[];
  /** By the name of a function: what the functions of that name may do themselves, as their callers see it. */
  private readonly functions = new Map<string, Action[]>();
  private readonly closures = new Map<readonly Action[], ReadonlySet<Action>>();
  /** In the order of the run. */
  private readonly branches: readonly Evaluation[];
  /** Caches `branchesThatSkip`. */
  private readonly byActions = new Map<string, readonly Evaluation[]>();

  constructor({ sites, statements }: DependenceGraph) {
    this.sites = sites;
    for (const { form } of sites)
      if (form.kind === 'function')
        this.functions.set(form.name, [...(this.functions.get(form.name) ?? []), ...form.actions.filter(isVisible)]);
    this.branches = [...statements.values()].flatMap((all) =>
      all.filter((it) => !it.frame.handler.isStatus && this.skipsSomething(it)),
    );
  }

  skipsSomething(it: Evaluation): boolean {
    return skippedBy(it).length > 0;
  }

  /** The branches that skipped the effect while it was due. `words` is absent if they skipped only another effect. */
  effects({ kind, types, nodes, from, to }: NonNullable<SliceCriterion['absent']>) {
    const [action = '', words] = effectActions[kind] ?? [];
    const wordsFor = (type = 'something') => (kind === 'send' || kind === 'output' ? `${words} ${type}` : words);
    const seen = new Set<Evaluation['site']>();
    let first: number | undefined;
    return this.branches.flatMap((branch) => {
      const { event, node } = branch.frame.handler;
      if (event < from || event > to) return [];
      const skipped = this.closureOf(skippedBy(branch));
      const isOfKind = skipped.has(action);
      const type = isOfKind ? types.find((it) => skipped.has(`type:${it}`)) : undefined;
      const fits = type !== undefined || (isOfKind && types.length === 0);
      if (!isOfKind && !['send', 'output', 'set-timer'].some((it) => skipped.has(it))) return [];
      const isThere = nodes.length === 0 || nodes.includes(node);
      if (fits && isThere) first ??= event;
      if (isThere && seen.has(branch.site)) return [];
      if (isThere) seen.add(branch.site);
      const distance =
        (fits ? 0 : isOfKind ? further.otherType : further.otherKind) +
        (isThere ? 0 : further.otherNode) +
        (event === first ? 0 : further.later) +
        (branch.site.use.kind === 'return' && branch.guard !== undefined ? further.return : 0);
      return { branch, distance, words: fits ? wordsFor(type) : undefined };
    });
  }

  /** The last time that each branch skipped a write to what this evaluation reads, since that was last written. */
  writesBefore(read: Evaluation): Skip[] {
    const { form } = read.site;
    const name = form.kind === 'variable' ? form.variable.name : form.kind === 'member' ? form.name : undefined;
    if (name === undefined || (form.kind === 'variable' && !isObject(read.value) && read.source === undefined))
      return [];
    // An object has many parts, and a write to one does not make up for a write that was skipped.
    const since = read.source?.order ?? -1;
    const latest = new Map<Evaluation['site'], Evaluation>();
    for (const it of this.branchesThatSkip(read.frame.handler.node, writesTo(read, name))) {
      if (it.order > read.order) break;
      const isInScope = form.kind !== 'variable' || this.seesSame(form.variable, it.frame, read.frame);
      if (it.order > since && isInScope) latest.set(it.site, it);
    }
    return [...latest.values()].map((branch) => ({
      branch,
      words: name === 'storage' ? 'write to the storage' : `change ${name}`,
    }));
  }

  /** Whether code in both calls sees the same variable. Each call has its own, but shares them with its callbacks. */
  private seesSame({ owner }: Variable, a: Frame, b: Frame): boolean {
    const declaring = (frame: Frame | undefined): Frame | undefined => {
      if (frame === undefined || frame.fn === owner) return frame;
      return this.sites[frame.fn]?.owner === OUTSIDE ? undefined : declaring(frame.call?.frame);
    };
    return a === b || (declaring(a) !== undefined && declaring(a) === declaring(b));
  }

  private branchesThatSkip(node: NodeId, actions: readonly Action[]): readonly Evaluation[] {
    const key = [node, ...actions].join(' ');
    const branches =
      this.byActions.get(key) ??
      this.branches.filter(
        (it) => it.frame.handler.node === node && actions.some((action) => this.closureOf(skippedBy(it)).has(action)),
      );
    this.byActions.set(key, branches);
    return branches;
  }

  /** These actions, and those of the functions that they call. */
  private closureOf(actions: readonly Action[]): ReadonlySet<Action> {
    const known = this.closures.get(actions);
    if (known !== undefined) return known;
    const all = new Set(actions);
    // The loop also visits the actions that it adds.
    for (const action of all)
      if (action.startsWith('call:'))
        for (const it of this.functions.get(action.slice('call:'.length)) ?? []) all.add(it);
    this.closures.set(actions, all);
    return all;
  }
}

/** A caller cannot see the variables of the function that it calls. */
const isVisible = (action: Action): boolean => !action.startsWith('write:') || action.includes('.');

/**
 * The actions that may change what a variable or a member expression reads. Code that did not run has no objects, so
 * fields are matched by name, except that a write to `this` is taken not to change plain data that is read elsewhere.
 */
function writesTo(read: Evaluation, name: string): Action[] {
  if (read.site.form.kind === 'variable') return [`write:${name}`];
  const object = operandOf(read, 'object');
  return object?.site.form.kind === 'this' || isInstance(object?.value)
    ? [`write:this.${name}`, `write:.${name}`]
    : [`write:.${name}`];
}

const nothing: readonly Action[] = [];

function skippedBy({ site: { use }, value, isFinished, isEmpty }: Evaluation): readonly Action[] {
  if (!isFinished) return nothing;
  if (use.kind === 'condition') return value ? use.ifTrue : use.ifFalse;
  if (use.kind === 'loop') return isEmpty ? use.skips : nothing;
  return use.kind === 'return' ? use.skips : nothing;
}
