/** Schemas for what the page reads back from storage, from a file or from a link. */
import { type Static, type TSchema, Type } from '@sinclair/typebox';
import { matches } from '../../grading/judge/checked.ts';
import { nullable } from '../../grading/judge/report-schemas.ts';
import type { Files } from '../lab/page-data.ts';
import { object, optional } from '../playground/frame.ts';

/** Undefined unless `json` is JSON that fits the schema. */
export function parseAs<Schema extends TSchema>(schema: Schema, json = 'null'): Static<Schema> | undefined {
  try {
    const value: unknown = JSON.parse(json);
    return matches(schema, value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** `Type.Record` would skip the keys that contain a line break. */
export const Texts = Type.Unsafe<Files>(Type.Object({}, { additionalProperties: Type.String() }));

/** Of a lab, part, step, test or rule. It is safe in a URL, and cannot smuggle a sentence into one of ours. */
export const Id = Type.String({ pattern: '^\\w[\\w.-]{0,99}$' });
export const Name = Type.String({ maxLength: 300 });
export const Count = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });

const FailedBefore = object({ test: Id, seed: nullable(Count) });

/** The `Request` of a lab's page. */
export const Request = object({
  part: optional(Id),
  test: optional(Id),
  seed: optional(Count),
  failedBefore: optional(
    Type.Unsafe<readonly Static<typeof FailedBefore>[]>(Type.Array(FailedBefore, { maxItems: 500 })),
  ),
  isFull: optional(Type.Boolean()),
  show: optional(Name),
});

/** The `ReportPosition` of a `ReportView`. */
export const ReportPosition = object({ item: optional(Name), event: optional(Count) });
