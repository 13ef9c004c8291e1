/** Records what a program's functions capture, for the model checker. `compiler/closures.ts` generates the calls. */
import type { CapturedVariable, Closure, Closures } from '../../../engine/simulator/closures.ts';

/** False while nothing is recorded, which saves the program from listing them. */
type Variables = readonly CapturedVariable[] | false;

const { bind } = Function.prototype;

/** There is one for each evaluation of a program. */
export class ClosureRecorder implements Closures {
  isOn = false;
  /** Set by the program while its module-level code runs. */
  isEvaluating = false;
  readonly moduleVariables: CapturedVariable[] = [];
  private closures: WeakMap<object, Closure> | undefined;

  of(fn: object): Closure | undefined {
    return this.closures?.get(fn);
  }

  /** Returns `fn`. */
  record(fn: object, code: string, variables: Variables): object {
    if (variables === false) return fn;
    this.closures ??= new WeakMap();
    this.closures.set(fn, { code, variables });
    if (this.isEvaluating) this.moduleVariables.push(...variables);
    return fn;
  }

  /** Records the getters and setters of an object literal, and returns the object. */
  recordAccessors(literal: object, code: string, variables: Variables): object {
    if (variables === false) return literal;
    for (const key of Reflect.ownKeys(literal)) {
      const { get, set } = Object.getOwnPropertyDescriptor(literal, key) ?? {};
      if (get !== undefined) this.record(get, `${code} get ${String(key)}`, variables);
      if (set !== undefined) this.record(set, `${code} set ${String(key)}`, variables);
    }
    return literal;
  }

  /** Stands in for `target` in `target.bind(…)`. */
  bindable(target: unknown): unknown {
    if (!this.isOn || typeof target !== 'function' || target.bind !== bind) return target;
    return {
      bind: (...args: unknown[]) =>
        this.record(Reflect.apply(bind, target, args), 'bound', [
          { name: 'target', get: () => target },
          { name: 'arguments', get: () => args },
        ]),
    };
  }
}
