export type Model = 'linearizable' | 'sequential' | 'causal' | 'eventual';

type Operation = ReturnType<typeof operationOf>;
type Before = (a: Operation, b: Operation) => boolean;

// The drawings as a student would type them: client, write or read, key, value, from when to when (columns, more or
// less).
const drawings: { readonly [history: string]: string } = {
  h0: 'A w x 1 0 4, B r x 0 8 12',
  h1: 'A w x 1 0 20, B r x 0 3 8, B r x 1 12 16',
  h2: 'A w x 1 0 4, B r x 0 8 12, A w x 2 16 20, B r x 1 24 28',
  h3: 'A w x 1 0 4, A r x 0 8 12',
  h4: 'A w x 1 0 4, A r y 0 8 12, B w y 1 0 4, B r x 0 8 12',
  h5: 'A w x 1 0 30, B w x 2 0 30, C r x 2 4 8, C r x 1 12 16',
  h6: 'A w x 1 0 4, B r x 1 8 12, B w y 1 16 20, C r y 1 24 28, C r x 0 32 36',
  h7: 'A w x 1 0 40, B r x 1 4 8, C r x 0 12 16',
  h8: 'A w x 1 0 4, B w y 1 0 4, C r x 1 3 7, C r y 0 10 14, D r y 1 3 7, D r x 0 10 14',
  h9: 'A w x 1 0 4, B r x 1 8 40, A w x 2 10 35, C r x 2 18 22',
};

function operationOf(text: string) {
  const [client = '', what, key = '', value, from, to] = text.split(' ');
  return { client, writes: what === 'w', key, value: Number(value), from: Number(from), to: Number(to) };
}

/** Some order of `operations` that keeps `before` and in which every read returns the write before it. */
function orderExists(
  operations: readonly Operation[],
  before: Before,
  memory: { [key: string]: number } = {},
): boolean {
  if (operations.length === 0) return true;
  return operations.some((next) => {
    const rest = operations.filter((other) => other !== next);
    if (rest.some((other) => before(other, next))) return false;
    const { writes, key, value } = next;
    if (writes) return orderExists(rest, before, { ...memory, [key]: value });
    return (memory[key] ?? 0) === value && orderExists(rest, before, memory);
  });
}

const program: Before = (a, b) => a.client === b.client && a.to < b.from;
const time: Before = (a, b) => a.to < b.from;

/** Causal order, walked backwards from `b`. */
function causes(all: readonly Operation[]): Before {
  const direct: Before = (a, b) => program(a, b) || (a.writes && !b.writes && a.key === b.key && a.value === b.value);
  return function before(a, b): boolean {
    return direct(a, b) || all.some((via) => direct(via, b) && before(a, via));
  };
}

export function classify(history: string): Model {
  const all = (drawings[history] ?? '').split(', ').map(operationOf);
  if (orderExists(all, time)) return 'linearizable';
  if (orderExists(all, program)) return 'sequential';
  const before = causes(all);
  const views = ['A', 'B', 'C', 'D'].map((client) => all.filter((it) => it.client === client || it.writes));
  return views.every((view) => orderExists(view, before)) ? 'causal' : 'eventual';
}
