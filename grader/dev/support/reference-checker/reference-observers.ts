/** The observers of the reference search: the workload and the folds, as JSON values that every step copies. */
import type { Json, NodeId } from '#contract';
import { type AnyProperty, contextOf } from '../../../engine/checkers/property.ts';
import type { Goal, WorldModel } from '../../../engine/model-checker/model.ts';
import { canonical, valueIn } from '../../../engine/model-checker/nodes/canonical.ts';
import type { Observation } from '../../../engine/model-checker/states/observations.ts';
import type { WorkloadReaction } from '../../../engine/simulator/plan.ts';
import { Violation } from '../../../engine/trace/violation.ts';

export interface Observed {
  readonly state: Json;
  /** Waiting requests by index of the node. */
  readonly pending: readonly (readonly Json[])[];
  readonly wakes: readonly string[];
  /** States of the properties, then of the prunes. Undefined: the property was violated earlier on the path. */
  readonly folds: readonly (Json | undefined)[];
  readonly text: string;
}

export class ReferenceObservers {
  private readonly model: WorldModel;
  private readonly ids: readonly NodeId[];

  constructor(model: WorldModel) {
    this.model = model;
    this.ids = model.nodes.map(({ id }) => id);
  }

  get initial(): Observed {
    const { properties, prunes = [], requests = [], workload } = this.model;
    const context = contextOf(this.model.nodes);
    const folds = [...properties, ...prunes].map((fold) => valueIn(canonical(fold.initial(context))));
    const first = { state: null, pending: this.ids.map(() => []), wakes: [], folds, text: '' };
    const ordered = [...requests].sort((a, b) => a.at - b.at).map((request) => ({ ...request, after: 0 }));
    const asked = this.after(first, { state: null, requests: ordered });
    return withText(workload === undefined ? asked : this.after(asked, workload.init()));
  }

  /** The observers after these observations. */
  step(before: Observed, observations: readonly Observation[]): Observed {
    if (observations.length === 0) return before;
    const copy = (state: Json | undefined) => (state === undefined ? undefined : valueIn(canonical(state)));
    let after: Observed = { ...before, folds: before.folds.map(copy) };
    for (const observation of observations) {
      after = this.applied(after, observation);
      if (!('fact' in observation)) continue;
      const { properties, prunes = [] } = this.model;
      const folds = [...properties, ...prunes].map((fold, place) => {
        const state = after.folds[place];
        if (fold.watches?.(observation.fact.node) === false) return state;
        // The cast holds because a handler gets only facts of its own kind.
        const on = fold.on[observation.kind] as ((state: Json, fact: unknown) => unknown) | undefined;
        const next = on === undefined || state === undefined ? state : on(state, observation.fact);
        return next instanceof Violation ? undefined : (next as Json | undefined); // JSON data
      });
      after = { ...after, folds };
    }
    return withText(after);
  }

  /** The properties that were violated earlier on the path. */
  violated({ folds }: Observed): readonly AnyProperty[] {
    return this.model.properties.filter((_, place) => folds[place] === undefined);
  }

  reached(observed: Observed): readonly AnyProperty[] {
    return this.model.properties.filter((property, place) => {
      const state = observed.folds[place];
      if (property.kind === 'eventually' || state === undefined) return false;
      return property.kind === 'sometimes' ? property.reached(state) : property.exercised(state);
    });
  }

  goals({ folds }: Observed): readonly Goal[] {
    const { properties, prunes = [] } = this.model;
    return prunes.flatMap(({ goal }, i) => (goal?.reached(folds[properties.length + i]) ? [goal] : []));
  }

  missing(observed: Observed): readonly AnyProperty[] {
    return this.model.properties.filter(
      // A liveness property is judged only here, so its fold still has a state.
      (property, place) => property.kind === 'eventually' && property.missing(observed.folds[place]) !== undefined,
    );
  }

  isPruned(observed: Observed): boolean {
    const { properties, prunes = [] } = this.model;
    const isOver = properties.length > 0 && this.violated(observed).length === properties.length;
    return isOver || prunes.some((prune, i) => prune.when(observed.folds[properties.length + i]));
  }

  private applied(before: Observed, observation: Observation): Observed {
    const { workload } = this.model;
    const state = valueIn(canonical(before.state));
    if (observation.kind === 'take')
      return {
        ...before,
        pending: before.pending.map((waiting, node) => (node === observation.node ? waiting.slice(1) : waiting)),
      };
    if (observation.kind === 'wake') {
      const wakes = [...before.wakes];
      wakes.splice(wakes.indexOf(observation.key), 1);
      const step = workload?.onTime?.(state, observation.key);
      return step === undefined ? { ...before, wakes } : this.after({ ...before, wakes }, step);
    }
    if (observation.kind !== 'output' || workload?.onOutput === undefined) return before;
    return this.after(before, workload.onOutput(state, observation.fact.node, observation.fact.value));
  }

  private after(before: Observed, { state, requests = [], wake = [] }: WorkloadReaction<Json>): Observed {
    const pending = before.pending.map((waiting) => [...waiting]);
    for (const { node, request } of [...requests].sort((a, b) => a.after - b.after))
      pending[this.ids.indexOf(node)]?.push(valueIn(canonical(request)));
    return { ...before, state, pending, wakes: [...before.wakes, ...wake.map(({ key }) => key)].sort() };
  }
}

const withText = (before: Observed): Observed => ({
  ...before,
  text: canonical([before.state, before.pending, before.wakes, before.folds.map((state) => ({ state }))]),
});
