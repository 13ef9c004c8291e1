/**
 * Finds the calls that only print. A graded run skips them along with their arguments, so they cannot use up steps,
 * throw, or add states to a model check by reading the clock. A call that might change something, such as
 * `console.log(queue.pop())`, is ordinary code and always runs. Methods are matched by name, across the whole program.
 */
import type { AnyNode, CallExpression, ClassBody } from 'acorn';
import { type Names, namesOf } from './scope.ts';
import type { SourceFile } from './source-file.ts';
import { bare, childrenOf, isFunction, keyName } from './syntax.ts';

const words = (text: string): ReadonlySet<string> => new Set(text.split(' '));

/** Built-in methods, and those of a node, that change nothing. */
const readers = words(
  'abs at ceil charAt concat endsWith entries flat floor fromEntries get has hasOwn includes indexOf isArray ' +
    'isFinite isInteger isNaN join keys lastIndexOf localeCompare log max min now padEnd padStart parse pow read ' +
    'repeat round slice split sqrt startsWith substring toFixed toLowerCase toPrecision toReversed toString ' +
    'toUpperCase trim trunc values',
);
/** These change nothing either, apart from what their callback does. Name → the index of that argument. */
const callers = new Map([
  ...[...words('every filter find findIndex findLast flatMap forEach map reduce some sort toSorted')].map(
    (name) => [name, 0] as const,
  ),
  ...[...words('from replace replaceAll stringify')].map((name) => [name, 1] as const),
]);
/** These return a new array, which can safely be sorted or reversed in place. */
const copiers = words('concat entries filter from keys map slice split values');
const pureGlobals = words('Array Boolean Map Number Set String isFinite isNaN parseFloat parseInt structuredClone');

/** Where a piece of code is. */
interface Context {
  readonly names: Names;
  /** The class that `this` belongs to. */
  readonly owner: ClassBody | undefined;
}

/** `value` is undefined if the source does not show it. */
interface Definition extends Context {
  readonly value: AnyNode | undefined;
}

/** What some code may do. The greatest of its parts counts. */
const READS = 0;
const PRINTS = 1;
const CHANGES = 2;

export interface Prints {
  /** The calls that a graded run skips. */
  readonly skipped: ReadonlySet<AnyNode>;
  /** File → where those calls start. Every file that prints has an entry. */
  readonly offsets: { readonly [file: string]: readonly number[] };
}

export function printsIn(sources: readonly SourceFile[]): Prints {
  const skipped = new Set<AnyNode>();
  const offsets: { [file: string]: number[] } = {};
  const mayPrint = ({ js }: SourceFile) => /\bconsole\b|\.note\(/.test(js);
  if (!sources.some(mayPrint)) return { skipped, offsets };
  const files = sources.map((source) => ({ source, context: { names: namesOf(source.ast), owner: undefined } }));
  const analysis = new Analysis();
  for (const { source, context } of files) walk(source.ast, context, (node, inner) => analysis.define(node, inner));
  for (const { source, context } of files) {
    const found = new Set<AnyNode>();
    walk(source.ast, context, (node, inner) => {
      // A helper such as `this.debug(…)` counts too, as long as its result is not used.
      const call = node.type === 'ExpressionStatement' ? node.expression : node;
      if (call.type !== 'CallExpression' || (call === node && !analysis.isPrint(call, inner))) return;
      if (analysis.ofCallee(call, inner) === PRINTS && analysis.of(call, inner, call) === PRINTS) found.add(call);
    });
    for (const call of found) skipped.add(call);
    if (found.size > 0 || mayPrint(source)) offsets[source.name] = [...found].map(({ start }) => start);
  }
  return { skipped, offsets };
}

function walk(node: AnyNode, context: Context, visit: (node: AnyNode, context: Context) => void): void {
  visit(node, context);
  for (const child of childrenOf(node)) walk(child, inside(node, context), visit);
}

function inside(node: AnyNode, context: Context): Context {
  if (node.type === 'ClassBody') return { ...context, owner: node };
  const hasOwnThis = node.type === 'FunctionExpression' || node.type === 'FunctionDeclaration';
  if (!hasOwnThis || context.owner?.body.some((it) => 'value' in it && it.value === node)) return context;
  return { ...context, owner: undefined };
}

class Analysis {
  /** Keys: "function NAME" for a top-level function, "get NAME" for a getter, and "member NAME" for the rest. */
  private readonly definitions = new Map<string, Definition[]>();
  private readonly known = new Map<string, number>();

  define(node: AnyNode, context: Context): void {
    const add = (key: string, value: AnyNode | null | undefined) =>
      this.definitions.set(key, [...(this.definitions.get(key) ?? []), { ...context, value: value ?? undefined }]);
    switch (node.type) {
      case 'MethodDefinition':
      case 'Property':
        if (node.kind === 'get') return void add(`get ${keyName(node)}`, node.value);
        // Most properties of object literals are data, such as the `keys` of a message.
        if (isFunction(node.value)) add(`member ${keyName(node)}`, node.value);
        return;
      case 'PropertyDefinition':
        return void add(`member ${keyName(node)}`, node.value);
      case 'AssignmentExpression':
        if (node.left.type === 'MemberExpression') add(`member ${keyName(node.left)}`, node.right);
        if (node.left.type === 'Identifier') add(`function ${node.left.name}`, undefined);
        return;
      case 'FunctionDeclaration':
        return void add(`function ${node.id?.name}`, node);
      case 'VariableDeclarator':
        if (node.id.type === 'Identifier') add(`function ${node.id.name}`, node.init);
        return;
      // These give something another name, which may be that of an unrelated function.
      case 'ImportDefaultSpecifier':
        return void add(`function ${node.local.name}`, undefined);
      case 'ImportSpecifier':
      case 'ExportSpecifier': {
        const [from, to] = node.type === 'ImportSpecifier' ? [node.imported, node.local] : [node.local, node.exported];
        if (from.start !== to.start) add(`function ${keyName({ key: to, computed: false })}`, undefined);
        return;
      }
      default:
    }
  }

  /** `console.anything(…)` or `this.note(…)`. */
  isPrint({ callee }: CallExpression, context: Context): boolean {
    if (isOfConsole(callee, context)) return true;
    if (callee.type !== 'MemberExpression' || callee.object.type !== 'ThisExpression') return false;
    return keyName(callee) === 'note' && !this.definitions.has('member note') && !this.definitions.has('get note');
  }

  /** Variables that are declared within `region` may change. */
  of(node: AnyNode, context: Context, region: AnyNode): number {
    return childrenOf(node).reduce(
      (most, child) => (most === CHANGES ? most : Math.max(most, this.of(child, inside(node, context), region))),
      this.ofItself(node, context, region),
    );
  }

  private ofItself(node: AnyNode, context: Context, region: AnyNode): number {
    const ofTarget = (target: AnyNode) => {
      const declared = context.names.meanings.get(target)?.id.start ?? -1;
      const isLocal = target.type === 'VariableDeclaration' || (declared >= region.start && declared < region.end);
      return isLocal ? READS : CHANGES;
    };
    switch (node.type) {
      case 'CallExpression':
        return this.ofCallee(node, context);
      case 'NewExpression':
        return isPureGlobal(node.callee, context) ? READS : CHANGES;
      case 'MemberExpression':
        return this.ofDefinitions(`get ${keyName(node)}`) ?? READS;
      case 'AssignmentExpression':
      case 'ForOfStatement':
      case 'ForInStatement':
        return ofTarget(node.left);
      case 'UpdateExpression':
        return ofTarget(node.argument);
      case 'UnaryExpression':
        return node.operator === 'delete' ? CHANGES : READS;
      case 'ThrowStatement':
      case 'YieldExpression':
      case 'TaggedTemplateExpression':
        return CHANGES;
      default:
        return READS;
    }
  }

  ofCallee(call: CallExpression, context: Context): number {
    if (this.isPrint(call, context)) return PRINTS;
    const { callee } = call;
    if (callee.type === 'Identifier') return this.ofFunction(callee, context);
    if (callee.type !== 'MemberExpression') return CHANGES;
    const name = keyName(callee) ?? '';
    const receiver = bare(callee.object);
    if (receiver.type === 'ThisExpression') {
      const isOwn = context.owner?.body.some((it) => it.type !== 'StaticBlock' && !it.static && keyName(it) === name);
      if (isOwn) return this.ofDefinitions(`member ${name}`) ?? CHANGES;
    }
    // The receiver may be built in, or one of the program's objects.
    const methods = this.definitions.get(`member ${name}`)?.filter(({ value }) => value && isFunction(value)) ?? [];
    if (methods.length > 0 && this.ofDefinitions(`member ${name}`) === CHANGES) return CHANGES;
    if ((name === 'sort' || name === 'reverse') && !isCopy(receiver)) return CHANGES;
    const place = callers.get(name);
    if (place === undefined) return readers.has(name) || name === 'reverse' ? READS : CHANGES;
    const callback = call.arguments[place];
    if (callback === undefined || callback.type === 'Literal' || isFunction(callback)) return READS;
    return this.ofFunction(callback, context) === CHANGES ? CHANGES : READS;
  }

  private ofFunction(name: AnyNode, context: Context): number {
    if (isPureGlobal(name, context)) return READS;
    const declaration = context.names.meanings.get(name);
    if (declaration === undefined || declaration.scope.parent !== undefined) return CHANGES;
    return this.ofDefinitions(`function ${declaration.id.name}`) ?? CHANGES;
  }

  /** What a call of any definition with this key may do. Undefined if there is none. */
  private ofDefinitions(key: string): number | undefined {
    const definitions = this.definitions.get(key);
    if (definitions === undefined || this.known.has(key)) return this.known.get(key);
    this.known.set(key, CHANGES); // in case it is recursive
    const effects = definitions.map(({ value, ...context }) => {
      if (value !== undefined && isOfConsole(value, context)) return PRINTS;
      return value !== undefined && isFunction(value) ? this.of(value, context, value) : CHANGES;
    });
    this.known.set(key, Math.max(...effects));
    return this.known.get(key);
  }
}

const isGlobal = (node: AnyNode, { names }: Context): node is AnyNode & { type: 'Identifier' } =>
  node.type === 'Identifier' && names.free.has(node);

const isPureGlobal = (node: AnyNode, context: Context): boolean =>
  isGlobal(node, context) && pureGlobals.has(node.name);

const isOfConsole = (node: AnyNode, context: Context): boolean =>
  node.type === 'MemberExpression' && isGlobal(node.object, context) && node.object.name === 'console';

const methodOf = (node: AnyNode): string =>
  (node.type === 'CallExpression' && node.callee.type === 'MemberExpression' && keyName(node.callee)) || '';

const isCopy = (node: AnyNode): boolean => node.type === 'ArrayExpression' || copiers.has(methodOf(node));

/** `map.keys()` and the like. Nothing else holds such an iterator, so printing may use it up. */
export const isNewIterator = (node: AnyNode): boolean =>
  node.type === 'CallExpression' && node.arguments.length === 0 && /^(keys|values|entries)$/.test(methodOf(node));
