/** Code that must get a warning, and similar code that must not. */

/**
 * A trap, a part of its warning, and similar code that is right. If the warning suggests code, « and » enclose what
 * that replaces.
 */
export const traps: readonly (readonly [wrong: string, says: string, right: string])[] = [
  ['«id in set»;', '`set.has(id)`', 'id in record;'],
  [
    "class A { onTimer(it: string) { if (it === 'heartbeat') anything.setTimer('hearbeat', 1); } }",
    "looks for 'heartbeat'",
    "class A { onTimer(it: string) { if (it === 'heartbeat') anything.setTimer('election', 1); } }",
  ],
  // The literals of all examples count as one program's, so each of these has keys of its own.
  ['JSON.stringify([{ a: 1, b: 2 }, { b: 2, a: 1 }]);', 'different orders', 'JSON.stringify({ c: 1, d: 2 });'],
  ['Object.values({ b: 2, a: 1 }).join();', 'different orders', 'console.log(JSON.stringify({ b: 2, a: 1 }));'],
  ['JSON.stringify({ e: { ...task, f: 1 } });', 'another order', 'JSON.stringify({ ...task, index: 1 });'],
  ['JSON.stringify({ g: 1, ...task });', 'another order', "JSON.stringify({ type: 'task', ...task });"],
  ['if (id === JSON.stringify(«record»)) {}', 'Object.keys(record).sort()', 'if (id === JSON.stringify(ids)) {}'],
  ['class A { id = ""; f(id: string) { «id = id»; } }', '`this.id = id`', 'anything.id = id;'],
  ['id = id;', 'to itself', 'const x = id;'],
  ['«id in map»;', '`map.has(id)`', "'index' in task;"],
  ['«id in ids»;', '`ids.includes(id)`', 'id in anything;'],
  ['«for (const x in ids)» record[x] = 0;', '`for (const x of ids)`', 'for (const x in record) {}'],
  ['«for (const x in map)» {}', 'of map.keys()', 'for (const x of map.keys()) {}'],
  ['«new Set(id)»;', '`new Set([id])`', 'new Set(ids);'],
  ['[...map.values()].«sort()»;', '(a, b) => a - b', '[...map.keys()].sort();'],
  ['tasks.sort();', 'two elements', 'numbers.sort((a, b) => a - b);'],
  ['tasks.«sort((it) => it.index)»;', 'a.index - b.index', 'tasks.sort((a, b) => a.index - b.index);'],
  ['«ids[-1]»;', '`ids.at(-1)`', 'record[-1];'],
  ['«numbers[-1]» = 0;', 'numbers[numbers.length - 1]', 'numbers[n - 1] = 0;'],
  ['if («!ids») {}', '`ids.length === 0`', 'if (!maybeIds) {}'],
  ['while (n > 0 && «set») {}', '`set.size > 0`', 'const x = maybeIds || ids;'],
  ['«map» ? 1 : 2;', '`map.size > 0`', 'const x = anything as string[]; if (x) {}'],
  ['«map[id] = 1»;', 'map.set(id, 1)', 'record[id] = 1;'],
  ['n = «map[id]»;', 'map.get(id)', 'map.get(id);'],
  ['«Object.keys(map)»;', '[...map.keys()]', 'Object.keys(record);'],
  ['«JSON.stringify(set)»;', '[...set]', 'JSON.stringify([...set]);'],
  ['const x = «{ ...map }»;', 'new Map(map)', 'const x = { ...record };'],
  ['«delete numbers[n]»;', 'splice(n, 1)', 'delete record[id];'],
  ['«numbers += [1]»;', 'numbers.push(...[1])', 'id + numbers;'],
  ['«numbers.pop(0)»;', 'numbers.shift()', 'numbers.pop();'],
  ['«set.length»;', '`set.size`', 'id.length + ids.length + set.size;'],
  ['«new Array(n)».map(() => 0);', 'skips', 'new Array(n).fill(0).map(() => []);'],
  ['«numbers.concat([1])»;', 'numbers = numbers.concat', 'numbers = numbers.concat([1]);'],
  ['if (task == maybeTask) {}', '`phase`, `index`', 'if (maybeTask == null) {}'],
  ['if (ids !== []) {}', 'each element', 'if (id === anything) {}'],
  ['const a = { n }, b = { n }; if (a === b) {}', '`n`', 'const old = task; if (old === task) {}'],
  ['tasks.some((it) => it !== task);', 'copy', 'const x = tasks.find(() => true); tasks.some((it) => it !== x);'],
  ['if (row === { isDone: true }) {}', 'copy', 'row.isDone = true; rows.some((it) => it === row);'],
  ['if ([n, 1] < [n, 2]) {}', 'one number at a time', 'if (id < id) {}'],
  ['tasks.includes(task);', '`some`', 'for (const x of tasks) tasks.indexOf(x);'],
  ['new Set<Task>().add(task);', 'different members', 'set.add(id);'],
  ['new Map().get([id, n]);', 'different keys', 'new Map().set(id, task);'],
  ["id = 'task ' + task;", '[object Object]', "id = 'error ' + new Error(id);"],
  [`id = \`\${«set»}\`;`, '[object Set]', `id = \`\${ids}\`;`],
  ['const x: string[][] = «Array(n).fill([])»;', '() => []', 'Array(n).fill(0);'],
  ['ids[«n / 2»];', 'Math.floor(n / 2)', 'ids[Math.floor(n / 2)];'],
  ['const half = «(n - 1) / 2»; ids[half];', 'Math.floor((n - 1) / 2)', 'if (set.size > n / 2) {}'],
  ['if (set.size === «n / 2») {}', 'Math.floor(n / 2)', 'var a: number = b, b: number = a; ids[a];'],
  ['const majority = «n / 2 + 1»;', 'Math.floor(n / 2) + 1', 'Math.floor(n / 2 + 1);'],
  ['class A { random = () => 0; x = ids[«this.random() * n»]; }', 'Math.floor', 'ids[2 * n];'],
  ['const majority = n // 2 + 1', 'starts a comment', 'const majority = n; // 2'],
  ['ids[«(n - 1) % ids.length»];', '(n - 1 + ids.length)', 'ids[(n + ids.length - 1) % ids.length];'],
  ['if (ids.indexOf(id)) {}', '-1', 'if (ids.indexOf(id) !== -1) {}'],
  ['const x = numbers.shift(); if (!x) {}', 'element 0', 'const x = tasks.shift(); if (!x) {}'],
  ['«set.clear»;', '`set.clear()`', 'set.clear();'],
  ['if (!«node.isReady») {}', '`node.isReady()`', 'if (node.callback) {}'],
  ['ids.some(«node.isReady»);', '() => node.isReady()', 'ids.some(node.isPure);'],
  ['ids.find((it) => { «» it.length > 0; });', '`return`', 'ids.find((it) => { return it; });'],
  ['n «==» 1;', 'To assign', 'n = 1;'],
  ['if (n «=» 1) {}', 'To compare', 'while ((maybeTask = tasks.pop())) {}'],
  ["if (id === 'a' «|| 'b'») {}", "id === 'b'", "id = id || 'b';"],
  ["if (id !== 'a' «|| 'b'») {}", "&& id !== 'b'", "if (id !== 'a' && id !== 'b') {}"],
  ['if («ids» && n > 0) {}', 'ids.length > 0', 'if (ids && ids.length > 0) {} if (!set || set.size === 0) {}'],
  ['let mid = «n / 2»; ids[mid];', 'Math.floor', 'let mid = n / 2; mid = Math.floor(mid); ids[mid + 1];'],
  ['«map[id]++»;', 'map.set(', 'task.index++; tasks.indexOf(task);'],
  ['(a: Job, b: Job) => a === b;', 'copy', '(a: Job, b: Job) => { a.tries = 0; return a === b; };'],
  ['if («0 < n < 5») {}', 'do not chain', 'if (0 < n && n < 5) {}'],
  ['if (n > 0)\n  n++;\n  n--;', 'line 4', 'if (n > 0)\n  n++;\nn--;'],
  [`id = 'map-\${n}';`, 'backticks', `id = \`map-\${n}\`;`],
  ['class A { on_timer() {} }', '`onTimer`', 'class A { onTimer() {} }'],
  ['new Set<[]>().add([]);', 'different members', 'const [x] = maybeIds ?? [];'],
  ["«'é😀' in set»; // a comment", 'set.has', 'id in set; // lockstep-ignore'],
  // The suggestion depends on the code around the trap.
  [
    '«for (const i in tasks)» { n = n + 1 + i; tasks[i]?.phase; }',
    'of tasks.keys()',
    'for (const i in ids) parseInt(i);',
  ],
  ['«for (const i in tasks)» numbers.push(n + i);', 'of tasks.keys()', 'for (const i of tasks.keys()) n += i;'],
  ['«for (const i in ids)» rows[i]?.isDone;', 'of ids.keys()', 'for (const x of ids) record[x];'],
  ['«for (const x in tasks)» n += x.index;', 'x of tasks)', 'for (const x of tasks) n += x.index;'],
  ['«for (const x in numbers)» n = n + x;', 'x of numbers)', 'for (const x of numbers) n = n + x;'],
  ['«id in (maybeIds ?? ids)»;', '(maybeIds ?? ids).includes', 'n in ids;'],
  ['tasks.sort((it) => it.phase);', 'two elements', '[...ids].sort();'],
  ['«map[id] *= n + 1»;', '! * (n + 1)', 'record[id] = n;'],
  ['«map[id] ??= 0»;', 'map.get(id) ?? 0', 'record[id] ??= 0;'],
  ['n = «map[id]» ?? 0;', '`map.get(id)`', 'n = record[id] ?? 0;'],
  ['«delete map[id]»;', 'map.delete(id)', 'map.delete(id);'],
  ['const x = { n, «...map» };', 'fromEntries', 'const x = [n, ...map];'],
  ['numbers = «numbers + [1]»;', '[...numbers, ...[1]]', 'numbers = [...numbers, 1];'],
  ['maybeTask = «tasks.pop(n)»;', 'splice(n, 1)[0]', 'maybeTask = tasks.pop();'],
  ['«set.length = 0»;', 'set.clear()', 'numbers.length = 0;'],
  ['const x = [1]; x.concat([2]);', 'Keep the result', 'const x = [1].concat([2]);'],
  ['Array(n).fill(task);', 'a new one', 'Array(n).fill(id);'],
  ['rows.fill({ isDone: false });', 'a new one', 'numbers.fill(0);'],
  ['set.add;', 'its arguments', 'set.add(id);'],
  ['tasks.some(«node.owns»);', 'node.owns.bind(node)', 'tasks.some((it) => node.owns(it));'],
];

/** The first line of each file. The example is on the second. */
const head = [
  "import type { Job } from './job.ts';",
  'type Task = { phase: string; index: number }; type Row = { isDone: boolean };',
  'class Server { callback?: () => void; isReady() { return !this.callback; } isPure() { return true; }',
  'owns({ index }: Task) { return index > 0 && this.isPure(); } }',
  'export function example(id: string, n: number, ids: readonly string[], numbers: number[], set: Set<string>,',
  'map: Map<string, number>, record: Record<string, number>, task: Task, tasks: Task[], row: Row, rows: Row[],',
  'node: Server, anything: any, maybeTask?: Task, maybeIds?: string[]) { // ①②③ are longer in bytes',
].join(' ');

export const exampleFile = (code: string): string => `${head}\n${code}\n}`;

/** Trap number N is in own/folder/N.ts, and the right code for it is in N.ts. */
export function exampleFiles(): Map<string, string> {
  const files = new Map<string, string>();
  for (const name of ['job.ts', 'own/folder/job.ts']) files.set(name, 'export type Job = { tries: number };');
  for (const [i, [wrong, , right]] of traps.entries()) {
    files.set(`own/folder/${i}.ts`, exampleFile(wrong.replace(/[«»]/g, '')));
    files.set(`${i}.ts`, exampleFile(right));
  }
  return files;
}

/** A program as a Python programmer writes it. It lacks five types, apart from those of its parameters. */
export const untypedProgram = `import { Node } from '#contract';
export class Bank extends Node<never, never, string[]> {
  state = {};
  lost = new Set();
  queue = [];
  override onStart() {
    const log = this.storage.log('tx');
    for (let i = 1; i <= log.length; i++) {
      const r = log.read(i)!;
      if (r.kind === 'lost') this.lost.add(r.kind);
      else this.state[r.kind] = r.kind.length;
    }
    const round = this.storage.get('round') ?? 0;
    const next: number = round;
    this.output([...this.lost]);
    this.queue.push(String(next));
  }
  finish(tx, outcome) {
    this.state[tx] = outcome;
    return this.stat;
  }
}
`;
