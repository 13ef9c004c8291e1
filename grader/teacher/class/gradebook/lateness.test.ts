import fc from 'fast-check';
import { expect, test } from 'vitest';
import { DAY } from '../../course/time.ts';
import { latenessOf } from './lateness.ts';

const due = Date.UTC(2027, 2, 1);
const terms = { name: '00', due, late: { percentPerDay: 10, days: 3, graceMinutes: 15 } };
const time = fc.integer({ min: -120, max: 120 }).map((hours) => due + (hours * DAY) / 24);

function shareOf(submitted: number, extensions: readonly number[]): number {
  const row = { kind: 'extension', place: '', assignment: '00', student: 'ada', reason: '' } as const;
  const own = extensions.map((clock) => ({ ...row, when: { clock, offset: undefined } }));
  return latenessOf({ submitted: { clock: submitted, offset: undefined } }, terms, own).share;
}

test('neither another extension nor handing in earlier ever costs points', () => {
  fc.assert(
    fc.property(time, fc.array(time, { maxLength: 2 }), time, (submitted, extensions, another) => {
      const share = shareOf(submitted, extensions);
      expect(shareOf(submitted, [...extensions, another])).toBeGreaterThanOrEqual(share);
      expect(shareOf(Math.min(submitted, another), extensions)).toBeGreaterThanOrEqual(share);
      expect(share === 1).toBe(submitted <= Math.max(due, ...extensions));
    }),
  );
});
