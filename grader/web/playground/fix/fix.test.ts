/** Fixes of many kinds, for a server that must execute a call once although it can crash. */
import { describe, expect, test } from 'vitest';
import { type Challenge, type Milestone, property, roleOf, Type, Violation } from '#course';
import { boundsOf } from '../../../grading/course/make-world.ts';
import { PlaygroundLab } from '../lab.ts';
import { checkRepair, tryFix } from './check-repair.ts';
import { excerptOf, type FlawedProgram } from './flawed-program.ts';
import { describeLastRun, describeOutcome, heldAfter } from './outcome.ts';
import { buildFlawed, compileFlawed, readFlawed } from './read-flawed.ts';

const main = 'labs/20-name/tests/flawed/twice.ts';
const text = `import { Node } from '#contract';
export class Client extends Node {
  status = {};
  onRequest(call) {
    this.send('s', call);
  }
}
export class Server extends Node {
  status = {};
  // excerpt:start
  onStart() {
    const saved = this.storage.get('done') ?? [];
    // flaw:start
    this.done = [];
    // flaw:end
  }
  // excerpt:end
  onMessage(from, { type }) {
    if (this.done.includes(type)) return;
    this.done = [...this.done, type].sort();
    this.storage.set('done', this.done);
    this.output(type);
  }
}`;
const program: FlawedProgram = { main, classes: ['Client', 'Server'], files: { [main]: text } };
const withText = (changed: string): FlawedProgram => ({ ...program, files: { [main]: changed } });

const once = property<unknown[]>({
  kind: 'always',
  id: 'once',
  class: 'safety',
  rule: 'No call is executed twice.',
  source: '',
  cause: '',
  goal: '',
  exercised: () => true,
  initial: () => [],
  on: {
    output: (done, { value, ref }) =>
      done.includes(value) ? new Violation({ facts: [ref] }, 'It was.') : [...done, value].sort(),
  },
});

const any = { request: Type.Any(), output: Type.Any(), status: Type.Any() };
const afterCrash: Milestone = {
  what: 'it works after a crash',
  facts: [{ crash: () => true }, { output: () => true }],
};
const reference = 'this.done = saved;';

async function labWith(changes: Partial<Challenge> = {}, stillWorks = [afterCrash], flawed = program) {
  const challenge: Challenge = {
    id: 'twice',
    title: '',
    objective: '',
    task: '',
    hints: [],
    moral: '',
    fix: '',
    difficulty: 1,
    limits: 'one crash',
    protocol: { id: 'calls', message: Type.Any(), roles: { c: roleOf('Client', any), s: roleOf('Server', any) } },
    nodes: ['c', 's'].map((id) => ({ id, role: id })),
    network: 'set',
    requests: ['a', 'b'].map((type, at) => ({ at, node: 'c', request: { type } })),
    crashes: { most: 1, among: ['s'] },
    goal: once,
    repair: { runsOn: 's', question: '', reference, stillWorks },
    ...changes,
  };
  const playground = { worlds: [], challenges: [challenge] };
  const lab = new PlaygroundLab({ playground, tests: [], bounds: boundsOf({}), manifest: { id: '20', parts: [] } });
  const searched = lab.graphOf('twice', await buildFlawed(flawed));
  return {
    challenge,
    searched,
    game: lab.game('twice', JSON.parse(JSON.stringify(searched.graph))),
    judge: (lines: string) => tryFix(lab, 'twice', flawed, searched, lines),
    check: () => checkRepair(lab, 'twice', flawed, searched),
  };
}

const { challenge, searched, game, judge, check } = await labWith();
const attack = ['request c', 'deliver c s a', 'crash s', 'restart s', 'deliver c s a'];

test('the graph knows where the flawed lines ran, and with which values', () => {
  expect(searched.answer).toEqual(attack);
  const noteAfter = (count: number) => describeLastRun(game.position(attack.slice(0, count)));
  expect(noteAfter(3)).toEqual({ text: 'Has run only before move 1', values: '' });
  expect(noteAfter(4)).toEqual({ text: 'Just ran on s', values: 'saved = ["a"]' });
  expect(noteAfter(5).text).toBe('Ran on s in move 4');
});

describe('a fix', () => {
  test('holds if no attack is left, and the protocol still works', async () => {
    const replay = { moves: attack, differsAt: 5 };
    expect(await judge(reference)).toMatchObject({ kind: 'fixed', replay, reached: [afterCrash.what] });
    expect(await check()).toBeGreaterThan(attack.length);
  });

  test.each([
    ['changes nothing', 'this.done = [...[]];', { kind: 'same-attack', moves: attack }],
    [
      'stops only this attack',
      "this.done = saved.filter((it) => it === 'a');",
      { kind: 'other-attack', moves: expect.arrayContaining(['deliver c s b']) },
    ],
    ['does nothing', "this.done = ['a', 'b'];", { kind: 'stalls', missed: [afterCrash.what] }],
    [
      'gives up after a restart',
      "this.done = this.storage.get('up') ? ['a', 'b'] : []; this.storage.set('up', true);",
      { kind: 'stalls' },
    ],
    [
      'never ends',
      `${reference}\nfor (;;) {}`,
      { kind: 'error', moves: [], line: 2, text: expect.stringContaining('endless') },
    ],
    [
      'throws in the attack',
      `${reference}\nif (saved.length > 0) saved.x.y;`,
      { kind: 'error', moves: attack.slice(0, 4), line: 2, text: expect.stringContaining('undefined') },
    ],
    [
      'throws only in another run',
      `${reference} if (saved.includes('b')) throw new Error('no b');`,
      { kind: 'error', replay: { moves: attack }, text: expect.stringContaining('no b') },
    ],
    [
      'has states without end',
      `${reference} this.n = 0; this.setTimer('t', 1); } onTimer() { this.n++; this.setTimer('t', 1);`,
      { kind: 'unfinished', replay: { moves: attack } },
    ],
    ['hides its state', `${reference} this.rest = saved.values();`, { kind: 'unfinished' }],
    ['reads the clock', `${reference} this.since = this.now();`, { kind: 'fixed' }],
  ])('that %s gets the right verdict', async (_, lines, verdict) => {
    expect(await judge(lines)).toMatchObject(verdict);
  });

  test('that fails only with the requests of a milestone is not said to miss it', async () => {
    const requests = [{ at: 0, node: 'c', request: { type: 'z' } }];
    const lab = await labWith({}, [{ ...afterCrash, requests }]);
    const lines = `${reference} } output(type) { if (type === 'z') throw new Error('no z'); super.output(type);`;
    expect(await lab.judge(lines)).toMatchObject({ kind: 'unfinished', because: expect.stringContaining('no z') });
  });

  test('may leave a move of the attack impossible', async () => {
    const flawed = withText(
      text
        .replace('this.done = [];', "this.done = []; this.setTimer('t', 1);")
        .replace('  onMessage', '  onTimer() { this.done = []; }\n  onMessage'),
    );
    const lab = await labWith({}, [], flawed);
    const verdict = await lab.judge(reference);
    if (verdict.kind !== 'fixed') throw new Error(verdict.kind);
    expect(heldAfter(verdict.replay, { history: [] })).toMatchObject({
      title: 'Your attack fails at move 3',
      text: 'Move 3 can no longer be made.',
    });
    const opened = await labWith({ opening: ['fire s t'] }, [], flawed);
    expect(await opened.judge(reference)).toEqual({ kind: 'no-opening' });
  });

  test('that does not compile is reported at its own line', async () => {
    const { problems, lines } = await compileFlawed(program, `${reference}\nthis.x = ;`);
    expect(problems[0]?.line).toBe(lines.to);
    const outcome = { kind: 'rejected', line: 2, text: 'not valid', advice: 'Look again.' } as const;
    expect(describeOutcome(outcome, '', 2).text).toBe('Line 4: not valid. Look again.');
  });
});

describe("an author's mistake is found", () => {
  test.each([
    ['at least one milestone', [], program],
    ['does not accept its reference', [{ ...afterCrash, without: { request: () => true } }], program],
    ['accepts "" as a fix', [afterCrash], withText(text.replace('// flaw:start', 'this.done = saved;\n// flaw:start'))],
  ])('%s', async (words, stillWorks, flawed) => {
    await expect((await labWith({}, stillWorks, flawed)).check()).rejects.toThrow(words);
  });

  test('misplaced comments', () => {
    expect(excerptOf(program).flawed).toEqual(['  this.done = [];']);
    expect(() => excerptOf(withText(text.replace('// excerpt:start', '')))).toThrow('needs the comments');
    expect(() => excerptOf(withText(text.replace('onStart() {', `$&${'\n'.repeat(11)}`)))).toThrow('shows 15 lines');
  });

  test('a program that is not public', () => {
    expect(() => readFlawed('.', 'solutions/20-name', challenge)).toThrow('which is not public');
  });
});
