/** In every lab, a test can start each class and each part, and a saved scenario repeats its run exactly. */
import { describe, expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { inEveryHandler } from '#dev/printing';
import { decodeTranscript } from '../../engine/trace/transcript.ts';
import { splitChoices } from '../../grading/course/make-world.ts';
import { listLabs } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadPlayground } from '../../grading/loader/load-playground.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import { labWith } from '../../web/playground/lab.fixture.ts';
import { playAtRandom } from '../../web/playground/players.ts';
import { scenarioSource } from '../../web/playground/scenario-source.ts';
import type { Session } from '../../web/playground/session.ts';
import type { TestCluster } from './cluster.ts';
import { type SavedRun, TestedLab } from './tested-lab.ts';
import { classNamed } from './testing.fixture.ts';

const tested = (lab: string, source: ProgramSource) =>
  new TestedLab(loadManifest(lab), readProgram(lab, source), () => {});

/** Runs the source of a scenario. `error` is what made it fail. */
async function run(source: string, lab: TestedLab) {
  let cluster: TestCluster | undefined;
  const openScenario = async (saved: SavedRun) => (cluster = await lab.openScenario(saved));
  const code = source.replace(/^import .*/gm, '').replace(/^test\(/m, 'return test(');
  const declare = (_title: string, body: () => Promise<void>) => body().catch((error) => error);
  const error = await new Function('test', 'expect', 'openScenario', code)(declare, expect, openScenario);
  return { error, events: cluster?.trace.split('\n') ?? [] };
}

/** `run` gives a scenario its lab, so the name in the source does not matter. */
const scenarioOf = (session: Session): string =>
  scenarioSource('lab', session.played(), { ending: session.frame().ending, nodes: session.results() });

/** The same events, and it fails exactly if the run did. */
async function expectRepeated(session: Session, lab: TestedLab): Promise<void> {
  const { ending, events: latest } = session.frame();
  const { error, events } = await run(scenarioOf(session), lab);
  expect(events.slice(latest.at(-1)?.n)).toEqual(latest.map(({ text }) => text).reverse());
  expect(error).toEqual(ending?.kind === 'failed' ? expect.objectContaining({ name: 'AssertionError' }) : undefined);
}

describe.each(listLabs())('lab $id', async ({ id, handIn }) => {
  const lab = tested(id, { kind: 'solution' });
  const worlds = (await loadPlayground(id))?.worlds ?? [];

  test('each class runs alone, and each part as a cluster', async () => {
    const roles = worlds.flatMap(({ protocol }) => Object.values(protocol.roles));
    for (const name of new Set(roles.flatMap((it) => (handIn.includes(it.file) ? it.export : [])))) {
      const node = await lab.startNode(classNamed(name));
      node.advance(1000);
      expect(node.fields).toBeTypeOf('object');
    }
    for (const part of new Set(worlds.flatMap(({ parts }) => [...parts])))
      for (const workload of [false, true]) {
        const cluster = await lab.startCluster({ part, workload });
        expect(cluster.nodes().filter(({ isUp }) => !isUp)).toEqual([]);
        cluster.advance(1000);
        expect(cluster.now).toBe(1000);
      }
  });

  test('a random run is saved as a scenario', async () => {
    const { playground, built } = await labWith(id);
    for (const [seed, { test }] of playground.menu.worlds.entries()) {
      const session = playground.open({ test, seed, actions: [] }, built);
      playAtRandom(session, seed, 40);
      await expectRepeated(session, lab);
    }
  });
});

test('a scenario notices a change that violates no rule', async () => {
  const id = '00-warm-up';
  const { playground, built } = await labWith(id);
  const session = playground.open({ test: 'play-lossy', seed: 1, actions: [] }, built);
  session.play(200_000);
  const program = gradingOf(id).programOf({ kind: 'solution' }, { 'client.ts': [['this.ask(id);', '']] });
  const { error } = await run(scenarioOf(session), new TestedLab(loadManifest(id), program, () => {}));
  expect(error).toMatchObject({ actual: { waiting: 1 }, expected: { waiting: 0 } });
});

// Found by a scenario, a storm and a model check.
test.each(['promise-in-memory', 'written-lazily', 'promise-leaves-first'])(
  'a counterexample of %s fails until it is fixed',
  async (id) => {
    const lab = '04-single-decree-paxos';
    const source = { kind: 'variant', id } as const;
    const caughtBy = loadVariants(lab).variants.find((it) => it.id === id)?.caughtBy;
    const { failures } = await gradingOf(lab).reportOf({ program: readProgram(lab, source), test: caughtBy });
    const saved = decodeTranscript(Buffer.from(failures[0]?.counterexample?.transcript?.base64 ?? '', 'base64'));
    if (saved.kind !== 'transcript') throw new Error(saved.kind);
    const { test, seed, choices, property } = saved.transcript;
    const { playground, built } = await labWith(lab, source, test);
    const session = playground.open({ test, seed, rule: property, ...splitChoices(choices) }, built);
    const wrong = tested(lab, source);
    session.finish();
    expect(session.frame().ending?.kind).toBe('failed');
    await expectRepeated(session, wrong);
    expect((await run(scenarioOf(session), tested(lab, { kind: 'solution' }))).error).toBeUndefined();

    // A print is labelled as its event is: by its time, or by its number if the run has no clock.
    const printed: string[] = [];
    const printing = inEveryHandler(readProgram(lab, source), "console.log('here')");
    await run(scenarioOf(session), new TestedLab(loadManifest(lab), printing, (line) => printed.push(line)));
    expect(printed.at(-1)).toMatch(failures[0]?.counterexample?.isUntimed ? /^#\d+, \w+: / : /^[\d.]+ ms, \w+: /);

    session.seek(session.frame().step - 2);
    playAtRandom(session, 1, 12);
    await expectRepeated(session, wrong);
  },
);
