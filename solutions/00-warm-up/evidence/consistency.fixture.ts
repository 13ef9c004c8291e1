/**
 * Brute-force checkers for the four models of part C, for small histories of reads and writes in which every written
 * value is different. They classify each diagram, so no answer in the exercise is judged by eye.
 */
import type { Model } from '../histories.ts';
import type { Operation } from './histories.fixture.ts';

/** From the strongest to the weakest. */
const models: readonly Model[] = ['linearizable', 'sequential', 'causal', 'eventual'];

type Order = (before: number, after: number) => boolean;

/** Whether some sequence of `operations` preserves `order` and has every read return the latest write before it. */
function explained(operations: readonly Operation[], order: Order): boolean {
  const tried = new Set<string>();
  const place = (done: number, memory: { readonly [key: string]: number }): boolean => {
    if (done === (1 << operations.length) - 1) return true;
    const state = `${done} ${JSON.stringify(memory)}`;
    if (tried.has(state)) return false;
    tried.add(state);
    return operations.some((operation, i) => {
      const waits = operations.some((_, j) => j !== i && (done & (1 << j)) === 0 && order(j, i));
      if ((done & (1 << i)) !== 0 || waits) return false;
      const { kind, key, value } = operation;
      if (kind === 'write') return place(done | (1 << i), { ...memory, [key]: value });
      return (memory[key] ?? 0) === value && place(done | (1 << i), memory);
    });
  };
  // Create all keys up front, in a fixed order, so equal memories have equal JSON.
  return place(0, Object.fromEntries(operations.map(({ key }) => [key, 0])));
}

/** Program order: each client's operations are ordered as `operations` lists them. */
const program =
  (operations: readonly Operation[]): Order =>
  (before, after) =>
    before < after && operations[before]?.client === operations[after]?.client;

/** Causality (Ahamad et al. 1995): the transitive closure of program order and "this read returns that write". */
function causality(operations: readonly Operation[]): Order {
  const inProgram = program(operations);
  const reads = (write: Operation | undefined, read: Operation | undefined) =>
    write?.kind === 'write' && read?.kind === 'read' && write.key === read.key && write.value === read.value;
  const ids = operations.map((_, i) => i);
  const before = ids.map((i) => ids.map((j) => inProgram(i, j) || reads(operations[i], operations[j])));
  for (const via of ids) {
    for (const i of ids) {
      for (const j of ids) if (before[i]?.[via] && before[via]?.[j]) before[i][j] = true;
    }
  }
  return (i, j) => before[i]?.[j] === true;
}

function causal(operations: readonly Operation[]): boolean {
  const order = causality(operations);
  return [...new Set(operations.map(({ client }) => client))].every((client) => {
    // This client sees its own operations and all writes.
    const seen = operations.flatMap((it, i) => (it.client === client || it.kind === 'write' ? [i] : []));
    const view = seen.flatMap((i) => operations[i] ?? []);
    return explained(view, (i, j) => order(seen[i] ?? -1, seen[j] ?? -1));
  });
}

/** Every read returns a written value or the initial 0, and the final reads agree on a written value. */
function eventual(operations: readonly Operation[]): boolean {
  const reads = operations.filter(({ kind }) => kind === 'read');
  const last = reads.filter(({ start }) => start === Infinity);
  const written = (read: Operation) =>
    operations.some((it) => it.kind === 'write' && it.key === read.key && it.value === read.value);
  const agree = last.every((a) => last.every((b) => a.key !== b.key || a.value === b.value));
  return reads.every((read) => read.value === 0 || written(read)) && last.every(written) && agree;
}

const holds: { readonly [M in Model]: (operations: readonly Operation[]) => boolean } = {
  linearizable(operations) {
    const inProgram = program(operations);
    return explained(operations, (i, j) => inProgram(i, j) || (operations[i]?.end ?? 0) < (operations[j]?.start ?? 0));
  },
  sequential: (operations) => explained(operations, program(operations)),
  causal,
  eventual,
};

export const satisfies = (operations: readonly Operation[], model: Model): boolean => holds[model](operations);

export const strongest = (operations: readonly Operation[]): Model | undefined =>
  models.find((model) => satisfies(operations, model));
