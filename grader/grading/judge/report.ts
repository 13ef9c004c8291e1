/**
 * The result of grading, as data. It contains no durations, nothing about the machine and no text from a JavaScript
 * engine, so the same source, suite and seeds give a byte-for-byte identical report everywhere. `views/reports/`
 * renders it.
 */
import { type Static, Type } from '@sinclair/typebox';
import { ruleClasses } from '../../engine/checkers/property.ts';
import { Counterexample, closed, Ids, nullable, OpenedRun, oneOf, Where } from './report-schemas.ts';
import { reasons, verdicts } from './verdict.ts';

export type { Wait } from './report-schemas.ts';
export { Counterexample, OpenedRun };

export const Verdict = oneOf(...verdicts);
export type Verdict = Static<typeof Verdict>;

/** Why a rule is not established, or why the grader stopped the program (see `verdict.ts`); null for other verdicts. */
const Why = nullable(oneOf(...reasons));

/** A run among the program's own nodes in which a violated step is followed by a violated guarantee. */
export const Harm = Type.Object(
  {
    /** The guarantee, which is also one of the report's failures. */
    id: Type.String(),
    test: Type.String(),
    because: Type.String(),
    /** null unless the step's own counterexample is shown. Its `violatedStep` says where the step is violated. */
    counterexample: nullable(Counterexample),
  },
  closed,
);
export type Harm = Static<typeof Harm>;

/** One thing that went wrong, however many tests found it: a violated rule, an exception, or a Todo. */
export const Failure = Type.Object(
  {
    /** The rule, or else the place ("server.ts:12") or the kind of the failure. */
    id: Type.String(),
    /** `not-established`: a run did not end. */
    verdict: oneOf('stopped', 'threw', 'todo', 'violated', 'not-established'),
    /** The test that shows it best. */
    test: Type.String(),
    /** The earliest part in which it occurs. */
    part: Type.String(),
    because: Type.String(),
    where: nullable(Where),
    /** With `test`, it reproduces the failure. Absent if no single seed does, as in a model check. */
    seed: Type.Optional(Type.Integer()),
    /** The search for harm found it, so `test` alone does not: its run is a walk in that test's world. */
    isWalk: Type.Optional(Type.Boolean()),
    /** The command that shows it. Only in JSON. */
    command: Type.Optional(Type.String()),
    /** null unless this failure is shown (`Asked.show`, `Asked.showsMore`). Shrinking takes longer than judging. */
    counterexample: nullable(Counterexample),
    /** Only for a step of the protocol, and only if some run shows its harm. */
    harm: Type.Optional(Harm),
  },
  closed,
);
export type Failure = Static<typeof Failure>;

export const PropertyResult = Type.Object(
  {
    id: Type.String(),
    rule: Type.String(),
    source: Type.String(),
    class: oneOf(...ruleClasses),
    /** Before its part's `charges` and `cap`. */
    points: Type.Integer(),
    of: Type.Integer(),
    verdict: Verdict,
    why: Why,
    /** Why no points were awarded, in one sentence. */
    because: nullable(Type.String()),
    /** The tests that judge it. */
    tests: Type.Array(Type.String()),
    /** Set for a violated liveness rule if its part works among the program's own nodes (`lab/own-nodes.ts`). */
    isOnlyWithOurPeers: Type.Optional(Type.Boolean()),
  },
  closed,
);

export type PropertyResult = Static<typeof PropertyResult>;

/** The limit on a part's points after a safety violation, giving up, an exception, or a run that does not end. */
const Cap = Type.Object(
  {
    points: Type.Integer(),
    /** `safetyCap` in lab.json. */
    percent: Type.Integer(),
    cause: oneOf('safety', 'gives-up', 'exception', 'endless'),
    /** The part whose tests found the cause, and the safety rule or the rule of the duty. */
    part: Type.String(),
    rule: nullable(Type.String()),
    /**
     * For `safety`: the guarantee that the program's own nodes violate, which is `rule` itself or follows its violation
     * in one run. null: no run shows such harm. Absent in the reports of version 1.0.
     */
    harm: Type.Optional(nullable(Type.String())),
    /** Without `harm`: the rule is a guarantee, which is violated only where a test or the solution plays some peer. */
    hasOurPeers: Type.Optional(Type.Boolean()),
    /** Without `harm`: how many more points the part would have if only harm capped it for safety. Absent if none. */
    atStake: Type.Optional(Type.Integer()),
    /** For `gives-up`: what the program never does. In `part` itself, the rule's points come off the cap. */
    duty: Type.Optional(Type.String()),
  },
  closed,
);

export const PartResult = Type.Object(
  {
    id: Type.String(),
    title: Type.String(),
    bonus: Type.Boolean(),
    /** The parts that it builds on, directly or indirectly. */
    buildsOn: Ids,
    /** The points of its `properties`, less its `charges`, plus its `refund`, and at most its `cap`. */
    points: Type.Integer(),
    of: Type.Integer(),
    properties: Type.Array(PropertyResult),
    /** Rules of earlier parts that only this part's tests found violated. Their points come off this part. */
    charges: Type.Array(PropertyResult),
    /** What costs, conventions and rules with `isOnlyWithOurPeers` would take beyond their limit. Absent if 0. */
    refund: Type.Optional(Type.Integer()),
    cap: nullable(Cap),
    /** The violated steps that would cap the part if its tests showed their harm. Absent if there are none. */
    uncappedSteps: Type.Optional(Ids),
  },
  closed,
);

export type PartResult = Static<typeof PartResult>;

/** Percentiles by nearest rank, the maximum and the mean. */
const Summary = Type.Object(
  {
    p5: Type.Number(),
    p50: Type.Number(),
    p90: Type.Number(),
    p99: Type.Number(),
    max: Type.Number(),
    mean: Type.Number(),
  },
  closed,
);

/** One metric: mean and standard deviation over the runs. Without a reference it is shown but not checked. */
export const MetricResult = Type.Object(
  {
    unit: Type.String(),
    mean: Type.Number(),
    spread: Type.Number(),
    reference: nullable(Type.Number()),
    tolerance: nullable(Type.Number()),
    /** Whether any smaller value is also correct. */
    atMost: Type.Boolean(),
    published: nullable(Type.String()),
    /** `Row` from `course/suite.ts`, plus the measured values. */
    row: Type.Optional(
      Type.Object(
        { table: Type.String(), name: Type.String(), found: Summary, published: Summary, cutOff: Type.Number() },
        closed,
      ),
    ),
    /** `Point` from `course/suite.ts`. */
    point: Type.Optional(
      Type.Object(
        { table: Type.String(), quantity: Type.String(), name: Type.String(), published: Type.Number() },
        closed,
      ),
    ),
  },
  closed,
);
export type MetricResult = Static<typeof MetricResult>;

export const TestResult = Type.Object(
  {
    id: Type.String(),
    title: Type.String(),
    part: Type.String(),
    kind: oneOf('storm', 'sweep', 'scenario', 'model-check', 'property-test', 'statistical-test'),
    /** For a scenario that is not hand-written: the id of the storm that drew its world. */
    pinnedFrom: Type.Optional(Type.String()),
    visibility: oneOf('public', 'hidden'),
    verdict: Verdict,
    why: Why,
    /** The reason for the verdict, in one sentence; null for `passed`. */
    because: nullable(Type.String()),
    /**
     * `skipped`: runs whose history the checker could not decide within its steps. `extra`: those of `tried` that a
     * failure prompted (`lab/extra-runs.ts`). Each is absent if there are none.
     */
    runs: Type.Object(
      {
        tried: Type.Integer(),
        failed: Type.Integer(),
        skipped: Type.Optional(Type.Integer()),
        extra: Type.Optional(Type.Integer()),
      },
      closed,
    ),
    /** The seed of the failing run that matters most; null if there is none. */
    failingSeed: nullable(Type.Integer()),
    /** Medians over the runs: how hard the test was. */
    intensity: Type.Object({ events: Type.Integer(), deliveries: Type.Integer(), faults: Type.Integer() }, closed),
    /** The most messages in one run, as its budget counts them. Absent if the test simulated no run. */
    mostMessages: Type.Optional(Type.Integer()),
    /** Present if the test or the solution plays a peer in some simulated run. */
    hasOurPeers: Type.Optional(Type.Boolean()),
    /** Present if runs were stopped or left out because of floods (`kinds/message-budget.ts`). */
    isFlooded: Type.Optional(Type.Boolean()),
    /** How far a model check got; null for other tests, and when only one of its paths was run. */
    explored: nullable(
      Type.Object(
        {
          /**
           * Every state was seen, and every rule judged on every schedule. Otherwise every rule was decided before
           * that, or `because` says what ended the search or left a rule undecided.
           */
          exhausted: Type.Boolean(),
          /** Set if the program had too many states, so that these figures are about only some of the schedules. */
          restriction: Type.Optional(Type.String()),
          /** Distinct states. */
          states: Type.Integer(),
          /** Steps taken from them. */
          transitions: Type.Integer(),
          /** Steps from the first boots to the farthest state. */
          depth: Type.Integer(),
          /** States in which nothing more can happen. */
          resting: Type.Integer(),
          /** The largest number of crashes on the way to a state. */
          crashes: Type.Integer(),
          /** An upper bound on the probability that the search mistook two states for one. */
          collisionBound: Type.Number(),
        },
        closed,
      ),
    ),
    /**
     * A statistical test's metrics with their reference values; null for other tests, or if a run did not produce one.
     */
    measured: nullable(Type.Array(MetricResult)),
    /** The published table or figure that its metrics are plotted against, even if it has measured nothing. */
    reproduces: Type.Optional(Type.String()),
    /** `Table` from `course/suite.ts`, if a statistical test has one and all of its runs ended. */
    table: Type.Optional(
      Type.Object(
        { title: Type.String(), caption: Type.String(), rows: Type.Array(Type.Array(Type.String())) },
        closed,
      ),
    ),
    /** For a scenario with `demonstrates` that passed: the run, or null if the program obeyed that property too. */
    demonstration: Type.Optional(nullable(Counterexample)),
  },
  closed,
);
export type TestResult = Static<typeof TestResult>;

/** The first step of a part's lesson whose check does not pass. */
const NextStep = Type.Object(
  {
    /** `LessonStep` from `course/suite.ts`. */
    id: Type.String(),
    title: Type.String(),
    file: Type.String(),
    part: Type.String(),
    /** The steps of the part before this one, which work. */
    done: Ids,
    /** The step to work on: the first of the report's `nextSteps`. */
    isNext: Type.Boolean(),
    /** The student has written something for this step, so its failure is a mistake. */
    isAttempted: Type.Boolean(),
    /** This part or a later one still has todos, so this step matters more than the failures of the part's tests. */
    comesFirst: Type.Boolean(),
    /** The todos of this step that are left. */
    todos: Type.Array(Type.Object({ file: Type.String(), line: Type.Integer(), text: Type.String() }, closed)),
    /** The title of the step's hint or common mistake that fits the failure, if the step has been attempted. */
    about: Type.Optional(Type.String()),
    check: TestResult,
    failure: Failure,
  },
  closed,
);
export type NextStep = Static<typeof NextStep>;

/** How far the program has got in the lesson, in the parts that were graded. */
const LessonResult = Type.Object(
  {
    steps: Type.Array(
      Type.Object(
        {
          id: Type.String(),
          bonus: Type.Boolean(),
          isDone: Type.Boolean(),
          /** The id of a check that it has passed. Absent if its checks were not run, or if none of them runs nodes. */
          passedCheck: Type.Optional(Type.String()),
        },
        closed,
      ),
    ),
    /**
     * The parts whose tests run unfinished code, so that views show their steps instead of their failures and points.
     * Such a part has steps left to write, builds on a part that has, or passes its checks and shares a file with a
     * required part that is half written. Empty except in a quick run.
     */
    waiting: Ids,
  },
  closed,
);
export type LessonResult = Static<typeof LessonResult>;

/** `Problem` from `loader/program.ts`. */
const Problem = Type.Object(
  {
    file: Type.String(),
    line: Type.Integer({ minimum: 0 }),
    column: Type.Integer({ minimum: 0 }),
    text: Type.String(),
    fix: Type.String(),
    source: Type.String(),
  },
  closed,
);

/** `Warning` from `grading/diagnostics/type-checker.ts`. */
const Warning = Type.Object(
  {
    file: Type.String(),
    line: Type.Integer({ minimum: 1 }),
    column: Type.Integer({ minimum: 1 }),
    message: Type.String(),
  },
  closed,
);

export const GradeReport = Type.Object(
  {
    format: Type.Literal(7),
    lab: Type.Object({ id: Type.String(), title: Type.String() }, closed),
    /** "handed in", "solution", "variant ID", "alternative ID", or the folder given. */
    program: Type.String(),
    /** SHA-256 of the hand-in files and of the suite. With the seeds, they determine every verdict. */
    sourceHash: Type.String(),
    suiteHash: Type.String(),
    seeds: Type.Object(
      {
        /** `quick`: the first few of the local seeds, and the beginning of large model checks and statistical tests. */
        kind: oneOf('quick', 'local', 'official'),
        only: nullable(Type.Integer()),
        perStorm: nullable(Type.Integer()),
        perModelCheck: nullable(Type.Integer()),
        perStatisticalTest: nullable(Type.Integer()),
      },
      closed,
    ),
    /** What was requested; null means everything. */
    asked: Type.Object({ part: nullable(Type.String()), test: nullable(Type.String()) }, closed),
    /** Present if the student's own nodes took the place of the solution's in some test, as in a student copy. */
    hasStandIns: Type.Optional(Type.Boolean()),
    points: Type.Integer(),
    of: Type.Integer(),
    bonus: Type.Integer(),
    bonusOf: Type.Integer(),
    /**
     * The problems that prevent files from running. The tests that need such a file are `rejected`; all others are
     * judged.
     */
    problems: Type.Array(Problem),
    /** Absent if there are none. `grade` and `watch` add them, except to an official run. They never affect points. */
    warnings: Type.Optional(Type.Array(Warning)),
    /** How many runs were made in search of harm (`lab/harm.ts`). Absent if there was no search, as in a quick run. */
    harmSearchRuns: Type.Optional(Type.Integer()),
    /** Most important first (`lab/importance.ts`). */
    failures: Type.Array(Failure),
    /** The parts that show no sign of work. Views do not present their failures as mistakes. */
    unstarted: Ids,
    /** At most one for each part. Absent if there are none, and in an official run. */
    nextSteps: Type.Optional(Type.Array(NextStep)),
    /** Absent if the lab has no steps, in an official run, and if only some tests were asked for. */
    lesson: Type.Optional(LessonResult),
    parts: Type.Array(PartResult),
    tests: Type.Array(TestResult),
    /** See `Asked.opensRun`. */
    run: Type.Optional(OpenedRun),
    /** Only in JSON: pointers (RFC 6901) to the values that were shortened or left out to stay within 1 MB. */
    shortened: Type.Optional(Type.Array(Type.String())),
  },
  { ...closed, $id: 'grade-report-7', title: 'Lockstep grade report, format 7' },
);
export type GradeReport = Static<typeof GradeReport>;
