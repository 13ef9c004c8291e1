/** Two histories lead to the same local state exactly if they leave the same values, wherever those are kept. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { request, setting, walk } from '#dev/model-checking/local-nodes';
import { buildProgram } from '../../../grading/compiler/build-program.ts';
import { loadUnsandboxed } from '../../../grading/sandbox/guest/load-unsandboxed.ts';
import { LocalStates } from './local-states.ts';

/** `files`: the first two are the programs of p1 and p2. With only one, both nodes run it. */
async function statesOf(files: { readonly [name: string]: string }): Promise<LocalStates> {
  const [first = '', second = first] = Object.keys(files);
  const classes = { p1: { file: first, export: 'Tried' }, p2: { file: second, export: 'Tried' } };
  const built = await buildProgram({ files: new Map(Object.entries(files)), entries: Object.values(classes) });
  if (built.kind === 'rejected') throw new Error(JSON.stringify(built.problems));
  const { code, stateless } = built.program;
  const codecs = setting.protocol.roles.node!;
  return new LocalStates(
    {
      ...setting,
      nodes: setting.nodes.map((node) => ({ ...node, role: node.id })),
      protocol: { ...setting.protocol, roles: { p1: codecs, p2: codecs } },
    },
    {
      start: loadUnsandboxed(code, stateless),
      ...(stateless && { fresh: loadUnsandboxed(code) }),
      classes,
      where: () => undefined,
    },
  );
}

/** `members` must provide `add(k)`, which adds to a number modulo 3 and returns it. */
const counter = (members: string, outside = '') => `import { Node } from '#contract'; ${outside}
  export class Tried extends Node {
    ${members}
    onRequest({ text }) { this.output({ type: 'word', text: String(this.add(Number(text))) }); }
    get status() { return { seen: 0 }; }
  }`;

const make = 'function make() { let n = 0; return (k) => (n = (n + k) % 3); }';
const plus = 'n = 0; plus(k) { return (this.n = (this.n + k) % 3); }';
const delegate = 'it = make(); add(k) { return this.it.add(k); }';

const box = 'class Box { #n = 0; add(k) { return (this.#n = (this.#n + k) % 3); } }';

const counters = {
  'an arrow method': counter('n = 0; add = (k) => (this.n = (this.n + k) % 3);'),
  'a bound method': counter(`${plus} add = this.plus.bind(this);`),
  'a method that is bound in place': counter(`${plus} onStart() { this.add = this.plus = this?.plus.bind(this); }`),
  'a table of methods': counter(`${plus} table = { up: this.plus }; add(k) { return this.table.up.call(this, k); }`),
  'functions of the language and of Node': counter(`${plus} add = this.plus; all = [Math.max, this.send.bind(this)];`),
  'a captured variable': counter('add = make();', make),
  'a closure outside the class': counter('add(k) { return add(k); }', `${make} const add = make();`),
  'a captured object': counter('onStart() { const box = [0]; this.add = (k) => (box[0] = (box[0] + k) % 3); }'),
  'a bound argument': counter(`get = Number.bind(null, 0);
    add(k) { this.get = Number.bind(null, (this.get() + k) % 3); return this.get(); }`),
  'a callback in a Map, or none': counter(`all = new Map();
    add(k) {
      const n = ((this.all.get('n')?.() ?? 0) + k) % 3;
      if (n === 0) this.all.clear();
      else this.all.set('n', () => n);
      return n;
    }`),
  'the choice of function': counter(
    'get = pick(0); add(k) { this.get = pick((this.get() + k) % 3); return this.get(); }',
    'const pick = (n) => [() => 0, () => 1, () => 2][n];',
  ),
  'hoisted functions': counter(
    delegate,
    `function make(n = 0) {
      return { add };
      function add(k) { return set(k); }
      function set(k) { return (n = (n + k) % 3); }
    }`,
  ),
  'a method of an object': counter(delegate, 'const make = (n = 0) => ({ add(k) { return (n = (n + k) % 3); } });'),
  'accessors of an object': counter(
    'it = make(); add(k) { this.it.n += k; return this.it.n; }',
    'const make = (n = 0) => ({ get n() { return n; }, set n(to) { n = to % 3; } });',
  ),
  'a property of a function': counter(
    'add = (k) => (this.add.n = (this.add.n + k) % 3); onStart() { this.add.n = 0; }',
  ),
  "a function that the program's own `map` keeps": counter(
    'map(f) { this.add = f; } onStart() { let n = 0; this.map((k) => (n = (n + k) % 3)); }',
  ),
  'a callback that prints another variable': counter(`${plus}
    onStart() { this.add(0); }
    add(k) { this.later = () => console.log(k); return this.plus(k); }`),
  'a private field': counter('#n = 0; add(k) { return (this.#n = (this.#n + k) % 3); }'),
  'a private method': counter(`${plus} #up(k) { return this.plus(k); } add(k) { return this.#up(k); }`),
  'a bound private method': counter(`${plus} #up(k) { return this.plus(k); } add = this.#up.bind(this);`),
  'a private field of a base class': counter(
    delegate,
    `${box} class Heir extends Box { #n = 7; } const make = () => Object.freeze(new Heir());`,
  ),
  'a private field of a constant': counter(delegate, `${box} const it = new Box(); const make = () => it;`),
  'a constant Map that the program has frozen': counter(
    'it = all; add(k) { return this.it.set(0, (all.get(0) + k) % 3).get(0); }',
    'const all = Object.freeze(new Map([[0, 0]]));',
  ),
  'the choice of an entry of a constant Map': counter(
    'it = all.get(0); add(k) { this.it = all.get((this.it.n + k) % 3); return this.it.n; }',
    'const all = new Map([0, 1, 2].map((n) => [n, { n }]));',
  ),
  'the choice of a symbol': counter(
    'it = all[0]; add(k) { this.it = all[(all.indexOf(this.it) + k) % 3]; return all.indexOf(this.it); }',
    'const all = [Symbol(), Symbol(), Symbol()];',
  ),
  'symbols that the node makes': counter(`onStart() { this.pick(0); }
    pick(n) { this.all = [Symbol(), Symbol(), Symbol()]; this.it = this.all[n]; return n; }
    add(k) { return this.pick((this.all.indexOf(this.it) + k) % 3); }`),
  'an Error': counter(
    "it = new Oops('0'); add(k) { this.it = new Oops((+this.it.message + k) % 3); return this.it.message; }",
    'class Oops extends Error {}',
  ),
};

test.each(Object.entries(counters))('a counter has three states: %s', async (_, text) => {
  const states = await statesOf({ 'tried.ts': text });
  expect(walk(states, ['1', '1'].map(request)).history.states).toEqual([0, 1, 2]);
  fc.assert(
    fc.property(fc.array(fc.nat(2), { minLength: 1 }), (numbers) => {
      const { last, history } = walk(states, numbers.map(String).map(request));
      const sum = numbers.reduce((a, b) => a + b) % 3;
      expect(last).toMatchObject({ state: sum, effects: [{ value: { text: String(sum) } }] });
      expect(states.audit(history)).toBe(undefined);
    }),
    { numRuns: 15 },
  );
});

test('closures that share a variable differ from closures that have one each', async () => {
  const states = await statesOf({
    'tried.ts': counter(
      'add(k) { const pairs = [pair(), pair()]; this.up = pairs[0].up; this.get = pairs[k].get; }',
      'const pair = (n = 0) => ({ up: () => n++, get: () => n });',
    ),
  });
  expect(walk(states, ['0', '1', '0'].map(request)).history.states).toEqual([0, 1, 2, 1]);
});

test('two roles can keep classes and constants of a file that both import', async () => {
  const text = counter('heap = new Heap(byId); add() {}', "import { Heap, byId } from './heap.ts';");
  const heap = 'export class Heap { constructor(private order) {} }\nexport const byId = (a, b) => a.id - b.id;';
  const states = await statesOf({ 'a.ts': text, 'b.ts': text, 'heap.ts': heap });
  for (const node of [0, 1]) {
    const { history } = walk(states, [request('0')], node);
    expect(history.states).toEqual([node, node]);
    expect(states.audit(history)).toBe(undefined);
  }
});

test('two files can each have a class of the same name', async () => {
  const text = counter(
    'add(k) { this.it = k ? new Entry() : new Other(); }',
    "import { Entry as Other } from './other.ts'; class Entry {}",
  );
  const states = await statesOf({ 'a.ts': text, 'b.ts': text, 'other.ts': 'export class Entry {}' });
  const { history } = walk(states, ['0', '1', '0'].map(request));
  expect(history.states).toEqual([0, 1, 2, 1]);
  expect(states.audit(history)).toBe(undefined);
});

test('a value that cannot be saved is reported at its field', async () => {
  const states = await statesOf({
    'tried.ts': counter('add = from([1].values());', 'const from = (it) => () => it.next();'),
  });
  expect(walk(states, []).last.unreadable).toContain('`add.it` (tried.ts:3) contains an iterator');
});
