/**
 * Chooses the sites of a program (`engine/tracer/sites.ts`). `instrument.ts` only passes each site's value through a
 * function that returns it, so the traced program means the same as the graded one. That rules out the few expressions
 * that are more than their value: a callee, the target of an assignment, a link inside an optional chain, and a
 * function or class, which takes its name from the code around it.
 */
import type { AnyNode, CallExpression, Identifier, MemberExpression, NewExpression, Property } from 'acorn';
import {
  type Access,
  type Action,
  type Binding,
  type Form,
  OUTSIDE,
  type Site,
  type Use,
  type Variable,
} from '../../engine/tracer/sites.ts';
import { actionsIn, type Jump, joined, jumpOf, mayJump } from './actions.ts';
import { startOf } from './probes.ts';
import { type Declaration, type Names, resolveNames } from './scope.ts';
import { placeOf, type SourceFile, writtenName } from './source-file.ts';
import {
  childrenOf,
  type FunctionNode,
  isFunction,
  keyName,
  mayShortCircuit,
  nodesIn,
  unparenthesised,
} from './syntax.ts';

/** The sites of a whole program. */
export class Sites {
  readonly list: Site[] = [];
  /** An expression, or a `return` without one → the number of its site. */
  readonly values = new Map<AnyNode, number>();
  /** The body of a function → the number of the function's site. */
  readonly bodies = new Map<AnyNode, number>();
  readonly variables = new Map<Declaration, Variable>();

  /** `printing`: the code that only prints, which gets no sites. */
  constructor(sources: readonly SourceFile[], printing: ReadonlySet<AnyNode>) {
    for (const source of sources) new SiteFinder(source, printing, this).statements(source.ast.body, outside);
  }
}

interface Context {
  readonly owner: number;
  readonly parent?: number | undefined;
  readonly guard?: number | undefined;
  /** Set inside a link of an optional chain. It has no site, so its parts are mere operands of the whole chain. */
  readonly isInLink?: boolean;
}

/** What each kind of jump from a statement would skip. */
type Rest = Readonly<Record<Jump, readonly Action[]>>;
const noRest: Rest = { return: [], break: [], continue: [] };

const outside: Context = { owner: OUTSIDE };
const operand: Use = { kind: 'operand' };

const useIn = ({ isInLink }: Context, kind: 'object' | 'key' | 'argument' | 'element' | 'spread'): Use =>
  isInLink ? operand : { kind };

class SiteFinder {
  private readonly source: SourceFile;
  private readonly printing: ReadonlySet<AnyNode>;
  private readonly sites: Sites;
  private readonly names: Names;
  private readonly declarations: ReadonlyMap<AnyNode, Declaration>;
  private readonly functions = new Map<AnyNode | undefined, number>();

  constructor(source: SourceFile, printing: ReadonlySet<AnyNode>, sites: Sites) {
    this.source = source;
    this.printing = printing;
    this.sites = sites;
    this.names = resolveNames(source.ast);
    // A `var` may be declared twice.
    this.declarations = new Map(this.names.declarations.map((it) => [it.id, it.scope.names.get(it.id.name) ?? it]));
  }

  statements(list: readonly AnyNode[], context: Context, rest = noRest): void {
    const following: (readonly Action[])[] = [[]];
    for (const node of list.toReversed()) following.push(joined([actionsIn(node), following.at(-1) ?? []]));
    let { guard } = context;
    for (const [place, node] of list.entries()) {
      const after = (jump: Jump) => joined([following[list.length - 1 - place] ?? [], rest[jump]]);
      const own = mayJump(node)
        ? { return: after('return'), break: after('break'), continue: after('continue') }
        : noRest;
      const condition = this.statement(node, { ...context, guard }, own);
      if (condition !== undefined && own !== noRest) guard = condition;
    }
  }

  /** Returns the site of the statement's condition, if it has one. */
  private statement(node: AnyNode | null | undefined, context: Context, rest = noRest): number | undefined {
    if (!node || this.printing.has(node)) return undefined;
    switch (node.type) {
      case 'BlockStatement':
        this.statements(node.body, context, rest);
        break;
      case 'ExpressionStatement':
        this.expression(node.expression, context, { kind: 'statement' });
        break;
      case 'ThrowStatement':
        this.expression(node.argument, context, { kind: 'throw' });
        break;
      case 'ReturnStatement': {
        const use = { kind: 'return', skips: rest.return, isBare: !node.argument } as const;
        if (node.argument) this.expression(node.argument, context, use);
        else this.sites.values.set(node, this.add(node, context, { kind: 'literal' }, use));
        break;
      }
      case 'VariableDeclaration':
        for (const { id, init } of node.declarations)
          if (init && isFunction(init)) this.function(init, id.type === 'Identifier' ? id.name : '', context);
          else if (init) this.expression(init, context, { kind: 'declaration', bindings: this.bindingsIn(id) });
        break;
      case 'IfStatement': {
        const skipped = (taken: AnyNode | null | undefined, other: AnyNode | null | undefined) => {
          const done = actionsIn(taken).filter((it) => it.startsWith('write:'));
          const jump = jumpOf(taken);
          const following = jump === undefined || jump === jumpOf(other) ? [] : rest[jump];
          return joined([actionsIn(other), following]).filter((it) => !done.includes(it));
        };
        const { test, consequent, alternate } = node;
        const use = { ifTrue: skipped(consequent, alternate), ifFalse: skipped(alternate, consequent) };
        const guard = this.expression(test, context, { kind: 'condition', isLoop: false, ...use });
        for (const branch of [consequent, alternate]) this.statement(branch, { ...context, guard }, rest);
        return guard;
      }
      case 'SwitchStatement': {
        const guard = this.expression(node.discriminant, context, { kind: 'switch' });
        for (const { consequent } of node.cases)
          this.statements(consequent, { ...context, guard }, { ...rest, break: [] });
        return guard;
      }
      case 'ForStatement':
      case 'WhileStatement':
      case 'DoWhileStatement': {
        const { init, update } = node.type === 'ForStatement' ? node : { init: null, update: null };
        if (init?.type === 'VariableDeclaration') this.statement(init, context);
        else if (init) this.expression(init, context, { kind: 'statement' });
        const use = {
          kind: 'condition',
          isLoop: true,
          ifTrue: [],
          ifFalse: actionsIn(node.body),
          ...(node.type === 'DoWhileStatement' && { isAfterBody: true }),
        } as const;
        const guard = node.test ? this.expression(node.test, context, use) : context.guard;
        if (update) this.expression(update, { ...context, guard }, { kind: 'statement' });
        this.statement(node.body, { ...context, guard }, { ...noRest, return: rest.return });
        return guard;
      }
      case 'ForOfStatement':
      case 'ForInStatement': {
        const target = node.left.type === 'VariableDeclaration' ? node.left.declarations[0]?.id : node.left;
        const use = {
          kind: 'loop',
          isIn: node.type === 'ForInStatement',
          bindings: this.bindingsIn(target),
          skips: actionsIn(node.body),
        } as const;
        const guard = this.expression(node.right, context, use);
        this.statement(node.body, { ...context, guard }, { ...noRest, return: rest.return });
        return guard;
      }
      case 'TryStatement':
        for (const block of [node.block, node.handler?.body, node.finalizer]) this.statement(block, context, rest);
        break;
      case 'LabeledStatement':
        // A `break` may leave only this statement.
        return this.statement(node.body, context, { ...rest, break: [] });
      case 'ExportNamedDeclaration':
      case 'ExportDefaultDeclaration':
        return this.statement(node.declaration, context);
      case 'FunctionDeclaration':
        if (isFunction(node)) this.function(node, node.id?.name ?? '', context);
        break;
      case 'ClassDeclaration':
        this.members(node.body.body, context);
        break;
      default:
    }
    return undefined;
  }

  private members(members: readonly AnyNode[], context: Context): void {
    for (const member of members) {
      if ((member.type !== 'MethodDefinition' && member.type !== 'PropertyDefinition') || !member.value) continue;
      const name = keyName(member) ?? '';
      if (isFunction(member.value)) this.function(member.value, name, context);
      else this.expression(member.value, outside, { kind: 'field', name });
    }
  }

  /** The defaults of its parameters run before it is entered, so they get no sites. */
  private function(fn: FunctionNode, name: string, context: Context): void {
    this.functions.set(fn, this.sites.list.length);
    const parameters = fn.params.map((it) => this.bindingsIn(it));
    const form = { kind: 'function', name, parameters, actions: actionsIn(fn.body) } as const;
    const owner = this.add(fn, { owner: context.owner }, form, operand);
    this.sites.bodies.set(fn.body, owner);
    if (fn.body.type === 'BlockStatement') this.statements(fn.body.body, { owner });
    else this.expression(fn.body, { owner }, { kind: 'return', skips: [], isBare: false });
  }

  /** Returns the number of its site. An operand gets one only if it reads, calls, builds or assigns something. */
  private expression(given: AnyNode, context: Context, use: Use, needs?: Site['needs']): number | undefined {
    const whole = unparenthesised(given);
    if (this.printing.has(given) || this.printing.has(whole)) return undefined;
    if (isFunction(whole) || whole.type === 'ClassExpression') {
      if (isFunction(whole)) this.function(whole, use.kind === 'property' ? use.name : '', context);
      else this.members(whole.body.body, context);
      return undefined;
    }
    const node = whole.type === 'ChainExpression' ? whole.expression : whole;
    const form = this.formOf(node);
    if (use.kind === 'operand' && (form.kind === 'other' || form.kind === 'literal')) {
      this.operands(node, context);
      return undefined;
    }
    const site = this.add(whole, context, form, use, needs);
    this.sites.values.set(whole, site);
    this.operands(node, { owner: context.owner, parent: site });
    return site;
  }

  private formOf(node: AnyNode): Form {
    switch (node.type) {
      case 'Identifier': {
        const variable = this.variableOf(node);
        return variable === undefined ? { kind: 'literal' } : { kind: 'variable', variable };
      }
      case 'Literal':
        return { kind: 'literal' };
      case 'ThisExpression':
        return { kind: 'this' };
      case 'ObjectExpression':
        return { kind: 'object' };
      case 'ArrayExpression':
        return { kind: 'array' };
      case 'MemberExpression':
        return { kind: 'member', ...this.accessOf(node) };
      case 'CallExpression':
      case 'NewExpression':
        return {
          kind: node.type === 'NewExpression' ? 'new' : 'call',
          count: node.arguments.length,
          ...(node.type === 'CallExpression' && node.optional && { isOptionalCall: true }),
          ...optionalOf(node),
          ...this.accessOf(node.callee),
        };
      case 'UnaryExpression':
        return node.operator === 'delete'
          ? { kind: 'delete', ...optionalOf(node.argument), ...this.accessOf(node.argument) }
          : { kind: 'other' };
      case 'AssignmentExpression':
      case 'UpdateExpression': {
        const target = unparenthesised(node.type === 'UpdateExpression' ? node.argument : node.left);
        const isPostfix = node.type === 'UpdateExpression' && !node.prefix;
        const how = { reads: node.operator !== '=', step: isPostfix ? (node.operator === '++' ? 1 : -1) : 0 };
        if (target.type === 'MemberExpression') return { kind: 'assign-member', ...how, ...this.accessOf(target) };
        const hasMembers = nodesIn(target).some(({ type }) => type === 'MemberExpression');
        return { kind: 'assign-variables', ...how, hasMembers, bindings: this.bindingsIn(target) };
      }
      default:
        return { kind: 'other' };
    }
  }

  private accessOf(given: AnyNode): Access {
    const node = withoutChain(given);
    if (node.type !== 'MemberExpression') return { name: this.codeOf(node) };
    const name = node.computed ? undefined : keyName(node);
    return {
      ...(name !== undefined && { name }),
      ...(!this.hasSite(node) && { object: this.codeOf(node.object) }),
      ...(node.optional && { isOptionalLink: true }),
    };
  }

  /** Whether the object of this member expression is a site. */
  private hasSite({ object }: MemberExpression): boolean {
    if (object.type === 'Identifier') return this.variableOf(object) !== undefined;
    return object.type !== 'Super' && !mayShortCircuit(object);
  }

  /** A short form of the code, with the names that the student wrote. */
  private codeOf(given: AnyNode): string {
    const node = withoutChain(given);
    if (node.type === 'Identifier') return writtenName(this.source, node);
    if (node.type === 'ThisExpression') return 'this';
    if (node.type === 'Super') return 'super';
    if (node.type === 'CallExpression') return `${this.codeOf(node.callee)}${node.optional ? '?.' : ''}(…)`;
    if (node.type !== 'MemberExpression') return '(…)';
    const dot = node.optional ? '?.' : node.computed ? '' : '.';
    return `${this.codeOf(node.object)}${dot}${node.computed ? '[…]' : keyName(node)}`;
  }

  private operands(node: AnyNode, context: Context): void {
    switch (node.type) {
      case 'MemberExpression':
        return this.access(node, context);
      case 'CallExpression':
      case 'NewExpression':
        return this.call(node, context);
      case 'TaggedTemplateExpression':
        this.access(node.tag, context);
        return this.operands(node.quasi, context);
      case 'UpdateExpression':
        return this.access(node.argument, context);
      case 'AssignmentExpression': {
        this.access(node.left, context);
        this.expression(node.right, context, operand, needsOf(node.right, node));
        return;
      }
      case 'ObjectExpression':
        for (const part of node.properties)
          if (part.type === 'Property') this.property(part, context);
          else this.expression(part.argument, context, { kind: 'spread' });
        return;
      case 'ArrayExpression':
        for (const part of node.elements) if (part) this.listed(part, context, 'element');
        return;
      default:
        if (node.type === 'UnaryExpression' && node.operator === 'delete') return this.access(node.argument, context);
        for (const child of childrenOf(node)) this.expression(child, context, operand, needsOf(child, node));
    }
  }

  /** For a member expression, a callee or a target: the parts that are only values. */
  private access(given: AnyNode, context: Context): void {
    const node = withoutChain(given);
    if (node.type === 'Identifier' || node.type.endsWith('Pattern')) return;
    if (node.type !== 'MemberExpression') {
      if (mayShortCircuit(node)) this.operands(node, { ...context, isInLink: true });
      else this.expression(node, context, operand);
      return;
    }
    if (this.hasSite(node))
      this.expression(node.object, context, useIn(context, 'object'), node.optional ? undefined : 'value');
    else this.operands(node.object, { ...context, isInLink: true });
    if (node.computed) this.expression(node.property, context, useIn(context, 'key'), 'value');
  }

  private call(node: CallExpression | NewExpression, context: Context): void {
    this.access(node.callee, context);
    for (const argument of node.arguments) this.listed(argument, context, 'argument');
  }

  private listed(node: AnyNode, context: Context, kind: 'argument' | 'element'): void {
    if (node.type === 'SpreadElement') this.expression(node.argument, context, useIn(context, 'spread'), 'value');
    else this.expression(node, context, useIn(context, kind));
  }

  private property(node: Property, context: Context): void {
    const name = keyName(node);
    // `{ __proto__ }` and `{ __proto__: __proto__ }` mean different things.
    if (node.shorthand && name === '__proto__') return;
    if (name === undefined) this.expression(node.key, context, operand, 'value');
    this.expression(node.value, context, name === undefined ? operand : { kind: 'property', name });
  }

  /** Undefined for a global, and for a function, a class or an import, which never change. */
  private variableOf(id: Identifier): Variable | undefined {
    const declaration = this.names.meanings.get(id) ?? this.declarations.get(id);
    if (declaration === undefined || ['function', 'class', 'import'].includes(declaration.kind)) return undefined;
    const { variables } = this.sites;
    const variable = variables.get(declaration) ?? {
      name: writtenName(this.source, id),
      number: variables.size,
      owner: this.functions.get(declaration.scope.fn) ?? OUTSIDE,
    };
    variables.set(declaration, variable);
    return variable;
  }

  private bindingsIn(pattern: AnyNode | null | undefined, path: readonly string[] = []): Binding[] {
    switch (pattern?.type) {
      case 'Identifier': {
        const variable = this.variableOf(pattern);
        return variable === undefined ? [] : [{ ...variable, path }];
      }
      case 'ObjectPattern':
        return pattern.properties.flatMap((it) =>
          it.type === 'Property' ? this.bindingsIn(it.value, [...path, keyName(it) ?? '']) : this.bindingsIn(it, path),
        );
      case 'ArrayPattern':
        return pattern.elements.flatMap((it, place) => this.bindingsIn(it, [...path, String(place)]));
      case 'AssignmentPattern':
        return this.bindingsIn(pattern.left, path);
      case 'RestElement':
        return this.bindingsIn(pattern.argument, [...path, '']);
      default:
        return [];
    }
  }

  private add(node: AnyNode, { owner, parent, guard }: Context, form: Form, use: Use, needs?: Site['needs']): number {
    const { list } = this.sites;
    list.push({
      file: this.source.name,
      line: placeOf(this.source, startOf(node)).line,
      form,
      use,
      owner,
      ...(parent !== undefined && { parent }),
      ...(guard !== undefined && { guard }),
      ...(needs && { needs }),
    });
    return list.length - 1;
  }
}

const optionalOf = (node: AnyNode): Pick<Access, 'isOptional'> =>
  mayShortCircuit(withoutChain(node)) ? { isOptional: true } : {};

function withoutChain(given: AnyNode): AnyNode {
  const node = unparenthesised(given);
  return node.type === 'ChainExpression' ? node.expression : node;
}

/** See `Site.needs`. `part`: an operand of `node`. */
function needsOf(part: AnyNode, node: AnyNode): Site['needs'] {
  if (node.type === 'TemplateLiteral') return 'value';
  if (node.type === 'UnaryExpression') return node.operator === '-' ? 'primitive' : undefined;
  if (node.type !== 'BinaryExpression' && node.type !== 'AssignmentExpression') return undefined;
  if (/^([-+*/%]=?|[<>]=?)$/.test(node.operator)) return 'primitive';
  // A lookup may well find nothing, but a field that is stored or compared with a value should exist.
  if (part.type !== 'MemberExpression' || part.computed) return undefined;
  if (node.operator === '=') return node.left.type === 'MemberExpression' ? 'value' : undefined;
  const other = part === node.left ? node.right : node.left;
  return /^[=!]==?$/.test(node.operator) && !isNothing(other) ? 'value' : undefined;
}

/** esbuild writes `undefined` as `void 0`. */
const isNothing = (node: AnyNode): boolean =>
  (node.type === 'Literal' && node.value === null) || (node.type === 'UnaryExpression' && node.operator === 'void');
