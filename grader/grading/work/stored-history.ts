/** A `History` as JSON data, for a file or for the browser's storage. */
import { type Static, Type } from '@sinclair/typebox';
import { Check } from '@sinclair/typebox/value';
import { oneOf } from '../judge/report-schemas.ts';
import { type History, noHistory } from './history.ts';
import { filesFrom, type PooledFiles, TextPool } from './text-pool.ts';

const Files = Type.Unsafe<PooledFiles>(Type.Object({}, { additionalProperties: Type.Integer({ minimum: 0 }) }));

export const StoredHistory = Type.Object({
  suiteHash: Type.String(),
  skeleton: Files,
  start: Type.Optional(Files),
  passes: Type.Array(
    Type.Object({
      id: Type.String({ pattern: '^[A-Z]\\d?$' }),
      kind: oneOf('first', 'last', 'last-full'),
      files: Files,
    }),
  ),
  texts: Type.Array(Type.String()),
});

export function storedHistory({ suiteHash, skeleton, start, passes }: History): Static<typeof StoredHistory> {
  const pool = new TextPool();
  return {
    suiteHash,
    skeleton: pool.add(skeleton),
    ...(start && { start: pool.add(start) }),
    passes: passes.map((it) => ({ ...it, files: pool.add(it.files) })),
    texts: pool.texts,
  };
}

/** `noHistory` unless `stored` has the shape that `storedHistory` returns. Both callers also have a checksum. */
export function historyIn(stored: unknown): History {
  if (!Check(StoredHistory, stored)) return noHistory;
  const { suiteHash, skeleton, start, passes, texts } = stored;
  return {
    suiteHash,
    skeleton: filesFrom(texts, skeleton),
    start: start && filesFrom(texts, start),
    passes: passes.map((it) => ({ ...it, files: filesFrom(texts, it.files) })),
  };
}
