/** What a student reads when no order explains the answers of a store: from the run to the terminal. */
import { Type } from '@sinclair/typebox';
import { expect, test } from 'vitest';
import type { NodeConstructor } from '#contract';
import { keyValue } from '../../../engine/checkers/consistency/models.ts';
import { linearizable } from '../../../engine/checkers/consistent.ts';
import { LiveBackend } from '../../../engine/simulator/live-backend.ts';
import type { TraceEvent } from '../../../engine/trace/events.ts';
import type { Facts } from '../../../engine/trace/facts.ts';
import { renderCounterexample } from '../../../views/reports/text.ts';
import { testsOf } from '../../course/index.ts';
import { counterexampleOf } from './counterexample.ts';
import { judgeRun } from './judge-run.ts';

const Input = Type.Object({ kind: Type.String(), key: Type.String(), value: Type.Optional(Type.String()) });
const Request = Type.Object({ client: Type.String(), id: Type.String(), input: Input });
const Reply = Type.Object({ client: Type.String(), id: Type.String(), output: Type.String() });
const Update = Type.Object({ type: Type.Literal('update'), key: Type.String(), value: Type.String() });
type Request = { client: string; id: string; input: { kind: 'put' | 'get'; key: string; value: string } };
type Reply = { client: string; id: string; output: string };
type Update = { type: 'update'; key: string; value: string };

/** Answers without asking the others, and sends them the update afterwards. */
const replica = (Node: NodeConstructor) =>
  class Replica extends Node<Update, Request, Reply> {
    values: { [key: string]: string } = {};
    override onRequest({ client, id, input }: Request) {
      if (input.kind === 'put') {
        this.values[input.key] = input.value;
        this.broadcast({ type: 'update', key: input.key, value: input.value });
      }
      this.output({ client, id, output: input.kind === 'get' ? (this.values[input.key] ?? '') : '' });
    }
    override onMessage(_: string, { key, value }: Update) {
      this.values[key] = value;
    }
    get status() {
      return {};
    }
  };

const oneCopy = linearizable({
  id: 'one-copy',
  rule: 'The store behaves as if there were one copy of it.',
  class: 'safety',
  source: 'Herlihy and Wing 1990',
  cause: 'A replica answered a read without asking the others.',
  lecture: 'linearizability',
  model: keyValue(),
  invoke: ({ request }: Facts['request']) => request as Request, // the schema says so
  answer: ({ value }: Facts['output']) => value as Reply, // as above
});

const ask = (at: number, node: string, client: string, kind: string, value?: string) => ({
  at,
  node,
  request: { client, id: `${at}`, input: { kind, key: 'x', ...(value === undefined ? {} : { value }) } },
});

const protocol = {
  id: 'replicas',
  message: Update,
  roles: { replica: { file: 'f', export: 'Replica', request: Request, output: Reply, status: Type.Object({}) } },
};

const run = (readAt: number) =>
  testsOf('A', protocol).scenario({
    id: 'two-replicas',
    title: 'a write at one replica, a read at the other',
    ownRule: oneCopy,
    properties: [oneCopy],
    world: {
      plan: {
        nodes: ['r1', 'r2'].map((id) => ({ id, role: 'replica' })),
        network: { delay: [10, 10] },
        requests: [
          ask(5, 'r1', 'alice', 'put', 'old'),
          ask(30, 'r1', 'alice', 'put', 'new'),
          ask(readAt, 'r2', 'bob', 'get'),
        ],
        until: 100,
      },
    },
    script: [],
  });

function judged(readAt: number) {
  const events: TraceEvent[] = [];
  const backend = new LiveBackend({
    start: ({ Node }) => ({ exports: { f: { Replica: replica(Node) } }, reset: () => {}, position: () => -1 }),
    classes: { replica: { file: 'f', export: 'Replica' } },
    where: () => undefined,
  });
  const result = judgeRun(
    run(readAt),
    { seed: 1, choices: [] },
    backend,
    { stepsMax: 1e6, effectsMax: 1e4 },
    { event: (event) => events.push(event) },
  );
  return counterexampleOf(
    run(readAt),
    1,
    { judged: result, events },
    { id: '06-store', lecture: '06-store', parts: [] },
  );
}

test('a stale read is shown with both facts and the operations of the clients', async () => {
  await expect(renderCounterexample(judged(35)!)).toMatchFileSnapshot('golden/drawing.txt');
});

test('a read after the update arrived is correct', () => {
  expect(judged(50)).toBeNull();
});
