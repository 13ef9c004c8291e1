/** What the checks need to know about types. When in doubt, as with `any`, the answer is one that warns of nothing. */
import * as ts from 'typescript/ast';
import { type Checker, SignatureKind, type Type, TypeFlags, type Symbol as TypeSymbol } from 'typescript/sync';

/** `object`: any other object, including an instance of a class. `other`: also a union of different kinds. */
export type Kind = 'array' | 'Set' | 'Map' | 'object' | 'function' | 'string' | 'number' | 'other';

export const isCollection = (kind: Kind) => kind === 'array' || kind === 'Set' || kind === 'Map';
export const isObject = (kind: Kind): boolean => kind === 'object' || isCollection(kind);

/** Returns the warning for this node, if there is one: what the code does, and what to write instead. */
export type Check = (node: ts.Node, types: Types) => string | undefined;

/** The questions that TypeScript 7 and TypeScript 6, which a browser runs, have different methods for. */
export interface Dialect {
  /** Of a union or an intersection. */
  partsOf(type: Type): readonly Type[];
  declarationOf(symbol: TypeSymbol): ts.Node | undefined;
  isDeclaredIn(symbol: TypeSymbol, source: ts.SourceFile): boolean;
  typeArgumentsOf(type: Type, checker: Checker): readonly Type[];
}

/** TypeScript's API has had internal errors on rare types. Such an error must cost only this one answer. */
export function unlessPanics<T>(ask: () => T): T | undefined {
  try {
    return ask();
  } catch (error) {
    if (error instanceof Error && error.message.startsWith('panic:')) return undefined;
    throw error;
  }
}

function cached<Key, Value>(cache: Map<Key, Value>, key: Key, compute: () => Value): Value {
  if (!cache.has(key)) cache.set(key, compute());
  return cache.get(key) as Value; // just found or computed
}

/** A generic type can contain endlessly many others. */
const TYPES_MAX = 200;

const isNullish = ({ flags }: Type): boolean => (flags & (TypeFlags.Null | TypeFlags.Undefined)) !== 0;

/** Each question is a round trip to the compiler's process, so the answers are cached. */
export class Types {
  private readonly checker: Checker;
  readonly sources: readonly ts.SourceFile[];
  private readonly dialect: Dialect;
  private readonly types = new Map<ts.Node, Type | undefined>();
  private readonly members = new Map<Type, readonly Type[]>();
  private readonly kinds = new Map<Type, Kind>();

  /** `sources`: the student's files. */
  constructor(checker: Checker, sources: readonly ts.SourceFile[], dialect: Dialect) {
    this.dialect = dialect;
    this.sources = sources;
    this.checker = checker;
  }

  /** The kind of the expression's value, when that is neither null nor undefined. */
  kindOf(node: ts.Node): Kind {
    return this.kindOfType(this.typeOf(node));
  }

  /** The kind of the elements of an array or a Set, or of the keys of a Map. */
  elementKindOf(node: ts.Node): Kind {
    const type = this.definedTypeOf(node);
    return this.kindOfType(type && this.dialect.typeArgumentsOf(type, this.checker)[0]);
  }

  mayBeNullish(node: ts.Node): boolean {
    return this.membersOf(this.typeOf(node)).some(isNullish);
  }

  /** Whether the value is a function that declares any. */
  hasParameters(node: ts.Node): boolean {
    const type = this.definedTypeOf(node);
    const signatures = type === undefined ? [] : this.checker.getSignaturesOfType(type, SignatureKind.Call);
    return signatures.some(({ parameters }) => parameters.length > 0);
  }

  haveSameType(a: ts.Node, b: ts.Node): boolean {
    return this.definedTypeOf(a) === this.definedTypeOf(b);
  }

  /** Whether the value's type is the student's own. The type of a message, which is always a copy, is not. */
  hasOwnType(node: ts.Node): boolean {
    const symbol = this.definedTypeOf(node)?.getSymbol();
    return symbol !== undefined && this.sources.some((source) => this.dialect.isDeclaredIn(symbol, source));
  }

  /** The names of the value's fields and methods, without those that every object has. */
  propertiesOf(node: ts.Node): string[] {
    const type = this.definedTypeOf(node);
    return type === undefined ? [] : this.checker.getPropertiesOfType(type).map(({ name }) => name);
  }

  /** The fields of each type of object that the value may be or contain. `required`: those that are never undefined. */
  shapesIn(node: ts.Node): { keys: string[]; required: string[] }[] {
    const { checker } = this;
    const shapes = [];
    const found = new Set(this.membersOf(this.typeOf(node)));
    const mayBeUndefined = (type: Type | undefined) =>
      this.membersOf(type).some((it) => it.flags & TypeFlags.Undefined);
    // The loop also visits the types that it adds.
    for (const type of found) {
      if (found.size > TYPES_MAX) break;
      const kind = this.kindOfType(type);
      let parts: readonly (Type | undefined)[] = kind === 'array' ? this.dialect.typeArgumentsOf(type, checker) : [];
      if (kind === 'object') {
        const fields = checker.getPropertiesOfType(type);
        const keys = fields.map(({ name }) => name);
        parts = fields.map((field) => checker.getTypeOfSymbol(field));
        shapes.push({ keys, required: keys.filter((_, i) => !mayBeUndefined(parts[i])) });
      }
      for (const part of parts) for (const member of this.membersOf(part)) found.add(member);
    }
    return shapes;
  }

  /** Where a variable, field or method is declared. */
  declarationOf(node: ts.Node): ts.Node | undefined {
    if (!ts.isIdentifier(node) && !ts.isPropertyAccessExpression(node)) return undefined;
    const symbol = this.checker.getSymbolAtLocation(node);
    return symbol && this.dialect.declarationOf(symbol);
  }

  /** The expression that a variable or field starts with. Any other expression stands for itself. */
  initialValueOf(node: ts.Node): ts.Node {
    const declaration = this.declarationOf(node);
    if (declaration === undefined) return node;
    const hasValue = ts.isVariableDeclaration(declaration) || ts.isPropertyDeclaration(declaration);
    return (hasValue ? declaration.initializer : undefined) ?? node;
  }

  private typeOf(node: ts.Node): Type | undefined {
    return cached(this.types, node, () => this.checker.getTypeAtLocation(node));
  }

  private membersOf(type: Type | undefined): readonly Type[] {
    if (type === undefined) return [];
    return type.flags & TypeFlags.Union ? cached(this.members, type, () => this.dialect.partsOf(type)) : [type];
  }

  private definedTypeOf(node: ts.Node): Type | undefined {
    return this.membersOf(this.typeOf(node)).find((it) => !isNullish(it));
  }

  private kindOfType(type: Type | undefined): Kind {
    const [first = 'other', ...others] = this.membersOf(type)
      .filter((it) => !isNullish(it))
      .map((it) => cached(this.kinds, it, () => this.kindOfMember(it)));
    return others.every((kind) => kind === first) ? first : 'other';
  }

  private kindOfMember(type: Type): Kind {
    if (type.flags & TypeFlags.StringLike) return 'string';
    if (type.flags & TypeFlags.NumberLike) return 'number';
    if (type.flags & TypeFlags.Intersection)
      return this.dialect.partsOf(type).every((it) => this.kindOfMember(it) === 'object') ? 'object' : 'other';
    if (!(type.flags & TypeFlags.Object)) return 'other';
    if (this.checker.isArrayLikeType(type)) return 'array';
    const name = type.getSymbol()?.name;
    if (name === 'Set' || name === 'ReadonlySet') return 'Set';
    if (name === 'Map' || name === 'ReadonlyMap') return 'Map';
    if (this.checker.getSignaturesOfType(type, SignatureKind.Call).length > 0) return 'function';
    // Types such as `{}` and `String` also describe strings.
    return this.checker.isTypeAssignableTo(this.checker.getStringType(), type) ? 'other' : 'object';
  }
}
