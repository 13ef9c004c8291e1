/** Fair schedules in small random graphs, against the reference search. */
import { expect, test } from 'vitest';
import { fairStates, type ReferenceStep } from '#dev/reference-checker/reference-cycles';
import { drawFrom } from '../../base/draw.ts';
import { least, StepGraph } from './cycles.ts';

const STATES = 7;

test('the same sets as the reference search finds, and a cycle through all that is possible in them', () => {
  let found = 0;
  for (let seed = 0; seed < 500; seed++) {
    const draw = drawFrom(seed);
    const graph = new StepGraph();
    const reference = new Map<string, ReferenceStep[]>();
    for (let state = 0; state < STATES; state++) graph.add(0);
    for (let state = 0; state < STATES; state++) {
      graph.begin(state);
      const steps: ReferenceStep[] = [];
      for (const event of [0, 1, 2])
        for (let outcome = draw.integer(-1, 1, 'outcomes', state, event); outcome >= 0; outcome--) {
          const target = draw.integer(-1, STATES - 1, 'target', state, event, outcome);
          graph.step(target, event, steps.length);
          steps.push({ event: `${event}`, to: target < 0 ? undefined : `${target}` });
        }
      reference.set(`${state}`, steps);
    }
    const wanted = [...fairStates(reference, new Set([...reference.keys()].slice(1)))].map(Number);
    const sets = graph.fair((state) => state > 0);
    expect(sets.flat().sort(), `seed ${seed}`).toEqual(wanted.toSorted());
    const [fair] = sets;
    expect(fair === undefined ? undefined : least(fair), `seed ${seed}`).toBe(
      wanted.length === 0 ? undefined : least(wanted),
    );
    if (fair === undefined) continue;
    found++;
    let at = least(fair);
    const taken = new Set<string | undefined>();
    const possible = new Set<string>();
    for (const place of graph.cycle(fair)) {
      const steps = reference.get(`${at}`) ?? [];
      for (const { event } of steps) possible.add(event);
      taken.add(steps[place]?.event);
      at = Number(steps[place]?.to);
      expect(fair).toContain(at);
    }
    expect([at, taken]).toEqual([least(fair), possible]);
  }
  expect(found).toBeGreaterThan(50);
});
