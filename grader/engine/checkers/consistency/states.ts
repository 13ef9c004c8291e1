import type { Json } from '#contract';
import { type AnyModel, stateKey } from './model.ts';

/** Interns states: equal states get the same number. */
export class States {
  private readonly model: AnyModel;
  private readonly states: unknown[] = [];
  private readonly ids = new Map<unknown, number>();
  private readonly byKey = new Map<string, number>();

  constructor(model: AnyModel) {
    this.model = model;
  }

  at(id: number): unknown {
    return this.states[id];
  }

  keyAt(id: number): string {
    return stateKey(this.model, this.states[id]);
  }

  /** Primitive values need no key, because they can be compared directly. */
  id(state: unknown): number {
    const primitive = typeof state !== 'object';
    const known = primitive ? this.ids.get(state) : this.byKey.get(stateKey(this.model, state));
    if (known !== undefined) return known;
    const id = this.states.push(state) - 1;
    if (primitive) this.ids.set(state, id);
    else this.byKey.set(stateKey(this.model, state), id);
    return id;
  }

  /** The state after an operation; -1 when its answer does not fit. `output` is undefined when there is none. */
  after(id: number, input: unknown, output: Json | undefined): number {
    const state = this.states[id];
    const after = this.model.step(state, input, output);
    if (after === undefined) return -1;
    return after === state ? id : this.id(after);
  }
}
