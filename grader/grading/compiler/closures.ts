/**
 * Makes a program report what each of its functions captures, so that the model checker can tell two closures apart.
 * `guest/load-closures.ts` receives the reports. With `c` for `$lockstep_closures`, `() => n++` becomes
 *
 *   c.record(() => n++, "client.ts 3", c.isOn && [{ name: "n", get: () => n, set: (value) => { n = value; } }])
 *
 * The model checker refuses a function that was not reported, so leaving one out never merges different states.
 */
import type { AnyNode, CallExpression, ObjectExpression } from 'acorn';
import type MagicString from 'magic-string';
import type { FunctionNames } from './function-names.ts';
import { capturedBy, type Declaration, type Names, resolveNames } from './scope.ts';
import { type SourceFile, writtenName } from './source-file.ts';
import { callingAtOnce, childrenOf, keyName, nodesIn, unparenthesised } from './syntax.ts';

const recorder = '$lockstep_closures';

export class ClosureInstrumenter {
  private readonly source: SourceFile;
  private readonly text: MagicString;
  private readonly ownMembers: ReadonlySet<string>;
  private readonly names: Names;
  private readonly assigned: ReadonlySet<Declaration | undefined>;
  private readonly functionNames: FunctionNames;
  /** Functions that need no report, or that their parent has dealt with. */
  private readonly skipped = new Set<AnyNode | undefined>();
  private reports = 0;

  /**
   * `ownMembers`: the names of the program's own methods, which may keep an argument whatever they are called.
   * `printed`: see `Prints`. A variable that is only handed to the console, as it is, cannot affect a run.
   */
  constructor(
    source: SourceFile,
    text: MagicString,
    functionNames: FunctionNames,
    ownMembers: ReadonlySet<string>,
    printed: ReadonlySet<AnyNode>,
  ) {
    this.source = source;
    this.text = text;
    this.ownMembers = ownMembers;
    this.functionNames = functionNames;
    const names = resolveNames(source.ast);
    const { references, meanings } = names;
    this.names = { ...names, meanings: new Map([...meanings].filter(([id]) => !printed.has(id))) };
    this.assigned = new Set(references.filter(({ writes }) => writes).map(({ id }) => meanings.get(id)));
  }

  /** Call it for each node before its children, and before any other text is put inside the node. */
  visit(node: AnyNode): void {
    switch (node.type) {
      case 'ArrowFunctionExpression':
      case 'FunctionExpression':
        return this.function(node);
      case 'CallExpression':
        return this.call(node);
      case 'ObjectExpression':
        return this.accessors(node);
      case 'Property':
        return this.property(node);
      case 'MethodDefinition':
        this.skipped.add(node.value); // the methods of a class capture nothing: see `state-restrictions.ts`
        return;
      default:
    }
  }

  /** Reports the functions that a block declares. They are hoisted, so this comes before its first statement. */
  block(statements: readonly AnyNode[]): void {
    const start = statements[0]?.start ?? 0;
    for (const node of statements)
      if (node.type === 'FunctionDeclaration' && node.id)
        this.text.appendRight(start, `${recorder}.record(${node.id.name},${this.describe([node])});`);
  }

  private function(fn: AnyNode, isMethod = false): void {
    if (this.skipped.has(fn)) return;
    const [open, close] = this.functionNames.around(fn);
    const colon = isMethod ? ':' : '';
    const keyword = isMethod ? 'function' : '';
    this.text.appendRight(fn.start, `${colon}(${recorder}.record(${open}${keyword}`);
    this.text.prependLeft(fn.end, `${close},${this.describe([fn])}))`);
  }

  private call({ callee, arguments: [first] }: CallExpression): void {
    if (unparenthesised(callee).type === 'ArrowFunctionExpression') this.skipped.add(unparenthesised(callee));
    const method = callee.type === 'MemberExpression' ? (keyName(callee) ?? '') : '';
    const isBuiltIn = callingAtOnce.has(method) && !this.ownMembers.has(method);
    if (isBuiltIn && first?.type === 'ArrowFunctionExpression') this.skipped.add(first);
  }

  /** A method is not an expression, so `{ f() {} }` becomes `{ f: function () {} }`, where that means the same. */
  private property(property: AnyNode & { type: 'Property' }): void {
    const { value, method, kind } = property;
    if (value.type !== 'FunctionExpression' || (!method && kind === 'init')) return;
    const usesSuper = nodesIn(value).some(({ type }) => type === 'Super');
    if (method && !value.generator && !usesSuper && keyName(property) !== '__proto__') this.function(value, true);
    this.skipped.add(value);
  }

  private accessors(literal: ObjectExpression): void {
    const accessors = literal.properties.flatMap((it) =>
      it.type === 'Property' && it.kind !== 'init' ? it.value : [],
    );
    if (accessors.length === 0) return;
    this.text.appendRight(literal.start, `(${recorder}.recordAccessors(`);
    this.text.prependLeft(literal.end, `,${this.describe(accessors)}))`);
  }

  /** The arguments `code` and `variables` of a report. */
  private describe(functions: readonly AnyNode[]): string {
    const captured = new Set(functions.flatMap((fn) => capturedBy(fn, this.names)));
    const variables = [...captured].map((declaration) => {
      const { name } = declaration.id;
      const setter = this.assigned.has(declaration) ? `,set:($lockstep_v)=>{${name}=$lockstep_v}` : '';
      return `{name:"${writtenName(this.source, declaration.id)}",get:()=>${name}${setter}}`;
    });
    if (functions.some((fn) => this.usesOuterThis(fn))) variables.push('{name:"this",get:()=>this}');
    const code = JSON.stringify(`${this.source.name} ${this.reports++}`);
    return `${code},${recorder}.isOn&&[${variables.join(',')}]`;
  }

  private usesOuterThis(node: AnyNode): boolean {
    if (node.type === 'FunctionExpression' || node.type === 'FunctionDeclaration') return false;
    if (node.type === 'ThisExpression' || node.type === 'Super') return true;
    return childrenOf(node).some((child) => this.usesOuterThis(child));
  }
}
