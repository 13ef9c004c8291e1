import { expect, test } from 'vitest';
import { toMicros } from '../base/time.ts';
import { refOf } from '../trace/events.ts';
import type { JsonTypes } from '../trace/facts.ts';
import { Violation } from '../trace/violation.ts';
import { violationKind } from '../trace/violation-data.ts';
import { Folds } from './folds.ts';
import { type MonitoredHandler, monitored } from './monitor.ts';
import { type Gap, type Moment, NodeMonitor, PerNode } from './node-monitor.ts';
import { contextOf } from './property.ts';

const about = { class: 'safety', rule: '', source: '', cause: '', goal: '' } as const;
const at = (ms: number, node = 'a') => ({ ref: ms, at: toMicros(ms), node });
const handled = (ms: number, node = 'a') => ({
  ...at(ms, node),
  nodeIndex: 0,
  began: toMicros(0),
  from: null,
  message: null,
  sends: [],
  before: ms === 0 ? null : 1,
  after: 1,
});
const idle = { request: null, from: '', message: null, sends: [], outputs: [], lazyWrites: [] };
const wrongStatus = { subject: { kind: 'status' } } as const;
const noAnswer = { must: 'answer', absent: { kind: 'output' }, description: '' } as const;

abstract class TestMonitor extends NodeMonitor<JsonTypes & { options: { period: number } }, null, string> {}

/** The violations of a monitor whose node has a period of 10 ms, and runs a handler at each of these times. */
function violationsOf(Judge: new (...args: ConstructorParameters<typeof TestMonitor>) => TestMonitor, times: number[]) {
  const found: Violation[] = [];
  const monitor = new Judge('a', { period: 10 }, null, { violated: (_, it) => void found.push(it), exercised() {} });
  for (const ms of times) monitor.handled(handled(ms), idle);
  return found;
}

test.for([true, false])(
  'a monitor sees each fact once, and each rule gets its own violation (batches: %s)',
  (toTheEnd) => {
    const rules = monitored(
      (_, findings) => {
        let count = 0;
        return {
          handled({ ref }) {
            if (++count >= 2500) findings.violated('early', new Violation({ facts: [ref] }, ''));
            if (count >= 4500) findings.violated('late', new Violation({ facts: [ref] }, ''));
            findings.violated('unused', new Violation({ facts: [ref] }, ''));
            findings.exercised('kept');
          },
          crashed() {},
          resumed() {},
        };
      },
      { early: about, late: about, kept: about, idle: about, unused: about },
    );
    // The second run must not inherit the first one's monitor.
    for (let run = 0; run < 2; run++) {
      const folds = new Folds([rules.early, rules.kept, rules.late, rules.idle], contextOf([]), toTheEnd);
      for (let ms = 1; ms <= 5000; ms++) if (folds.fact('handled', handled(ms))) break;
      expect(folds.violated.map((it) => `${it.property.id} ${it.found}`)).toEqual(
        toTheEnd ? ['early 2500', 'late 4500'] : ['early 2500'],
      );
      expect([folds.reached(rules.kept), folds.reached(rules.idle)]).toEqual([true, false]);
    }
  },
);

test('a handler has only its own effects, even if it overlaps with another or is interrupted', () => {
  const seen: string[] = [];
  const note = ({ node }: { node: string }, { request, sends }: MonitoredHandler) =>
    void seen.push(`${node} ${request} ${sends.length}`);
  const { rule } = monitored(() => ({ handled: note, crashed: note, resumed() {} }), { rule: about });
  const folds = new Folds([rule], contextOf([]));
  folds.fact('request', { ...at(1), request: 'go' });
  folds.fact('send', { ...at(1), to: 'b', message: 0 });
  folds.fact('handled', handled(2, 'b'));
  folds.fact('crash', at(3));
  folds.fact('handled', handled(4));
  expect(seen).toEqual(['b null 0', 'a go 1', 'a null 0']);
});

test('a pause restarts a deadline, and keeps old information valid for one period', () => {
  class Waiting extends TestMonitor {
    protected judge() {
      this.deadline('late', 'answer', true, this.periods(2), () => noAnswer);
      if (!this.isValid(this.boot, 30)) this.fail('expired', wrongStatus, '');
    }
  }
  const found: string[] = [];
  let now = 0;
  const violated = (rule: string, { second }: Violation) => void found.push(`${rule} at ${now}, citing ${second}`);
  const monitor = new Waiting('a', { period: 10 }, null, { violated, exercised() {} });
  for (const ms of [0, 20, 100, 110, 120, 121]) {
    now = ms;
    if (ms === 100) monitor.resumed(at(ms));
    monitor.handled(handled(ms), idle);
  }
  expect(found).toEqual(['expired at 120, citing 120', 'late at 121, citing 100', 'expired at 121, citing 121']);
});

test('an interrupted handler is cited, even if other events come between it and the crash', () => {
  class Strict extends TestMonitor {
    protected judge() {}
    protected override interrupted() {
      this.fail('sent', wrongStatus, '');
    }
  }
  const cited: number[] = [];
  const violated = (_: string, { second }: Violation) => void cited.push(second);
  const monitor = new Strict('a', { period: 10 }, null, { violated, exercised() {} });
  const sends = [{ ...at(1), ref: refOf(3, 1), to: 'b', message: 0 }];
  monitor.crashed({ ...at(2), ref: refOf(7, 0) }, { ...idle, sends });
  expect(cited).toEqual([refOf(3, 0)]);
});

test('deadlines with different keys run separately, and only one that is missed is described', () => {
  const described: string[] = [];
  class Waiting extends TestMonitor {
    protected judge() {
      for (const [key, isDue] of Object.entries({ always: true, interrupted: this.now.at !== 20 }))
        this.deadline('late', key, isDue, this.periods(2), (waited) => {
          described.push(`${key} after ${waited}`);
          return noAnswer;
        });
    }
  }
  const found = violationsOf(Waiting, [0, 10, 20, 30]);
  expect(described).toEqual(['always after 30']);
  expect(found).toMatchObject([{ awaited: { nodes: ['a'], must: 'answer', absent: { kind: 'output' }, since: 0 } }]);
});

test('a gap between periodic messages says which message is absent, and to whom', () => {
  const fallsSilent = violationKind((_: Gap) => '');
  const types = ['ack', 'psync'];
  class Reporting extends TestMonitor {
    protected judge() {
      this.periodic('reports', types, ['a', 'b', 'c'], fallsSilent);
      this.told.set('c', this.now);
    }
  }
  expect(violationsOf(Reporting, [0, 15, 16])).toMatchObject([
    {
      awaited: { must: 'send its next ack or psync to b', absent: { kind: 'send', types, to: ['b'] } },
      description: { kind: fallsSilent, details: { node: 'a', to: 'b', types, silence: 16 } },
    },
  ]);
});

test('a lazy write may have been undone after a restart, and not before', () => {
  const undone: (readonly number[])[] = [];
  let first: Moment | undefined;
  class Remembering extends TestMonitor {
    protected judge() {
      first ??= this.now;
      undone.push(this.undoneWrites(first));
    }
  }
  class Nodes extends PerNode<JsonTypes, 'rule'> {
    protected create = (node: string) => [new Remembering(node, { period: 10 }, null, this.findings)];
  }
  const { rule } = monitored<JsonTypes, 'rule', Nodes>((...run) => new Nodes(...run), { rule: about });
  const folds = new Folds([rule], contextOf([]));
  const op = { kind: 'set', key: 'vote', value: 1 } as const;
  folds.fact('write', { ...at(1), op, lazy: true });
  folds.fact('write', { ...at(2), op, lazy: false });
  folds.fact('handled', { ...handled(3), before: null });
  folds.fact('handled', handled(4));
  folds.fact('crash', at(5));
  folds.fact('handled', { ...handled(6), before: null });
  expect(undone).toEqual([[], [], [1]]);
});
