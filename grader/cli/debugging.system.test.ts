/** What a student sees of their own program: printed lines, changed fields, runs that pass, and the debugger. */
import { readFileSync } from 'node:fs';
import { Session } from 'node:inspector';
import { join } from 'node:path';
import { originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import fc from 'fast-check';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { inEveryHandler, WHOLE_STATE } from '#dev/printing';
import { describeNote } from '../engine/trace/describe.ts';
import type { TraceEvent } from '../engine/trace/events.ts';
import { decodeTranscript } from '../engine/trace/transcript.ts';
import type { Asked } from '../grading/judge/api.ts';
import type { GradeReport } from '../grading/judge/report.ts';
import { savedRunOf } from '../grading/judge/runs/counterexample.ts';
import { type DebugTarget, prepareDebugRun } from '../grading/judge/runs/debug-run.ts';
import { replayTranscript } from '../grading/judge/runs/replay.ts';
import { openJudge } from '../grading/judge/workers/open-judge.ts';
import type { Program } from '../grading/loader/program.ts';
import { kitRoot } from '../grading/loader/root.ts';
import { renderProblemList } from '../views/reports/problem-list.ts';
import { plainPage } from '../views/reports/style.ts';
import { renderText } from '../views/reports/text.ts';
import { renderHtml } from '../web/report/html.ts';

const lab = '00-warm-up';
const solution = { kind: 'solution' } as const;
const { programOf, reportOf } = gradingOf(lab);
const CHECK = 'if (!this.waiting.delete(id)) return;';
/** The statement goes into line 17 of the client, which runs when an answer arrives. */
const onAnswer = (statement: string) => programOf(solution, { 'client.ts': [[CHECK, `${statement}; ${CHECK}`]] });
const reportsTwice = programOf(solution, { 'client.ts': [[CHECK, 'console.log(id); this.waiting.delete(id);']] });

const judge = openJudge({ warm: true });
afterAll(() => judge.close());

async function inGuest(program: Program, asked: Asked): Promise<GradeReport> {
  const outcome = await judge.grade({ lab, program, opensRun: true, ...asked });
  return outcome.kind === 'graded' ? outcome.report : expect.unreachable(JSON.stringify(outcome));
}

const handlersIn = (events: readonly TraceEvent[] = []) => events.filter((it) => it.kind === 'handler');
const notesIn = (events?: readonly TraceEvent[]) =>
  handlersIn(events).flatMap((it) => it.notes?.map(describeNote) ?? []);
const textOf = (report: GradeReport, show?: string) => renderText(report, { ...plainPage, width: 160, show });

describe('printing', () => {
  const cases = [
    ["console.log('GOT', message, this.waiting)", 'GOT {type: "answer", id: "q1", ticket: 1} Set{"q1"}'],
    ["this.note('waiting', this.waiting)", 'waiting Set{"q1"}'],
    ['console.warn(this, this.waiting.values())', 'Client{waiting: Set{"q1"}} ["q1"]'],
    ["console.log(this.storage.log('none'), this.now() >= 0)", 'Log{} true'],
    ['[id].forEach(console.log)', 'q1 0 ["q1"]'],
    ["console.log('x'.repeat(2e7).length)", '20000000'],
    ['console.log(Date.now() === Math.floor(this.now()), new Date().toISOString().slice(0, 10))', 'true 1970-01-01'],
  ] as const;

  test.each(cases)('%s', async (statement, text) => {
    const { run, tests } = await inGuest(onAnswer(statement), { test: 'hello' });
    expect(tests[0]?.verdict).toBe('passed');
    expect(notesIn(run?.events)).toEqual([`client.ts:17 prints: ${text}`]);
  });

  test.each([
    ['console.log(message.no.such)', 'threw a TypeError'],
    ['for (;;) console.log(id.repeat(1e5))', 'took more than'],
  ])('%s ends the run at its line', async (statement, text) => {
    const report = textOf(await inGuest(onAnswer(statement), { test: 'hello' }));
    expect(report).toContain(text);
    expect(report).toContain('client.ts:17');
  });

  test('changes no verdict, run or number of states, whether the program is right or wrong', async () => {
    const statements = [WHOLE_STATE, "this.note('x'.repeat(1e6))", 'for (let i = 0; i < 200; i++) console.count()'];
    const asked = { tests: ['lossy-storm', 'crash-storm', 'two-questions', 'server-crashes'], seeds: 3, states: 500 };
    const resultsOf = async (program: Program) => (await reportOf({ program, show: 'none', ...asked })).tests;
    for (const program of [programOf(solution), reportsTwice]) {
      const expected = await resultsOf(program);
      const holds = async (some: string[]) =>
        void expect(await resultsOf(inEveryHandler(program, some.join(';')))).toEqual(expected);
      await fc.assert(fc.asyncProperty(fc.shuffledSubarray(statements), holds), {
        numRuns: 3,
        examples: [[statements]],
      });
    }
  });

  test('may read the clock through helpers, aliases, variables, conditions and loops', async () => {
    const helpers = `
      const DEBUG = true;
      function log(it) { console.log(it); } // the server has a variable of this name
      const { warn } = console;
      const bound = console.log.bind(console);
      const chosen = DEBUG ? console.log : () => {};
      function loggerOf() { return (it) => console.log(it); }
      class Timed { constructor(private clock, private sink) {} info() { this.sink(this.clock()); } }
      class Logger { static info(it) { log(it); } debug(it) { const parts = []; parts.push(it); log(parts.join()); } }`;
    const statements = [
      ...['log', 'warn', 'bound', 'chosen', 'DEBUG && log', 'Logger.info'].map((it) => `${it}(CLOCK)`),
      'const logger = new Logger(); logger?.debug(CLOCK)',
      'const timed = new Timed(() => CLOCK, (it) => this.note(it)); timed.info()',
      'log(Date.now() >= 0)',
      'const made = loggerOf(); made(CLOCK)',
      'const local = (it) => log(it); local(CLOCK)',
      'const time = CLOCK; const text = String(time); log(text)',
      'if (!id) return; else if (CLOCK) log(true); else log(false)',
      'for (let i = 0; CLOCK; i++) { if (i > 0) break; log(true); }',
      '[id].forEach(() => log(CLOCK))',
    ].map((it) => it.replace('CLOCK', 'this.now() >= 0'));
    const program = programOf(solution, {
      'client.ts': [
        ['export class', `${helpers} export class`],
        [CHECK, `${statements.join(';')}; ${CHECK}`],
      ],
    });
    const { tests } = await inGuest(program, { tests: ['two-questions'] });
    expect(tests).toEqual((await inGuest(programOf(solution), { tests: ['two-questions'] })).tests);
    const { run } = await inGuest(program, { test: 'hello' });
    expect(notesIn(run?.events)).toEqual(statements.map(() => expect.stringMatching(/prints: true$/)));
  });

  test('does not hide from the model checker that a callback uses the clock', async () => {
    const work = 'const work = () => { if (this.now() > 0 && this.now() < 1e6) throw new Error(); }';
    const program = onAnswer(`${work}; const show = (it) => console.log(it()); show(work)`);
    const { tests } = await reportOf({ program, tests: ['two-questions'], states: 2_000, show: 'none' });
    expect(tests[0]?.verdict).toBe('threw');
  });

  test('can be added to `this.send`, along with the clock and a status that might throw', async () => {
    const wrapper = `onStart() {
      const send = this.send.bind(this);
      this.send = (to, message) => { console.log(this.status, this.now()); send(to, message); };
    }
    count() { if (!this.waiting) throw new Error(); return this.waiting.size; }`;
    const program = programOf(solution, {
      'client.ts': [
        ['this.waiting.size', 'this.count()'],
        ['get status', `${wrapper} get status`],
      ],
    });
    const asked = { tests: ['two-questions'] };
    expect((await inGuest(program, asked)).tests).toEqual((await inGuest(programOf(solution), asked)).tests);
  });

  test('shows a page of an unreliable disk, without counting as a read', async () => {
    const { programOf, reportOf } = gradingOf('02-two-phase-commit');
    const READ = 'const read = this.disk.get(copy, page);';
    const program = programOf(solution, {
      'stable-storage.ts': [[READ, `console.log(this.disk.get(copy, page).status); ${READ}`]],
    });
    const { run } = await reportOf({ program, test: 'bad-luck', seed: 1, opensRun: true });
    expect(notesIn(run?.events).join()).toContain('prints: good');
    const { tests } = await reportOf({ program, tests: ['disk-storm'], seeds: 5, show: 'none' });
    expect(tests[0]?.verdict).not.toBe('violated');
  });

  test('works outside the class, and in a property test', async () => {
    const program = programOf(solution, {
      'client.ts': [['export class', "console.log('loaded'); export class"]],
      'histories.ts': [['return model;', "console.log(history); return 'causal';"]],
    });
    expect(notesIn((await inGuest(program, { test: 'hello' })).run?.events)).toEqual(['client.ts:5 prints: loaded']);
    expect(textOf(await inGuest(program, { test: 'worked-example' }))).toMatch(/histories.ts:\d+ prints: h0/);
  });

  test('is shown when nothing fails, and before a todo', async () => {
    const unfinished = inEveryHandler(programOf({ kind: 'skeleton' }), "console.log('here')");
    for (const program of [onAnswer("console.log('here')"), unfinished])
      expect(textOf(await inGuest(program, { part: 'A', quick: true }))).toMatch(/client.ts:\d+ prints: here/);
  });

  test('keeps its place among the effects', async () => {
    const program = onAnswer("console.log('one'); this.setTimer('t', 1e6); console.log('two')");
    expect(textOf(await inGuest(program, { test: 'hello' }))).toMatch(/: one.*sets timer t .*: two.*cancels timer/s);
  });

  test('never vanishes with the events that a diagram leaves out', async () => {
    const report = await inGuest(inEveryHandler(reportsTwice, 'console.count()'), { test: 'late-answers' });
    const notes = notesIn(report.failures[0]?.counterexample?.events);
    for (let linesAdded = 0; linesAdded < 80; linesAdded++) {
      const text = renderText(report, { ...plainPage, width: 160, listsPrinted: true, linesAdded });
      for (const note of notes) expect(text).toContain(note);
    }
  });

  test('is bounded in a long run, whose end is still shown', async () => {
    const program = onAnswer("for (let i = 0; i < 500; i++) console.log('x'.repeat(5000))");
    const { run } = await inGuest(program, { tests: ['many-questions'], seeds: 1 });
    const notes = notesIn(run?.events);
    expect(notes.join().length).toBeLessThan(450_000);
    expect(notes.slice(0, -1).join()).toContain('from here until near the end');
  });

  test('is shown at the events that a failure needs, however much was printed before them', async () => {
    const noise = "for (let i = 0; i < 50; i++) console.log('x'.repeat(5000))";
    const program = programOf(solution, {
      'client.ts': [
        ['this.ask(request.id);', "$& this.setTimer('tick', 1); this.setTimer('light', 200);"],
        [
          "this.note('no answer yet",
          `if (id === 'tick') { ${noise}; return this.setTimer('tick', 1); }
          if (id === 'light') { console.log('lit'); return this.setTimer('fuse', 100); }
          if (id === 'fuse') throw new Error('bang'); $&`,
        ],
      ],
    });
    const report = await inGuest(program, { tests: ['hello'] });
    expect(notesIn(report.failures[0]?.counterexample?.events).join()).toContain('from here until near the end');
    expect(textOf(report)).toContain('prints: lit');
  });

  test('is kept in the middle of a run whose fields have used up the trace', async () => {
    const program = programOf(solution, {
      'client.ts': [
        ['this.ask(request.id);', "this.setTimer('tick', 1); this.setTimer('light', 200);"],
        [
          "this.note('no answer yet",
          `if (id === 'light') return console.log('lit');
          this.large = Array(50).fill(String(this.now()).repeat(40));
          if (this.now() < 400) this.setTimer('tick', 1);
          return; $&`,
        ],
      ],
    });
    const report = await inGuest(program, { tests: ['many-questions'], seeds: 1 });
    expect(notesIn(report.failures[0]?.counterexample?.events).join()).toMatch(/from here until near the end.*lit/);
    expect(textOf(report)).toContain('prints: lit');
  });

  test('does not hide from a model check that the time matters', async () => {
    const hook = "const hooks = { late() {} }; hooks[['late'][0]] = () => { throw new Error('late'); }";
    const program = onAnswer(`${hook}; if (this.now() > 0) { console.log(id); hooks.late(); }`);
    expect(textOf(await inGuest(program, { test: 'two-questions' }))).toContain('threw "late"');
  });

  test('a long wait keeps its notes, and the last event before it repeats itself', async () => {
    const jobs = gradingOf('09-mapreduce-gfs-bigtable');
    const skipsEmptyFile: [string, string] = ['from === 0 || ', ''];
    const notesReply: [string, string] = ["case 'reply':", "case 'reply': this.note('HERE', message.error);"];
    const textWith = async (...edits: [string, string][]) =>
      textOf(
        await jobs.reportOf({ program: jobs.programOf(solution, { 'worker.ts': edits }), tests: ['jobs'], seed: 5 }),
      );
    expect(await textWith(skipsEmptyFile)).toContain('error=missing');
    expect(await textWith(skipsEmptyFile, notesReply)).toContain('prints: HERE missing');
  });
});

describe('changed fields', () => {
  test.each(['late-answers', 'lossy-storm', 'two-questions'])(
    'are in a counterexample of %s, and its replay',
    async (test) => {
      const report = await inGuest(reportsTwice, { test, seeds: 5 });
      expect(textOf(report)).toMatch(/changes waiting Set\{\} → Set\{"\w+"\}/);
      const { events, transcript } = report.failures[0]?.counterexample ?? expect.unreachable();
      const answers = handlersIn(events).filter(({ node, cause }) => node !== 's' && cause.kind === 'deliver');
      expect(notesIn(answers)).toHaveLength(answers.length);
      const saved = decodeTranscript(Buffer.from(transcript?.base64 ?? '', 'base64'));
      if (saved.kind !== 'transcript') expect.unreachable();
      expect(await replayTranscript(saved.transcript, [lab])).toMatchObject({ counterexample: { events } });
    },
  );

  test("show nothing of the solution's nodes", async () => {
    const { run } = await inGuest(programOf(solution), { test: 'crash-storm', seeds: 1 });
    const open = handlersIn(run?.events).filter(({ notes, changes }) => notes ?? changes);
    expect(new Set(open.map(({ node }) => node))).toEqual(new Set(['s']));
  });

  test('give away a Set that is made of a string', async () => {
    const raft = gradingOf('05-raft-election');
    const program = raft.programOf(solution, {
      'server.ts': [['this.backers.clear();', 'this.backers = new Set(this.self);']],
    });
    expect(textOf(await raft.reportOf({ program, test: 'cluster-of-two' }))).toContain('Set{"s", "1"}');
  });
});

describe('a run that passes', () => {
  test.each(['hello', 'lossy-storm', 'cost', 'two-questions'])('can be opened in %s', async (test) => {
    const report = await inGuest(programOf(solution), { test, seed: 2, states: 100 });
    expect(textOf(report)).toMatch(/This run violates no rule.*outputs answered.*replay \S+ --open/s);
  });

  test('can be opened in a property test, with --show, and as a page', async () => {
    const program = programOf(solution);
    expect(textOf(await inGuest(program, { test: 'worked-example' }))).toContain('classify("h0") returned');
    const report = await inGuest(program, { part: 'A', quick: true, show: { id: 'hello' } });
    expect(textOf(report, 'hello')).toContain('Test hello · seed 1');
    expect(await renderHtml(report)).toMatch(/Test hello · seed 1.*"run":\{"test":"hello"/s);
  });
});

describe('the debugger', () => {
  /** Where it pauses, in the student's source. `steps`: how often to step over a line. */
  async function pausesIn(target: Omit<DebugTarget, 'lab'>, program: Program, steps = 0): Promise<string[]> {
    const session = new Session();
    session.connect();
    onTestFinished(() => session.disconnect());
    session.post('Debugger.enable');
    const pauses: string[] = [];
    let map: TraceMap;
    session.on('Debugger.scriptParsed', ({ params: { sourceMapURL } }) => {
      if (sourceMapURL) map = new TraceMap(Buffer.from(sourceMapURL.replace(/.*,/, ''), 'base64').toString());
    });
    session.on('Debugger.paused', ({ params }) => {
      const { lineNumber = 0, columnNumber = 0 } = params.callFrames[0]?.location ?? {};
      const { source, line } = originalPositionFor(map, { line: lineNumber + 1, column: columnNumber });
      pauses.push(`${source?.split('/').at(-1)}:${line}`);
      session.post(pauses.length > steps ? 'Debugger.resume' : 'Debugger.stepOver');
    });
    const prepared = await prepareDebugRun({ lab, ...target }, program);
    if (!('start' in prepared)) expect.unreachable();
    prepared.start(() => {});
    return pauses;
  }

  test.each(['lossy-storm', 'two-questions'])('runs a counterexample of %s once', async (test) => {
    const program = programOf(solution, { 'client.ts': [[CHECK, 'debugger; this.waiting.delete(id);']] });
    const found = (await inGuest(program, { test, seeds: 5 })).failures[0]?.counterexample ?? expect.unreachable();
    const target = { test, property: found.property, run: savedRunOf(found) ?? expect.unreachable() };
    expect(await pausesIn(target, program)).toEqual(['client.ts:17', 'client.ts:14', 'client.ts:17']);
    // The second test is a model check, which has no clock.
    const stop = expect.stringMatching(test === 'two-questions' ? /^#\d+ c\d / : /^#\d+ [\d.]+ ms c\d /);
    expect(await prepareDebugRun({ lab, ...target }, program)).toMatchObject({ stop });
  });

  const hello = { test: 'hello', property: null, run: { seed: 1, choices: [] } };

  test('stops at the chosen event, and takes one step for each line', async () => {
    expect(await pausesIn({ ...hello, event: 2 }, reportsTwice, 2)).toEqual([
      'client.ts:9',
      'client.ts:10',
      'client.ts:11',
    ]);
    await expect(pausesIn({ ...hello, event: 3 }, reportsTwice)).rejects.toThrow(/None of your code.*2 or --event 4/s);
  });

  test('stops in the function of a property test', async () => {
    const target = { ...hello, test: 'worked-example', args: ['h0'] };
    expect(await pausesIn(target, programOf(solution))).toEqual(['histories.ts:17']);
  });
});

test("the editor's task finds violations, exceptions and refused code", async () => {
  const { tasks } = JSON.parse(readFileSync(join(kitRoot, '.vscode/tasks.json'), 'utf8'));
  const { regexp, file, line, severity } = tasks[0].problemMatcher.pattern;
  const found = [];
  for (const program of [reportsTwice, onAnswer('message.no.such()'), onAnswer('Date.now()')]) {
    const text = renderProblemList(await inGuest(program, { test: 'late-answers' }), {
      files: Object.fromEntries(program.files),
    });
    const match = new RegExp(regexp, 'm').exec(text) ?? [];
    found.push(`${match[severity]} ${match[file]} ${match[line]}`);
  }
  expect(found).toEqual([19, 17, 17].map((it) => `error solutions/${lab}/client.ts ${it}`));
});

test('the examples in "Debugging your protocol" show what it says', async () => {
  const guide = readFileSync(join(kitRoot, 'labs/debugging.md'), 'utf8');
  const examples = [...guide.matchAll(/```ts\n(.*?)\n```\s+```text\n(.*?)\n```/gs)];
  expect(examples).toHaveLength(guide.split('```ts').length - 1);
  for (const [, code = '', output] of examples) {
    const program = programOf(solution, { 'client.ts': [['this.waiting.add(request.id);', code]] });
    const report = { ...(await inGuest(program, { test: 'hello' })), program: 'handed in' };
    expect(renderText(report, { ...plainPage, width: 160, files: Object.fromEntries(program.files) })).toContain(
      output,
    );
  }
});
