/**
 * What the compiler tells a tracer about a program's source. A site is an expression that reports when it begins and
 * what it evaluates to, or a function that reports when it is entered. Sites are numbered by their place in one list.
 */
import type { SourceLine } from '../trace/provenance.ts';

/** `Site.owner` for code outside any function, such as the initial value of a field. */
export const OUTSIDE = -1;

/** A variable that a declaration, a parameter or an assignment gives a value. */
export interface Binding extends Variable {
  /** For a pattern: the keys that lead to the variable's part of the value. */
  readonly path: readonly string[];
}

export interface Variable {
  readonly name: string;
  /** Distinct for each declaration in the program. */
  readonly number: number;
  /** The site of the function that declares it. */
  readonly owner: number;
}

/**
 * What some code may do, judged by names alone: `send`, `output`, `set-timer`, `cancel-timer`, `store`, `type:vote`
 * (it builds a value of that type) or `call:finish`. It may also change something, or a part of it: `write:locks` (a
 * variable), `write:this.locks` (a field of `this`) or `write:.locks` (a field of any other object).
 */
export type Action = string;

/** A member expression, or the callee of a call. Its object and its computed key are operands, if they are sites. */
export interface Access {
  /** Absent if the key is computed. */
  readonly name?: string;
  /** How the object is written, if it is not a site: `Math`. */
  readonly object?: string;
  /** Set if it is written with `?.`. */
  readonly isOptionalLink?: boolean;
  /** For a call or a `delete`: a `?.` may skip it. */
  readonly isOptional?: boolean;
}

interface Assignment {
  /** The new value depends on the old one, as with `+=`. */
  readonly reads: boolean;
  /** What must be added to the value of the expression to get the new value: 1 for `x++`, −1 for `x--`, or else 0. */
  readonly step: number;
}

/** What the expression is. */
export type Form =
  | {
      readonly kind: 'function';
      readonly name: string;
      readonly parameters: readonly (readonly Binding[])[];
      readonly actions: readonly Action[];
    }
  | { readonly kind: 'variable'; readonly variable: Variable }
  | ({ readonly kind: 'member' | 'delete' } & Access)
  /**
   * `count`: how many arguments it has in the source. A function or a spread among them is not an `argument`.
   * `isOptionalCall`: it is written with `?.(`.
   */
  | ({ readonly kind: 'call' | 'new'; readonly count: number; readonly isOptionalCall?: boolean } & Access)
  | ({ readonly kind: 'assign-member' } & Assignment & Access)
  /** `hasMembers`: its pattern also assigns to members, which are not followed. */
  | ({
      readonly kind: 'assign-variables';
      readonly bindings: readonly Binding[];
      readonly hasMembers: boolean;
    } & Assignment)
  | { readonly kind: 'this' | 'literal' | 'object' | 'array' | 'other' };

/** What the code around the expression does with its value. */
export type Use =
  | {
      readonly kind:
        | 'object'
        | 'key'
        | 'argument'
        | 'operand'
        | 'element'
        | 'spread'
        | 'statement'
        | 'switch'
        | 'throw';
    }
  /** `field`: the initial value of a field of a class. */
  | { readonly kind: 'property' | 'field'; readonly name: string }
  | { readonly kind: 'declaration'; readonly bindings: readonly Binding[] }
  /** `skips`: what the rest of the function may have done. `isBare`: the statement has no value. */
  | { readonly kind: 'return'; readonly skips: readonly Action[]; readonly isBare: boolean }
  /** What is skipped if the condition is true, and if it is false. */
  | {
      readonly kind: 'condition';
      readonly isLoop: boolean;
      /** Set for `do … while`. */
      readonly isAfterBody?: boolean;
      readonly ifTrue: readonly Action[];
      readonly ifFalse: readonly Action[];
    }
  /** The collection of a `for … of` or a `for … in`. `skips`: if it is empty. */
  | {
      readonly kind: 'loop';
      readonly isIn: boolean;
      readonly bindings: readonly Binding[];
      readonly skips: readonly Action[];
    };

export interface Site extends SourceLine {
  readonly form: Form;
  readonly use: Use;
  /** The site of the innermost function around it. */
  readonly owner: number;
  /** The site of the expression around it. Absent if it is the whole expression of a statement. */
  readonly parent?: number;
  /** For a site without a parent: the last condition in its function that decides whether it runs. */
  readonly guard?: number;
  /** `value`: `undefined` makes no sense here. `primitive`: nor does an object, as in a sum. */
  readonly needs?: 'value' | 'primitive';
}

/** The built-in methods that change only the collection that they are called on. */
export const mutators: ReadonlySet<string> = new Set(
  'add clear copyWithin delete fill pop push reverse set shift sort splice unshift'.split(' '),
);
