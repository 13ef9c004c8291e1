/**
 * The actions that a program can take in one boot of one node. Each value is checked and copied, and each effect is
 * added to the handler's list. A refused value fails the run even if the program catches the exception.
 */
import type { Json, NodeId, PageRead } from '#contract';
import { REFUSED } from '../base/codec.ts';
import { finish, mix, unit } from '../base/draw.ts';
import { inOriginalOrder } from '../base/key-order.ts';
import type { Copy, NodeError, WriteOp } from '../trace/events.ts';
import type { WorldView } from './backend.ts';
import type { Disk } from './disk.ts';
import type { Effect } from './effects.ts';
import { type NodeState, OUTCOMES_MAX } from './node-state.ts';
import { isPrinting } from './printing.ts';

const RANDOM_SALT = 0x52414e44;
/** The longest timer, in ms: about 31 years, so that times in µs stay exact integers. */
const TIMER_MAX_MS = 1e12;

/** What the nth call of `random()` returns in a handler, from 1. */
export const randomIn = (handlerIdentity: number, nth: number): number =>
  unit(finish(mix(mix(handlerIdentity, RANDOM_SALT), nth)));

/** A refusal may end with a question of its own ("did you mean …?"). */
const withFullStop = (text: string): string => (text.endsWith('?') ? text : `${text}.`);

export class NodeActions {
  readonly world: WorldView;
  readonly node: NodeState;
  private readonly handlerName: () => string;
  private draws = 0;
  /** A program may act only inside a handler; in `status` it may only read. */
  mode: 'outside' | 'handler' | 'status' = 'outside';
  /** For a tracer: called at each effect, while the program is still at its line. */
  onEffect: ((effect: Effect) => void) | undefined;

  constructor(world: WorldView, node: NodeState, handlerName: () => string) {
    this.world = world;
    this.node = node;
    this.handlerName = handlerName;
  }

  begin(): void {
    this.mode = 'handler';
    this.draws = 0;
  }

  /**
   * Fails the run. Only the first node error in a handler counts, since later ones follow from it. Throws a built-in
   * Error, because all boots would share an error class of the simulator.
   */
  nodeError(kind: NodeError['kind'], text: string): never {
    this.node.run.nodeError ??= { kind, text };
    throw new Error(text);
  }

  perform(effect: Effect): void {
    const run = this.node.run;
    if (run.nodeError !== undefined) throw new Error(run.nodeError.text);
    if (this.mode !== 'handler') this.refuseOutsideHandler();
    if (run.effects.length >= this.world.bounds.effectsMax) {
      this.nodeError(
        'overrun',
        `${this.handlerName()} produced more than ${this.world.bounds.effectsMax} effects, and ` +
          `${describeCommonest(run.effects)}. Look for a loop that never ends.`,
      );
    }
    run.effects.push(effect);
    this.onEffect?.(effect);
  }

  write(op: WriteOp, lazy: boolean): void {
    this.perform({ kind: 'write', op, lazy });
    this.node.store.write(op);
  }

  put(disk: Disk, copy: Copy, page: number, data: Json): void {
    if (this.mode !== 'handler') this.refuseOutsideHandler();
    const { fate, nth } = disk.put(copy, page, data, this.world.now);
    this.perform({ kind: 'put', copy, page, data, fate, nth });
  }

  get(disk: Disk, copy: Copy, page: number): PageRead {
    if (isPrinting()) {
      // A real read could use up the one good try that the program is promised. Any disk may answer without an error.
      const { data, bad } = disk.at(copy, page);
      return bad ? { status: 'looksBad' } : { status: 'good', data: this.copyOut(data) };
    }
    if (this.mode !== 'handler') this.refuseOutsideHandler();
    const read = disk.get(copy, page);
    if (!read.looksBad) return { status: 'good', data: this.copyOut(read.data) };
    this.perform({ kind: 'get', copy, page, soft: read.soft, nth: read.nth });
    return { status: 'looksBad' };
  }

  /** Checks and copies JSON data for storage and disks. */
  json(what: string, value: unknown): Json {
    const copy = this.world.protocol.json.copyWithOrder(value);
    if (copy === REFUSED) {
      this.nodeError(
        'refused',
        `${this.handlerName()}: ${what} takes JSON data, but ${withFullStop(this.world.protocol.json.refusal(value))}`,
      );
    }
    return copy;
  }

  /** Copies a stored value for the program. It was checked when it was written. */
  copyOut(value: Json): Json {
    return this.world.protocol.json.clone(inOriginalOrder(value));
  }

  text(what: string, value: unknown): string {
    if (typeof value !== 'string')
      this.nodeError('refused', `${this.handlerName()}: ${what} must be a string, not ${describeRefused(value)}.`);
    return value;
  }

  private refuseOutsideHandler(): never {
    const what =
      this.mode === 'status'
        ? '`status` must be read-only: it may not send, set timers, call random() or change anything'
        : 'A node may act only inside its handlers';
    return this.nodeError('refused', `${what}. Move this into onStart, onRequest, onMessage or onTimer.`);
  }

  /** The receiver's index in `nodes`. */
  place(to: unknown): number {
    const place = this.world.placeOf.get(to as NodeId);
    if (place === undefined) {
      this.nodeError(
        'refused',
        `${this.handlerName()}: send() is addressed to ` +
          `${typeof to === 'string' ? `"${to.slice(0, 40)}"` : describeRefused(to)}, which is not one of this.nodes ` +
          `(${this.world.nodes.slice(0, 5).join(', ')}${this.world.nodes.length > 5 ? ', …' : ''}).` +
          `${to === undefined ? ' This usually means that the id was read from an empty array.' : ''}`,
      );
    }
    return place;
  }

  message(message: unknown): Json {
    const codec = this.world.protocol.message;
    const copy = codec.copyWithOrder(message);
    if (copy === REFUSED)
      this.nodeError(
        'refused',
        `${this.handlerName()} sent an invalid message: ${withFullStop(codec.refusal(message))}`,
      );
    return copy;
  }

  output(value: unknown): void {
    const codec = this.node.codecs.output;
    const copy = codec.copy(value);
    if (copy === REFUSED)
      this.nodeError('refused', `${this.handlerName()} output an invalid value: ${withFullStop(codec.refusal(value))}`);
    this.perform({ kind: 'output', value: copy });
  }

  setTimer(name: string, ms: number): void {
    if (typeof ms !== 'number' || !(ms >= 0 && ms <= TIMER_MAX_MS)) {
      this.nodeError(
        'refused',
        `${this.handlerName()}: setTimer("${name}", …) takes milliseconds from 0 to 10¹², not ` +
          `${describeRefused(ms)}.`,
      );
    }
    this.perform({ kind: 'set-timer', name, ms });
  }

  random(): number {
    if (this.mode !== 'handler') this.refuseOutsideHandler();
    const { outcomes, handlerIdentity } = this.node;
    if (outcomes === undefined || this.draws >= OUTCOMES_MAX) return randomIn(handlerIdentity, ++this.draws);
    const outcome = outcomes[this.draws++];
    if (outcome !== undefined) return outcome;
    this.node.lacksOutcome = true;
    return this.nodeError('threw', `${this.handlerName()} draws more than ${outcomes.length} random numbers.`);
  }
}

/** An argument that was refused: `NaN`, `the string "3"`, `a list`. It never calls the program's code. */
export function describeRefused(value: unknown): string {
  if (typeof value === 'string') return `the string ${JSON.stringify(value.slice(0, 40))}`;
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object' && value !== null) return 'an object';
  return ['function', 'symbol', 'bigint'].includes(typeof value) ? `a ${typeof value}` : String(value);
}

const plurals: { readonly [kind in Effect['kind']]: string } = {
  send: 'messages',
  'set-timer': 'timers',
  'cancel-timer': 'cancelled timers',
  write: 'writes',
  put: 'disk puts',
  get: 'gets that looked bad',
  output: 'outputs',
};

/** "9000 of them are messages". */
function describeCommonest(effects: readonly Effect[]): string {
  const counts = new Map<Effect['kind'], number>();
  for (const { kind } of effects) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  const [[kind, many]] = [...counts].sort(([, a], [, b]) => b - a) as [[Effect['kind'], number]]; // there is one
  return `${many} of them are ${plurals[kind]}`;
}
