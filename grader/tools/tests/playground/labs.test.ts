/** Every lab's playground. `npx vitest run playground/labs -u` draws the picture in each lesson again. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { isLong } from '#dev/form';
import { decodeTranscript, encodeTranscript } from '#engine';
import {
  courseRoot,
  labFolders,
  loadVariants,
  type ProgramSource,
  playgroundEntry,
  replayTranscript,
  suiteHash,
} from '#grading';
import type { Playground } from '#grading/portable';
import { panelsFile } from '#views';
import { followPath, labWith, playAtRandom } from './players.fixture.ts';

// A lab need not define a playground: it then gets the default one.
describe.for(labFolders().filter((id) => existsSync(join(courseRoot, playgroundEntry(id)))))('%s', (id) => {
  const definition = async (): Promise<Playground> => (await import(join(courseRoot, playgroundEntry(id)))).playground;

  test('the lesson shows a run of the solution', async () => {
    const { playground, built } = await labWith(id);
    const { panels = [], alt = '' } = playground.example(built) ?? {};
    expect(panels.length).toBeGreaterThan(1);
    await expect(await panelsFile(panels, alt)).toMatchFileSnapshot(join(courseRoot, 'labs', id, 'run.svg'));
  });

  const alternatives = isLong ? loadVariants(id).alternatives : [];
  test.for<ProgramSource>([
    { kind: 'solution' },
    ...alternatives.map(({ id }) => ({ kind: 'alternative' as const, id })),
  ])('no moves get a correct program accused: %j', async (source) => {
    const { playground, built } = await labWith(id, source);
    const accusations = [];
    for (const world of (await definition()).worlds)
      for (let seed = 1; seed <= (isLong ? 10 : 1); seed++) {
        const session = playground.open({ test: `play-${world.id}`, seed, actions: [] }, built);
        playAtRandom(session, seed, 150, world.outsideModel);
        const { property, because } = session.counterexample() ?? {};
        if (because) accusations.push(`${world.id}, seed ${seed}: ${property}: ${because}`);
      }
    expect(accusations).toEqual([]);
  });

  test('each challenge can be won by hand but not by waiting, and the win replays', async () => {
    const lab = await labWith(id);
    expect(lab.playground.menu.challenges).not.toEqual([]);
    for (const { id: challenge, test, variant } of lab.playground.menu.challenges) {
      const { built } = variant ? await labWith(id, { kind: 'variant', id: variant }) : lab;
      const { answer, graph } = lab.playground.graphOf(challenge, built);
      const open = () => lab.playground.open({ test, seed: 1, actions: [] }, graph);
      const idle = open();
      idle.play(1e9);
      expect(idle.frame().ending, challenge).toBeUndefined();

      const session = open();
      followPath(session, answer);
      const won = session.counterexample();
      expect(won?.property, `${challenge}: ${JSON.stringify(answer)}`).toBeTypeOf('string');
      const origin = { lab: id, suiteHash: suiteHash(id), sourceHash: '', program: 'solution' };
      const saved = decodeTranscript(encodeTranscript(session.transcript(origin)));
      const replayed = saved.kind === 'transcript' && (await replayTranscript(saved.transcript, [id]));
      expect(replayed).toMatchObject({ kind: 'fails', counterexample: { because: won?.because, events: won?.events } });
    }
  });
});
