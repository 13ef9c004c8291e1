/** What observers see of a step. */
import type { NodeId } from '#contract';
import { type Micros, micros } from '../../base/time.ts';
import { MESSAGE, REQUEST, START, TIMER } from '../../simulator/effects.ts';
import type { FactKind, Facts } from '../../trace/facts.ts';
import type { Answer } from '../nodes/node-runner.ts';
import type { ExploredEvent } from './event-numbers.ts';
import type { Local } from './node-states.ts';

/**
 * A fact, or something that only the workload sees. Facts have time 0 and reference 0: real values would make equal
 * states distinct.
 */
export type Observation =
  | { readonly [K in FactKind]: { readonly kind: K; readonly fact: Facts[K] } }[FactKind]
  /** This node takes the first request waiting for it. */
  | { readonly kind: 'take'; readonly node: number }
  | { readonly kind: 'wake'; readonly key: string };

/** Creates only the observations that an observer needs. */
export class Observations {
  private readonly ids: readonly NodeId[];
  private readonly wants: ReadonlySet<FactKind>;

  constructor(ids: readonly NodeId[], wants: ReadonlySet<FactKind>) {
    this.ids = ids;
    this.wants = wants;
  }

  /** The fields that all facts have. Spread them last: V8 is slow to add fields after a leading spread. */
  common(node: number): { ref: 0; at: Micros; node: NodeId } {
    return { ref: 0, at: micros(0), node: this.ids[node] as NodeId }; // an index of `nodes`
  }

  /** The event that starts a handler. */
  cause({ boot, state }: Local, { kind, node, subject, from }: ExploredEvent): Observation[] {
    const { wants } = this;
    const common = this.common(node);
    if (kind === START) return wants.has('boot') ? [{ kind: 'boot', fact: { boot: boot + 1, ...common } }] : [];
    if (kind === TIMER) return wants.has('timer') ? [{ kind: 'timer', fact: common }] : [];
    if (kind === REQUEST) {
      const take: Observation = { kind: 'take', node };
      const up = wants.has('request') && state >= 0;
      return up ? [take, { kind: 'request', fact: { request: subject, ...common } }] : [take];
    }
    if (kind !== MESSAGE || !wants.has('deliver')) return [];
    const sender = this.ids[from] as NodeId; // an index of `nodes`
    return [{ kind: 'deliver', fact: { from: sender, message: subject, sent: 0, ...common } }];
  }

  /** The first `count` effects. */
  effects(before: Local, answer: Answer, count: number): Observation[] {
    const { wants } = this;
    const common = this.common(before.node);
    return answer.effects.slice(0, count).flatMap((effect): readonly Observation[] => {
      if (effect.kind === 'send' && wants.has('send')) {
        const to = this.ids[effect.to] as NodeId; // an index of `nodes`
        return [{ kind: 'send', fact: { to, message: effect.message, ...common } }];
      }
      if (effect.kind === 'output' && wants.has('output'))
        return [{ kind: 'output', fact: { value: effect.value, ...common } }];
      if (effect.kind === 'write' && wants.has('write'))
        return [{ kind: 'write', fact: { op: effect.op, lazy: effect.lazy, ...common } }];
      return [];
    });
  }

  crash(before: Local): Observation[] {
    return this.wants.has('crash') ? [{ kind: 'crash', fact: this.common(before.node) }] : [];
  }
}
