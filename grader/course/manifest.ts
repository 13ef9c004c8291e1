/** The format of `labs/NN-name/lab.json`: the files, parts and points of a lab. One schema for the type and for Ajv. */
import { type Static, Type } from '@sinclair/typebox';

const closed = { additionalProperties: false };
const Kebab = Type.String({ pattern: '^[a-z0-9]+(-[a-z0-9]+)*$' });

export const Part = Type.Object(
  {
    id: Type.String({ pattern: '^[A-Z]$' }),
    title: Type.String({ minLength: 1 }),
    /** Bonus parts (★) stand outside the 100 points. */
    bonus: Type.Optional(Type.Boolean()),
    /** Property or rule id → points. */
    points: Type.Record(Kebab, Type.Integer({ minimum: 1 }), closed),
    /** Questions, from the gentlest to the plainest. */
    hints: Type.Array(Type.String({ minLength: 1 }), { minItems: 1 }),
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
    /** The files of the lab's folder that a student hands in. The grader reads no other file of a submission. */
    handIn: Type.Array(Type.String({ pattern: '^[a-z0-9-]+\\.ts$' }), { minItems: 1, uniqueItems: true }),
    /**
     * Files of the lab's folder that are part of every program: nodes whose behaviour the tests decide. Never from a
     * submission.
     */
    given: Type.Optional(Type.Array(Type.String({ pattern: '^[a-z0-9-]+\\.ts$' }), { minItems: 1, uniqueItems: true })),
    /**
     * Hand-in files whose solution is part of every program as well, under another name (`beside` in `suite.ts`): so a
     * mistake in one part costs no points in another.
     */
    reference: Type.Optional(
      Type.Array(Type.String({ pattern: '^[a-z0-9-]+\\.ts$' }), { minItems: 1, uniqueItems: true }),
    ),
    /** The lab whose program this one goes on with, and the files that are carried over (`carry-over.ts`). */
    continues: Type.Optional(
      Type.Object(
        {
          lab: Type.String({ pattern: '^[0-9]{2}-[a-z0-9-]+$' }),
          files: Type.Array(Type.String(), { minItems: 1, uniqueItems: true }),
        },
        closed,
      ),
    ),
    /** The folder in lectures/ whose notes.md explains the rules. Failures link to its headings. Default: none. */
    lecture: Type.Optional(Type.String({ pattern: '^[0-9]{2}-[a-z0-9-]+$' })),
    parts: Type.Array(Part, { minItems: 1 }),
    /**
     * Test id → its share in a quick grading, where the default does not suit (`judge/tests/quick.ts`): seeds of a storm, states
     * of an exploration, runs of a measure between two looks at its figures. 0: only a full grading runs the test.
     */
    quick: Type.Optional(Type.Record(Kebab, Type.Integer({ minimum: 0 }), closed)),
    bounds: Type.Optional(
      Type.Object(
        {
          /**
           * The most steps in one handler: loop turns, calls, and built-in work on long lists and texts. Default 1,000,000. On
           * average a handler may take a twentieth of them.
           */
          stepsMax: Type.Optional(Type.Integer({ minimum: 1 })),
          /** The most effects in one handler. Default 10,000. */
          effectsMax: Type.Optional(Type.Integer({ minimum: 1 })),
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

/** The files of a program that are not handed in. */
export const givenFiles = ({ given = [], reference = [] }: Manifest): readonly string[] => [
  ...given,
  ...reference.map(referenceName),
];
