/** What a handler did, in program order, before the world applies it. */
import type { Json } from '#contract';
import type { Codec } from '../base/codec.ts';
import type { Copy, NodeError, PutFate, WriteOp } from '../trace/events.ts';

export type Effect =
  /** `to` is the receiver's index in `nodes`. */
  | { readonly kind: 'send'; readonly to: number; readonly message: Json }
  | { readonly kind: 'set-timer'; readonly name: string; readonly ms: number }
  | { readonly kind: 'cancel-timer'; readonly name: string }
  | { readonly kind: 'write'; readonly op: WriteOp; readonly lazy: boolean }
  | {
      readonly kind: 'put';
      readonly copy: Copy;
      readonly page: number;
      readonly data: Json;
      readonly fate: PutFate;
      /** Its number among the puts of this copy of the page. */
      readonly nth: number;
    }
  /** A get that looked bad, the nth of this copy of the page. `soft`: the page was good. */
  | {
      readonly kind: 'get';
      readonly copy: Copy;
      readonly page: number;
      readonly soft: boolean;
      readonly nth: number;
    }
  | { readonly kind: 'output'; readonly value: Json };

/** Why a handler runs. These are numbers because they cross the wire and are on the hot path. */
export const START = 0;
export const REQUEST = 1;
export const MESSAGE = 2;
export const TIMER = 3;
export type CallKind = typeof START | typeof REQUEST | typeof MESSAGE | typeof TIMER;

/** One run of one handler: a backend fills it in, and the world applies it. */
export interface HandlerRun {
  effects: Effect[];
  nodeError: NodeError | undefined;
}

export interface RoleCodecs {
  readonly request: Codec;
  readonly output: Codec;
  readonly status: Codec;
}

/**
 * A protocol as functions generated from its schemas (`grading/course/compile-protocol.ts`); the simulator never sees a
 * schema.
 */
export interface ProtocolCodecs {
  readonly message: Codec;
  /** For any JSON data: storage and disks. */
  readonly json: Codec;
  readonly roles: { readonly [role: string]: RoleCodecs };
}

export interface Bounds {
  /** The maximum number of steps in one handler (`step-budget.ts`). */
  readonly stepsMax: number;
  /** The maximum number of effects in one handler. */
  readonly effectsMax: number;
  /** How often a chain of replies may repeat before the run is stopped (`reply-chain.ts`). Default: no limit. */
  readonly repeatsMax?: number | undefined;
}
