import { describe, expect, test } from 'vitest';
import * as script from '../../../grading/course/script.ts';
import { spaceTimeOf } from '../../../views/viewer/space-time.ts';
import type { Figure, NodeView } from './figure.ts';
import { Node } from './index.ts';
import { simulate } from './simulate.ts';

class Counter extends Node<{ type: 'add'; n: number }, number, never> {
  status = { sum: 0 };
  override onRequest(n: number) {
    if (n < 0) throw new Error('below zero');
    this.broadcast({ type: 'add', n });
  }
  override onMessage(_: string, { n }: { n: number }) {
    this.status.sum += n;
    this.storage.log('sums').append(this.status.sum, { lazy: n === 2 });
  }
}

const counting: Figure = {
  roles: { counter: Counter },
  world: { nodes: ['a', 'b'].map((id) => ({ id, role: 'counter' })), network: { delay: 1 }, until: 50 },
  script: [
    script.ask('a', 10),
    script.wait(5),
    script.ask('a', 2),
    script.wait(5),
    script.crash('b'),
    script.restart('b'),
  ],
  marks: ['b receives add(n=10) … sum=10', 'b ... sum=12'],
};

describe('the claims of a figure', () => {
  test.each<[Partial<Figure>, string[]]>([
    [{}, []],
    [{ marks: ['b … sum=1'] }, ['no event matches mark 1, "b … sum=1"']],
    [{ marks: ['receives add'] }, ['no event matches mark 1, "receives add"']],
    [{ marks: ['b … sum=12', 'b … sum=10'] }, ['no event after #5 matches mark 2, "b … sum=10"']],
    [{ from: 'b crashes' }, ['no event after #5 matches mark 1, "b receives add(n=10) … sum=10"']],
    [{ to: 'a crashes' }, ['no event after #5 matches `to`, "a crashes"']],
    [{ never: ['b crashes'] }, ['"b crashes" should not happen, but it does: #6 10.001 ms b crashes']],
    [{ thenNever: ['b receives'] }, []],
    [{ thenNever: ['b crashes'] }, ['"b crashes" should not happen, but it does: #6 10.001 ms b crashes']],
    [{ keeps: ['agreement'] }, ['no rule agreement judges the run']],
    [{ breaks: 'agreement' }, ['the run does not violate agreement']],
    [
      { never: ['b crashs', 'c crashes', 'a: timer x', '… lost'] },
      [expect.stringContaining('b crashs'), expect.stringContaining('c crashes')],
    ],
    [{ script: [script.expect(script.output('a'), 5, 'a says nothing.')], marks: [] }, ['a says nothing.']],
  ])('%j', async (change, problems) => {
    expect((await simulate({ ...counting, ...change })).problems).toEqual(problems);
  });

  test.each<[object, string]>([
    [{ nevr: [] }, 'no field "nevr". Did you mean "never"?'],
    [{ marks: undefined }, '`marks` must be an array.'],
    [{ panels: ['(a)'] }, '`panels` needs one label for each of the `marks`.'],
    [{ lab: 5 }, '`lab` must be a string.'],
    [{ roles: { count: Counter } }, 'a has the role "counter". The roles are: count.'],
    [{ world: { nodes: [] } }, 'Its world needs'],
    [{ script: [script.ask('a', -1)] }, 'below zero'],
    [
      { script: [script.ask('a', 1), script.wait(2)], state: ({ status }: NodeView) => status.a.b },
      'Its `state` throws',
    ],
  ])('%j is refused', async (change, words) => {
    await expect(simulate({ ...counting, ...change })).rejects.toThrow(words);
  });

  test('the event that violates the rule is shown with its status', async () => {
    const marks = ['… role=leader', '… role=leader'];
    expect(
      (await simulate({ lab: '05', variant: 'half-is-enough', breaks: 'election-safety', marks })).problems,
    ).toEqual([]);
  });

  test('a wrong program violates the rule that the figure names, and the solution does not', async () => {
    const figure = { lab: '04', test: 'after-a-crash', marks: ['a1 restarts'] };
    const problems = async (more: Partial<Figure>) => (await simulate({ ...figure, ...more })).problems.join();
    expect(await problems({ variant: 'promise-in-memory', breaks: 'survives-crashes' })).toBe('');
    expect(await problems({ variant: 'promise-in-memory' })).toContain('the run violates survives-crashes: ');
    const both = { variant: 'promise-in-memory', breaks: 'promise-kept', keeps: ['survives-crashes'] };
    expect(await problems(both)).toContain('the run violates survives-crashes: ');
    expect(await problems({ breaks: 'survives-crashes' })).toBe('the run does not violate survives-crashes');
  });

  test.each([
    ['a storm whose first seed breaks nothing', 'acceptance-not-saved', 'survives-crashes'],
    ['a script that stalls once the rule is violated', 'last-report-wins', 'p2c'],
  ])('a variant is simulated in its own test: %s', async (_, variant, breaks) => {
    expect((await simulate({ lab: '04', variant, breaks, marks: [] })).problems).toEqual([]);
  });

  test('a storm that violates a rule is shrunk', async () => {
    const { run, problems } = await simulate({
      lab: '04',
      variant: 'written-lazily',
      breaks: 'survives-crashes',
      marks: [],
    });
    expect(problems).toEqual([]);
    expect(run.events.length).toBeLessThan(20);
  });
});

test('a figure shows the storage as it is, without the lazy writes that a crash loses', async () => {
  const { run } = await simulate({
    ...counting,
    to: 'b restarts',
    hide: ['a'],
    state: ({ log }) => ({ sums: log('sums').join(' ') }),
  });
  expect(spaceTimeOf(run).rows.map(({ result }) => result)).toEqual(['sums=10', 'sums=10 12', '', 'sums=10']);
});

test("panels show the lab's picture at the marks: here, a wrong program has two leaders in one term", async () => {
  const { panels } = await simulate({
    lab: '05',
    variant: 'half-is-enough',
    breaks: 'election-safety',
    marks: ['… role=leader', '… role=leader'],
    panels: ['(a)', '(b)'],
  });
  const leaders = panels?.map(({ picture }) =>
    picture.rows.filter((row) => row.isHighlighted).map((row) => row.colour),
  );
  expect(leaders?.map((terms) => terms.length)).toEqual([1, 2]);
  expect(new Set(leaders?.flat()).size).toBe(1);
});
