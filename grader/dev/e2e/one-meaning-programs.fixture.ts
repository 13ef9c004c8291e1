/**
 * Programs for the differential test, aimed at what the build rewrites. Each is the body of a function, in JavaScript,
 * that can use the declarations in `filesOf`. `see(value)` records a value and returns it.
 */
import fc from 'fast-check';

/** Each of these once differed from Node, or shows a rewrite at its limits. */
export const regressions = [
  // Prints.
  'const events = new Events(); events.on("done", see); events.emit(1);',
  'try { console.log(none.id); see(1); } catch { see(2); }',
  'console.log("" + { toString: () => see("converted") });',
  'const rest = list.values(); console.log([...rest]); see(rest.next().done);',
  `const own = { values: () => 5, keys: () => rest }, rest = list.keys();
   console.log(own.values(), own.keys()); see([...rest]);`,
  'const text = none.toString(); console.log(text);',
  'see(none?.note(1).more);',
  // Methods that an instance replaces.
  'const it = new Tracker(); it.onDone = see; it.finish(1); new Tracker().finish(2); see(Object.keys(it));',
  'const it = new Tracker(); it[["on", "Done"].join("")] = see; it.finish(1);',
  'Object.assign(new Tracker(), { onDone: see }).finish(1);',
  // Names.
  'see([Waiting, OtherWaiting, new Waiting().next().constructor, twice, otherTwice, half, otherHalf]);',
  'function twice() {} class Waiting {} const half = () => {}; see([twice, Waiting, half]);',
  'let f, g; f = () => {}; g ??= function () {}; const [h = () => {}] = []; see([f, g, h, ((i = () => {}) => i)()]);',
  'see(Object.values({ [see("k")]: () => {}, [n]() {}, [n + 1]: class {}, own: function twice() {} }));',
  'class Named { static name() { return 1; } } see([Named.name(), (() => class {})()]);',
  // Powers.
  `const all = [NaN, 0, -0, 1, -1, Infinity, -Infinity];
   for (const a of all) for (const b of [...all, 0.5, -0.5, 3, -2, 1e20]) see([a ** b, Math.pow(a, b)]);`,
  'list[0] **= (list[0] = 2); see(box).inner.n **= 2; see(box.inner.n); see(Object(2n) ** 3n);',
  // Methods that the course replaces.
  'see(none?.name.localeCompare("a")); see(box?.name.localeCompare("a"));',
  'see([none?.a.sort().b.sort(), list?.slice().sort().slice().sort(), box?.inner.n.toString(2)]); box?.missing.bind();',
  'const it = { stack: [2] }; it.stack.push(1); see(it?.stack.sort()); it.stack = 2; it.stack **= 2; see(it.stack);',
  'see(none?.().bind()); see(twice?.(1).sort()); half?.().bind();',
  'see(none?.a.sort()[5].localeCompare("a")); list?.slice().sort()[5].localeCompare("a");',
  // Work that costs steps.
  'see(new [...[Waiting]][0]().next());',
  // Keys that every object inherits.
  'for (const key of ["constructor", "toLocaleString", "toString"]) box[key] = 1; see(Object.keys(box));',
  // Control flow.
  'throw (see(1), 2);',
  `function* inner() { try { yield 1; } finally { yield 2; } }
   const it = (function* () { yield* inner(); })();
   see([it.next().value, it.return(3).value, it.next().value]);`,
  'const it = (function* () { yield* list; })(); it.next(); it.throw(new RangeError("x"));',
  'const f = () => { label: return n; }; for (let i = 0; i < 1100; i++) f();',
  // Text that the sandbox distrusts.
  'const $import = (it) => it; see([/[-->]/.test("5"), /[<!--]/.test("#"), "<!-->", $import(1)]);',
  'see("(id:1".split(/\\(?id:/));',
  '/* @__PURE__ */ see(1);',
];

/** In these forms, each `E` is an expression and each `S` a statement. */
const values = ['0', '1', '2', 'n', 'n++', '"b"', 'none', 'list', 'box', 'box.counted', 'twice', '() => n', 'class {}'];
const expressions = [
  'see(E)',
  'E - E',
  'E && E',
  'E ?? E',
  'E ? E : E',
  'E, E',
  'n = E',
  'n ||= E',
  'box.inner.n = E',
  'typeof E',
  '(E & 3) ** (E & 3)',
  '[2][E & 0] **= E & 3',
  '[E, ...list]',
  '{ ...box, n: E }.n',
  'E?.name',
  'E?.inner.n',
  'E?.slice(1).length',
  'E?.toString(2).length > 0',
  'list.concat(E).slice(-2)',
  'list.map((n) => E)',
  'list.pop()',
  '[2, 1].sort((a, b) => (E, a - b))',
  'E?.name.localeCompare("b")',
  'twice.bind(null, E)()',
  '((value = E) => value)()',
  '{ method() { return E; } }.method()',
  '{ get value() { return E; } }.value',
  '{ [n & 1]: E }[0]',
  '[...(function* () { yield E; yield* [E]; })()]',
  '(() => { S return E; })()',
  'console.log(E)',
  'print(E)',
  'console.log(list.keys(), E)',
];
const statements = [
  'S S',
  'if (E) { S } else { S }',
  'if (E) console.log(E); else print(E);',
  'if (E) return E;',
  'if (E) throw E;',
  'for (const it of [E, E]) console.log(it.inner.n);',
  'for (let i = 0; i < 2; i++) { if (E) continue; S }',
  'do { S } while (false);',
  'switch (E) { case 1: S case E: break; default: S }',
  'try { S } catch { S }',
  'try { S } catch ({ name }) { see(name); }',
  'try { S } finally { see(E); }',
  '{ const half = E; see(half); }',
  '{ const text = [E].slice(); console.log(text); }',
  '{ see([twice, inner()]); function inner() { S } function twice() {} }',
];

function filled(forms: readonly string[], depth: number): fc.Arbitrary<string> {
  const partOf = (part: string) =>
    part === 'E' ? expression(depth - 1) : part === 'S' ? statement(depth - 1) : fc.constant(part);
  return fc
    .constantFrom(...forms)
    .chain((form) => fc.tuple(...form.split(/\b([ES])\b/).map(partOf)))
    .map((parts) => parts.join(''));
}

const expression = (depth: number) => filled(depth > 0 ? expressions : values, depth).map((text) => `(${text})`);
const statement = (depth: number) => filled(depth > 1 ? statements : ['see(E);', 'console.log(E);'], depth);

export const anyBody = statement(3);

const other = `
export class Waiting {}
export function twice() {}
export const half = () => {};
export function print(value) { console.log('value', value); }
export class Tracker { onDone() {} finish(id) { this.onDone(id); } }
export class Events {
  hooks = { done: () => {} };
  on(name, hook) { this.hooks[name] = hook; }
  emit(id) { console.log(id); this.hooks.done(id); }
}`;

/** A program whose `outcomes()` has a text for each body. `outside`: more code for the top level of main.ts. */
export function filesOf(bodies: readonly string[], outside = ''): Map<string, string> {
  const main = `
import { Events, half as otherHalf, print, Tracker, twice as otherTwice, Waiting as OtherWaiting } from './other.ts';
${outside}
class Waiting { next() { return new Waiting(); } }
function twice(value) { return [value, value]; }
const half = () => {};
function textOf(value) {
  if (Array.isArray(value)) return '[' + value.map(textOf) + ']';
  if (typeof value === 'function' || value instanceof Error) return 'named ' + value.name;
  return Object.is(value, -0) ? '-0' : String(value);
}
function outcomeOf(body) {
  const seen = [];
  const see = (value) => (seen.push(textOf(value)), value);
  const list = [3, 1, 2];
  const box = { inner: { n: 3 }, get counted() { return see('read'); } };
  try { see(body(see, list, box, 1)); } catch (error) { see(['threw', error]); }
  return [...seen, textOf(list)].join(' ');
}
export const outcomes = () => [
${bodies.map((body) => `(see, list, box, n, none) => { ${body} return n; },`).join('\n')}
].map(outcomeOf);`;
  return new Map([
    ['main.ts', main],
    ['other.ts', other],
  ]);
}
