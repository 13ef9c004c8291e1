import { property, type Ref, Violation } from '#course';
import type { Output, Request } from './flawed/late-confirmation.ts';

interface History {
  /** Where the write was acknowledged. */
  readonly written: Ref | null;
  /** The clients whose reads began after the write was acknowledged. */
  readonly lateReaders: readonly string[];
}

/** For a run with a single write, which replaces "old". */
export const noStaleRead = property<History>({
  kind: 'always',
  id: 'no-stale-read',
  rule: 'A read that begins after a write was acknowledged does not return an older value.',
  class: 'safety',
  source: 'thesis §6.4',
  cause: 'The leader confirmed the read with the reply to an earlier request.',
  lecture: 'reads',
  goal: 'a read begins after the write was acknowledged',
  exercised: ({ lateReaders }) => lateReaders.length > 0,
  initial: () => ({ written: null, lateReaders: [] }),
  on: {
    request(history, fact) {
      const request = fact.request as Request;
      if (request.type !== 'read' || history.written === null) return history;
      return { ...history, lateReaders: [...history.lateReaders, request.client] };
    },
    output(history, fact) {
      const output = fact.value as Output;
      if (output.type === 'written') return { ...history, written: fact.ref };
      const { written, lateReaders } = history;
      if (output.type !== 'value' || written === null) return history;
      if (output.value !== 'old' || !lateReaders.includes(output.client)) return history;
      const because = `${output.client} asked after the write was acknowledged, but reads "old".`;
      const subject = { kind: 'output', path: ['value'], expected: { isNot: 'old' } } as const;
      return new Violation({ facts: [written, fact.ref], subject }, because);
    },
  },
});
