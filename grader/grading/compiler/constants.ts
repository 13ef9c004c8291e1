/**
 * Values outside the nodes are frozen (`guest/load-harden.ts`), so changing one would throw. This rejects the changes
 * that the source shows, before the program runs. It follows constants, members and imports, but not parameters.
 */
import type { AnyNode, CallExpression, Class } from 'acorn';
import { mutatorsOf } from './built-in-members.ts';
import { type Advice, languageGlobals, partialGlobals } from './globals.ts';
import { importOf, resolveFile } from './imports.ts';
import { loadingCodeOf } from './loading-code.ts';
import type { Problem } from './program.ts';
import { type Declaration, type Names, resolveNames } from './scope.ts';
import { problemAt, type SourceFile } from './source-file.ts';
import { childrenOf, isFunction, keyName, nodesIn, unparenthesised } from './syntax.ts';

interface Constant {
  /** The name outside the nodes through which it was reached. */
  readonly name: string;
  /** The code that makes it, if that is known. */
  readonly value: AnyNode | undefined;
  /** If so, it is already frozen while this file loads. */
  readonly isImported?: boolean;
}

/** Ends the search in `const a = b, b = a`. */
const ALIASES_MAX = 20;

const frozenBuiltIn: Advice = {
  text: 'built-in objects are frozen, because all nodes use the same ones',
  fix: 'Use a constant or a function of your own, such as `last(list)` instead of `list.last()`.',
};

const frozenConstant = ({ name }: Constant): Advice => ({
  text: `\`${name}\` is declared outside the nodes and is frozen, so a node cannot store anything in it`,
  fix: `Keep mutable state in a field of the node; \`${name}\` is read-only.`,
});

const frozenImport = ({ name }: Constant): Advice => ({
  text: `\`${name}\` is frozen once its own file has run, so this file cannot change it`,
  fix: 'Fill it in the file that declares it, or make a copy here.',
});

export function checkConstants(sources: ReadonlyMap<string, SourceFile>): Problem[] {
  const files = new Map([...sources.values()].map((source) => [source, resolveNames(source.ast)]));
  const constants = new Constants(files);
  return [...files].flatMap(([source, names]) => {
    const loading = loadingCodeOf(source.ast, names);
    return nodesIn(source.ast).flatMap((node) => {
      if (objectsChangedBy(node).some((it) => constants.isBuiltIn(it))) return problemAt(source, node, frozenBuiltIn);
      const constant = constants.changedBy(node);
      if (constant === undefined) return [];
      if (!loading.has(node)) return problemAt(source, node, frozenConstant(constant));
      return constant.isImported ? problemAt(source, node, frozenImport(constant)) : [];
    });
  });
}

class Constants {
  private readonly meanings = new Map<AnyNode, Declaration>();
  /** The identifier in a declaration or an import → its initial value. */
  private readonly values = new Map<AnyNode, AnyNode | undefined>();
  /** `this` in a static member → its class. */
  private readonly classes = new Map<AnyNode, Constant>();

  constructor(files: ReadonlyMap<SourceFile, Names>) {
    for (const [source, { meanings }] of files) {
      for (const [id, declaration] of meanings) this.meanings.set(id, declaration);
      for (const node of nodesIn(source.ast)) {
        if (node.type === 'VariableDeclarator') this.values.set(node.id, node.init ?? undefined);
        if (node.type === 'ClassDeclaration' && node.id) this.values.set(node.id, node);
      }
    }
    const topLevel = new Map([...files].map(([{ name }, { declarations }]) => [name, declarations.filter(isTopLevel)]));
    const fileNames = new Set(topLevel.keys());
    for (const source of files.keys()) {
      for (const declaration of topLevel.get(source.name) ?? []) {
        this.findStaticThis(declaration);
        const imported = importOf(declaration, source);
        if (imported === undefined) continue;
        const file = resolveFile(imported.from, source.name, fileNames);
        const original = topLevel.get(file ?? '')?.find(({ id }) => id.name === imported.name);
        this.values.set(declaration.id, original && this.values.get(original.id));
      }
    }
  }

  /** The constant that this node changes, if any. */
  changedBy(node: AnyNode): Constant | undefined {
    if (node.type === 'CallExpression') return this.changedByCall(node);
    return objectsChangedBy(node).flatMap((object) => this.of(object) ?? [])[0];
  }

  /** Whether this is a global of the language, or a member of one. */
  isBuiltIn(node: AnyNode): boolean {
    if (node.type === 'MemberExpression') return this.isBuiltIn(node.object);
    return [...languageGlobals, ...partialGlobals.keys()].some((name) => this.isGlobal(node, name));
  }

  private findStaticThis({ id }: Declaration): void {
    const value = this.values.get(id);
    if (!isClass(value)) return;
    for (const member of value.body.body) {
      if (member.type === 'StaticBlock' || !member.static || !member.value) continue;
      for (const node of nodesWithThisOf(member.value))
        if (node.type === 'ThisExpression') this.classes.set(node, { name: id.name, value });
    }
  }

  private changedByCall({ callee, arguments: [first] }: CallExpression): Constant | undefined {
    if (callee.type !== 'MemberExpression') return undefined;
    const method = keyName(callee) ?? '';
    if (this.isGlobal(callee.object, 'Object') && method === 'assign') return first && this.knownOf(first);
    const constant = this.of(callee.object);
    return constant?.value && this.isMutator(constant.value, method) ? constant : undefined;
  }

  private isMutator(value: AnyNode, method: string): boolean {
    if (value.type === 'ArrayExpression') return mutatorsOf.Array.includes(method);
    if (value.type === 'ObjectExpression') return assignsToThis(memberOf(value, method));
    if (value.type !== 'NewExpression') return false;
    const type = this.of(value.callee)?.value;
    if (isClass(type)) return assignsToThis(classMemberOf(type, method, false));
    return Object.entries(mutatorsOf).some(
      ([name, mutators]) => this.isGlobal(value.callee, name) && mutators.includes(method),
    );
  }

  /** The constant, or the part of one, that an expression stands for. */
  private of(expression: AnyNode, aliases = 0): Constant | undefined {
    const node = unparenthesised(expression);
    if (node.type === 'ThisExpression') return this.classes.get(node);
    if (node.type === 'ChainExpression') return this.of(node.expression, aliases);
    if (node.type === 'MemberExpression') {
      const owner = this.of(node.object, aliases);
      return owner && { ...owner, value: this.resolve(memberOf(owner.value, keyName(node)), aliases) };
    }
    const declaration = this.meanings.get(node);
    if (declaration === undefined || aliases > ALIASES_MAX) return undefined;
    const value = this.values.get(declaration.id);
    const isImported = declaration.kind === 'import';
    if (isTopLevel(declaration)) return { name: declaration.id.name, value: this.resolve(value, aliases), isImported };
    return declaration.kind === 'const' && value ? this.knownOf(value, aliases + 1) : undefined;
  }

  /** Like `of`, but not for an unknown member, which may be a getter that returns a new object. */
  private knownOf(expression: AnyNode, aliases = 0): Constant | undefined {
    const constant = this.of(expression, aliases);
    return constant?.value && constant;
  }

  /** Looks through other names for a value, and through `Object.freeze`. */
  private resolve(value: AnyNode | undefined, aliases: number): AnyNode | undefined {
    if (value?.type === 'Identifier' || value?.type === 'MemberExpression') return this.of(value, aliases + 1)?.value;
    if (value?.type !== 'CallExpression' || value.callee.type !== 'MemberExpression') return value;
    const isFreezing = this.isGlobal(value.callee.object, 'Object') && keyName(value.callee) === 'freeze';
    return isFreezing ? this.resolve(value.arguments[0], aliases) : value;
  }

  private isGlobal(node: AnyNode, name: string): boolean {
    return node.type === 'Identifier' && node.name === name && !this.meanings.has(node);
  }
}

const isTopLevel = ({ scope }: Declaration): boolean => scope.parent === undefined;

const isClass = (node: AnyNode | undefined) => node?.type === 'ClassDeclaration' || node?.type === 'ClassExpression';

/** The value of a property of an object literal, or of a static member of a class. Undefined for an accessor. */
function memberOf(owner: AnyNode | undefined, name: string | undefined): AnyNode | undefined {
  if (name === undefined) return undefined;
  if (isClass(owner)) return classMemberOf(owner, name, true);
  if (owner?.type !== 'ObjectExpression') return undefined;
  const properties = owner.properties.filter((it) => it.type === 'Property');
  return properties.findLast((it) => it.kind === 'init' && keyName(it) === name)?.value;
}

function classMemberOf({ body }: Class, name: string, isStatic: boolean): AnyNode | undefined {
  const members = body.body.filter((it) => it.type !== 'StaticBlock');
  const member = members.findLast((it) => it.static === isStatic && keyName(it) === name);
  return member?.type === 'MethodDefinition' && member.kind !== 'method' ? undefined : (member?.value ?? undefined);
}

/** The objects whose members this node assigns to or deletes. */
function objectsChangedBy(node: AnyNode): AnyNode[] {
  if (node.type === 'AssignmentExpression') return objectsIn(node.left);
  const isChange = node.type === 'UpdateExpression' || (node.type === 'UnaryExpression' && node.operator === 'delete');
  return isChange ? objectsIn(node.argument) : [];
}

function objectsIn(target: AnyNode): AnyNode[] {
  // `lastIndex` of a regular expression is reset before every handler
  if (target.type === 'MemberExpression') return keyName(target) === 'lastIndex' ? [] : [target.object];
  if (target.type === 'AssignmentPattern') return objectsIn(target.left);
  return target.type === 'Property' ? objectsIn(target.value) : childrenOf(target).flatMap(objectsIn);
}

function assignsToThis(method: AnyNode | undefined): boolean {
  if (method === undefined || !isFunction(method)) return false;
  return nodesWithThisOf(method)
    .flatMap(objectsChangedBy)
    .some(({ type }) => type === 'ThisExpression');
}

/** `node` and everything in it, apart from the functions and classes that have a `this` of their own. */
function nodesWithThisOf(node: AnyNode): AnyNode[] {
  const hasOwnThis = (it: AnyNode) =>
    it.type === 'ClassBody' || (isFunction(it) && it.type !== 'ArrowFunctionExpression');
  return [node, ...childrenOf(node).flatMap((child) => (hasOwnThis(child) ? [] : nodesWithThisOf(child)))];
}
