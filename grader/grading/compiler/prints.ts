/**
 * Finds the code that appears only to print: calls of `console` and of helpers, the conditions and loops around them,
 * and the variables that nothing else uses. That code runs like any other, but it has extra steps (`wrap.ts`), and may
 * read the clock without adding states to a model check, and a disk without soft errors.
 *
 * This is a heuristic: it misses a side effect in a `toString`, or in a function that is stored under a computed name.
 * So it must never decide whether code runs, and a print that reaches such a function stops counting as one.
 */
import type { AnyNode, CallExpression, MemberExpression, Program } from 'acorn';
import { mutators } from '../../engine/tracer/sites.ts';
import { assertMembers } from './built-in-modules.ts';
import { type Callee, Callees, ownNodesIn } from './callees.ts';
import type { SourceFile } from './source-file.ts';
import {
  callingAtOnce,
  childrenOf,
  isFunction,
  isLoop,
  keyName,
  mayShortCircuit,
  nodesIn,
  unparenthesised,
} from './syntax.ts';

const words = (text: string): ReadonlySet<string> => new Set(text.split(' '));

/** Built-in methods, and those of a node, that change nothing. */
const readers = words(
  'abs at ceil charAt charCodeAt concat endsWith entries flat floor fromEntries get has hasOwn includes indexOf isArray ' +
    'isFinite isInteger isNaN join keys lastIndexOf localeCompare log max min now padEnd padStart pow read ' +
    'repeat round slice split sqrt startsWith substring toFixed toLowerCase toPrecision toReversed toString ' +
    'getTime toISOString toUpperCase trim trimEnd trimStart trunc values ' +
    'toLocaleLowerCase toLocaleString toLocaleTimeString toLocaleUpperCase',
);
/** These change nothing either, apart from what their callback does. Name → the index of that argument. */
const callbackPositions = new Map([
  ...[...callingAtOnce].map((name) => [name, 0] as const),
  ...[...words('from replace replaceAll stringify')].map((name) => [name, 1] as const),
]);
/** These return a new array, which can safely be sorted or reversed in place. */
const copiers = words('concat entries filter from keys map slice split values');
const pureGlobals = words(
  'Array Boolean Date Error Map Number Set String isFinite isNaN parseFloat parseInt structuredClone',
);
/** The other methods of the language and of `#contract` that have an effect. A program may use these names too. */
const actions = words(
  'append apply broadcast call cancelTimer discardBefore exec next output put random reduceRight return send ' +
    `setTimer test throw truncateFrom ${assertMembers.join(' ')}`,
);
/** The methods of either kind that keep an argument, or pass it on. */
const keepers = words('add append assign broadcast fill output push put send set setTimer splice unshift');
/** Names of built-in methods that programs commonly give to data, such as the `entries` of a message. */
const dataNames = words('at entries from keys log map max min note now round values');

/** What some code may do. The greatest of its parts counts. */
const READS = 0;
const PRINTS = 1;
/** It calls a function that the source does not identify, such as a parameter. */
const CALLS_UNKNOWN = 2;
const CHANGES = 3;

export interface Prints {
  /** The expressions and statements that appear only to print. */
  readonly regions: ReadonlySet<AnyNode>;
  /** The arguments of the calls of `console` and `this.note`. */
  readonly printed: ReadonlySet<AnyNode>;
  /** The assignments and calls in some code that keep a value beyond it, as in `console.log((this.last = time))`. */
  readonly keptIn: (code: AnyNode) => AnyNode[];
  /** The functions that may change something. If a region calls one after all, it does more than print. */
  readonly changing: ReadonlySet<AnyNode>;
  /** File → where its regions start. Every file that prints has an entry. */
  readonly offsets: { readonly [file: string]: readonly number[] };
}

export function printsIn(sources: readonly SourceFile[]): Prints {
  const regions = new Set<AnyNode>();
  const printed = new Set<AnyNode>();
  const offsets: { [file: string]: number[] } = {};
  const mayPrint = ({ js }: SourceFile) => /\b(console|debuglog|stdout|stderr)\b|\.note\(/.test(js);
  if (!sources.some(mayPrint)) return { regions, printed, keptIn: () => [], changing: new Set(), offsets };
  const analysis = new Analysis(sources.map(({ ast }) => ast));
  for (const source of sources) {
    const nodes = nodesIn(source.ast);
    const found = new Set(nodes.flatMap((node) => analysis.printingPartOf(node) ?? []));
    for (const { body } of nodes.filter(isFunction))
      for (const value of analysis.valuesOnlyFor(found, body)) found.add(value);
    for (const node of found) regions.add(node);
    for (const value of nodes.flatMap((node) => analysis.printedBy(node))) printed.add(value);
    if (found.size > 0 || mayPrint(source)) offsets[source.name] = [...found].map(({ start }) => start);
  }
  const keptIn = (code: AnyNode) => nodesIn(code).filter((node) => analysis.keeps(node, code));
  return { regions, printed, keptIn, changing: analysis.changingOutside(regions), offsets };
}

class Analysis {
  private readonly callees: Callees;
  /** By function: what a call of it may do, and the functions that may call it. */
  private readonly effects = new Map<AnyNode, number>();
  private readonly dependents = new Map<AnyNode, Set<AnyNode>>();

  constructor(files: readonly Program[]) {
    this.callees = new Callees(files);
    const pending = new Set<AnyNode>(files.flatMap(nodesIn).filter(isFunction));
    for (const fn of pending) this.dependents.set(fn, new Set());
    // Functions may call each other, so each starts at READS. When its effect grows, the loop visits its callers again.
    for (const fn of pending) {
      pending.delete(fn);
      const effect = this.of(fn, fn);
      if (effect === (this.effects.get(fn) ?? READS)) continue;
      this.effects.set(fn, effect);
      for (const caller of this.dependents.get(fn) ?? []) pending.add(caller);
    }
  }

  /** The node, or its expression, if that prints, changes nothing, and has no result that is used. */
  printingPartOf(node: AnyNode): AnyNode | undefined {
    const isCandidate =
      node.type === 'ExpressionStatement' ||
      (node.type === 'CallExpression' && this.isPrint(node) && !mayShortCircuit(node)) ||
      ((node.type === 'IfStatement' || isLoop(node)) && isSelfContained(node));
    if (!isCandidate || this.of(node, node) !== PRINTS) return undefined;
    return node.type === 'ExpressionStatement' ? node.expression : node;
  }

  /** The computed values of the variables in a function's body that only `prints` use: `const time = this.now()`. */
  valuesOnlyFor(prints: ReadonlySet<AnyNode>, body: AnyNode): AnyNode[] {
    const nodes = ownNodesIn(body);
    const printing = new Set(nodes.filter((it) => prints.has(it)).flatMap(nodesIn));
    if (printing.size === 0) return [];
    const values: AnyNode[] = [];
    // Backwards, because one such variable may be computed from another.
    for (const { id, init } of nodes.filter((it) => it.type === 'VariableDeclarator').reverse()) {
      if (!init || printing.has(init) || !ownNodesIn(init).some(({ type }) => type === 'CallExpression')) continue;
      const uses = nodesIn(body).filter((it) => this.callees.meanings.get(it)?.id === id);
      if (uses.length === 0 || !uses.every((it) => printing.has(it)) || this.of(init, init) === CHANGES) continue;
      values.push(init);
      for (const node of nodesIn(init)) printing.add(node);
    }
    return values;
  }

  /** See `Prints.changing`. A callback within harmless code changes only that code's own variables. */
  changingOutside(regions: ReadonlySet<AnyNode>): Set<AnyNode> {
    const functions = [...this.dependents.keys()];
    const harmless = functions.filter((fn) => this.effects.get(fn) !== CHANGES);
    const exempt = new Set([...regions, ...harmless, ...this.functionsOfStatus()].flatMap(nodesIn));
    return new Set(functions.filter((fn) => !exempt.has(fn)));
  }

  /** The getters called `status`, which the contract forbids to change anything, and whatever they may call. */
  private functionsOfStatus(): AnyNode[] {
    const found = new Set(this.callees.of('get status'));
    // The loop also visits the functions that it adds.
    for (const fn of found)
      for (const node of typeof fn === 'object' ? nodesIn(fn) : []) {
        const callees =
          node.type === 'MemberExpression'
            ? [...this.methodsOf(node), ...this.callees.of(`get ${keyName(node)}`)]
            : this.callees.of(node);
        for (const callee of callees) found.add(callee);
      }
    return [...found].filter((it) => typeof it === 'object');
  }

  printedBy(node: AnyNode): readonly AnyNode[] {
    if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return [];
    const { object } = node.callee;
    const isNote =
      object.type === 'ThisExpression' && this.isPrint(node) && this.callees.of('member note').length === 0;
    return isNote || this.callees.globalName(object) === 'console' ? node.arguments : [];
  }

  /** Whether the node keeps a value beyond `code`. `searched`: the functions that need no second look. */
  keeps(node: AnyNode, code: AnyNode, searched = new Set<AnyNode>()): boolean {
    if (node.type === 'AssignmentExpression')
      return node.right.type !== 'Literal' && this.ofAssigning(node.left, code) === CHANGES;
    if (node.type !== 'CallExpression' || node.arguments.length === 0) return false;
    const { callee } = node;
    if (callee.type === 'MemberExpression' && keepers.has(calledMethod(node))) return !this.isNew(callee.object, code);
    const callees = callee.type === 'MemberExpression' ? this.methodsOf(callee) : this.callees.of(callee);
    return callees.some((fn) => {
      if (typeof fn === 'string' || searched.has(fn)) return false;
      searched.add(fn);
      return nodesIn(fn).some((it) => this.keeps(it, fn, searched));
    });
  }

  /** `console.anything(…)` or `this.note(…)`. */
  private isPrint({ callee }: CallExpression): boolean {
    if (callee.type !== 'MemberExpression') return false;
    if (this.callees.isConsole(callee.object)) return true;
    return keyName(callee) === 'note' && this.methodsOf(callee).length === 0;
  }

  /** Variables that are declared within `region` may change, and so may the collections that they were created with. */
  private of(node: AnyNode, region: AnyNode): number {
    const effect = childrenOf(node).reduce(
      (most, child) => (most === CHANGES ? most : Math.max(most, this.of(child, region))),
      this.ofItself(node, region),
    );
    // A function whose result is printed, such as the clock that a logger was given, is assumed to be there for that.
    return effect === CALLS_UNKNOWN && node.type === 'CallExpression' && this.isPrint(node) ? PRINTS : effect;
  }

  private ofItself(node: AnyNode, region: AnyNode): number {
    switch (node.type) {
      case 'CallExpression':
        return this.ofCall(node, region);
      case 'NewExpression':
        return this.isPureGlobal(node.callee) ? READS : CHANGES;
      case 'MemberExpression':
      case 'Property': // in a pattern
        if (keyName(node) === 'status') return READS; // the contract demands that of a node's status
        return this.ofCallees(this.callees.of(`get ${keyName(node)}`), region) > PRINTS ? CHANGES : READS;
      case 'Identifier':
        return this.isRunningGenerator(node) ? CHANGES : READS;
      case 'AssignmentExpression':
      case 'ForOfStatement':
      case 'ForInStatement':
        return this.ofAssigning(node.left, region);
      case 'UpdateExpression':
        return this.ofAssigning(node.argument, region);
      case 'UnaryExpression':
        return node.operator === 'delete' ? this.ofAssigning(node.argument, region) : READS;
      case 'ThrowStatement':
      case 'YieldExpression':
      case 'TaggedTemplateExpression':
        return CHANGES;
      default:
        return READS;
    }
  }

  private ofAssigning(target: AnyNode, region: AnyNode): number {
    if (target.type === 'MemberExpression') return this.isNew(target.object, region) ? READS : CHANGES;
    return target.type === 'VariableDeclaration' || this.declarationIn(region, target) ? READS : CHANGES;
  }

  private ofCall(call: CallExpression, region: AnyNode): number {
    if (this.isPrint(call)) return PRINTS;
    const { callee, arguments: args } = call;
    if (this.callees.isFormatter(callee)) return READS;
    if (callee.type !== 'MemberExpression') return this.ofCalling(callee, region);
    // The receiver may be built in, or one of the program's objects, so both count.
    const name = keyName(callee);
    if (name === undefined || actions.has(name)) return CHANGES;
    if (mutators.has(name) && !this.isNew(callee.object, region)) return CHANGES;
    const methods = this.methodsOf(callee);
    const place = callbackPositions.get(name);
    // `JSON.parse` may be called for its exception, unless it is making a copy.
    const isCopying = name === 'parse' && args.every((it) => calledMethod(it) === 'stringify');
    const isBuiltIn = readers.has(name) || mutators.has(name) || place !== undefined || isCopying;
    if (!isBuiltIn && methods.length === 0) return CALLS_UNKNOWN;
    const callback = place === undefined ? undefined : args[place];
    // A function that is written in place is a part of the call, and counts anyway.
    const isNamed = callback !== undefined && callback.type !== 'Literal' && !isFunction(callback);
    return Math.max(this.ofCallees(methods, region), isNamed ? this.ofCalling(callback, region) : READS);
  }

  private ofCalling(value: AnyNode, region: AnyNode): number {
    return this.isPureGlobal(value) ? READS : this.ofCallees(this.callees.of(value), region);
  }

  private ofCallees(callees: readonly Callee[], region: AnyNode): number {
    const effects = callees.map((callee) => {
      if (typeof callee === 'string') return callee === 'console' ? PRINTS : CALLS_UNKNOWN;
      if (isFunction(region)) this.dependents.get(callee)?.add(region);
      return this.effects.get(callee) ?? READS;
    });
    return Math.max(READS, ...effects);
  }

  /** The program's own functions that this member may be. */
  private methodsOf(member: MemberExpression): Callee[] {
    if (this.callees.isBuiltIn(member.object)) return [];
    const name = keyName(member) ?? '';
    const callees = this.callees.of(`member ${name}`);
    return dataNames.has(name) && !this.callees.isOwnField(member) ? callees.filter((it) => it !== 'unknown') : callees;
  }

  /** Whether this is a collection or an object that nothing outside `region` holds. */
  private isNew(node: AnyNode, region: AnyNode): boolean {
    const declaration = this.declarationIn(region, node);
    const value = unparenthesised((declaration && this.callees.onlyValueOf(declaration)) ?? node);
    if (value.type === 'NewExpression') return this.isPureGlobal(value.callee);
    if (value.type === 'CallExpression' && value.callee.type === 'MemberExpression')
      return copiers.has(calledMethod(value)) && this.methodsOf(value.callee).length === 0;
    return value.type === 'ArrayExpression' || value.type === 'ObjectExpression';
  }

  /** Looping over one runs the rest of its code. */
  private isRunningGenerator(variable: AnyNode): boolean {
    const init = this.callees.meanings.get(variable)?.init;
    if (init?.type !== 'CallExpression') return false;
    const { callee } = init;
    const callees = callee.type === 'MemberExpression' ? this.methodsOf(callee) : this.callees.of(callee);
    return callees.some((it) => typeof it === 'object' && it.generator);
  }

  private declarationIn({ start, end }: AnyNode, variable: AnyNode) {
    const declaration = this.callees.meanings.get(variable);
    return declaration && declaration.id.start >= start && declaration.id.start < end ? declaration : undefined;
  }

  private isPureGlobal(node: AnyNode): boolean {
    return pureGlobals.has(this.callees.globalName(node) ?? '');
  }
}

const isBreakable = (node: AnyNode): boolean => isLoop(node) || node.type === 'SwitchStatement';

/** Nothing jumps out of a statement, and no `var` outlives it. `around`: its enclosing loops and switches. */
function isSelfContained(node: AnyNode, around: readonly AnyNode[] = []): boolean {
  if (isFunction(node)) return true;
  if (node.type === 'ReturnStatement' || (node.type === 'VariableDeclaration' && node.kind === 'var')) return false;
  if (node.type === 'BreakStatement') return !node.label && around.length > 0;
  if (node.type === 'ContinueStatement') return !node.label && around.some(isLoop);
  return childrenOf(node).every((child) => isSelfContained(child, isBreakable(node) ? [...around, node] : around));
}

/** The `f` of `x.f(…)`. Empty for any other node. */
function calledMethod(node: AnyNode): string {
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return '';
  return keyName(node.callee) ?? '';
}
