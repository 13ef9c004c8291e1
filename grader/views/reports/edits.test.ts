import fc from 'fast-check';
import { expect, test } from 'vitest';
import { editsBetween } from './edits.ts';

const BEFORE = [
  'function vote(term, from) {',
  "  if (term < this.term) return 'no';",
  '  this.term = term;',
  '  this.persist(term, from);',
  '  this.resetTimer();',
  "  return 'yes';",
  '}',
];

const editsTo = (lines: readonly string[]) => editsBetween({ 'a.ts': BEFORE.join('\n') }, { 'a.ts': lines.join('\n') });

const harmless: readonly ((line: string) => string[])[] = [
  (line) => [line],
  (line) => [`    ${line} // why`],
  (line) => ['', '/* a', '   note */', line],
  (line) => [line.replaceAll("'", '"').replace(/;$/, '')],
  (line) => [line, '  console.log("here", term);'],
  (line) => line.replace(', ', ',\n').split('\n'),
  (line) => [`${line}\r`],
];
const layouts = fc.array(fc.constantFrom(...harmless), { minLength: BEFORE.length, maxLength: BEFORE.length });

test('comments, layout, quotes and prints are no edits', () => {
  fc.assert(
    fc.property(layouts, (ways) => {
      expect(editsTo(BEFORE.flatMap((line, i) => ways[i]!(line)))).toEqual([]);
    }),
  );
});

test('a changed line is found among them, wherever it has moved', () => {
  const holds = (ways: (typeof harmless)[number][]) => {
    const lines = BEFORE.flatMap((line, i) => ways[i]!(line.replace('<', '<=')));
    expect(editsTo(lines).map(({ line }) => line)).toContain(lines.findIndex((it) => it.includes('<=')) + 1);
  };
  fc.assert(fc.property(layouts, holds));
});

test('an edit knows what it replaced', () => {
  expect(editsTo(BEFORE.with(2, '  this.term = from;'))).toEqual([
    { file: 'a.ts', line: 3, isNeighbour: false, removed: ['this.term = term;'] },
  ]);
});

test('among several new lines, the old one goes with its successor', () => {
  const edits = editsTo(
    BEFORE.toSpliced(1, 1, '  const isFree = !this.vote;', "  if (term < this.term || !isFree) return 'no';"),
  );
  expect(edits.map(({ removed }) => removed)).toEqual([[], ["if (term < this.term) return 'no';"]]);
});

test('a print that also does something else is an edit', () => {
  for (const line of ['console.log(term); this.term = from;', 'console.log(this.term--);'])
    expect(editsTo(BEFORE.with(2, line))).toMatchObject([{ line: 3, isNeighbour: false }]);
});

test("dropping an unused parameter's underscore is no edit, but dropping a field's is", () => {
  const before = 'vote(_term: number, _from: string): void {\n  send({ term, _from: 1 });\n}';
  expect(editsBetween({ f: before }, { f: before.replaceAll('_', '') })).toMatchObject([{ line: 2 }]);
});

test('a deletion marks the code on either side', () => {
  expect(editsTo(BEFORE.toSpliced(3, 1))).toEqual([
    { file: 'a.ts', line: 4, isNeighbour: true, removed: ['this.persist(term, from);'] },
    { file: 'a.ts', line: 3, isNeighbour: true, removed: [] },
  ]);
});

test('a new line next to a deletion is listed once, as new', () => {
  expect(editsBetween({ f: 'if (a) {\nb();\n}\nc();' }, { f: 'if (a) {\nb();\nd();\n}' })).toMatchObject([
    { line: 3, isNeighbour: false, removed: [] },
  ]);
  expect(editsBetween({ f: 'a();\nb();\nc();' }, { f: 'b();' })).toEqual([
    { file: 'f', line: 1, isNeighbour: true, removed: ['a();', 'c();'] },
  ]);
});

test('white space inside a string is an edit, and all of a new file is', () => {
  expect(editsTo(BEFORE.with(5, "  return 'yes ';")).map(({ line }) => line)).toEqual([6]);
  expect(editsBetween({}, { constructor: 'a();\nb();' }).map(({ line }) => line)).toEqual([1, 2]);
});
