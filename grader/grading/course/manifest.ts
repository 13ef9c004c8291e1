/**
 * The format of `labs/NN-name/lab.json`: the files, parts and points of a lab. One schema serves both TypeScript and
 * Ajv.
 */
import { type Static, Type } from '@sinclair/typebox';
import { walkFaults } from '../../engine/simulator/walk-moves.ts';

const closed = { additionalProperties: false };
const Kebab = Type.String({ pattern: '^[a-z0-9]+(-[a-z0-9]+)*$' });
const PartId = Type.String({ pattern: '^[A-Z]$' });

const Sentence = Type.String({ minLength: 1 });
/** `about`: the rules that it helps with. A plain string is only about the part as a whole. */
const Hint = Type.Union([Sentence, Type.Object({ about: Type.Array(Kebab), text: Sentence }, closed)]);

/** A job that a part must do despite faults. A program that does it in none of the scenarios gives up. */
const Duty = Type.Object(
  {
    /** Completes "Your program never …": "replaces a dead worker". */
    does: Type.String({ minLength: 1 }),
    /** The liveness rule of the part that demands it. */
    rule: Kebab,
    /** The simplest scenarios of the part that need it. A slow program, or one with a rare bug, must pass one. */
    scenarios: Type.Array(Kebab, { minItems: 1, uniqueItems: true }),
  },
  closed,
);
export type Duty = Static<typeof Duty>;

export const Part = Type.Object(
  {
    id: PartId,
    title: Type.String({ minLength: 1 }),
    /** Bonus parts (★) do not count towards the 100 points. */
    bonus: Type.Optional(Type.Boolean()),
    /**
     * The earlier parts whose code or guarantees this part relies on. If one of them is unsafe or gives up, this part
     * is capped too. Default: all earlier parts that are not bonus parts.
     */
    buildsOn: Type.Optional(Type.Array(PartId, { uniqueItems: true })),
    /** Rule id → points. A rule with 0 points in every part is a remark: a violation is reported, but costs nothing. */
    points: Type.Record(Kebab, Type.Integer({ minimum: 0 }), closed),
    /** A part that gives up on one of these is capped (`judge/lab/score.ts`). Default: none. */
    duties: Type.Optional(Type.Array(Duty)),
    /**
     * Lets a full run search this part's worlds for the harm of a violated step (`judge/lab/harm.ts`). The part's model
     * must allow any message to be lost, duplicated, delayed or reordered, and these faults of any node at any time.
     */
    harmSearch: Type.Optional(
      Type.Object(
        { faults: Type.Array(Type.Union(walkFaults.map((it) => Type.Literal(it))), { uniqueItems: true }) },
        closed,
      ),
    ),
    /** Hints in the form of questions, from the gentlest to the most explicit. */
    hints: Type.Array(Hint, { minItems: 1 }),
    /** What the student's program can do once the part has all its points: one sentence. */
    achievement: Type.Optional(Type.String({ minLength: 1 })),
  },
  closed,
);

export const Manifest = Type.Object(
  {
    format: Type.Literal(1),
    id: Type.String({ pattern: '^[0-9]{2}-[a-z0-9-]+$' }),
    title: Type.String({ minLength: 1 }),
    order: Type.Integer({ minimum: 0 }),
    hours: Type.Integer({ minimum: 1 }),
    /** The files of the lab's folder that a student hands in, together with any own files that they import. */
    handIn: Type.Array(Type.String({ pattern: '^[a-z0-9-]+\\.ts$' }), { minItems: 1, uniqueItems: true }),
    /**
     * Files in the lab's `tests/` folder that are part of every program: nodes whose behaviour the tests control, or
     * that host a class of the student's. They are never taken from a submission.
     */
    given: Type.Optional(Type.Array(Type.String({ pattern: '^[a-z0-9-]+\\.ts$' }), { minItems: 1, uniqueItems: true })),
    /**
     * Hand-in files whose solution is also part of every program, under another name (`withReference` in `suite.ts`),
     * so that a mistake in one part costs no points in another. In a student copy, the student's own files stand in.
     */
    reference: Type.Optional(
      Type.Array(Type.String({ pattern: '^[a-z0-9-]+\\.ts$' }), { minItems: 1, uniqueItems: true }),
    ),
    /** The lab that this one continues, and the files that are carried over (`grading/work/carry-plan.ts`). */
    continues: Type.Optional(
      Type.Object(
        {
          lab: Type.String({ pattern: '^[0-9]{2}-[a-z0-9-]+$' }),
          files: Type.Array(Type.String(), { minItems: 1, uniqueItems: true }),
          /** The lab uses the files as they are. They get no new steps, and their solution is the earlier lab's. */
          unchanged: Type.Optional(Type.Boolean()),
        },
        closed,
      ),
    ),
    /**
     * The folder in lectures/ whose notes.md explains the rules. Counterexamples link to its headings. Default: none.
     */
    lecture: Type.Optional(Type.String({ pattern: '^[0-9]{2}[a-z]?-[a-z0-9-]+$' })),
    /** Other folders in lectures/ that explain the lab. They are installed and released with it. */
    moreLectures: Type.Optional(Type.Array(Type.String({ pattern: '^[0-9]{2}[a-z]?-[a-z0-9-]+$' }))),
    parts: Type.Array(Part, { minItems: 1 }),
    /**
     * The percentage of its points that a part can earn if it is unsafe, gives up or throws, rounded up to whole
     * points. Default 50. 100 turns the cap off.
     */
    safetyCap: Type.Optional(Type.Integer({ minimum: 0, maximum: 100 })),
    /**
     * Test id → its share in a quick run, overriding the default (`judge/kinds/quick.ts`): seeds of a storm, states of
     * a model check, or runs of a statistical test between checks of its metrics. 0: the test is only part of a
     * full run.
     */
    quick: Type.Optional(Type.Record(Kebab, Type.Integer({ minimum: 0 }), closed)),
    /**
     * Scenarios that take as long as a storm, which a quick run may skip after a failure (`judge/lab/fail-fast.ts`).
     */
    longScenarios: Type.Optional(Type.Array(Kebab, { uniqueItems: true })),
    /**
     * A run with more messages than this is a flood (`judge/kinds/message-budget.ts`). `tests`: test id → its own
     * number. Default: no budget.
     */
    messageBudget: Type.Optional(
      Type.Object(
        {
          default: Type.Integer({ minimum: 1 }),
          tests: Type.Optional(Type.Record(Kebab, Type.Integer({ minimum: 1 }), closed)),
        },
        closed,
      ),
    ),
    bounds: Type.Optional(
      Type.Object(
        {
          /**
           * The maximum number of steps in one handler: loop iterations, calls, and built-in work on long lists and
           * strings. Default 1,000,000. On average a handler may take a twentieth of them.
           */
          stepsMax: Type.Optional(Type.Integer({ minimum: 1 })),
          /** The maximum number of effects in one handler. Default 10,000. */
          effectsMax: Type.Optional(Type.Integer({ minimum: 1 })),
          /**
           * A run counts as endless once nodes have repeated an exchange of messages more often than this, with no
           * timer or request in between. Default: no limit, because a correct program may poll or retry at once.
           */
          repeatsMax: Type.Optional(Type.Integer({ minimum: 1 })),
        },
        closed,
      ),
    ),
  },
  closed,
);
export type Manifest = Static<typeof Manifest>;

/** The name of the solution's version of a hand-in file, in a program that has both. */
export const referenceName = (file: string): string => `reference-${file}`;

/** Where a file that the manifest lists under `given` is stored. */
export const givenPath = (lab: string, file: string): string => `labs/${lab}/tests/${file}`;

/** Where the solution of a hand-in file is stored. */
export const solutionPath = ({ id, continues }: Manifest, file: string): string =>
  `solutions/${continues?.unchanged && continues.files.includes(file) ? continues.lab : id}/${file}`;

/** The files of a program that are not handed in. */
export const givenFiles = ({ given = [], reference = [] }: Manifest): readonly string[] => [
  ...given,
  ...reference.map(referenceName),
];

/** The name of a lab's folder, which is also its id. */
export const LAB_FOLDER = /^\d\d-[a-z0-9-]+$/;
