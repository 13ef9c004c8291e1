/** Runs in which lab 08's rules once accused a correct program. A quick run does not reach them. */
import { describe, expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { allTests } from '../../../grader/grading/course/suite.ts';
import { loadSuite } from '../../../grader/grading/loader/load-suite.ts';

const { programOf, reportOf } = gradingOf('08-redis');

const passes = (runs: number) => ({ problems: [], failures: [], tests: [{ runs: { tried: runs, failed: 0 } }] });

test.for([
  ['announces two flags a tick apart', 'lazy', 'more-clusters', 5],
  ['adopts a configuration and stands in one handler', 'event-driven', 'more-sentinels', 15],
  ['is alone, and repeats an order in the handler in which it stands again', 'event-driven', 'more-sentinels', 89],
  ['refuses a vote, and then flags the master in the same handler', 'event-driven', 'interrupted-elections', 924],
] as const)('a node that %s is accepted', async ([, id, test, seed]) => {
  expect(await reportOf({ program: programOf({ kind: 'alternative', id }), test, seed })).toMatchObject(passes(1));
});

describe('a node may take the steps that are due before it reads a message', () => {
  const onMessage = 'override onMessage(from: NodeId, message: Message): void {';
  const programs = {
    sentinel: () =>
      programOf(
        { kind: 'alternative', id: 'lazy' },
        {
          'sentinel.ts': [
            [
              "this.setTimer('stand', (1 + 1.7 * this.random()) * this.P);",
              'this.standAt = now + (1 + this.random()) * this.P;',
            ],
            ["if (name === 'stand') {", 'if (this.aboutToStand && this.now() >= this.standAt) {'],
            [
              onMessage,
              `private standAt = 0;
              ${onMessage}
                if (this.aboutToStand && this.now() >= this.standAt) {
                  this.aboutToStand = false;
                  if (this.look() === 'odown' && !this.resting()) this.stand();
                }`,
            ],
          ],
        },
      ),
    node: () =>
      programOf(
        { kind: 'alternative', id: 'event-driven' },
        {
          'cluster-node.ts': [
            ["this.setTimer('cluster/alarm', Math.max(1, Math.ceil(next - now)));", '{}'],
            [onMessage, `${onMessage} this.advance();`],
          ],
        },
      ),
  };

  test.for([
    ['stands, and then refuses its vote', 'sentinel', 'played-sentinels', 203],
    ['stands, and then hears of a higher epoch', 'sentinel', 'played-sentinels', 447],
    ['stands, and then hears of the same epoch', 'node', 'played-cluster', 358],
    ['sets a flag, and then reads that a report is withdrawn', 'node', 'played-cluster', 226],
    ['announces a failure, and then hears from that node', 'node', 'more-clusters', 29],
  ] as const)('it %s', async ([, role, test, seed]) => {
    expect(await reportOf({ program: programs[role](), test, seed })).toMatchObject(passes(1));
  });

  test.for([
    ['sentinel', 'interrupted-failovers'],
    ['node', 'more-clusters'],
  ] as const)('such a %s passes %s', async ([role, test]) => {
    expect(await reportOf({ program: programs[role](), test, seeds: 50 })).toMatchObject(passes(50));
  });
});

test('a node whose heartbeats are as rare as the specification allows passes part D', async () => {
  const program = programOf(
    { kind: 'solution' },
    {
      'cluster-node.ts': [
        ['private bootedAt = 0;', 'private bootedAt = 0; private reported: NodeId[] = [];'],
        [
          "this.setTimer('tick', this.random() * this.options.period);",
          "this.setTimer('tick', 1.49 * this.options.period); this.setTimer('look', this.options.period / 4);",
        ],
        ["this.setTimer('tick', this.options.period);", "this.setTimer('tick', 1.49 * this.options.period);"],
        ['> this.options.period + this.options.nodeTimeout;', '> this.options.nodeTimeout;'],
        [
          "else if (name === 'stand') this.stand();",
          `else if (name === 'stand') this.stand();
          else if (name === 'look') {
            const suspects = this.peers.filter((peer) => this.suspects(peer));
            if (suspects.some((peer) => !this.reported.includes(peer))) this.sendHeartbeats();
            this.reported = suspects;
            this.setTimer('look', this.options.period / 4);
          }`,
        ],
      ],
    },
  );
  expect(await reportOf({ program, part: 'D', seeds: 1 })).toMatchObject({ problems: [], failures: [] });
});

describe.for([0.01, 0.5, 1])('a master that adds a mark %d P after setSlot', (periods) => {
  const edits: Record<string, [string, string][]> = {
    'migrating-node.ts': [
      [
        'const { id, slot, state, shard } = command;',
        `  this.queued.set('mark ' + command.id, command);
          this.setTimer('mark ' + command.id, ${periods} * this.options.period);
        }

        private readonly queued = new Map<string, CommandOf<'setSlot'>>();

        override onTimer(name: string): void {
          const command = this.queued.get(name);
          if (command === undefined) return super.onTimer(name);
          if (this.master !== null) return;
          const { id, slot, state, shard } = command;`,
      ],
    ],
  };

  test('passes part D', async () => {
    const program = programOf({ kind: 'solution' }, edits);
    expect(await reportOf({ program, part: 'D', seeds: 10 })).toMatchObject({ problems: [], failures: [] });
  });

  test.for([
    ['snapshot-without-marks', 'marks-in-first-snapshot'],
    ['mark-not-replicated', 'source-fails-over'],
  ] as const)('is still caught if it has the bug %s', async ([id, test]) => {
    const { failures } = await reportOf({ program: programOf({ kind: 'variant', id }, edits), test, show: 'none' });
    expect(failures.map((it) => it.id)).toContain('steps-replicated');
  });

  test('is caught if a snapshot without the mark is all that its replica gets', async () => {
    const program = programOf(
      { kind: 'variant', id: 'snapshot-without-marks' },
      { ...edits, 'server.ts': [['of this.replicas) this.send', 'of this.reports.keys()) this.send']] },
    );
    const { failures } = await reportOf({ program, test: 'marks-in-first-snapshot', show: 'none' });
    expect(failures.map((it) => it.id)).toContain('steps-replicated');
  });
});

describe('a master that queues a mark for up to 1.5 P', () => {
  /** It also adds the mark as soon as it has handled one of these messages, or gets another `setSlot`. */
  const flushingOn = (types: readonly string[]) =>
    programOf(
      { kind: 'solution' },
      {
        'migrating-node.ts': [
          [
            'const { id, slot, state, shard } = command;',
            `  this.flush();
              this.queued = command;
              this.setTimer('flush', 1.5 * this.options.period);
            }

            override onTimer(name: string): void {
              if (name === 'flush') this.flush();
              else super.onTimer(name);
            }

            private queued: CommandOf<'setSlot'> | undefined;

            private flush(): void {
              const command = this.queued;
              this.queued = undefined;
              if (command === undefined || this.master !== null) return;
              const { id, slot, state, shard } = command;`,
          ],
          // The second copy does no harm, and overflows a short backlog, so that a replica needs a snapshot.
          ['this.commands.add(id);', "this.step({ type: 'mark', slot, state, shard }); this.commands.add(id);"],
          [
            '} else super.onMessage(from, message);',
            `} else super.onMessage(from, message);
            if (${JSON.stringify(types)}.includes(message.type)) this.flush();`,
          ],
        ],
      },
    );

  test.for([
    ['may add it just after it has sent a snapshot', ['psync']],
    ['may add it on the setSlot for another slot', []],
  ] as const)('%s', async ([, types]) => {
    const report = await reportOf({ program: flushingOn(types), part: 'D', seeds: 10 });
    expect(report).toMatchObject({ problems: [], failures: [] });
  });

  test('may add an earlier mark again on the setSlot for a new one', async () => {
    expect(await reportOf({ program: flushingOn([]), test: 'more-moves', seed: 33 })).toMatchObject(passes(1));
  });
});

test('a master is caught if it sends its marks in snapshots, and never adds them to its history', async () => {
  const program = programOf(
    { kind: 'variant', id: 'mark-not-replicated' },
    {
      'migrating-node.ts': [
        [
          'this.commands.add(id);',
          `this.commands.add(id);
          const position = { replId: this.replId as string, offset: this.offset };
          const snapshot = { ...position, asked: position, data: [...this.data], marks: [...this.marks.values()] };
          for (const replica of this.reports.keys()) this.send(replica, { type: 'fullResync', ...snapshot });`,
        ],
      ],
    },
  );
  const { failures } = await reportOf({ program, test: 'source-fails-over', show: 'none' });
  const because = expect.stringMatching(/confirmed setSlot while it did not have the mark/);
  expect(failures).toContainEqual(expect.objectContaining({ id: 'steps-replicated', because }));
});

test("part D's scenarios crash at most one node in each shard, and restart none while a slot moves", async () => {
  const scenarios = allTests(await loadSuite('08-redis')).flatMap((it) =>
    it.kind === 'scenario' && it.part === 'D' ? it : [],
  );
  expect(scenarios).not.toEqual([]);
  for (const { id, script } of scenarios) {
    const shards = script.flatMap((step) => (step.kind === 'crash' ? step.node.charAt(0) : []));
    expect(shards, id).toEqual([...new Set(shards)]);
    const restart = script.findIndex(({ kind }) => kind === 'restart');
    if (restart === -1) continue;
    const lastMark = script.findLastIndex((step) => step.kind === 'request' && Object(step.request).type === 'setSlot');
    // A script learns that a move has ended by waiting for the target's heartbeat.
    const awaited = script.slice(lastMark, restart).flatMap((step) => (step.kind === 'expect' ? step.what.kind : []));
    expect(awaited, id).toContain('sent');
  }
});
