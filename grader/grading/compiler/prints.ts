/**
 * Finds the code that only prints: calls of `console` and of helpers, the conditions and loops around them, and the
 * variables that nothing else uses. A graded run skips that code, so it cannot use up steps, throw, or add states to a
 * model check by reading the clock. Code that might change something, such as `console.log(queue.pop())`, always runs.
 */
import type { AnyNode, CallExpression, MemberExpression, Program } from 'acorn';
import { assertMembers } from './built-in-modules.ts';
import { type Callee, Callees, ownNodesIn } from './callees.ts';
import type { SourceFile } from './source-file.ts';
import { bare, callingAtOnce, childrenOf, isFunction, keyName, nodesIn } from './syntax.ts';

const words = (text: string): ReadonlySet<string> => new Set(text.split(' '));

/** Built-in methods, and those of a node, that change nothing. */
const readers = words(
  'abs at ceil charAt charCodeAt concat endsWith entries flat floor fromEntries get has hasOwn includes indexOf isArray ' +
    'isFinite isInteger isNaN join keys lastIndexOf localeCompare log max min now padEnd padStart pow read ' +
    'repeat round slice split sqrt startsWith substring toFixed toLowerCase toPrecision toReversed toString ' +
    'toUpperCase trim trimEnd trimStart trunc values',
);
/** These change nothing either, apart from what their callback does. Name → the index of that argument. */
const callers = new Map([
  ...[...callingAtOnce].map((name) => [name, 0] as const),
  ...[...words('from replace replaceAll stringify')].map((name) => [name, 1] as const),
]);
/** These return a new array, which can safely be sorted or reversed in place. */
const copiers = words('concat entries filter from keys map slice split values');
const pureGlobals = words(
  'Array Boolean Error Map Number Set String isFinite isNaN parseFloat parseInt structuredClone',
);
/** These change only the collection that they are called on. */
const mutators = words('add clear copyWithin delete fill pop push reverse set shift sort splice unshift');
/** The other methods of the language and of `#contract` that have an effect. A program may use these names too. */
const actions = words(
  'append apply broadcast call cancelTimer discardBefore exec next output put random reduceRight return send ' +
    `setTimer test throw truncateFrom ${assertMembers.join(' ')}`,
);
/** Names of built-in methods that programs commonly give to data, such as the `entries` of a message. */
const nouns = words('at entries from keys log map max min note now round values');

/** What some code may do. The greatest of its parts counts. */
const READS = 0;
const PRINTS = 1;
const CHANGES = 2;

export interface Prints {
  /** The expressions and statements that a graded run skips. */
  readonly skipped: ReadonlySet<AnyNode>;
  /** File → where those start. Every file that prints has an entry. */
  readonly offsets: { readonly [file: string]: readonly number[] };
}

export function printsIn(sources: readonly SourceFile[]): Prints {
  const skipped = new Set<AnyNode>();
  const offsets: { [file: string]: number[] } = {};
  const mayPrint = ({ js }: SourceFile) => /\bconsole\b|\.note\(/.test(js);
  if (!sources.some(mayPrint)) return { skipped, offsets };
  const analysis = new Analysis(sources.map(({ ast }) => ast));
  for (const source of sources) {
    const nodes = nodesIn(source.ast);
    const found = new Set(nodes.flatMap((node) => analysis.printingPartOf(node) ?? []));
    for (const { body } of nodes.filter(isFunction))
      for (const value of analysis.valuesOnlyFor(found, body)) found.add(value);
    for (const node of found) skipped.add(node);
    if (found.size > 0 || mayPrint(source)) offsets[source.name] = [...found].map(({ start }) => start);
  }
  return { skipped, offsets };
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
      (node.type === 'CallExpression' && this.isPrint(node)) ||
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

  /** `console.anything(…)` or `this.note(…)`. */
  private isPrint({ callee }: CallExpression): boolean {
    if (callee.type !== 'MemberExpression') return false;
    if (this.callees.isConsole(callee.object)) return true;
    return keyName(callee) === 'note' && this.methodsOf(callee).length === 0;
  }

  /** Variables that are declared within `region` may change, and so may the collections that they were created with. */
  private of(node: AnyNode, region: AnyNode): number {
    return childrenOf(node).reduce(
      (most, child) => (most === CHANGES ? most : Math.max(most, this.of(child, region))),
      this.ofItself(node, region),
    );
  }

  private ofItself(node: AnyNode, region: AnyNode): number {
    switch (node.type) {
      case 'CallExpression':
        return this.ofCall(node, region);
      case 'NewExpression':
        return this.isPureGlobal(node.callee) ? READS : CHANGES;
      case 'MemberExpression':
      case 'Property': // in a pattern
        return this.ofCallees(this.callees.of(`get ${keyName(node)}`), region) === CHANGES ? CHANGES : READS;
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
    if (callee.type !== 'MemberExpression') return this.ofCalling(callee, region);
    // The receiver may be built in, or one of the program's objects, so both count.
    const name = keyName(callee);
    if (name === undefined || actions.has(name)) return CHANGES;
    if (mutators.has(name) && !this.isNew(callee.object, region)) return CHANGES;
    const methods = this.methodsOf(callee);
    const place = callers.get(name);
    // `JSON.parse` may be called for its exception, unless it is making a copy.
    const isCopying = name === 'parse' && args.every((it) => methodOf(it) === 'stringify');
    const isBuiltIn = readers.has(name) || mutators.has(name) || place !== undefined || isCopying;
    if (!isBuiltIn && methods.length === 0) return CHANGES;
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
      if (typeof callee === 'string') return callee === 'console' ? PRINTS : CHANGES;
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
    return nouns.has(name) && !this.callees.isOwnField(member) ? callees.filter((it) => it !== 'unknown') : callees;
  }

  /** Whether this is a collection or an object that nothing outside `region` holds. */
  private isNew(node: AnyNode, region: AnyNode): boolean {
    const declaration = this.declarationIn(region, node);
    const value = bare((declaration && this.callees.onlyValueOf(declaration)) ?? node);
    if (value.type === 'NewExpression') return this.isPureGlobal(value.callee);
    if (value.type === 'CallExpression' && value.callee.type === 'MemberExpression')
      return copiers.has(methodOf(value)) && this.methodsOf(value.callee).length === 0;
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

const isLoop = ({ type }: AnyNode): boolean => /^(For|ForIn|ForOf|While|DoWhile)Statement$/.test(type);
const isBreakable = (node: AnyNode): boolean => isLoop(node) || node.type === 'SwitchStatement';

/** Nothing jumps out of a statement, and no `var` outlives it. `around`: its enclosing loops and switches. */
function isSelfContained(node: AnyNode, around: readonly AnyNode[] = []): boolean {
  if (isFunction(node)) return true;
  if (node.type === 'ReturnStatement' || (node.type === 'VariableDeclaration' && node.kind === 'var')) return false;
  if (node.type === 'BreakStatement') return !node.label && around.length > 0;
  if (node.type === 'ContinueStatement') return !node.label && around.some(isLoop);
  return childrenOf(node).every((child) => isSelfContained(child, isBreakable(node) ? [...around, node] : around));
}

const methodOf = (node: AnyNode): string =>
  (node.type === 'CallExpression' && node.callee.type === 'MemberExpression' && keyName(node.callee)) || '';

/** `map.keys()` and the like. Nothing else holds such an iterator, so printing may use it up. */
export const isNewIterator = (node: AnyNode): boolean =>
  node.type === 'CallExpression' && node.arguments.length === 0 && /^(keys|values|entries)$/.test(methodOf(node));
