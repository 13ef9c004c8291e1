/**
 * Judges one run: plays its world with the answers of `host`, and folds the properties over the facts. What happens to a
 * failing run afterwards is described in `reports/index.ts`.
 */
import { type Broken, Folds } from '../../checkers/folds.ts';
import { type AnyProperty, contextOf, type Drawing, type EarlierRule } from '../../checkers/property.ts';
import { makeWorld, type Run, type WorldTest } from '../../course/make-world.ts';
import type { Measure } from '../../course/suite.ts';
import type { Bounds } from '../../simulator/effects.ts';
import type { Host } from '../../simulator/host.ts';
import type { Observer } from '../../simulator/observer.ts';
import type { World } from '../../simulator/world.ts';
import { type Ref, refOf, type Trouble } from '../../trace/events.ts';

export interface Breach {
  /** null: the scenario's own rule. */
  readonly property: AnyProperty | null;
  readonly because: string;
  readonly first: Ref;
  readonly second: Ref;
  /** Where a run that ends at its first violation ends. */
  readonly found: Ref;
  readonly drawing?: Drawing | undefined;
  readonly earlier?: EarlierRule | undefined;
}

export type Ending =
  | { readonly kind: 'held' }
  | { readonly kind: 'broken'; readonly breach: Breach }
  | { readonly kind: 'trouble'; readonly trouble: Trouble; readonly event: number; readonly node: string }
  /** Its script was not finished, or a property is undecided. */
  | { readonly kind: 'not-established' }
  /** It had more events than a run may have. */
  | { readonly kind: 'endless' };

export interface Judged {
  /** The first breach counts. */
  readonly ending: Ending;
  /** Each rule that broke, at its first violation. */
  readonly breaches: readonly Breach[];
  /** The properties that the run leaves open, each with the reason. */
  readonly undecided: ReadonlyMap<AnyProperty, string>;
  readonly world: World;
  readonly folds: Folds;
  readonly events: number;
}

export const propertiesOf = (test: WorldTest): readonly AnyProperty[] =>
  test.kind === 'measure' ? [] : test.properties;

/**
 * The run ends at its first violation, as it is shown and made simpler; `toTheEnd`: all rules are judged. `record` receives the
 * events of the run, or the points where it could have gone another way.
 */
export function judgeRun(
  test: WorldTest,
  run: Run,
  host: Host,
  bounds: Bounds,
  {
    toTheEnd = false,
    ...record
  }: Partial<Pick<Observer, 'event' | 'choicePoint'>> & { readonly toTheEnd?: boolean } = {},
): Judged {
  let folds: Folds | undefined;
  const world = makeWorld(
    test,
    run,
    host,
    (plan) => {
      folds = new Folds(
        test.kind === 'measure' ? [measured(test)] : test.properties,
        contextOf(plan.nodes, plan),
        toTheEnd,
      );
      return observing(folds, record);
    },
    bounds,
  );
  const watched = folds as Folds | undefined;
  if (watched === undefined) throw new Error('the world was made without its observer');
  world.run();
  return { world, folds: watched, events: world.event + 1, ...endingOf(world, watched) };
}

const observing = (folds: Folds, record: Partial<Pick<Observer, 'event' | 'choicePoint'>>): Observer => ({
  wants: folds.wants,
  fact: (kind, it) => folds.fact(kind, it),
  ...record,
});

/** A measure's fold, as a property that never breaks. */
const measured = (test: Measure): AnyProperty => ({
  initial: test.fold.initial,
  on: test.fold.on,
  id: test.id,
  rule: test.title,
  source: '',
  cause: '',
  lecture: '',
  kind: 'sometimes',
  reached: () => true,
});

function endingOf(world: World, folds: Folds): Pick<Judged, 'ending' | 'breaches' | 'undecided'> {
  const { outcome } = world;
  if (outcome === undefined) throw new Error('the world has not run');
  const breaches = folds.broken.map(breachOf);
  const left = (kind: 'held' | 'not-established' | 'endless', undecided: Judged['undecided'] = new Map()) => ({
    ending: breaches[0] === undefined ? { kind } : ({ kind: 'broken', breach: breaches[0] } as const),
    breaches,
    undecided,
  });
  switch (outcome.kind) {
    case 'stopped':
      if (breaches.length === 0) throw new Error('the run was stopped without a violation');
      return left('held');
    case 'unexpected': {
      const { because, first, second } = outcome;
      breaches.push({ property: null, because, first, second, found: refOf(world.event, 0) });
      return left('held');
    }
    case 'not-given':
      return left('not-established');
    case 'events-max':
      return left('endless');
    case 'trouble': {
      const { trouble, event, node } = outcome;
      return { ...left('held'), ending: { kind: 'trouble', trouble, event, node } };
    }
    case 'finished': {
      const { broken, ranOut } = folds.atEnd(refOf(Math.max(0, world.event), 0));
      breaches.push(...broken.map(breachOf));
      return left(ranOut.size === 0 ? 'held' : 'not-established', ranOut);
    }
    default:
      return outcome satisfies never;
  }
}

const breachOf = ({ property, violation, found }: Broken): Breach => ({ property, ...violation, found });
