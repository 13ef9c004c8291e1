import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { halfWay } from '#dev/sample-endings';
import { sampleReport } from '#dev/sample-reports';
import type { GradeOutcome, GradeRequest } from '../../grading/judge/api.ts';
import type { WatchEvent } from './events.ts';
import { fakeJudge, sampleManifest } from './fakes.fixture.ts';
import { splitKeys } from './keys.ts';
import { view } from './play.fixture.ts';
import { watchLab } from './watch.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lockstep-watch-'));
  write('one');
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const file = 'lamport-clock.ts';
const write = (text: string, name = file) => writeFileSync(join(folder, name), text);

/**
 * Watches until the judge has graded `runs` times, and returns the file's text each time. `act(n)` is called
 * after the nth, or at its start when grading takes `slow` milliseconds.
 */
async function watched(
  runs: number,
  act: (n: number, post: (event: WatchEvent) => void) => void,
  slow = 0,
): Promise<string[]> {
  const seen: string[] = [];
  let post: (event: WatchEvent) => void = () => {};
  const judge = fakeJudge(async (request) => {
    const n = judge.requests.length;
    seen.push(request.program.files.get(file) ?? 'missing');
    const outcome = answerAfter(n < runs ? slow : 0, request);
    // A save during a run would restart it. Unless that is what the test is about, the run ends first.
    if (slow > 0) act(n, post);
    const graded = await outcome;
    if (slow === 0) act(n, post);
    if (graded.kind === 'interrupted') seen.push('interrupted');
    if (n === runs) post({ kind: 'stop' });
    return graded;
  });
  await watchLab({
    labs: [sampleManifest],
    lab: sampleManifest,
    logbook: '',
    view,
    folderOf: () => folder,
    run: async () => undefined,
    read: async () => ({ label: 'handed in', files: new Map([[file, readFileSync(join(folder, file), 'utf8')]]) }),
    grade: (request) => (request.longTests ? answerAfter(0, request) : judge.grade(request)),
    diagnose: async () => ({ typeErrors: [], warnings: [] }),
    versions: () => ({}),
    draw: () => {},
    listen: (give) => {
      post = give;
    },
    signal: new AbortController().signal,
  });
  return seen;
}

function answerAfter(ms: number, { signal }: GradeRequest): Promise<GradeOutcome> {
  const graded: GradeOutcome = { kind: 'graded', report: sampleReport(halfWay), engineNotes: [] };
  return new Promise((done) => {
    const timer = setTimeout(() => done(graded), ms);
    signal?.addEventListener('abort', () => {
      clearTimeout(timer);
      done({ kind: 'interrupted' });
    });
  });
}

test('a save in place', async () => {
  expect(await watched(2, (n) => n === 1 && write('two'))).toEqual(['one', 'two']);
});

test('two saves, the second too soon after the first for chokidar to report it', async () => {
  const act = (n: number) => {
    if (n === 1) write('two');
    if (n === 2) write('three');
  };
  expect(await watched(3, act)).toEqual(['one', 'two', 'three']);
});

test('an editor that renames its new file over the old one', async () => {
  const rename = () => {
    write('two', '.lamport-clock.ts.swp');
    renameSync(join(folder, '.lamport-clock.ts.swp'), join(folder, file));
  };
  expect(await watched(2, (n) => n === 1 && setTimeout(rename, 50))).toEqual(['one', 'two']);
});

test('files that are not handed in, and saves that change nothing, are not graded', async () => {
  const act = (n: number) => {
    if (n !== 1) return;
    // Wait for the end of the first run: a save during a run restarts it.
    setTimeout(() => {
      write('x', 'notes.txt');
      write('x', 'lamport-clock.ts~');
      write('one');
    }, 200);
    setTimeout(() => write('two'), 500);
  };
  expect(await watched(2, act)).toEqual(['one', 'two']);
});

test('an own file in a new folder is created, changed and deleted', async () => {
  const act = (n: number) => {
    if (n === 1) write("import './lib/util.ts';");
    if (n === 2) mkdirSync(join(folder, 'lib'));
    if (n === 2 || n === 3) write(`// ${n}`, 'lib/util.ts');
    if (n === 4) rmSync(join(folder, 'lib'), { recursive: true });
  };
  expect(await watched(5, act)).toHaveLength(5);
});

test('a save during a run aborts it and starts again', async () => {
  // The first run would take a minute.
  const seen = await watched(2, (n) => n === 1 && setTimeout(() => write('two'), 100), 60_000);
  expect(seen).toEqual(['one', 'interrupted', 'two']);
});

test('a file that cannot be read does not end the watch: the next save is graded', async () => {
  rmSync(join(folder, file));
  setTimeout(() => write('two'), 300);
  expect(await watched(1, () => {})).toEqual(['two']);
});

test('keys', () => {
  expect(splitKeys('rN\u001b[A\u001bOH\u001b[15~\u001b')).toEqual([
    'r',
    'n',
    '\u001b[A',
    '\u001bOH',
    '\u001b[15~',
    '\u001b',
  ]);
});

test('an early report has its program and baselines too, but only the whole one is recorded', async () => {
  const shown = new Map<boolean, unknown>();
  const stop = new AbortController();
  await watchLab({
    labs: [sampleManifest],
    lab: sampleManifest,
    logbook: '',
    view,
    folderOf: () => folder,
    run: async () => undefined,
    read: async () => ({ label: 'handed in', files: new Map([[file, 'text']]) }),
    grade: (request) => answerAfter(0, request),
    diagnose: async () => ({ typeErrors: [], warnings: [] }),
    versions: (_lab, { program }, isEarly) => ({ files: { [file]: `${program.files.get(file)}, early: ${isEarly}` } }),
    draw({ outcome }) {
      if (outcome?.kind !== 'graded') return;
      shown.set(outcome.isEarly === true, outcome.files?.[file]);
      if (!outcome.isEarly) stop.abort();
    },
    signal: stop.signal,
  });
  expect([shown.get(true), shown.get(false)]).toEqual(['text, early: true', 'text, early: false']);
});
