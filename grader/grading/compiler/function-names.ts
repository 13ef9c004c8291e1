/**
 * Gives functions and classes the `name` that they have in the student's source. esbuild renames variables, and an
 * anonymous function that we wrap in a call no longer gets the name of its variable. (esbuild's `keepNames` would
 * redefine a property of every closure that is created, and cannot see through our calls.)
 */
import type { AnyNode } from 'acorn';
import type MagicString from 'magic-string';
import { type SourceFile, writtenName } from './source-file.ts';
import { isFunction, keyName, unparenthesised } from './syntax.ts';

/** Holds a computed key until the function that is named after it has been created. */
const computedKey = '$lockstep_k';

export class FunctionNames {
  private readonly source: SourceFile;
  private readonly text: MagicString;
  /** Value → an expression for the name that it gets if it is anonymous: ECMA-262's NamedEvaluation. */
  private readonly inferred = new Map<AnyNode, string>();

  constructor(source: SourceFile, text: MagicString) {
    this.source = source;
    this.text = text;
  }

  /** Call it for each node before its children. */
  visit(node: AnyNode): void {
    switch (node.type) {
      case 'VariableDeclarator':
        return this.inferFromVariable(node.id, node.init);
      case 'AssignmentPattern':
      case 'AssignmentExpression':
        return this.inferFromVariable(node.left, node.right);
      case 'ExportDefaultDeclaration':
        return this.infer(node.declaration, 'default');
      case 'Property':
      case 'PropertyDefinition':
        return this.member(node);
      case 'ClassDeclaration':
      case 'ClassExpression': {
        const name = node.id ? JSON.stringify(writtenName(this.source, node.id)) : (this.inferred.get(node) ?? '""');
        const file = JSON.stringify(this.source.name);
        // A class that is named after a computed key stays where it is, and so keeps that name.
        if (name !== computedKey)
          this.text.appendLeft(node.body.start + 1, `static{$lockstep_named(this,${name},${file})}`);
        return;
      }
      default:
    }
  }

  /** The text to put before and after a function expression, so that it keeps its name anywhere. */
  around(fn: AnyNode): readonly [before: string, after: string] {
    if (fn.type === 'FunctionExpression' && fn.id)
      return ['$lockstep_named(', `,${JSON.stringify(writtenName(this.source, fn.id))})`];
    const name = this.inferred.get(fn);
    if (name === undefined) return ['', ''];
    const key = name === computedKey || name === '"__proto__"' ? `[${name}]` : name;
    return [`{${key}:`, `}[${name}]`];
  }

  /** Names the functions that a block or a file declares. They are hoisted, so this comes first. */
  block(statements: readonly AnyNode[]): void {
    for (const statement of statements) {
      const fn = 'declaration' in statement ? statement.declaration : statement;
      if (fn?.type !== 'FunctionDeclaration') continue;
      const variable = fn.id?.name ?? '$lockstep_default';
      if (!fn.id) this.text.appendLeft(this.source.js.indexOf('(', fn.start), ` ${variable}`);
      const name = JSON.stringify(fn.id ? writtenName(this.source, fn.id) : 'default');
      this.text.appendRight(statements[0]?.start ?? 0, `$lockstep_named(${variable},${name});`);
    }
  }

  private member(node: AnyNode & { type: 'Property' | 'PropertyDefinition' }): void {
    const { key, value } = node;
    if (!value) return;
    const name = keyName(node);
    if (name !== undefined) return this.infer(value, name);
    if (node.type !== 'Property') return; // the key of a field is computed long before its value
    this.inferred.set(unparenthesised(value), computedKey);
    if (!isFunction(unparenthesised(value))) return;
    this.text.appendRight(key.start, `${computedKey}=$lockstep_toKey(`);
    this.text.prependLeft(key.end, ')');
  }

  private inferFromVariable(target: AnyNode, value: AnyNode | null | undefined): void {
    if (value && target.type === 'Identifier') this.infer(value, writtenName(this.source, target));
  }

  private infer(value: AnyNode, name: string): void {
    this.inferred.set(unparenthesised(value), JSON.stringify(name));
  }
}
