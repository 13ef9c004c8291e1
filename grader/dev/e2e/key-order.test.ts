/** A program sees its own key order everywhere, and nothing else sees it. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Json } from '#contract';
import { gradingOf } from '#dev/edited-solution';
import { before, nodes, program } from '#dev/model-checking/parts';
import { modelProgram } from '#dev/models/program';
import { inOriginalOrder } from '../../engine/base/key-order.ts';
import { explore } from '../../engine/model-checker/explore.ts';
import { MESSAGE, REQUEST, START } from '../../engine/simulator/effects.ts';
import { Standalone } from '../../engine/simulator/standalone.ts';
import { buildProgram } from '../../grading/compiler/build-program.ts';
import { compileProtocol } from '../../grading/course/compile-protocol.ts';
import { backendOf, boundsOf, choicesOf, settingOf } from '../../grading/course/make-world.ts';
import { record, Type, tagged } from '../../grading/course/schemas.ts';
import { type ModelCheck, roleOf } from '../../grading/course/suite.ts';
import { judgeRun } from '../../grading/judge/runs/judge-run.ts';
import { GuestStates } from '../../grading/judge/workers/guest-states.ts';
import { Explore } from '../../grading/sandbox/guest/explore.ts';
import type { Command } from '../../grading/sandbox/guest/messages.ts';
import type { GuestChannel } from '../../grading/sandbox/process/guest-channel.ts';
import { liveProgramOf } from '../../web/playground/lab.ts';

const bounds = boundsOf({});

describe('what a node is given', () => {
  const Ballot = record({ round: Type.Integer(), by: Type.Integer(), slot: Type.Integer() });
  const Vote = tagged('vote', { ballot: Ballot });
  const role = roleOf('Voter', { request: Vote, output: Type.String() });
  const protocol = { id: 'votes', message: Vote, roles: { own: role, played: { ...role, file: 'played.ts' } } };
  const codecs = compileProtocol(protocol);
  const ballots = fc
    .shuffledSubarray(Object.entries({ round: 1, by: 2, slot: 3 }), { minLength: 3 })
    .map((entries) => Object.fromEntries(entries));
  const inSchemaOrder = '{"round":1,"by":2,"slot":3}';

  /** Its source has the literal `own`, and its options and storage have `prepared`. It outputs each ballot as JSON. */
  async function voter(self: 'own' | 'played', own: Json, prepared: Json) {
    const text = `import { Node } from '#contract';
      export class Voter extends Node {
        ballot = ${JSON.stringify(own)};
        onStart() {
          console.log(${inSchemaOrder});
          this.show(this.options.ballot, this.storage.get('ballot'));
        }
        onRequest({ ballot }) { this.show(ballot); }
        onMessage(from, { ballot }) {
          const log = this.storage.log('log');
          this.storage.set('ballot', ballot);
          this.disk.put(0, 0, ballot);
          this.show(ballot, this.storage.get('ballot'), log.read(log.append(ballot)), this.disk.get(0, 0).data);
          this.send(from, { type: 'vote', ballot });
        }
        show(...ballots) { for (const ballot of ballots) this.output(JSON.stringify(ballot)); }
      }`;
    const entries = Object.values(protocol.roles);
    const files = new Map(entries.map(({ file }) => [file, text]));
    const built = await buildProgram({ files, given: ['played.ts'], entries });
    if (built.kind === 'rejected') throw new Error(JSON.stringify(built.problems));
    const storage = { keys: [['ballot', prepared]], logs: [] } as const;
    const plans = nodes('own', 'played').map((it) => ({
      ...it,
      options: { ballot: prepared },
      storage,
      disk: { pairs: 1 },
    }));
    return new Standalone({
      nodes: plans,
      self,
      protocol: codecs,
      bounds,
      program: liveProgramOf(built.program, protocol),
      seed: 1,
    });
  }

  const vote = (ballot: Json) => codecs.message.copyWithOrder({ type: 'vote', ballot }) as Json; // it fits

  function shown(effects: ReturnType<Standalone['handle']>): Json[] {
    if (!Array.isArray(effects)) throw new Error(effects.text);
    const sent = effects.flatMap((it) => (it.kind === 'send' ? Object(inOriginalOrder(it.message)).ballot : []));
    const outputs = effects.flatMap((it) => (it.kind === 'output' ? [it.value] : []));
    return [...new Set([...outputs, ...sent.map((ballot) => JSON.stringify(ballot))])];
  }

  test('what the tests build has the order of the program’s literal, or else that of the schema', async () => {
    const property = fc.asyncProperty(fc.option(ballots), ballots, async (own, built) => {
      const node = await voter('own', own, built);
      const expected = [own === null ? inSchemaOrder : JSON.stringify(own)];
      expect(shown(node.handle(START, null, -1, 0))).toEqual(expected);
      expect(shown(node.handle(REQUEST, vote(built), -1, 0))).toEqual(expected);
      expect(shown(node.handle(MESSAGE, vote(built), 1, 0))).toEqual(expected);
    });
    await fc.assert(property, { numRuns: 12, examples: [[null, { slot: 3, by: 2, round: 1 }]] });
  });

  test('what its own nodes send keeps its order, also in a checkpoint, and is hidden from the tests', async () => {
    const property = fc.asyncProperty(ballots, ballots, async (own, sent) => {
      const [node, played] = [await voter('own', own, null), await voter('played', own, null)];
      for (const it of [node, played]) it.handle(START, null, -1, 0);
      const effects = node.handle(MESSAGE, vote(sent), 0, 0);
      expect(shown(effects)).toEqual([JSON.stringify(sent)]);
      expect(JSON.stringify(effects)).toContain(`"ballot":${inSchemaOrder}`);
      expect(JSON.stringify(effects)).toContain('"value":{"by":2,"round":1,"slot":3}');
      expect(JSON.stringify(node.checkpoint()).match(/\{[^{]*"slot".*?\}/g)).toEqual(
        Array(3).fill(JSON.stringify(sent)),
      );
      expect(shown(played.handle(MESSAGE, vote(sent), 0, 0))).toEqual([inSchemaOrder]);
    });
    await fc.assert(property, { numRuns: 6 });
  });
});

describe('a model check', () => {
  /** Searches as a judge does: questions travel as JSON, and answers as bytes. Then replays the counterexample. */
  function endingOf(receiver: Parameters<typeof program>[0][string]) {
    const { make, roles } = program({
      sender: {
        start(node) {
          node.send('receiver', { a: 1, b: 1 });
          node.send('receiver', { b: 1, a: 1 });
        },
      },
      receiver,
    });
    const role = roleOf('Any', { output: Type.String() });
    const check: ModelCheck = {
      id: 'orders',
      title: '',
      part: 'A',
      kind: 'model-check',
      protocol: { id: 'orders', message: Type.Unknown(), roles: { sender: role, receiver: role } },
      properties: [before('never', 'b,a')],
      network: 'set',
      nodes: nodes('sender', 'receiver'),
    };
    const setting = settingOf(check, bounds);
    const live = modelProgram(make, roles);
    const frames: Uint8Array[] = [];
    const channel = { write: (_: number, body: Uint8Array) => frames.push(body.slice()), flush() {} };
    const guest = new Explore(channel as unknown as GuestChannel, setting, live);
    const send = (original: Command) => {
      const command: Command = JSON.parse(JSON.stringify(original));
      if (command.kind === 'ask') guest.ask(command.questions);
      if (command.kind === 'audit') guest.audit(command.history);
    };
    const states = new GuestStates({ send, frame: () => frames.shift() ?? new Uint8Array() }, setting);
    const [violation] = explore(check, setting.protocol, states).violated;
    const run = { seed: 0, choices: choicesOf(violation?.steps ?? []) };
    return judgeRun(check, run, backendOf(check, live, bounds), bounds).ending.kind;
  }

  test('tells apart messages that differ only in their order', () => {
    expect(endingOf({ message: (node, message) => node.output(Object.keys(message ?? {}).join()) })).toBe('violated');
  });

  test('tells apart stored values that differ only in their order', () => {
    const ending = endingOf({
      message(node, message) {
        node.output(Object.keys(node.storage.get('last') ?? {}).join());
        node.storage.set('last', message);
      },
    });
    expect(ending).toBe('violated');
  });
});

test('a server may number its tickets by their position in a stored object', async () => {
  const { programOf, reportOf } = gradingOf('00-warm-up');
  const program = programOf({ kind: 'solution' });
  program.files.set(
    'server.ts',
    `import { Node } from '#contract';
    export class Server extends Node {
      askers = this.storage.get('askers') ?? {};
      onMessage(from, { id }) {
        this.askers['question ' + id] ??= from;
        this.storage.set('askers', this.askers);
        this.send(from, { type: 'answer', id, ticket: Object.keys(this.askers).indexOf('question ' + id) + 1 });
      }
      get status() { return { tickets: Object.keys(this.askers).length }; }
    }`,
  );
  const { tests } = await reportOf({ program, seeds: 20, show: 'none' });
  expect(tests.filter(({ verdict }) => verdict !== 'passed').map(({ id }) => id)).toEqual([]);
});
