/**
 * Finds the functions that an expression may stand for. Variables are followed to their declarations. Members and
 * imports are matched by name, across the whole program, so the result may include functions that are never called.
 * It omits those that are stored under a computed name.
 */
import type { AnyNode, ClassBody, MemberExpression, Program } from 'acorn';
import { builtInModules } from './built-in-modules.ts';
import { boundNames, type Declaration, resolveNames } from './scope.ts';
import { childrenOf, type FunctionNode, isFunction, keyName, nodesIn } from './syntax.ts';

/** `console`: one of its methods. `unknown`: the source does not show it, as with a parameter. */
export type Callee = FunctionNode | 'console' | 'unknown';

/** The identifier that declares a variable, or a name. */
type Key = AnyNode | `${'argument' | 'export' | 'get' | 'member'} ${string}`;
type Value = Key | Callee;

export class Callees {
  /** Reference → its declaration, in all files. */
  readonly meanings = new Map<AnyNode, Declaration>();
  /** Everything that is assigned to each key. */
  private readonly values = new Map<Key, Value[]>();
  private readonly ownFields = new Set<AnyNode>();
  /** The identifiers that imports from Node's modules declare → what they stand for: `util` or `util.format`. */
  private readonly builtInImports = new Map<AnyNode | undefined, string>();

  constructor(files: readonly Program[]) {
    for (const file of files) {
      const { meanings, references } = resolveNames(file);
      for (const [id, declaration] of meanings) this.meanings.set(id, declaration);
      for (const { id, writes } of references) if (writes) this.add(meanings.get(id)?.id ?? id, 'unknown');
      for (const node of nodesIn(file)) this.define(node);
    }
  }

  /** Empty if the value is plainly not a function, or if the program defines no member of that name. */
  of(start: Value, followsCalls = true): Callee[] {
    const found: Callee[] = [];
    const values = new Set([start]);
    // The loop also visits the values that it adds.
    for (const it of values) {
      if (it === 'console' || it === 'unknown' || (typeof it === 'object' && isFunction(it))) found.push(it);
      else for (const source of this.sourcesOf(it, followsCalls)) values.add(source);
    }
    return found;
  }

  /** Whether this is `this.name`, in a class that has a field of that name. */
  isOwnField(member: MemberExpression): boolean {
    return this.ownFields.has(member);
  }

  /** The initial value of a variable that is never assigned to. */
  onlyValueOf({ id, init }: Declaration): AnyNode | undefined {
    return this.values.get(id)?.every((it) => it === init) ? init : undefined;
  }

  /** The name of the global that this expression refers to, if any. */
  globalName(node: AnyNode): string | undefined {
    return node.type === 'Identifier' && !this.meanings.has(node) ? node.name : undefined;
  }

  /** Whether this is plainly none of the program's own objects: a global, the storage, or a Map or Set in a field. */
  isBuiltIn(node: AnyNode): boolean {
    if (node.type === 'CallExpression' && node.callee.type === 'MemberExpression')
      return keyName(node.callee) === 'log' && this.isBuiltIn(node.callee.object);
    if (!isOfThis(node)) return this.globalName(node) !== undefined;
    const isCollection = (it: Value) =>
      typeof it === 'object' && it.type === 'NewExpression' && /^(Map|Set)$/.test(this.globalName(it.callee) ?? '');
    return this.values.get(`member ${keyName(node)}`)?.every(isCollection) ?? keyName(node) === 'storage';
  }

  /** Whether this is one of the functions of `node:util` that make text for a print. */
  isFormatter(node: AnyNode): boolean {
    return /^util\.(format|inspect|styleText)$/.test(this.pathOf(node) ?? '');
  }

  /** The output streams of `process` count too. */
  isConsole(node: AnyNode): boolean {
    if (/^process\.(stdout|stderr)$/.test(this.pathOf(node) ?? '')) return true;
    const declaration = this.meanings.get(node);
    return this.globalName((declaration?.kind === 'const' && declaration.init) || node) === 'console';
  }

  /** Such as `process.stdout`, whether that is written out or imported. */
  private pathOf(node: AnyNode): string | undefined {
    if (node.type !== 'MemberExpression')
      return this.globalName(node) ?? this.builtInImports.get(this.meanings.get(node)?.id);
    const object = this.pathOf(node.object);
    return object && `${object}.${keyName(node)}`;
  }

  private sourcesOf(key: Key, followsCalls: boolean): readonly Value[] {
    if (typeof key === 'string') return this.values.get(key) ?? (/^(argument|export) /.test(key) ? ['unknown'] : []);
    switch (key.type) {
      case 'Identifier':
        return this.values.get(this.meanings.get(key)?.id ?? key) ?? ['unknown'];
      case 'ParenthesizedExpression':
        return [key.expression];
      case 'ConditionalExpression':
        return [key.consequent, key.alternate];
      case 'MemberExpression':
        return [this.isConsole(key.object) ? 'console' : 'unknown'];
      case 'CallExpression': {
        const { callee } = key;
        if (callee.type === 'MemberExpression' && keyName(callee) === 'bind') return [callee.object];
        if (this.pathOf(callee) === 'util.debuglog') return ['console'];
        // A function that makes a function, such as `makeLogger('client')`.
        if (!followsCalls) return ['unknown'];
        return this.of(callee, false).flatMap<Value>((it) => (typeof it === 'object' ? resultsOf(it) : 'unknown'));
      }
      case 'ArrayExpression':
      case 'BinaryExpression':
      case 'Literal':
      case 'NewExpression':
      case 'ObjectExpression':
      case 'TemplateLiteral':
        return [];
      default:
        return ['unknown'];
    }
  }

  private add(key: Key, value: Value): void {
    this.values.set(key, [...(this.values.get(key) ?? []), value]);
  }

  private findFields(body: ClassBody): void {
    const names = new Set(body.body.filter((it) => it.type === 'PropertyDefinition').map(keyName));
    for (const it of nodesIn(body))
      if (it.type === 'AssignmentExpression' && isOfThis(it.left)) names.add(keyName(it.left));
    for (const it of nodesIn(body)) if (isOfThis(it) && names.has(keyName(it))) this.ownFields.add(it);
  }

  private define(node: AnyNode): void {
    if (node.type === 'ClassBody') this.findFields(node);
    switch (node.type) {
      case 'ClassBody':
      case 'ObjectExpression':
        for (const member of childrenOf(node)) {
          if (!('key' in member && 'computed' in member) || !member.value) continue;
          const isGetter = 'kind' in member && member.kind === 'get';
          if (isGetter) this.add(`get ${keyName(member)}`, member.value);
          this.add(`member ${keyName(member)}`, isGetter ? 'unknown' : member.value);
        }
        return;
      case 'AssignmentExpression':
        if (node.left.type === 'MemberExpression' && !isRebinding(node.left, node.right))
          this.add(`member ${keyName(node.left)}`, node.right);
        return;
      case 'ClassDeclaration':
        for (const [place, parameter] of parametersOf(node.body).entries())
          this.add(parameter, `argument ${place} of ${node.id?.name}`);
        return;
      case 'NewExpression':
        for (const [place, value] of node.arguments.entries())
          this.add(`argument ${place} of ${identifierName(node.callee)}`, value);
        return;
      case 'FunctionDeclaration':
        if (node.id) this.add(node.id, node);
        return;
      case 'VariableDeclarator':
        if (node.id.type === 'Identifier') this.add(node.id, node.init ?? 'unknown');
        else if (node.init && this.isConsole(node.init)) for (const id of boundNames(node.id)) this.add(id, 'console');
        return;
      case 'ImportDeclaration':
        for (const it of node.specifiers) {
          const from = String(node.source.value);
          const name = it.type === 'ImportSpecifier' ? identifierName(it.imported) : 'default';
          const module = from.replace('node:', '');
          if (builtInModules.has(from))
            this.builtInImports.set(it.local, name === 'default' ? module : `${module}.${name}`);
          else this.add(it.local, `export ${name}`);
        }
        return;
      case 'ExportDefaultDeclaration':
        return this.export('default', node.declaration);
      case 'ExportNamedDeclaration': {
        const { declaration, specifiers, source } = node;
        for (const { local, exported } of specifiers)
          this.export(identifierName(exported), source ? `export ${identifierName(local)}` : local);
        if (!declaration) return;
        const declared = declaration.type === 'VariableDeclaration' ? declaration.declarations : [declaration];
        for (const id of declared.flatMap((it) => boundNames(it.id))) this.export(id.name, id);
        return;
      }
      default:
    }
  }

  private export(name: string, value: Value): void {
    this.add(`export ${name}`, value);
    this.add(`member ${name}`, value); // after `import * as`
  }
}

const isOfThis = (node: AnyNode): node is MemberExpression =>
  node.type === 'MemberExpression' && node.object.type === 'ThisExpression';

const identifierName = (key: AnyNode): string => keyName({ key, computed: false }) ?? '';

/** The parameters of a class's constructor. */
const parametersOf = ({ body }: ClassBody): AnyNode[] =>
  body.flatMap((it) => (it.type === 'MethodDefinition' && it.kind === 'constructor' ? it.value.params : []));

/** `this.f = this.f.bind(this)`. */
function isRebinding(target: MemberExpression, value: AnyNode): boolean {
  if (value.type !== 'CallExpression' || value.callee.type !== 'MemberExpression') return false;
  const { object: bound } = value.callee;
  return keyName(value.callee) === 'bind' && isOfThis(bound) && keyName(bound) === keyName(target);
}

/** The expressions that a function returns. */
function resultsOf({ body }: FunctionNode): AnyNode[] {
  if (body.type !== 'BlockStatement') return [body];
  return ownNodesIn(body).flatMap((it) => (it.type === 'ReturnStatement' && it.argument) || []);
}

/** `node` and everything in it, apart from functions. */
export const ownNodesIn = (node: AnyNode): AnyNode[] =>
  isFunction(node) ? [] : [node, ...childrenOf(node).flatMap(ownNodesIn)];
