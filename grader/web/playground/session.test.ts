/** What each action does, how a run is rewound and saved, and how a person takes over from a test. */
import { describe, expect, test } from 'vitest';
import { isAction, type Move } from '../../engine/simulator/actions.ts';
import { describeEvent, describeUntimed } from '../../engine/trace/describe.ts';
import { withDetails } from '../../engine/trace/details.ts';
import { decodeTranscript } from '../../engine/trace/transcript.ts';
import { splitChoices } from '../../grading/course/make-world.ts';
import { defaultPlayground, isPlayed } from '../../grading/course/playground.ts';
import { allTests } from '../../grading/course/suite.ts';
import { matches } from '../../grading/judge/checked.ts';
import { replayTranscript } from '../../grading/judge/runs/replay.ts';
import { gradeLocally } from '../../grading/judge/workers/grade-locally.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { figureSource } from './figure-source.ts';
import { Frame, type PlayedRun } from './frame.ts';
import { act, after, framesUnderFaults, labWith } from './lab.fixture.ts';
import { PlaygroundLab } from './lab.ts';
import { restrictionOn } from './move-names.ts';
import { newsBetween } from './news.ts';
import { playAtRandom } from './players.ts';
import type { Session } from './session.ts';

const RAFT = '06-raft-replication';
const raft = await labWith(RAFT);
const origin = (lab: string) => ({ lab, suiteHash: '', sourceHash: '', program: 'solution' });

/** Five servers, just after s1 has asked the others for their votes. */
function campaigning(): Session {
  const session = raft.playground.open({ test: 'play-five-servers', seed: 1, actions: [] }, raft.built);
  while (session.frame().messages.length === 0) session.forward();
  return session;
}

const votesAsked = (events: string, node: string) => events.split(`${node} receives requestVote`).length - 1;
const reasonsIn = (session: Session, ...moves: Move[]) =>
  moves.map((move) => restrictionOn(move, session.frame().restrictions)?.reason);
const toS2 = { from: 's1', to: 's2', type: 'requestVote' };

test('a fault that the lab rules out is reported at once, until it is rewound', async () => {
  const { playground, built } = await labWith('09-mapreduce-gfs-bigtable');
  const session = playground.open({ test: playground.menu.worlds[0]?.test ?? '', seed: 1, actions: [] }, built);
  const drop = { kind: 'drop', from: 'w1', to: 'co', type: 'heartbeat' } as const;
  session.play(0);
  expect(reasonsIn(session, drop, { kind: 'crash', node: 'co' }, { kind: 'crash', node: 'w1' })).toEqual([
    'This world assumes that no message is lost.',
    'This world assumes that co never crashes.',
    undefined,
  ]);
  session.act([drop], 0);
  expect(session.frame()).toMatchObject({ outsideModel: ['drop'], ending: undefined });
  session.seek(0);
  expect(session.frame().outsideModel).toEqual([]);
});

describe('an action', () => {
  test.each<[string, Move[], number, number]>([
    ['none', [], 1, 1],
    ['drop', [{ kind: 'drop', ...toS2 }], 0, 0],
    ['duplicate', [{ kind: 'duplicate', ...toS2 }], 2, 2],
    ['delay', [{ kind: 'delay', ...toS2, ms: 20 }], 0, 1],
    ['crash', [{ kind: 'crash', node: 's2' }], 0, 0],
    ['pause', [{ kind: 'pause', node: 's2' }], 0, 0],
    ['cut', [{ kind: 'cut', from: 's2', to: 's1' }], 0, 0],
    ['cut the other way', [{ kind: 'cut', from: 's2', to: 's1', oneWay: true }], 1, 1],
    ['cut twice, heal once', (['cut', 'cut', 'heal'] as const).map((kind) => ({ kind, from: 's1', to: 's2' })), 1, 1],
  ])('%s decides how often a message arrives, and when', (_, moves, soon, later) => {
    const session = campaigning();
    act(session, ...moves);
    expect([votesAsked(after(session, 30), 's2'), votesAsked(after(session, 22), 's2')]).toEqual([soon, later]);
  });

  test('delivers a message or fires a timer without letting time pass', () => {
    const session = campaigning();
    const { at } = session.frame();
    act(session, { kind: 'deliver', ...toS2 }, { kind: 'fire', node: 's3', timer: 'election' });
    expect(after(session, 0)).toMatch(/s2 receives requestVote.*\n.*s3: clock jumps.*\n.*s3: timer election fires.*$/);
    expect(session.frame()).toMatchObject({ at, skipped: 0 });
  });

  test('on a paused node waits until it resumes', () => {
    const session = campaigning();
    act(session, { kind: 'pause', node: 's2' }, { kind: 'deliver', ...toS2 });
    expect(session.frame().nodes[1]).toMatchObject({ isPaused: true, waiting: 1 });
    act(session, { kind: 'resume', node: 's2' });
    expect(votesAsked(after(session, 0), 's2')).toBe(1);
  });

  test('that names nothing is counted, and a request that the protocol forbids is refused', () => {
    const session = campaigning();
    act(
      session,
      { kind: 'drop', ...toS2, nth: 2 },
      { kind: 'fire', node: 's1', timer: 'x' },
      { kind: 'crash', node: 'x' },
    );
    act(session, { kind: 'request', node: 's1', request: { type: 'nonsense' } });
    expect(session.frame()).toMatchObject({ taken: 3, skipped: 3, refusal: expect.stringContaining('nonsense') });
  });

  test('from a file is checked', () => {
    const good = { at: 1, kind: 'delay', ...toS2, ms: 2 };
    const changes = [{}, { ms: -1 }, { at: '1' }, { kind: 'toString' }, { to: 3 }, { node: 's1' }, { kind: 'crash' }];
    expect(changes.map((change) => isAction({ ...good, ...change }))).toEqual(changes.map((_, i) => i === 0));
  });
});

describe('the timeline', () => {
  const played = () => {
    const session = campaigning();
    playAtRandom(session, 7, 60);
    return session;
  };

  test('shows the same frame after a rewind, and after a replay of its actions', () => {
    const session = played();
    const end = structuredClone(session.frame());
    session.seek(10);
    expect(session.frame()).toMatchObject({ step: 10, steps: end.step });
    session.seek(end.step);
    expect(session.frame()).toEqual(end);
    const again = raft.playground.open(session.played(), raft.built);
    again.finish();
    expect(again.frame()).toEqual(end);
    expect(end.taken).toBeGreaterThan(50);
  });

  test('takes another turn between two events of one instant, and forgets what came later', () => {
    const session = played();
    session.seek(2); // two of the five servers have booted
    act(session, { kind: 'pause', node: 's1' });
    const frame = structuredClone(session.frame());
    expect(frame).toMatchObject({ steps: 3, actions: [{ at: 0, after: 2, kind: 'pause' }] });
    session.seek(0);
    session.seek(3);
    expect(session.frame()).toEqual(frame);
  });

  test('of a correct run is saved as a run that violates nothing', async () => {
    expect(await replayTranscript(played().transcript(origin(RAFT)), [RAFT])).toMatchObject({ kind: 'holds' });
  });
});

describe('the list of events', () => {
  const settled = () => {
    const run = { test: 'play-five-servers', seed: 1, actions: [] };
    const session = raft.playground.open(run, raft.built, { isTraced: true });
    session.reach({ at: 2_000_000, taken: 0 });
    return session;
  };
  const textsOf = (session: Session, filter: object) =>
    session.frame({ text: '', node: '', showsIdle: false, ...filter }).events.map(({ text }) => text);

  test('looks past the heartbeats, and can be searched', () => {
    const session = settled();
    expect(textsOf(session, { showsIdle: true }).join()).not.toContain('stores');
    expect(textsOf(session, {})).toHaveLength(40);
    expect(textsOf(session, {}).join()).toContain('s1 is asked');
    expect(textsOf(session, { text: 'receives REQUESTVOTE', node: 's3' })).toEqual([
      expect.stringContaining('s3 receives requestVote'),
    ]);
  });

  test('keeps the changed fields of old events after a rewind', () => {
    const session = settled();
    const before = textsOf(session, {});
    const event = (session.frame().latest?.n ?? 0) - 5;
    session.rewindTo(event);
    expect(session.frame().latest?.n).toBe(event);
    expect(textsOf(session, {})).toEqual(before);
    expect(before.join()).toContain('changes');
  });
});

test('random faults hit the leader, end again, and are told one at a time', () => {
  const session = raft.playground.open({ test: 'play-five-servers', seed: 1, actions: [] }, raft.built);
  const frames = framesUnderFaults(session, 14);
  const news = frames.slice(1).flatMap((frame, i) => newsBetween(frames[i] ?? frame, frame) ?? []);
  expect(news.flatMap(({ text, isMajor }) => (isMajor ? text : []))).toEqual([
    's1 goes from candidate to leader.',
    's1 crashes, and loses its memory.',
    's3 goes from candidate to leader.',
    's1 restarts.',
    's3 is cut off from the others.',
    expect.stringMatching(/^s[^3] goes from candidate to leader/),
    'The network heals.',
  ]);
});

test('a saved figure quotes what the worker says', () => {
  const run = { test: 'play-lossy', seed: 1, actions: [] };
  const source = figureSource({ lab: RAFT, run, variant: undefined, breaks: "a', b: '", last: 1 });
  expect(source).toContain(`breaks: "a', b: '",`);
});

test('nodes stand in rows by role, and those of a test stand where a world has their role', async () => {
  const lab = '09-mapreduce-gfs-bigtable';
  const test = (await loadSuite(lab)).public.find(({ part, kind }) => part === 'C' && kind === 'scenario')?.id ?? '';
  const { playground, built } = await labWith(lab, { kind: 'solution' }, test);
  const layoutOf = (test: string) => playground.open({ test, seed: 1, actions: [] }, built).frame().layout;
  expect(layoutOf('play-word-count')).toEqual({ rows: [['co'], ['w1', 'w2', 'w3'], ['gfs']] });
  expect(layoutOf(test)).toEqual({ rows: [expect.arrayContaining(['t1']), ['gfs', 'chubby']] });
  expect(campaigning().frame().layout).toBe('ring');
});

test('the rules catch a wrong program that is steered at random, and replay agrees', async () => {
  const { playground, built } = await labWith(RAFT, { kind: 'variant', id: 'only-length-checked' });
  const sessions = [1, 2].map((seed) => {
    const session = playground.open({ test: 'play-seven-servers', seed, actions: [] }, built);
    playAtRandom(session, seed, 40);
    return session;
  });
  const failed = sessions.find((session) => session.counterexample() !== null);
  expect(failed?.counterexample()?.property).toBe('log-matching');
  const end = structuredClone(failed?.frame());
  expect(end?.ending).toMatchObject({ blame: { nodes: [expect.any(String), expect.any(String)] } });
  failed?.seek(3);
  failed?.play(1e9);
  failed?.seek(Number(end?.step));
  expect(failed?.frame()).toEqual(end);
  const replayed = failed && (await replayTranscript(failed.transcript(origin(RAFT)), [RAFT]));
  expect(replayed).toMatchObject({ kind: 'fails', counterexample: failed?.counterexample() });
});

describe('a counterexample', async () => {
  const lab = '04-single-decree-paxos';
  const tests = allTests(await loadSuite(lab));

  test.each([
    ['scenario', 'promise-in-memory'],
    ['storm', 'written-lazily'],
    ['model-check', 'promise-leaves-first'],
  ])('of a %s opens, and goes on by hand from any of its events', async (kind, id) => {
    const source = { kind: 'variant', id } as const;
    const caughtBy = loadVariants(lab).variants.find((it) => it.id === id)?.caughtBy;
    expect(tests.find((it) => it.id === caughtBy)?.kind).toBe(kind);
    const outcome = await gradeLocally({ lab, program: readProgram(lab, source), test: caughtBy });
    const original = outcome.kind === 'graded' ? outcome.report.failures[0]?.counterexample : undefined;
    const saved = decodeTranscript(Buffer.from(original?.transcript?.base64 ?? '', 'base64'));
    if (saved.kind !== 'transcript') throw new Error(saved.kind);
    const { test, seed, choices, property } = saved.transcript;
    const run: PlayedRun = { test, seed, rule: property, ...splitChoices(choices) };
    const { built } = await labWith(lab, source, test);
    const solution = await labWith(lab, { kind: 'solution' }, test);
    const session = solution.playground.open(run, built, { isTraced: true });
    session.finish();
    expect(matches(Frame, structuredClone(session.frame()))).toBe(true);
    const { because, events = [] } = session.counterexample() ?? {};
    expect(original).toMatchObject({ because, events: withDetails(events, saved.transcript.details ?? []) });
    expect(session.frame().events.map(({ text }) => text)).toEqual(
      original?.events
        .slice(-40)
        .map(kind === 'model-check' ? describeUntimed : describeEvent)
        .reverse(),
    );

    const fixed = solution.playground.open(run, solution.built);
    fixed.finish();
    expect(fixed.frame().ending).toEqual({ kind: 'finished' });
    const passing = fixed.transcript(origin(lab));
    expect([isPlayed(passing), await replayTranscript(passing, [lab])]).toMatchObject([true, { kind: 'holds' }]);

    for (let step = session.frame().step - 1; step > 0; step--) {
      const other = solution.playground.open(run, built);
      other.seek(step);
      const inFlight = other.frame().messages.map(({ key }) => key);
      expect(other.frame().isUntimed).toBe(kind === 'model-check');
      act(other);
      expect(other.frame().isUntimed).toBe(false);
      expect(other.frame().messages.map(({ key, arrives }) => arrives !== undefined && key)).toEqual(inFlight);
      playAtRandom(other, step, 12);
      const replayed = await replayTranscript(other.transcript(origin(lab)), [lab]);
      const found = other.counterexample();
      expect(replayed).toMatchObject(found ? { counterexample: { events: found.events } } : { kind: 'holds' });
    }
  });
});

test("a counterexample's page contains the solution only if its own test runs it", async () => {
  const lab = '04-single-decree-paxos';
  const tests = allTests(await loadSuite(lab)).filter((it) => it.kind !== 'property-test');
  const hasReference = (files: readonly { file: string }[]) => files.some(({ file }) => file.startsWith('reference-'));
  const needs = tests.map(({ protocol }) => hasReference(Object.values(protocol.roles)));
  const { playground } = await labWith(lab, { kind: 'solution' }, tests[0]?.id);
  expect(tests.map(({ id }) => hasReference(playground.entriesFor(id)))).toEqual(needs);
  expect(new Set(needs).size).toBe(2);
});

/** Raft's Figure 8, (a) to (d), with the moves that a student makes. Returns the terms in each log after each panel. */
function figure8(session: Session): string[] {
  const logs = () => session.picture().rows.map(({ boxes }) => boxes.map(({ text }) => text).join(''));
  const until = (isDone: () => boolean) => {
    while (!isDone() && !session.frame().isIdle && session.frame().ending === undefined) session.forward();
  };
  const links = (kind: 'cut' | 'heal', from: string, ...peers: string[]) =>
    act(session, ...peers.map((to) => ({ kind, from, to })));
  const stand = (node: string, ...unreached: string[]) => {
    act(session, { kind: 'fire', node, timer: 'election' });
    until(() => session.picture().rows.some((row) => row.node === node && row.isHighlighted));
    links('cut', node, ...unreached);
  };
  const replace = (old: string, node: string) => {
    act(session, { kind: 'crash', node: old }, { kind: 'restart', node });
    links('heal', node, 's2', 's3', 's4');
    stand(node); // too late for this term
  };
  const panel = () => {
    until(() => false);
    return logs().join(' ');
  };
  session.play(0);
  stand('s1', 's3', 's4', 's5');
  const a = panel();
  act(session, { kind: 'crash', node: 's1' });
  stand('s5', 's2', 's3', 's4');
  const b = panel();
  replace('s5', 's1');
  stand('s1', 's4');
  until(() => logs()[2] === '12');
  until(() => session.frame().messages.every(({ from }) => from !== 's3'));
  links('cut', 's1', 's3');
  const c = panel();
  replace('s1', 's5');
  stand('s5');
  return [a, b, c, panel()];
}

test('Figure 8 can be played by hand, and catches a Raft that counts the replicas of old entries', async () => {
  const run = { test: 'play-figure-8', seed: 1, actions: [] };
  const session = raft.playground.open(run, raft.built);
  expect(figure8(session)).toEqual(['12 12 1 1 1', '12 12 1 1 13', '124 124 12 1 13', '124 135 135 135 135']);
  expect(session.counterexample()).toBeNull();
  const wrong = raft.playground.open(run, (await labWith(RAFT, { kind: 'variant', id: 'old-term-commit' })).built);
  figure8(wrong);
  expect(wrong.counterexample()?.property).toBe('own-term-commit');
});

test('a lab that defines no playground and no stage gets both from its public tests', async () => {
  const tests = (await loadSuite(RAFT)).public;
  const lab = new PlaygroundLab({ tests, manifest: raft.manifest, bounds: { stepsMax: 1e6, effectsMax: 1e4 } });
  expect(defaultPlayground(tests).worlds.map(({ parts }) => parts)).toEqual(['A', 'B', 'C', 'D']);
  const session = lab.open({ test: 'play-part-a', seed: 1, actions: [] }, raft.built);
  session.play(1e9);
  const { nodes, ending, events } = session.frame();
  expect([nodes[0]?.state.fields.map(({ label }) => label), ending, events.length]).toEqual([
    expect.arrayContaining(['term']),
    undefined,
    40,
  ]);
});

test('a client that takes one request at a time gets no second one until it has answered', async () => {
  const { playground, built } = await labWith('10-sharded-store');
  const session = playground.open({ test: 'play-two-shards', seed: 1, actions: [] }, built);
  const press = { kind: 'press', node: 'c1', label: 'get a/x' } as const;
  const isDisabled = () => restrictionOn(press, session.frame().restrictions) !== undefined;
  expect(isDisabled()).toBe(true); // the world's own request is about to arrive
  after(session, 50);
  expect(isDisabled()).toBe(false);
  session.act([press], session.frame().at);
  expect(isDisabled()).toBe(true);
  act(session, session.requestOf('c1', press.label));
  expect(session.frame().refusal).toContain('one request at a time');
  after(session, 50);
  act(session, { kind: 'pause', node: 'c1' }, session.requestOf('c1', press.label));
  expect(isDisabled()).toBe(true);
});
