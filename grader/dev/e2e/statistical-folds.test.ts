import { expect, test } from 'vitest';
import { Node } from '#figure';
import { LiveBackend } from '../../engine/simulator/live-backend.ts';
import { statisticalTest } from '../../grading/course/suite.ts';
import { judgeRun } from '../../grading/judge/runs/judge-run.ts';
import { ownProgram } from '../../teacher/site/figures/own-program.ts';

test("a statistical test's fold sees only the nodes that it watches", () => {
  const { protocol, live } = ownProgram({ idle: class extends Node<never, never, never> {} });
  const nodes = ['a', 'b'].map((id) => ({ id, role: 'idle' }));
  const boots = statisticalTest({
    id: 'boots',
    title: '',
    part: 'A',
    protocol,
    runs: 1,
    world: () => ({ plan: { nodes, network: { delay: 1 }, until: 1 } }),
    fold: {
      watches: (node) => node === 'b',
      initial: () => [],
      on: { boot: (booted, { node }) => [...booted, node] },
    },
    metrics: [],
  });
  const { folds } = judgeRun(boots, { seed: 1, choices: [] }, new LiveBackend(live), { stepsMax: 100, effectsMax: 1 });
  expect(folds.stateOf()).toEqual(['b']);
});
