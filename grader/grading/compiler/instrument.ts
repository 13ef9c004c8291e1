/**
 * Adds counters to the program itself, so that a limit means the same on every machine:
 *
 *   $lockstep_s  steps left: each call and each loop iteration takes one, built-ins more (`native-work.ts`)
 *   $lockstep_d  depth of calls; a function saves its own depth in `$lockstep_l`
 *   $lockstep_p  where the program is: an index into `positions`; a function saves its caller's position in
 *                `$lockstep_q`
 *
 * A function restores depth and position where it returns, not in a `finally`: after an exception both still show where
 * it was thrown, and the function that catches it restores its own depth. (Measured: cheaper than try/finally in each
 * body.)
 */
import type { AnyNode, BlockStatement, CatchClause, ReturnStatement, TryStatement, YieldExpression } from 'acorn';
import MagicString from 'magic-string';
import { ClosureInstrumenter } from './closures.ts';
import { FunctionNames } from './function-names.ts';
import { depthMax } from './globals.ts';
import { measureOf, visitSized } from './native-work.ts';
import { rewritePow } from './power-operator.ts';
import type { Prints } from './prints.ts';
import { revealPrivateFields } from './private-members.ts';
import { reach, siteHooks } from './probes.ts';
import { listIterator, replaceMethod } from './replaced-methods.ts';
import { boundNames, resolveNames } from './scope.ts';
import { isInert, mayRun, mayThrow, movesPosition, throwsFirst } from './side-effects.ts';
import type { Sites } from './sites.ts';
import { placeOf, type SourceFile } from './source-file.ts';
import { childrenOf, type FunctionNode, isFunction, isLoop, unparenthesised } from './syntax.ts';

const steps = '$lockstep_s';
const depth = '$lockstep_d';
const position = '$lockstep_p';
const ownDepth = '$lockstep_l';
const callerPosition = '$lockstep_q';
const result = '$lockstep_r';
const temporary = '$lockstep_t';
const over = '$lockstep_over';
const leave = `${depth}=${ownDepth}-1;${position}=${callerPosition};`;
const leaveUnmoved = `${depth}=${ownDepth}-1;`;

/** Numbers the positions in a program: one for each line of the student's source that can be reported. */
export interface Positions {
  numberOf(line: number): number;
}

interface Options {
  /** The names of the members that any file of the program declares. */
  readonly ownMembers: ReadonlySet<string>;
  readonly prints: Prints;
  /** The statements and expressions that report when they are reached, each with its number (`probes.ts`). */
  readonly probes: ReadonlyMap<AnyNode, number>;
  readonly sites: Pick<Sites, 'values' | 'bodies'>;
  /**
   * Lets a debugger pause at the start of any function (`BootedProgram.pauses`). Positions and calls are not tracked,
   * because each of those statements would be one more step for the user.
   */
  readonly isForDebugger: boolean;
}

export function instrument(source: SourceFile, positions: Positions, options: Options): MagicString {
  const text = new MagicString(source.js, { filename: source.name });
  new Instrumenter(source, text, positions, options).module();
  return text;
}

class Instrumenter {
  private readonly source: SourceFile;
  private readonly text: MagicString;
  private readonly positions: Positions;
  private readonly names: FunctionNames;
  private readonly closures: ClosureInstrumenter;
  private readonly options: Options;

  constructor(source: SourceFile, text: MagicString, positions: Positions, options: Options) {
    this.options = options;
    this.source = source;
    this.text = text;
    this.positions = positions;
    this.names = new FunctionNames(source, text);
    this.closures = new ClosureInstrumenter(source, text, this.names, options.ownMembers, options.prints.printed);
  }

  module(): void {
    const constants: string[] = [];
    this.names.block(this.source.ast.body);
    for (const statement of this.source.ast.body) {
      // Here, even reading a name throws if its declaration has not run yet.
      if (namesToHarden(statement).length > 0 && !throwsFirst(statement))
        this.text.appendRight(statement.start, this.moveTo(statement));
      const value = statement.type === 'ExportDefaultDeclaration' ? statement.declaration : undefined;
      if (value && value.type !== 'ClassDeclaration' && value.type !== 'FunctionDeclaration')
        this.wrap(value, '$lockstep_harden(', ')');
      this.statement(statement, undefined, false);
      const names = namesToHarden(statement);
      if (names.length > 0)
        constants.push(`${position}=${this.positionOf(statement)};$lockstep_harden(${names.join(',')});`);
    }
    // at the end: a table may be filled by the statements that follow it
    this.text.append(constants.join('\n'));
    const hardened = new Set(this.source.ast.body.flatMap(namesToHarden));
    // See `withDeadZones`. The first declaration may be in a block, so this takes two.
    for (const { kind, id, scope } of resolveNames(this.source.ast).declarations)
      if (kind === 'var' && scope.parent === undefined) {
        this.text.append(`var ${id.name},${id.name};`);
        if (!hardened.has(id.name)) this.text.append(`$lockstep_harden(${id.name});`);
      }
    this.text.append('export{};'); // esbuild takes a file without imports and exports for CommonJS
  }

  private positionOf(node: AnyNode): number {
    return this.positions.numberOf(placeOf(this.source, node.start).line);
  }

  /** The statement that records where the program is. */
  private moveTo(node: AnyNode): string {
    const at = this.positionOf(node); // positions have the same numbers in every build
    return this.options.isForDebugger ? '' : `${position}=${at};`;
  }

  /** Puts text around `node`. Outer nodes are wrapped first, so their text ends up outside. */
  private wrap(node: AnyNode, before: string, after: string): void {
    this.text.appendRight(node.start, before);
    this.text.prependLeft(node.end, after);
  }

  private visit(node: AnyNode, fn: FunctionNode | undefined): void {
    const probe = this.options.probes.get(node);
    if (probe !== undefined && !isStatement(node)) this.wrap(node, `(${reach}(${probe}),`, ')');
    this.reportSite(node);
    if (this.options.prints.regions.has(node)) this.wrap(node, `$lockstep_print(${this.positionOf(node)},()=>(`, '))');
    this.names.visit(node);
    this.closures.visit(node);
    if (isFunction(node)) return this.function(node);
    switch (node.type) {
      case 'BlockStatement':
      case 'StaticBlock':
        return this.statements(node.body, fn);
      case 'SwitchCase':
        if (node.test) this.visit(node.test, fn);
        return this.statements(node.consequent, fn);
      case 'PropertyDefinition':
        if (node.computed) this.visit(node.key, fn);
        if (node.value) this.initialiser(node.value, fn);
        return;
      case 'YieldExpression':
        return this.yield(node, fn);
      default:
        rewritePow(node, this.text);
        revealPrivateFields(node, this.text);
        // From the outside in: the call is charged, its receiver is replaced, and the real receiver is charged.
        this.chargeSizes(node, (part) => part === node);
        replaceMethod(node, this.text);
        // Otherwise `new` would apply to a call that we add, as in `new [...classes][0]()`.
        if (node.type === 'NewExpression' && node.callee.type !== 'Identifier') this.wrap(node.callee, '(', ')');
        if (this.options.prints.printed.has(node)) listIterator(node, this.text);
        this.chargeSizes(node, (part) => part !== node);
        for (const child of childrenOf(node)) this.visit(child, fn);
    }
  }

  private reportSite(node: AnyNode): void {
    const { values, bodies } = this.options.sites;
    if (node.type === 'Property' && node.shorthand && values.has(node.value))
      this.text.appendRight(node.start, `${this.source.js.slice(node.start, node.end)}:`);
    if (isStatement(node)) return;
    if (bodies.has(node)) this.wrap(node, `(${siteHooks.enter}(${bodies.get(node)}),`, ')');
    if (values.has(node)) this.wrap(node, beginSite(values.get(node)), '))');
  }

  private chargeSizes(node: AnyNode, isWanted: (part: AnyNode) => boolean): void {
    visitSized(node, (part, steps) => {
      const charge = measureOf(part, node);
      if (isWanted(part)) this.wrap(part, `${charge}(`, `,${steps})`);
    });
  }

  private statements(list: readonly AnyNode[], fn: FunctionNode | undefined): void {
    this.names.block(list);
    this.closures.block(list);
    for (const each of list) this.statement(each, fn, false);
  }

  /** `alone`: the statement takes the place of a block, as in `if (x) return;`, and may need braces. */
  private statement(node: AnyNode, fn: FunctionNode | undefined, alone: boolean): void {
    if (node.type === 'BlockStatement') return this.statements(node.body, fn);
    const probe = this.options.probes.get(node);
    if (probe !== undefined) this.wrap(node, `${alone ? '{' : ''}${reach}(${probe});`, alone ? '}' : '');
    const bareReturn = this.options.sites.values.get(node);
    if (bareReturn !== undefined) this.wrap(node, `{${beginSite(bareReturn)}void 0));`, '}');
    if (node.type === 'ReturnStatement' && fn !== undefined) return this.return(node, fn);
    const place = throwsFirst(node) ? this.moveTo(locatedPartOf(node)) : '';
    if (alone) this.wrap(node, `{${place}`, '}');
    else if (place !== '') this.text.appendRight(node.start, place);
    if (node.type === 'ThrowStatement') this.wrap(node.argument, '$lockstep_thrown((', '))');
    this.inside(node, fn);
  }

  private inside(node: AnyNode, fn: FunctionNode | undefined): void {
    if (this.options.prints.regions.has(node))
      this.wrap(node, `{$lockstep_print(${this.positionOf(locatedPartOf(node))},()=>{`, '})}');
    switch (node.type) {
      case 'IfStatement':
        this.visit(node.test, fn);
        this.statement(node.consequent, fn, true);
        if (node.alternate) this.statement(node.alternate, fn, true);
        return;
      case 'LabeledStatement':
        // `continue` needs its label directly in front of the loop.
        return isLoop(node.body) || node.body.type === 'LabeledStatement'
          ? this.inside(node.body, fn)
          : this.statement(node.body, fn, true);
      case 'ForStatement':
        if (node.init) this.visit(node.init, fn);
        for (const each of [node.test, node.update]) if (each) this.everyIteration(each, fn);
        return this.loopBody(node.body, fn);
      case 'WhileStatement':
      case 'DoWhileStatement':
        this.everyIteration(node.test, fn);
        return this.loopBody(node.body, fn);
      case 'ForOfStatement':
      case 'ForInStatement':
        this.visit(node.left, fn);
        this.visit(node.right, fn);
        return this.loopBody(node.body, fn);
      case 'TryStatement':
        return this.try(node, fn);
      default:
        this.visit(node, fn);
    }
  }

  /** A test or update runs again after the body, which has moved the position. */
  private everyIteration(node: AnyNode, fn: FunctionNode | undefined): void {
    if (mayThrow(node)) this.wrap(node, `(${position}=${this.positionOf(node)},`, ')');
    this.visit(node, fn);
  }

  private loopBody(body: AnyNode, fn: FunctionNode | undefined): void {
    const count = `if(--${steps}<0)${over}(${this.positionOf(body)});`;
    if (body.type === 'BlockStatement') {
      this.text.appendLeft(body.start + 1, count);
      return this.statements(body.body, fn);
    }
    this.wrap(body, `{${count}`, '}');
    this.statement(body, fn, true);
  }

  private function(fn: FunctionNode): void {
    for (const parameter of fn.params) this.parameter(parameter);
    const prologue = this.prologue(fn);
    const site = this.options.sites.bodies.get(fn.body);
    const entry = site === undefined ? '' : `${siteHooks.enter}(${site});`;
    if (fn.body.type === 'BlockStatement') this.text.appendLeft(fn.body.start + 1, entry + prologue);
    if (isInert(fn)) return this.visit(fn.body, undefined);
    const enter = this.enter(fn);
    if (fn.body.type !== 'BlockStatement') return this.expressionBody(fn.body, prologue + enter, fn);
    const last = fn.body.body.at(-1);
    this.text.appendLeft(fn.body.start + 1, enter);
    this.statements(fn.body.body, fn);
    if (last?.type !== 'ReturnStatement' && last?.type !== 'ThrowStatement')
      this.text.prependLeft(fn.body.end - 1, this.leave(fn));
  }

  /** At most one statement, because a debugger stops at each. */
  private prologue(fn: FunctionNode): string {
    const calls = this.options.prints.changing.has(fn) ? ['$lockstep_endPrint()'] : [];
    if (!this.options.isForDebugger) return calls.map((call) => `${call};`).join('');
    return `if(${[...calls, '$lockstep_boot.pauses'].join()}){$lockstep_boot.pauses=false;debugger}`;
  }

  private enter(fn: FunctionNode | AnyNode): string {
    const at = this.positionOf(fn);
    if (isFunction(fn) && !this.isCounted(fn)) return '';
    const moves = !isFunction(fn) || movesPosition(fn.body);
    const keep =
      isFunction(fn) && fn.generator
        ? `let ${ownDepth}=++${depth},${callerPosition}=${position},${temporary};`
        : `const ${ownDepth}=++${depth}${moves ? `,${callerPosition}=${position}` : ''};`;
    return `${keep}if(--${steps}<0||${ownDepth}>${depthMax})${over}(${at});`;
  }

  private leave(fn: FunctionNode): string {
    if (!this.isCounted(fn)) return '';
    return fn.generator || movesPosition(fn.body) ? leave : leaveUnmoved;
  }

  private isCounted(fn: FunctionNode): boolean {
    return fn.generator || !this.options.isForDebugger;
  }

  private expressionBody(body: AnyNode, enter: string, fn: FunctionNode): void {
    const place = mayThrow(body) ? this.moveTo(body) : '';
    this.wrap(body, `{${enter}${place}const ${result}=(`, `);${this.leave(fn)}return ${result}}`);
    this.visit(body, fn);
  }

  /** A default or computed key runs before the body, where nothing is counted yet: count it as a call of its own. */
  private parameter(node: AnyNode): void {
    if (node.type === 'Property' && node.computed) this.initialiser(node.key, undefined);
    if (node.type === 'Property') return this.parameter(node.value);
    if (node.type !== 'AssignmentPattern') {
      for (const child of childrenOf(node)) this.parameter(child);
      return;
    }
    this.names.visit(node);
    this.parameter(node.left);
    this.initialiser(node.right, undefined);
  }

  /** The value of a field or a default becomes an arrow function, which leaves `this` and `arguments` as they are. */
  private initialiser(value: AnyNode, fn: FunctionNode | undefined): void {
    if (mayRun(value) && unparenthesised(value).type !== 'ClassExpression') {
      const place = mayThrow(value) ? this.moveTo(value) : '';
      this.wrap(value, `(()=>{${this.enter(value)}${place}const ${result}=(`, `);${leave}return ${result}})()`);
    }
    this.visit(value, fn);
  }

  private return(node: ReturnStatement, fn: FunctionNode): void {
    const { argument } = node;
    if (!argument || !mayRun(argument)) {
      this.wrap(node, `{${this.leave(fn)}`, '}');
      if (argument) this.visit(argument, fn);
      return;
    }
    const place = mayThrow(argument) ? this.moveTo(node) : '';
    this.text.update(node.start, argument.start, `{${place}const ${result}=(`);
    this.text.prependLeft(argument.end, `);${this.leave(fn)}return ${result};}`);
    // Its semicolon would be a statement of its own, and an `else` may follow.
    if (argument.end < node.end) this.text.update(argument.end, node.end, ' ');
    this.visit(argument, fn);
  }

  private try(node: TryStatement, fn: FunctionNode | undefined): void {
    // a generator that was resumed by `throw()` or `return()` has not counted itself yet
    const restoreDepth = fn?.generator
      ? `if(${ownDepth}===0){${ownDepth}=++${depth};${callerPosition}=${position}}else ${depth}=${ownDepth};`
      : `${depth}=${ownDepth};`;
    this.statements(node.block.body, fn);
    if (node.handler) this.catch(node.handler, restoreDepth, fn);
    if (node.finalizer) this.finalizer(node.finalizer, restoreDepth, fn);
  }

  /** The engine's messages differ between versions of Node: `caught` replaces them before the program reads them. */
  private catch({ param, body }: CatchClause, restoreDepth: string, fn: FunctionNode | undefined): void {
    if (param === null || param === undefined) this.text.appendLeft(body.start, '($lockstep_e)');
    if (param?.type === 'Identifier')
      this.text.appendLeft(body.start + 1, `${restoreDepth}$lockstep_caught(${param.name});`);
    else this.text.appendLeft(body.start + 1, `${restoreDepth}$lockstep_caught($lockstep_e);`);
    if (param && param.type !== 'Identifier') {
      // destructure only after `caught` has replaced the message
      this.text.appendRight(param.start, 'let ');
      this.text.prependLeft(param.end, '=$lockstep_e;');
      this.visit(param, fn);
      this.text.appendLeft(param.start, '$lockstep_e');
      this.text.move(param.start, param.end, body.start + 1);
    }
    this.statements(body.body, fn);
  }

  /** An exception may be propagating: after the block, the place where it was thrown must still be known. */
  private finalizer(block: BlockStatement, restoreDepth: string, fn: FunctionNode | undefined): void {
    this.text.appendLeft(block.start + 1, `const $lockstep_a=${depth},$lockstep_b=${position};${restoreDepth}`);
    this.statements(block.body, fn);
    this.text.prependLeft(
      block.end - 1,
      `${position}=$lockstep_b;${depth}=$lockstep_a<${ownDepth}?$lockstep_a:${ownDepth};`,
    );
  }

  /** A generator is on the stack only while it runs: it leaves at each `yield` and enters again after it. */
  private yield(node: YieldExpression, fn: FunctionNode | undefined): void {
    const pause = `${depth}=${ownDepth}-1,${position}=${callerPosition},${ownDepth}=0`;
    const resume =
      `${ownDepth}=++${depth},${callerPosition}=${position},${position}=${this.positionOf(node)},` +
      `--${steps}<0||${ownDepth}>${depthMax}?${over}(${this.positionOf(node)}):0`;
    if (!node.argument) return this.wrap(node, `(${pause},${temporary}=`, `,${resume},${temporary})`);
    const open = node.delegate ? 'yield* $lockstep_each((' : 'yield (';
    const close = node.delegate ? `),${this.positionOf(node)})` : ')';
    this.text.update(node.start, node.argument.start, `(${temporary}=(${open}${temporary}=(`);
    this.text.prependLeft(node.argument.end, `),${pause},${temporary}${close}),${resume},${temporary})`);
    this.visit(node.argument, fn);
  }
}

const beginSite = (site: number | undefined): string => `${siteHooks.finish}(${siteHooks.begin}(${site}),(`;

const isStatement = ({ type }: AnyNode): boolean => type.endsWith('Statement') || type.endsWith('Declaration');

/** esbuild gives the `if` of an `else if` no source position of its own. */
const locatedPartOf = (statement: AnyNode): AnyNode => (statement.type === 'IfStatement' ? statement.test : statement);

/** Names of the constants, classes and functions to freeze. A literal needs no freezing. */
function namesToHarden(statement: AnyNode): string[] {
  const node =
    statement.type === 'ExportNamedDeclaration' || statement.type === 'ExportDefaultDeclaration'
      ? statement.declaration
      : statement;
  if (node?.type === 'VariableDeclaration') {
    const holding = node.declarations.filter(
      ({ init }) => node.kind !== 'const' || (init && unparenthesised(init).type !== 'Literal'),
    );
    return holding.flatMap((each) => boundNames(each.id).map((id) => id.name));
  }
  if ((node?.type === 'ClassDeclaration' || node?.type === 'FunctionDeclaration') && node.id) return [node.id.name];
  return [];
}
