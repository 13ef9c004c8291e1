/**
 * For tests of the model checker: programs made of a few handlers for each role, and a property about the order of two
 * outputs.
 */
import type { Json, NodeConstructor } from '#contract';
import { type AnyProperty, property } from '../../../engine/checkers/property.ts';
import { Violation } from '../../../engine/trace/violation.ts';
import { about } from './about.ts';
import type { SmallProgram } from './small-worlds.ts';

/** `second` is never output before `first`. */
export const before = (first: string, second: string): AnyProperty =>
  property<{ second: boolean; first: boolean }>({
    ...about(`${first}-before-${second}`),
    kind: 'always',
    goal: `${second} is output`,
    exercised: ({ second }) => second,
    initial: () => ({ first: false, second: false }),
    on: {
      output: (state, { value }) => {
        if (value === second && !state.first) return new Violation({ facts: [0] }, `${second} came first`);
        return { first: state.first || value === first, second: state.second || value === second };
      },
    },
  });

/** The handlers of one role. Each gets its node. */
export interface Part {
  start?(node: Acting): void;
  request?(node: Acting): void;
  message?(node: Acting, message: Json): void;
  timer?(node: Acting, name: string): void;
}
type Acting = InstanceType<ReturnType<typeof nodeOf>>;
const nodeOf = (Node: NodeConstructor) =>
  class extends Node<Json, Json, Json> {
    stored: Json = null;
    get status() {
      return null;
    }
  };

export const program = (parts: { readonly [role: string]: Part }): SmallProgram => ({
  roles: Object.fromEntries(Object.keys(parts).map((role) => [role, role])),
  make: (Node) =>
    Object.fromEntries(
      Object.entries(parts).map(([role, part]) => {
        const Class = class extends nodeOf(Node) {
          override onStart() {
            part.start?.(this);
          }
          override onRequest() {
            part.request?.(this);
          }
          override onMessage(_from: string, message: Json) {
            part.message?.(this, message);
          }
          override onTimer(name: string) {
            part.timer?.(this, name);
          }
        };
        return [role, Object.defineProperty(Class, 'name', { value: role })];
      }),
    ),
});
/** Nodes whose roles have the names of their ids. */
export const nodes = (...ids: string[]) => ids.map((id) => ({ id, role: id }));
