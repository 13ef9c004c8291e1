import { Type } from '@sinclair/typebox';
import { describe, expect, test } from 'vitest';
import type { Json, NodeConstructor } from '#contract';
import { anyJson, compileCodec } from '../../grading/codec/codec.ts';
import { symmetric } from '../../grading/course/symmetric.ts';
import { Reader, Writer } from '../base/bytes.ts';
import { describeEvent } from '../trace/describe.ts';
import { refOf, type TraceEvent } from '../trace/events.ts';
import { Player, Recorder } from './answers.ts';
import type { NodeBackend } from './backend.ts';
import { Deviations } from './deviations.ts';
import type { ProtocolCodecs } from './effects.ts';
import { LiveBackend } from './live-backend.ts';
import { wanting } from './observer.ts';
import type { AnyWorkload, TriggeredFault, WorldPlan } from './plan.ts';
import type { Instruction } from './script.ts';
import { ScriptRunner } from './script-runner.ts';
import { World } from './world.ts';

const Word = Type.Object({ type: Type.Literal('word'), text: Type.String() }, { additionalProperties: false });
const codec = compileCodec(Word, 'message');
const status = compileCodec(
  Type.Object({ heard: Type.Integer(), kept: Type.Integer() }, { additionalProperties: false }),
  'status',
);
const protocol: ProtocolCodecs = {
  message: codec,
  json: anyJson,
  roles: { node: { request: codec, output: codec, status } },
};

/** A node that executes the small commands in its requests and messages. */
const chatter = (Node: NodeConstructor) => {
  type W = { type: 'word'; text: string };
  return class Chatter extends Node<W, W, W> {
    heard = 0;
    override onStart() {
      if (this.storage.get('kept') !== undefined)
        this.output({ type: 'word', text: `back with ${this.storage.get('kept')}` });
    }
    override onRequest({ text }: W) {
      const [verb, a = '', b = ''] = text.split(' ');
      if (verb === 'send') this.send(a, { type: 'word', text: b });
      if (verb === 'all') this.broadcast({ type: 'word', text: a });
      if (verb === 'timer') this.setTimer(a, Number(b));
      if (verb === 'cancel') this.cancelTimer(a);
      if (verb === 'keep') {
        this.storage.set('kept', Number(a), { lazy: b === 'lazy' });
        this.output({ type: 'word', text: `kept ${a}` });
        this.send(this.peers[0] ?? this.self, { type: 'word', text: `kept-${a}` });
      }
      if (verb === 'hasty') {
        this.note('notes do not count as effects');
        this.send('p2', { type: 'word', text: 'stored' });
        this.storage.set('kept', Number(a));
        this.storage.set('kept', Number(b));
      }
      if (verb === 'now') this.output({ type: 'word', text: `it is ${this.now()}` });
      if (verb === 'random') this.output({ type: 'word', text: `drew ${this.random()}` });
      if (verb === 'wrong') {
        try {
          this.send(a, { type: 'wort' } as unknown as W);
        } catch {}
      }
      if (verb === 'throw') throw new Error(a);
      if (verb === 'engine') (null as unknown as { x(): void }).x();
      if (verb === 'many') for (let i = 0; i < 20_000; i++) this.broadcast({ type: 'word', text: 'x' });
    }
    override onMessage(from: string, message: W) {
      this.heard++;
      if (message.text.startsWith('relay'))
        this.send(this.nodes[2] ?? from, { type: 'word', text: message.text.slice(5) });
      message.text = 'mine now';
    }
    override onTimer(name: string) {
      this.output({ type: 'word', text: `timer ${name} at ${this.now()}` });
    }
    get status() {
      return { heard: this.heard, kept: Number(this.storage.get('kept') ?? 0) };
    }
  };
};

interface Case {
  readonly plan: Partial<WorldPlan>;
  readonly say?: readonly (readonly [at: number, node: string, text: string])[];
  readonly workload?: AnyWorkload;
  readonly script?: readonly Instruction[];
  readonly seed?: number;
}

const live = () =>
  new LiveBackend({
    start: ({ Node }) => ({ exports: { f: { Chatter: chatter(Node) } }, reset: () => {}, position: () => -1 }),
    classes: { node: { file: 'f', export: 'Chatter' } },
    where: () => undefined,
  });

function play(it: Case, backend: NodeBackend): { lines: string[]; world: World } {
  const events: TraceEvent[] = [];
  const plan: WorldPlan = {
    nodes: ['p1', 'p2', 'p3'].map((id) => ({ id, role: 'node' })),
    network: { delay: 1 },
    until: 100,
    requests: (it.say ?? []).map(([at, node, text]) => ({ at, node, request: { type: 'word', text } })),
    ...it.plan,
  };
  const world = new World({
    plan,
    workload: it.workload,
    seed: it.seed ?? 1,
    backend,
    protocol,
    bounds: { stepsMax: 1e6, effectsMax: 1000 },
    observer: { wants: wanting(), fact: () => false, event: (event) => events.push(event) },
    director: it.script === undefined ? undefined : new ScriptRunner(it.script),
  });
  const outcome = world.run();
  const lines = events.map(describeEvent).filter((line) => !/ starts?\b.*boot 1/.test(line));
  if (outcome.kind !== 'finished') lines.push(`=> ${JSON.stringify(outcome)}`);
  return { lines, world };
}

/** Runs the program and records it, then replays the record: both must give the same events. */
function traceOf(it: Case): string {
  const writer = new Writer();
  const first = play(it, new Recorder(live(), writer));
  const reader = new Reader(writer.take());
  const second = play(it, new Player(reader));
  expect(second.lines).toEqual(first.lines);
  expect(reader.left).toBe(0);
  return `\n${first.lines.join('\n')}\n`;
}

describe('a world', () => {
  test("delivers after the delay, in the sender's words, and the receiver may change its copy", () => {
    expect(traceOf({ plan: {}, say: [[5, 'p1', 'all hello']] })).toMatchInlineSnapshot(`
      "
      #0 0.000 ms p2 starts; status heard=0, kept=0
      #1 0.000 ms p1 starts; status heard=0, kept=0
      #2 0.000 ms p3 starts; status heard=0, kept=0
      #3 5.000 ms p1 is asked word(text="all hello"); sends word(text=hello) to p2; sends word(text=hello) to p3
      #4 6.000 ms p3 receives word(text=hello) from p1 (sent in #3); status heard=1, kept=0
      #5 6.000 ms p2 receives word(text=hello) from p1 (sent in #3); status heard=1, kept=0
      "
    `);
  });
  test('loses messages that cross a partition, including those in flight, and heals', () => {
    expect(
      traceOf({
        plan: { faults: [{ kind: 'partition', at: 10, for: 10, sides: [['p1'], ['p2']] }] },
        say: [
          [9.5, 'p1', 'all early'],
          [12, 'p2', 'all within'],
          [30, 'p1', 'send p2 after'],
        ],
      }),
    ).toMatchInlineSnapshot(`
      "
      #0 0.000 ms p2 starts; status heard=0, kept=0
      #1 0.000 ms p1 starts; status heard=0, kept=0
      #2 0.000 ms p3 starts; status heard=0, kept=0
      #3 9.500 ms p1 is asked word(text="all early"); sends word(text=early) to p2; sends word(text=early) to p3
      #4 10.000 ms partition: p1 | p2
      #5 10.500 ms p3 receives word(text=early) from p1 (sent in #3); status heard=1, kept=0
      #6 10.500 ms word(text=early) from p1 to p2 (sent in #3) is lost: the link is cut
      #7 12.000 ms p2 is asked word(text="all within"); sends word(text=within) to p1 (link cut); sends word(text=within) to p3
      #8 13.000 ms p3 receives word(text=within) from p2 (sent in #7); status heard=2, kept=0
      #9 20.000 ms partition ends: p1 | p2
      #10 30.000 ms p1 is asked word(text="send p2 after"); sends word(text=after) to p2
      #11 31.000 ms p2 receives word(text=after) from p1 (sent in #10); status heard=1, kept=0
      "
    `);
  });
  test('a one-way partition cuts only from the first side to the second', () => {
    expect(
      traceOf({
        plan: { faults: [{ kind: 'partition', at: 0, for: 50, sides: [['p1'], ['p2']], oneWay: true }] },
        say: [
          [5, 'p1', 'send p2 a'],
          [6, 'p2', 'send p1 b'],
        ],
      }),
    ).toMatchInlineSnapshot(`
      "
      #0 0.000 ms partition: p1 -/-> p2
      #1 0.000 ms p2 starts; status heard=0, kept=0
      #2 0.000 ms p1 starts; status heard=0, kept=0
      #3 0.000 ms p3 starts; status heard=0, kept=0
      #4 5.000 ms p1 is asked word(text="send p2 a"); sends word(text=a) to p2 (link cut)
      #5 6.000 ms p2 is asked word(text="send p1 b"); sends word(text=b) to p1
      #6 7.000 ms p1 receives word(text=b) from p2 (sent in #5); status heard=1, kept=0
      #7 50.000 ms partition ends: p1 -/-> p2
      "
    `);
  });
  test('crashes between two effects: those before it stay, the others never happened', () => {
    for (const [u, kept] of [
      [0, 0],
      [0.3, 1],
      [0.6, 2],
      [0.99, 3],
    ] as const) {
      const trace = traceOf({
        plan: { faults: [{ kind: 'crash', node: 'p1', at: 4, u, restartAfter: 10 }] },
        say: [[5, 'p1', 'keep 7']],
      });
      expect(trace.includes('back with 7'), `u = ${u}`).toBe(kept >= 1);
      expect((trace.match(/kept-7/g) ?? []).length > 0, `u = ${u}`).toBe(kept >= 3);
    }
    expect(
      traceOf({
        plan: { faults: [{ kind: 'crash', node: 'p1', at: 4, u: 0.6, restartAfter: 10 }] },
        say: [[5, 'p1', 'keep 7']],
      }),
    ).toMatchInlineSnapshot(`
      "
      #0 0.000 ms p2 starts; status heard=0, kept=0
      #1 0.000 ms p1 starts; status heard=0, kept=0
      #2 0.000 ms p3 starts; status heard=0, kept=0
      #3 5.000 ms p1 is asked word(text="keep 7"); stores kept = 7; outputs word(text="kept 7"); crashes after 2 of 3 effects
      #4 5.000 ms p1 crashes inside the previous handler
      #5 15.000 ms p1 restarts (boot 2); outputs word(text="back with 7"); status heard=0, kept=7
      "
    `);
  });
  test.for([
    ['send', 7],
    ['write', 8],
  ] as const)('a crash can wait for a write that follows a %s', ([beforeWriteAfter, kept]) => {
    const trace = traceOf({
      plan: { faults: [{ kind: 'crash', node: 'p1', at: 4, beforeWriteAfter, restartAfter: 10 }] },
      say: [
        [5, 'p1', 'keep 7'],
        [6, 'p1', 'hasty 8 9'],
      ],
    });
    expect(trace).toContain('p2 receives word(text=stored)');
    expect(trace).toContain(`16.000 ms p1 restarts (boot 2); outputs word(text="back with ${kept}")`);
  });
  test('u chooses among the writes that a crash waits for', () => {
    const crash = { kind: 'crash', node: 'p1', at: 4, beforeWriteAfter: 'send', u: 0.5, restartAfter: 10 } as const;
    expect(traceOf({ plan: { faults: [crash] }, say: [[6, 'p1', 'hasty 8 9']] })).toContain('back with 8');
  });
  test('a crash can wait for a message, which is sent, while the rest of the handler is lost', () => {
    const afterSend = (message: unknown) => JSON.stringify(message).includes('stored');
    const trace = traceOf({
      plan: { faults: [{ kind: 'crash', node: 'p1', at: 4, afterSend, restartAfter: 10 }] },
      say: [
        [5, 'p1', 'keep 7'],
        [6, 'p1', 'hasty 8 9'],
      ],
    });
    expect(trace).toContain('p2 receives word(text=stored)');
    expect(trace).toContain('16.000 ms p1 restarts (boot 2); outputs word(text="back with 7")');
  });
  test('a crash that is still waiting for a write gives way to a later one', () => {
    const crash = { kind: 'crash', node: 'p1', restartAfter: 1 } as const;
    const trace = traceOf({
      plan: {
        faults: [
          { ...crash, at: 4, beforeWriteAfter: 'send', waitMs: 20 },
          { ...crash, at: 8 },
        ],
      },
      say: [],
    });
    expect(trace.match(/\S+ ms p1 crashes/g)).toEqual(['8.000 ms p1 crashes']);
  });
  test('keeps a lazy write only when a durable one followed', () => {
    const crash = [{ kind: 'crash', node: 'p1', at: 20, restartAfter: 5 }] as const;
    expect(traceOf({ plan: { faults: crash }, say: [[5, 'p1', 'keep 7 lazy']] })).not.toContain('back with');
    expect(
      traceOf({
        plan: { faults: crash },
        say: [
          [5, 'p1', 'keep 7'],
          [6, 'p1', 'keep 8 lazy'],
        ],
      }),
    ).toContain('back with 7');
  });
  test('what reaches a paused node waits until it resumes; what reaches a crashed node is lost', () => {
    expect(
      traceOf({
        plan: {
          faults: [
            { kind: 'pause', node: 'p2', at: 4, for: 20 },
            { kind: 'crash', node: 'p3', at: 4 },
          ],
        },
        say: [
          [2, 'p2', 'timer t 10'],
          [5, 'p1', 'all a'],
          [6, 'p1', 'all b'],
        ],
      }),
    ).toMatchInlineSnapshot(`
      "
      #0 0.000 ms p2 starts; status heard=0, kept=0
      #1 0.000 ms p1 starts; status heard=0, kept=0
      #2 0.000 ms p3 starts; status heard=0, kept=0
      #3 2.000 ms p2 is asked word(text="timer t 10"); sets timer t for 10 ms
      #4 4.000 ms p2 pauses
      #5 4.000 ms p3 crashes
      #6 5.000 ms p1 is asked word(text="all a"); sends word(text=a) to p2; sends word(text=a) to p3
      #7 6.000 ms word(text=a) from p1 to p3 (sent in #6) is lost: p3 is down
      #8 6.000 ms p1 is asked word(text="all b"); sends word(text=b) to p2; sends word(text=b) to p3
      #9 7.000 ms word(text=b) from p1 to p3 (sent in #8) is lost: p3 is down
      #10 24.000 ms p2 resumes
      #11 24.000 ms p2 receives word(text=a) from p1 (sent in #6); status heard=1, kept=0
      #12 24.000 ms p2 receives word(text=b) from p1 (sent in #8); status heard=2, kept=0
      #13 24.000 ms p2: timer t fires; outputs word(text="timer t at 24")
      "
    `);
  });
  test("runs timers on the node's own clock: rate, offset, forward step", () => {
    expect(
      traceOf({
        plan: {
          nodes: [
            { id: 'p1', role: 'node', clock: { offset: 1000, rate: 2 } },
            { id: 'p2', role: 'node' },
          ],
          faults: [{ kind: 'clock', node: 'p2', at: 10, step: 30 }],
        },
        say: [
          [1, 'p1', 'timer fast 20'],
          [1, 'p2', 'timer jump 35'],
          [2, 'p2', 'timer gone 5'],
          [3, 'p2', 'cancel gone'],
          [50, 'p2', 'now'],
        ],
      }),
    ).toMatchInlineSnapshot(`
      "
      #0 0.000 ms p2 starts; status heard=0, kept=0
      #1 0.000 ms p1 starts; status heard=0, kept=0
      #2 1.000 ms p2 is asked word(text="timer jump 35"); sets timer jump for 35 ms
      #3 1.000 ms p1 is asked word(text="timer fast 20"); sets timer fast for 20 ms
      #4 2.000 ms p2 is asked word(text="timer gone 5"); sets timer gone for 5 ms
      #5 3.000 ms p2 is asked word(text="cancel gone"); cancels timer gone
      #6 10.000 ms p2: clock jumps by 30 ms
      #7 10.000 ms p2: timer jump fires; outputs word(text="timer jump at 40")
      #8 11.000 ms p1: timer fast fires; outputs word(text="timer fast at 1022")
      #9 50.000 ms p2 is asked word(text=now); outputs word(text="it is 80")
      "
    `);
  });
  test('the first filter that matches and is drawn decides', () => {
    expect(
      traceOf({
        plan: {
          network: {
            delay: 1,
            filters: [
              {
                type: 'word',
                where: (message) => (message as { text: string }).text === 'lost',
                then: { kind: 'drop' },
              },
              { from: 'p1', to: 'p2', nth: 2, then: { kind: 'duplicate', copies: 1, spread: 3 } },
              { from: 'p1', to: 'p2', nth: 3, then: { kind: 'hold', until: 40 } },
              { chance: 0, then: { kind: 'drop' } },
            ],
          },
        },
        say: [
          [1, 'p1', 'send p2 lost'],
          [2, 'p1', 'send p2 twice'],
          [3, 'p1', 'send p2 held'],
          [4, 'p1', 'send p2 plain'],
        ],
      }),
    ).toMatchInlineSnapshot(`
      "
      #0 0.000 ms p2 starts; status heard=0, kept=0
      #1 0.000 ms p1 starts; status heard=0, kept=0
      #2 0.000 ms p3 starts; status heard=0, kept=0
      #3 1.000 ms p1 is asked word(text="send p2 lost"); sends word(text=lost) to p2 (dropped)
      #4 2.000 ms p1 is asked word(text="send p2 twice"); sends word(text=twice) to p2 (2 copies)
      #5 3.000 ms p1 is asked word(text="send p2 held"); sends word(text=held) to p2
      #6 3.000 ms p2 receives word(text=twice) from p1 (sent in #4); status heard=1, kept=0
      #7 4.000 ms p1 is asked word(text="send p2 plain"); sends word(text=plain) to p2
      #8 5.000 ms p2 receives word(text=plain) from p1 (sent in #7); status heard=2, kept=0
      #9 6.000 ms p2 receives word(text=twice) from p1 (sent in #4); status heard=3, kept=0
      #10 40.000 ms p2 receives word(text=held) from p1 (sent in #5); status heard=4, kept=0
      "
    `);
  });
  test('a FIFO link keeps its order behind a held message', () => {
    const trace = traceOf({
      plan: { network: { delay: [1, 9], fifo: true, filters: [{ nth: 1, then: { kind: 'hold', until: 50 } }] } },
      say: [
        [1, 'p1', 'send p2 a'],
        [2, 'p1', 'send p2 b'],
        [3, 'p1', 'send p2 c'],
      ],
    });
    expect([...trace.matchAll(/p2 receives[^\n]*"?(a|b|c)"?[^\n]*/g)].length).toBe(3);
    expect(trace).toMatchInlineSnapshot(`
      "
      #0 0.000 ms p2 starts; status heard=0, kept=0
      #1 0.000 ms p1 starts; status heard=0, kept=0
      #2 0.000 ms p3 starts; status heard=0, kept=0
      #3 1.000 ms p1 is asked word(text="send p2 a"); sends word(text=a) to p2
      #4 2.000 ms p1 is asked word(text="send p2 b"); sends word(text=b) to p2
      #5 3.000 ms p1 is asked word(text="send p2 c"); sends word(text=c) to p2
      #6 50.000 ms p2 receives word(text=a) from p1 (sent in #3); status heard=1, kept=0
      #7 50.001 ms p2 receives word(text=b) from p1 (sent in #4); status heard=2, kept=0
      #8 50.002 ms p2 receives word(text=c) from p1 (sent in #5); status heard=3, kept=0
      "
    `);
  });
  test('a durable write may take time: the node is busy, and later effects take place after it', () => {
    expect(
      traceOf({
        plan: {
          nodes: [
            { id: 'p1', role: 'node', writeLatency: 5 },
            { id: 'p2', role: 'node' },
          ],
        },
        say: [
          [10, 'p1', 'keep 7'],
          [11, 'p1', 'now'],
        ],
      }),
    ).toMatchInlineSnapshot(`
      "
      #0 0.000 ms p2 starts; status heard=0, kept=0
      #1 0.000 ms p1 starts; status heard=0, kept=0
      #2 10.000 ms p1 is asked word(text="keep 7"); stores kept = 7; outputs word(text="kept 7"); sends word(text=kept-7) to p2; status heard=0, kept=7
      #3 15.000 ms p1 is asked word(text=now); outputs word(text="it is 15")
      #4 16.000 ms p2 receives word(text=kept-7) from p1 (sent in #2); status heard=1, kept=0
      "
    `);
    expect(
      traceOf({
        plan: {
          nodes: [
            { id: 'p1', role: 'node', writeLatency: 5 },
            { id: 'p2', role: 'node' },
          ],
          faults: [{ kind: 'crash', node: 'p1', at: 12, restartAfter: 5 }],
        },
        say: [
          [10, 'p1', 'keep 7'],
          [11, 'p1', 'now'],
        ],
      }),
    ).toMatchInlineSnapshot(`
      "
      #0 0.000 ms p2 starts; status heard=0, kept=0
      #1 0.000 ms p1 starts; status heard=0, kept=0
      #2 10.000 ms p1 is asked word(text="keep 7"); stores kept = 7; crashes after 1 of 3 effects
      #3 12.000 ms p1 crashes
      #4 12.000 ms word(text=now) is lost: p1 is down
      #5 17.000 ms p1 restarts (boot 2); outputs word(text="back with 7"); status heard=0, kept=7
      "
    `);
  });
  test('a node error ends the run, whether the program catches it or not', () => {
    expect(
      traceOf({
        plan: {},
        say: [
          [1, 'p1', 'wrong p2'],
          [2, 'p1', 'now'],
        ],
      }),
    ).toMatchInlineSnapshot(`
      "
      #0 0.000 ms p2 starts; status heard=0, kept=0
      #1 0.000 ms p1 starts; status heard=0, kept=0
      #2 0.000 ms p3 starts; status heard=0, kept=0
      #3 1.000 ms p1 is asked word(text="wrong p2"); fails validation: onRequest of p1 sent an invalid message: message.text is missing: it must be a string.
      => {"kind":"node-error","node":"p1","event":3,"nodeError":{"kind":"refused","text":"onRequest of p1 sent an invalid message: message.text is missing: it must be a string."}}
      "
    `);
    expect(traceOf({ plan: {}, say: [[1, 'p1', 'throw ouch']] })).toContain('threw \\"ouch\\"');
    expect(traceOf({ plan: {}, say: [[1, 'p1', 'engine']] })).toContain('threw a TypeError');
    expect(traceOf({ plan: {}, say: [[1, 'p1', 'many']] })).toContain(
      'more than 1000 effects, and 1000 of them are messages. Look for a loop that never ends.',
    );
    expect(traceOf({ plan: {}, say: [[1, 'p1', 'send p9 x']] })).toContain('not one of this.nodes');
  });
  test('a crash inside a handler hides an exception after it', () => {
    expect(
      traceOf({ plan: { faults: [{ kind: 'crash', node: 'p1', at: 0.5, u: 0.9 }] }, say: [[1, 'p1', 'throw ouch']] }),
    ).not.toContain('threw');
  });
  test('the workload answers outputs and wakes itself', () => {
    const workload: AnyWorkload = {
      init: () => ({ state: 0, wake: [{ after: 10, key: 'go' }] }),
      onTime: (state: number) => ({
        state,
        requests: [{ node: 'p1', after: 1, request: { type: 'word', text: 'timer t 2' } }],
      }),
      onOutput: (state: number, node) => ({
        state: state + 1,
        requests: state < 1 ? [{ node, after: 3, request: { type: 'word', text: 'now' } as Json }] : [],
      }),
    };
    expect(traceOf({ plan: {}, workload })).toMatchInlineSnapshot(`
      "
      #0 0.000 ms p2 starts; status heard=0, kept=0
      #1 0.000 ms p1 starts; status heard=0, kept=0
      #2 0.000 ms p3 starts; status heard=0, kept=0
      #3 11.000 ms p1 is asked word(text="timer t 2"); sets timer t for 2 ms
      #4 13.000 ms p1: timer t fires; outputs word(text="timer t at 13")
      #5 16.000 ms p1 is asked word(text=now); outputs word(text="it is 16")
      "
    `);
  });
  test('the draws for a message do not depend on the number of others', () => {
    const arrival = (say: Case['say'] = []) =>
      /#\d+ ([\d.]+) ms p2 receives [^\n]*mark/.exec(traceOf({ plan: { network: { delay: [1, 50] } }, say }))?.[1];
    const alone = arrival([[5, 'p1', 'send p2 mark']]);
    expect(alone).toBeDefined();
    expect(
      arrival([
        [1, 'p3', 'all noise'],
        [2, 'p3', 'random'],
        [5, 'p1', 'send p2 mark'],
      ]),
    ).toBe(alone);
  });
  test('healing ends filters, partitions and pauses; crashed nodes restart; late messages arrive', () => {
    expect(
      traceOf({
        plan: {
          network: { delay: 1, filters: [{ then: { kind: 'reorder', by: 500 } }] },
          faults: [
            { kind: 'pause', node: 'p2', at: 5, for: 900 },
            { kind: 'crash', node: 'p3', at: 5 },
          ],
          healAt: 50,
        },
        say: [
          [6, 'p1', 'all late'],
          [60, 'p1', 'send p3 soon'],
        ],
      }),
    ).toMatchInlineSnapshot(`
      "
      #0 0.000 ms p2 starts; status heard=0, kept=0
      #1 0.000 ms p1 starts; status heard=0, kept=0
      #2 0.000 ms p3 starts; status heard=0, kept=0
      #3 5.000 ms p2 pauses
      #4 5.000 ms p3 crashes
      #5 6.000 ms p1 is asked word(text="all late"); sends word(text=late) to p2; sends word(text=late) to p3
      #6 50.000 ms the healed phase begins: no more faults
      #7 50.000 ms p3 restarts (boot 2); status heard=0, kept=0
      #8 50.000 ms p2 resumes
      #9 51.000 ms p3 receives word(text=late) from p1 (sent in #5); status heard=1, kept=0
      #10 51.000 ms p2 receives word(text=late) from p1 (sent in #5); status heard=1, kept=0
      #11 60.000 ms p1 is asked word(text="send p3 soon"); sends word(text=soon) to p3
      #12 61.000 ms p3 receives word(text=soon) from p1 (sent in #11); status heard=2, kept=0
      "
    `);
  });
});

describe('a script', () => {
  const said = (text: string) => (message: Json) => (message as { text: string }).text === text;
  const ask = (node: string, text: string): Instruction => ({ kind: 'request', node, request: { type: 'word', text } });
  test('holds, waits, releases', () => {
    expect(
      traceOf({
        plan: {},
        script: [
          { kind: 'hold', match: { to: 'p2' } },
          ask('p1', 'all x'),
          {
            kind: 'expect',
            what: { kind: 'delivered', match: { to: 'p3' } },
            within: 10,
            description: 'p3 must hear x',
          },
          {
            kind: 'never',
            what: { kind: 'delivered', match: { to: 'p2' } },
            within: 20,
            description: 'p2 must not hear x yet',
          },
          { kind: 'release', match: {} },
          {
            kind: 'expect',
            what: { kind: 'delivered', match: { to: 'p2', where: said('x') } },
            within: 10,
            description: 'p2 must hear x',
          },
        ],
      }),
    ).toMatchInlineSnapshot(`
      "
      #0 0.000 ms p2 starts; status heard=0, kept=0
      #1 0.000 ms p1 starts; status heard=0, kept=0
      #2 0.000 ms p3 starts; status heard=0, kept=0
      #3 0.001 ms p1 is asked word(text="all x"); sends word(text=x) to p2 (held back); sends word(text=x) to p3
      #4 1.001 ms p3 receives word(text=x) from p1 (sent in #3); status heard=1, kept=0
      #5 22.001 ms p2 receives word(text=x) from p1 (sent in #3); status heard=1, kept=0
      "
    `);
  });
  test.each([
    ['expect', 'overdue'],
    ['assume', 'unmet-assumption'],
    ['may', undefined],
  ] as const)('a missing %s ends as %s', (kind, outcome) => {
    const step = { kind, what: { kind: 'output' }, within: 10, description: 'something must be said' } as Instruction;
    const { world } = play({ plan: {}, script: [step] }, live());
    expect(world.outcome?.kind).toBe(outcome ?? 'finished');
  });
  test.each([
    ['asked', [ask('p1', 'random')], 3],
    ['crashed, after its request', [ask('p1', 'random'), { kind: 'wait', ms: 2 }, { kind: 'crash', node: 'p1' }], 4],
    ['held, which is no event', [ask('p1', 'random'), { kind: 'wait', ms: 2 }, { kind: 'hold', match: {} }], 3],
  ] as const)('what is missing is waited for since the last deed: %s', (_, steps, event) => {
    const missing: Instruction = {
      kind: 'expect',
      what: { kind: 'sent', match: {} },
      within: 10,
      description: 'nothing is sent',
    };
    const { world } = play({ plan: {}, script: [...steps, missing] }, live());
    expect(world.outcome).toMatchObject({ kind: 'overdue', violation: { awaited: { since: refOf(event, 0) } } });
  });
  test.each([
    ['counts with leeway', true, { kind: 'hold', match: {} }, { kind: 'finished' }],
    [
      'is mentioned without',
      false,
      { kind: 'hold', match: {} },
      { violation: { because: expect.stringContaining('before the test') } },
    ],
    ['is forgotten when its node crashes', true, { kind: 'crash', node: 'p1' }, { violation: { because: 'Silence.' } }],
  ] as const)('an output before the wait %s', (_, mayBeEarly, action, outcome) => {
    const step: Instruction = {
      kind: 'expect',
      what: { kind: 'output' },
      within: 10,
      description: 'Silence.',
      mayBeEarly,
    };
    const { world } = play({ plan: {}, script: [ask('p1', 'now'), { kind: 'wait', ms: 2 }, action, step] }, live());
    expect(world.outcome).toMatchObject(outcome);
  });
  test.each([
    [[8, 12, 16], 'finished'],
    [[8, 12], 'overdue'],
    [[4, 12, 16], 'overdue'],
  ])('a wait of 10 ms for an output at 20 ms, with progress at %j, ends as %s', (times, outcome) => {
    const request = (at: number, text: string) => ({ at, node: 'p1', request: { type: 'word', text } });
    const requests = [...times.map((at) => request(at, 'send p2 x')), request(20, 'now')];
    const progress = () => () => true;
    const step: Instruction = {
      kind: 'expect',
      what: { kind: 'output' },
      within: 10,
      description: 'Silence.',
      progress,
    };
    expect(play({ plan: { requests }, script: [step] }, live()).world.outcome?.kind).toBe(outcome);
  });
  test.each([
    ['expect', 'output'],
    ['never', 'delivered'],
  ] as const)('a failed %s picks whom to blame among the nodes that are up', (kind, watched) => {
    const what = { kind: watched, match: {} };
    const step = {
      kind,
      what,
      within: 10,
      description: 'Wrong.',
      blames: Object.keys,
    } as Instruction;
    const { world } = play({ plan: {}, script: [{ kind: 'crash', node: 'p3' }, ask('p1', 'send p2 x'), step] }, live());
    expect(world.outcome).toMatchObject({ violation: { evidence: { blames: ['p1', 'p2'] } } });
  });
  test('never: a violation when the fact happens', () => {
    const { world } = play(
      {
        plan: {},
        script: [ask('p1', 'now'), { kind: 'never', what: { kind: 'output' }, within: 10, description: 'silence' }],
      },
      live(),
    );
    expect(world.outcome).toMatchObject({
      kind: 'unexpected',
      violation: { because: 'silence', evidence: { subject: { kind: 'output' } } },
    });
  });
  test('crashes inside the next handler', () => {
    expect(
      traceOf({
        plan: {},
        script: [
          { kind: 'crash-inside', node: 'p1', keep: 1 },
          ask('p1', 'keep 4'),
          { kind: 'wait', ms: 5 },
          { kind: 'restart', node: 'p1' },
        ],
      }),
    ).toContain('back with 4');
  });
  test('each step looks at a fact only once, however long it waits', () => {
    const asked: string[] = [];
    const where = (message: Json) => asked.push((message as { text: string }).text) === 0;
    play(
      {
        plan: {},
        say: [10, 11, 12].map((at) => [at, 'p1', `send p2 at-${at}`] as const),
        script: [{ kind: 'may', what: { kind: 'sent', match: { where } }, within: 50 }],
      },
      live(),
    );
    expect(asked).toEqual(['at-10', 'at-11', 'at-12']);
  });
  test('a script that does not reach its end establishes nothing', () => {
    const { world } = play({ plan: {}, script: [{ kind: 'wait', ms: 500 }] }, live());
    expect(world.outcome?.kind).toBe('unmet-assumption');
  });
});

test('a node boots with its prepared storage, and after a crash with its own changes to it', () => {
  const nodes = [{ id: 'p1', role: 'node', storage: { keys: [['kept', 7]], logs: [] } }] as const;
  const faults = [{ kind: 'crash', node: 'p1', at: 5, restartAfter: 1 }] as const;
  const keptAfter = (text: string) =>
    play({ plan: { nodes, faults }, say: [[1, 'p1', text]] }, live()).world.states[0]?.status;
  expect(['keep 8', 'keep 9 lazy'].map(keptAfter)).toMatchObject([{ kept: 8 }, { kept: 7 }]);
});

test.each<[string, Partial<WorldPlan>, number]>([
  ['has held for long enough, without a break', {}, 30],
  ['has held after healing', { healAt: 50 }, 60],
  ['has held since the write was done', { nodes: [{ id: 'p1', role: 'node', writeLatency: 3 }] }, 33],
  ['holds for no node that is up', { faults: [{ kind: 'crash', node: 'p1', at: 25 }] }, 100],
])('the end of a run whose `endsWhen` %s', (_, plan, ms) => {
  const holds = (statuses: readonly Json[]) => statuses.some((it) => (it as { kept: number } | null)?.kept === 1);
  const say = [
    [1, 'p1', 'keep 1'],
    [5, 'p1', 'keep 2'],
    [20, 'p1', 'keep 1'],
  ] as const;
  expect(play({ plan: { ...plan, endsWhen: { holds, for: 10 } }, say }, live()).world.now).toBe(1000 * ms);
});

test('two restarts that wait for the end of a pause are one boot', () => {
  const script = (['crash', 'pause', 'restart', 'restart', 'resume'] as const).map((kind) => ({ kind, node: 'p1' }));
  expect(play({ plan: {}, script }, live()).world.states[0]?.boot).toBe(2);
});

describe('a triggered fault', () => {
  const trigger = (message: Json) => JSON.stringify(message).includes('stored');
  const fault: TriggeredFault = { kind: 'triggered', at: 4, trigger, victim: 'sender', fault: 'crash', for: 10 };
  const say = [
    [2, 'p3', 'send p2 stored'],
    [5, 'p1', 'keep 7'],
    [8, 'p1', 'hasty 8 9'],
    [30, 'p3', 'send p2 stored'],
  ] as const;
  const traceWith = (changes: Partial<TriggeredFault>, plan: Partial<WorldPlan> = {}) =>
    traceOf({ plan: { ...plan, faults: [{ ...fault, ...changes }] }, say });

  test('crashes the sender right after the send, and only once', () => {
    expect(traceWith({})).toContain('9.000 ms p2 receives word(text=stored)');
    expect(traceWith({})).toContain('18.000 ms p1 restarts (boot 2); outputs word(text="back with 7")');
    expect(traceWith({})).not.toContain('p3 restarts');
  });
  test.for([{ nth: 2 }, { among: ['p3'] }])('skips the first message with %j', (changes) => {
    expect(traceWith(changes)).toContain('40.000 ms p3 restarts');
    expect(traceWith(changes)).not.toContain('p1 restarts');
  });
  test('strikes the receiver before the message arrives', () => {
    expect(traceWith({ victim: 'receiver', fault: 'pause' })).toContain('18.000 ms p2 receives word(text=stored)');
  });
  test.for([
    { kind: 'crash', node: 'p2', at: 10, restartAfter: 10 },
    { kind: 'pause', node: 'p2', at: 10, for: 10 },
    { kind: 'partition', sides: [['p2'], ['p1', 'p3']], at: 10, for: 10 },
  ] as const)('acts like a planned $kind after its delay', (planned) => {
    const expected = traceOf({ plan: { faults: [planned] }, say });
    expect(traceWith({ victim: 'receiver', fault: planned.kind, delay: 2 })).toBe(expected);
  });
  test.for([{ nth: 2 }, { delay: 12 }, { before: 8 }])('comes too late with %j', (changes) => {
    expect(traceWith(changes, { healAt: 20 })).toBe(traceOf({ plan: { healAt: 20 }, say }));
  });
  test('leaves it to healing whether the victim restarts', () => {
    expect(traceWith({}, { healAt: 12 })).toContain('12.000 ms p1 restarts');
    expect(traceWith({}, { healAt: 12, up: ['p2', 'p3'] })).not.toContain('p1 restarts');
  });
  test('cannot partition a FIFO network', () => {
    expect(() => traceWith({ fault: 'partition' }, { network: { delay: 1, fifo: true } })).toThrow(/FIFO/);
  });
  test('still strikes when the shrinker removes a node that it names', () => {
    const faults = [{ ...fault, fault: 'partition', cutFrom: ['p2', 'p3'] }] as const;
    const whole = play({ plan: { faults }, say: [[8, 'p1', 'hasty 8 9']] }, live()).world.setup.plan;
    const without = (identity: string) =>
      traceOf({ plan: new Deviations([{ identity, deviation: 'out' }], whole).applied(whole, undefined) });
    expect(without('node p3')).not.toContain('p2 receives');
    expect(without('fault 1')).toContain('p2 receives');
  });
});

describe('a symmetric world', () => {
  const nodes = ['a', 'b', 'v1', 'v2'].map((id, i) => ({ id, role: 'node', clock: { rate: 1 + i } }));
  const ordinary = { nodes, network: { delay: 1 }, until: 100 };
  const plan = symmetric(ordinary, { delay: 1, tieOrder: ['a', 'v1', 'b', 'v2'] });
  const say = ['a', 'b'].flatMap(
    (id) =>
      [
        [5, id, `all ${id}`],
        [5, id, 'timer t 1'],
        [6, id, 'now'],
      ] as const,
  );
  const traces = (plan: WorldPlan) => new Set(Array.from({ length: 20 }, (_, seed) => traceOf({ plan, say, seed })));
  const votes = (trace: string) => ['v1', 'v2'].map((id) => trace.match(`${id} receives word.text=(.)`)?.[1]).join();

  test('splits the votes whatever the seed, which constant delays alone do not', () => {
    expect([...traces(plan)].map(votes)).toEqual(['a,b']);
    expect([...traces(ordinary)].map(votes)).toContain('a,a');
  });
  test('fires the timers of both rivals before either hears from the other', () => {
    expect(traceOf({ plan, say })).toMatch(
      /6.000 ms a: .*timer t at 6.*\n.*6.000 ms b: .*timer t at 6.*\n.*v1 receives/,
    );
  });
});
