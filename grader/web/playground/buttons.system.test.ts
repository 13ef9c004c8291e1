import { expect, test } from 'vitest';
import { matches } from '../../grading/judge/checked.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { Frame } from './frame.ts';
import { act, after } from './lab.fixture.ts';
import { buildFor, loadLab } from './load-lab.ts';

test.for(labFolders())('%s: no button makes the solution fail in a world that a test made', async (id) => {
  const failures = [];
  const lab = await loadLab(loadManifest(id), 'all');
  const { built } = await buildFor(lab, readProgram(id, { kind: 'solution' }));
  for (const { id: test, kind } of (await loadSuite(id)).public) {
    if (kind !== 'storm' && kind !== 'scenario') continue;
    const session = lab.playground.open({ test, seed: 1, actions: [] }, built);
    session.play(50_000);
    if (session.frame().ending !== undefined) session.back();
    for (const { id: node, buttons } of session.frame().nodes)
      for (const label of buttons) act(session, session.requestOf(node, label));
    after(session, 200);
    if (!matches(Frame, structuredClone(session.frame()))) failures.push(`${test}: the page would reject its frame`);
    const { because } = session.counterexample() ?? {};
    if (because) failures.push(`${test}: ${because}`);
  }
  expect(failures).toEqual([]);
});
