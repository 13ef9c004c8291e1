/** Histories for tests of the consistency checkers: legal ones, and the same with one value moved. */

import { drawFrom } from '../../engine/base/draw.ts';
import { answeredAt, type History, type Operation } from '../../engine/checkers/consistency/history.ts';
import type { RegisterInput } from '../../engine/checkers/consistency/models.ts';

export interface HistoryPlan {
  readonly clients: number;
  readonly operations: number;
  readonly keys: number;
  /** `append` makes half of the writes appends (to strings that begin as ''). */
  readonly append: boolean;
  /** An operation takes 1 … this many ticks. */
  readonly ticksMax: number;
  /** A client waits 0 … this many ticks between two operations. */
  readonly thinkMax: number;
  /** How many of a thousand operations get no answer. */
  readonly lostPerMille?: number;
}

export type KeyedInput = RegisterInput & { readonly key: string };
type Planned = { client: string; asked: number; effect: number; end: number; id: number; lost: boolean };

/**
 * A linearizable history: every operation takes effect at one moment between its request and its answer. Written values
 * are all different.
 */
export function legalHistory(seed: number, plan: HistoryPlan): Operation<KeyedInput>[] {
  const draw = drawFrom(seed);
  const free = Array.from({ length: plan.clients }, (_, c) => draw.integer(0, plan.thinkMax, 'begin', c));
  const planned: Planned[] = [];
  for (let id = 0; id < plan.operations; id++) {
    const c = free.indexOf(Math.min(...free));
    const asked = free[c] ?? 0;
    const end = asked + draw.integer(1, plan.ticksMax, 'ticks', id);
    const lost = draw.chance('lost', id) < (plan.lostPerMille ?? 0) / 1000;
    const effect = asked + draw.chance('effect', id) * (end - asked) * (lost ? 3 : 1);
    planned.push({ client: `c${c}`, asked, effect, end, id, lost });
    free[c] = end + 1 + draw.integer(0, plan.thinkMax, 'think', id);
  }
  const store = new Map<string, string>();
  const answers = new Map<number, readonly [KeyedInput, string | boolean | null]>();
  for (const { id } of [...planned].sort((a, b) => a.effect - b.effect || a.id - b.id)) {
    const key = `k${draw.integer(1, plan.keys, 'key', id)}`;
    const kind = draw.pick(['read', 'read', 'write', plan.append ? 'append' : 'write'] as const, 'kind', id);
    const before = store.get(key) ?? '';
    if (kind === 'read') answers.set(id, [{ kind, key }, before]);
    else {
      answers.set(id, [{ kind, key, value: `${id}.` }, null]);
      store.set(key, kind === 'append' ? `${before}${id}.` : `${id}.`);
    }
  }
  return planned.map(({ client, asked, end, id, lost }) => {
    const [input, output] = answers.get(id) as readonly [KeyedInput, string | null]; // every id took effect
    return { client, input, asked, ...(lost ? {} : { answer: { at: end, output } }) };
  });
}

/**
 * The same history, except that one read returns a value that was overwritten before the read began, so no order
 * explains it. `share`: where in the history to look for the read, from 0 to 1. Undefined when there is no such read.
 */
export function withOneValueMoved(
  history: History<KeyedInput>,
  share: number,
): { readonly history: Operation<KeyedInput>[]; readonly moved: number } | undefined {
  for (let moved = Math.floor(history.length * share); moved < history.length; moved++) {
    const read = history[moved] as Operation<KeyedInput>; // moved < length
    if (read.input.kind !== 'read' || read.answer === undefined) continue;
    const old = staleValue(history, read);
    if (old === undefined || old === read.answer.output) continue;
    const wrong = { ...read, answer: { at: read.answer.at, output: old } };
    return { history: history.map((operation, i) => (i === moved ? wrong : operation)), moved };
  }
  return undefined;
}

/** The value of a write that ended before another write began, which itself ended before `read` began. */
function staleValue(history: History<KeyedInput>, read: Operation<KeyedInput>): string | undefined {
  const writes = history.filter(
    ({ input, answer }) => input.kind === 'write' && input.key === read.input.key && answer !== undefined,
  );
  const late = writes.filter((write) => answeredAt(write) < read.asked).sort((a, b) => b.asked - a.asked)[0];
  const old = writes.filter((write) => late && answeredAt(write) < late.asked).sort((a, b) => b.asked - a.asked)[0];
  return old?.input.kind === 'write' ? String(old.input.value) : undefined;
}
