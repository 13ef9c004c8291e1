import fc from 'fast-check';
import { expect, test } from 'vitest';
import { EVERY_OPTION, propertiesRead } from './properties-read.ts';

const OPTIONS = ['a', 'b', 'c'] as const;

/** The options that a sheet shows if all of this code runs. */
async function shownFor(body: string): Promise<string[]> {
  const files = new Map([['node.ts', `export function handler() { ${body} }`]]);
  const [read = []] = await propertiesRead(files, [{ file: 'node.ts', line: 1 }]);
  return OPTIONS.filter((name) => read.includes(name) || read.includes(EVERY_OPTION));
}

test.each([
  ["const { a: min, b } = this.options; const ms = min + this.random() * b; this.setTimer('t', ms);", ''],
  ["if (this.options.a) this.cancelTimer('t'); this.send(this.options.b);", 'b'],
  ["/* a */ this.send({ type: 'b', c: 1 });", ''],
  ['const { options } = this; this.send(options.c);', 'c'],
  ["if (this.options.a) return this.setTimer('t', 1); this.send(1);", 'a'],
  ['this.send({ ...this.options });', 'abc'],
])('%s shows the options "%s"', async (body, shown) => {
  expect((await shownFor(body)).join('')).toBe(shown);
});

test("a statement counts only if it runs, but a field's initial value always does", async () => {
  const text = 'export class A { x = this.options.a; f() {\nif (this.x)\nthis.x = this.options.b; } }';
  const probes = [2, 3].map((line) => ({ file: 'a.ts', line }));
  const read = await propertiesRead(new Map([['a.ts', text]]), probes);
  expect(read.map((names) => OPTIONS.filter((it) => names.includes(it)))).toEqual([['a'], ['a', 'b']]);
});

test('an option that is left out changes neither messages nor fields', async () => {
  const source = fc.constantFrom('this.options.a', "this.options['b']", 'this.options[this.key]', 'x', 'c');
  const value = fc
    .tuple(fc.constantFrom('#', 'Math.abs(#)', '(this.field = #)', 'this.send(#)', '(# && this.field++)'), source)
    .map(([around, it]) => around.replace('#', it));
  const forms = fc.constantFrom(
    "this.setTimer('t', #);",
    "if (#) this.cancelTimer('t');",
    "if (#) this.setTimer('t', 1); else this.send(2);",
    "if (#) { this.setTimer('t', 1); return; }",
    "{ const ms = #; this.setTimer('t', ms); }",
    "{ const ms = #; this.setTimer('t', ms); this.send(ms); }",
  );
  const statement = fc.tuple(forms, value).map(([form, it]) => form.replace('#', it));
  const answerOf = (body: string, options: object) => {
    const sent: unknown[] = [];
    const node = { options, key: 'b', field: 7, send: (it: unknown) => sent.push(it), setTimer() {}, cancelTimer() {} };
    new Function(body).call(node);
    return [sent, node.field];
  };
  const start = "const x = this.options.a; const { c } = this.options; this.setTimer('t', x + c);";
  await fc.assert(
    fc.asyncProperty(fc.array(statement, { maxLength: 3 }), async (statements) => {
      const body = `${start} ${statements.join(' ')} this.send(3);`;
      const shown = await shownFor(body);
      const othersChanged = Object.fromEntries(OPTIONS.map((name) => [name, shown.includes(name) ? 1 : 0]));
      expect(answerOf(body, othersChanged)).toEqual(answerOf(body, { a: 1, b: 1, c: 1 }));
    }),
  );
});
