/** The workload for a key-value store, whose history must be linearizable. */
import { setTimeout as sleep } from 'node:timers/promises';
import { checkLinearizable } from '../../engine/checkers/consistency/check.ts';
import { drawingOf } from '../../engine/checkers/consistency/drawing.ts';
import type { History, Operation } from '../../engine/checkers/consistency/history.ts';
import { keyValue } from '../../engine/checkers/consistency/models.ts';
import { describeConflict } from '../../engine/checkers/consistent.ts';
import type { Cluster } from '../cluster.ts';
import type { Gateway } from '../gateway/gateway-process.ts';
import { type Input, machineTime, type Sessions } from '../gateway/sessions.ts';
import { changeMembers, injectFaults, pick } from './faults.ts';
import type { Finding, Workload } from './nemesis.ts';

const CLIENTS = 10;
/** The longest pause between two operations of a client. It keeps a laptop responsive and the history checkable. */
const THINK_MS = 30;
/** Three keys are in use at a time, and the oldest is retired after this many operations, which keeps values short. */
const OPERATIONS_PER_KEY = 60;
/** How long the cluster may go without answering once all faults have been repaired. */
const RECOVERY_MS = 15_000;

/** The gateway must be recording its history. It is closed at the end. */
export function keyValueWorkload(cluster: Cluster, sessions: Sessions, gateway: Gateway): Workload {
  const own: Operation<Input>[] = [];
  const inputs = new Inputs();
  return {
    guarantee: 'linearizable',
    rule: sessions.store.rule,
    async run(faults, isOver) {
      sessions.history = own;
      const clients = Array.from({ length: CLIENTS }, () => runClient(sessions, inputs, isOver));
      await Promise.all([...clients, injectFaults(cluster, faults, isOver), changeMembers(cluster, faults, isOver)]);
    },
    async recover(isAborted) {
      if (await readAll(sessions, inputs.keys(), isAborted)) return undefined;
      return {
        because: `After the last fault was repaired, an operation got no answer for ${RECOVERY_MS / 1000} s.`,
        cause: 'No server can win an election, or the leader never repairs a follower. Or this machine is overloaded.',
      };
    },
    async check(start) {
      sessions.history = undefined;
      const recorded = [...own, ...(await gateway.close())].sort((a, b) => a.asked - b.asked);
      const clientNames = new Set(recorded.map(({ client }) => client));
      const names = new Map([...clientNames].map((client, place) => [client, `c${place + 1}`]));
      const history = recorded.map(({ client, input, asked, answer }) => ({
        client: names.get(client) ?? client,
        input,
        asked: asked - start,
        ...(answer && { answer: { ...answer, at: answer.at - start } }),
      }));
      return { history, finding: findingIn(history) };
    },
  };
}

/** Every written value is unique, so that a lost or doubled write shows in a later read. */
class Inputs {
  private count = 0;
  /** What each key was last seen or meant to contain, so that some `cas` operations succeed. */
  readonly guesses = new Map<string, string>();

  next(): Input {
    const key = `k${Math.floor(++this.count / OPERATIONS_PER_KEY) + pick([0, 1, 2])}`;
    const old = this.guesses.get(key) ?? '';
    const value = `${this.count.toString(36)};`;
    const kind = pick(['get', 'get', 'get', 'get', 'append', 'append', 'append', 'put', 'cas'] as const);
    const afterwards = { get: old, append: old + value, put: value, cas: value };
    this.guesses.set(key, afterwards[kind]);
    if (kind === 'get') return { kind, key };
    return kind === 'cas' ? { kind, key, from: old, to: value } : { kind, key, value };
  }

  /** An operation without an end is concurrent with all later ones, and many on one key make checking exponential. */
  retireKeySooner(): void {
    this.count += OPERATIONS_PER_KEY / 2;
  }

  keys(): string[] {
    return [...this.guesses.keys()];
  }
}

async function runClient(sessions: Sessions, inputs: Inputs, isOver: () => boolean): Promise<void> {
  const session = sessions.take();
  while (!isOver()) {
    // Only a client that roams can find a deposed leader that still answers.
    if (Math.random() < 0.1) session.server = pick(sessions.links.ids);
    const input = inputs.next();
    const outcome = await session.execute(input);
    if (outcome === undefined) inputs.retireKeySooner();
    if (typeof outcome === 'string') inputs.guesses.set(input.key, outcome);
    await sleep(THINK_MS * Math.random());
  }
  sessions.giveBack(session);
}

/** A write that was lost long ago shows only now. Resolves to false if the cluster stops answering. */
async function readAll(sessions: Sessions, keys: readonly string[], isAborted: () => boolean): Promise<boolean> {
  const session = sessions.take();
  const reads = ['end', ...keys].map((key): Input => ({ kind: 'get', key }));
  for (const input of [{ kind: 'put', key: 'end', value: 'end' } as const, ...reads]) {
    const deadline = machineTime() + RECOVERY_MS;
    while (!isAborted() && (await session.execute(input)) === undefined) {
      if (machineTime() > deadline) return false;
    }
  }
  return true;
}

function findingIn(history: History<Input>): Finding {
  const model = keyValue();
  const result = checkLinearizable(history, model, { stepsMax: 10_000_000 + 1000 * history.length });
  if (result.kind !== 'illegal') return result;
  const facts = [result.first, result.second].map((place) => {
    const { client, input, asked, answer } = history[place] as Operation<Input>; // an index into this history
    const text = `${client} ${answer ? 'completes' : 'starts'} ${model.describe(input, answer?.output)}`;
    return { at: answer?.at ?? asked, text };
  });
  return {
    kind: 'violated',
    description: describeConflict(history, result),
    facts,
    drawing: drawingOf(history, model, result),
  };
}
