/** Scenarios that fit any design: they name links and moments, but never a type of message. */
import type { AnyProperty, Instruction, Json, MessageFilter, NodeId, Rule } from '#course';
import { script, typed, unscored } from '#course';
import type { Answer, ClientRequest, Op, StoreOptions } from '../../messages.ts';
import { type Part, type StoreTypes, testsFor } from '../protocol.ts';
import { safetyIn } from '../rules/durability.ts';
import { answered, DEADLINE, SETTLING, shardsIndependent, succeedsAlone } from '../rules/progress.ts';
import { type Statuses, whoWaits } from '../rules/waits.ts';
import { DELAY, PERIOD, raftNodes, storeNodes, storeOptions } from './nodes.ts';
import { ATTEMPTS_MAX, attemptAt, attemptIn, BACKOFF, isSuccess, move, transaction } from './requests.ts';

const { workload, whereOutput } = typed<StoreTypes>();

/** For a title: how long `waitForHops` waits. How many messages a program sends in that time depends on its design. */
export const showHops = (hops: number): string => `${hops - 0.5} message delays`;

/** Each method adds steps to the script. */
export class Script {
  readonly steps: Instruction[] = [];
  /** By id: the requests that are tried again if they fail. */
  readonly retried = new Map<string, ClientRequest>();
  /** Id → the request that its client gets once that one is answered. */
  readonly successors = new Map<string, ClientRequest>();
  private readonly open = new Map<NodeId, ClientRequest>();
  private transactions = 0;
  private moves = 0;
  private readonly mustSucceed: boolean;

  /** Unless a request `mustSucceed`, the script also goes on after its last attempt, which `succeedsAlone` judges. */
  constructor(mustSucceed: boolean) {
    this.mustSucceed = mustSucceed;
  }

  /** The next transaction gets this number. */
  renumber(next: number): void {
    this.transactions = next - 1;
  }

  add(...more: readonly Instruction[]): void {
    this.steps.push(...more);
  }

  /** Starts a transaction that may end in any way. */
  start(client: NodeId, ...ops: readonly Op[]): void {
    this.ask(client, transaction(++this.transactions, ops));
  }

  /** Starts a transaction as soon as the client has answered its open one, however long that takes. */
  startNext(client: NodeId, ...ops: readonly Op[]): void {
    this.askNext(client, transaction(++this.transactions, ops));
  }

  /** The same for a move. */
  startNextMove(shard: string, to: NodeId, operator = 'o1'): void {
    this.askNext(operator, move(++this.moves, shard, to));
  }

  startMove(shard: string, to: NodeId, operator = 'o1'): void {
    this.ask(operator, move(++this.moves, shard, to));
  }

  /** Runs a transaction until it commits. No other request for its shards may be under way. */
  commit(client: NodeId, ...ops: readonly Op[]): void {
    this.succeed(client, transaction(++this.transactions, ops));
  }

  /** The same for a move. */
  move(shard: string, to: NodeId, operator = 'o1'): void {
    this.succeed(operator, move(++this.moves, shard, to));
  }

  /** Waits for the answers to all requests that were started. */
  finish(): void {
    for (const [node, request] of this.open) {
      // If an earlier request of a chain hangs, the client never gets this one.
      const first = this.firstBefore(request.id);
      const what =
        first === request.id ? `never answered ${first}` : `did not answer all requests from ${first} to ${request.id}`;
      const fits = ({ id }: Answer) => id === request.id;
      this.expect(node, request, fits, { id: request.id }, DEADLINE, `${node} ${what}.`);
    }
    this.open.clear();
  }

  wait(periods: number): void {
    this.add(script.wait(periods * PERIOD));
  }

  /** Waits until a chain of this many messages has been sent, and its last one is in flight. */
  waitForHops(hops: number): void {
    this.add(script.wait((hops - 0.5) * DELAY));
  }

  /** Leaves time for whatever follows an answer, such as the second phase of a commit. */
  settle(): void {
    this.wait(SETTLING);
  }

  /** From now on, nothing passes in this direction. Default: from or to any node. */
  cut(link: { readonly from?: NodeId | readonly NodeId[]; readonly to?: NodeId | readonly NodeId[] }): void {
    this.add(script.hold(link));
  }

  isolate(node: NodeId): void {
    this.cut({ from: node });
    this.cut({ to: node });
  }

  /** Ends all cuts. What was sent in the meantime is lost, or arrives now. */
  heal(messages: 'lost' | 'late' = 'lost'): void {
    if (messages === 'lost') this.add(script.discard({}));
    this.add(script.releaseAll);
  }

  restart(...nodes: readonly NodeId[]): void {
    this.add(...nodes.map(script.crash), ...nodes.map(script.restart), script.wait(DELAY / 100));
  }

  kill(node: NodeId): void {
    this.add(script.crash(node));
    this.open.delete(node);
  }

  private ask(node: NodeId, request: ClientRequest): void {
    if (this.open.has(node)) throw new Error(`The script asks ${node} for ${request.id} while it may still be busy.`);
    this.add(script.ask(node, request));
    this.open.set(node, request);
  }

  private askNext(node: NodeId, request: ClientRequest): void {
    this.successors.set(this.open.get(node)?.id ?? '', request);
    this.open.set(node, request);
  }

  /** The request with which a chain of successors begins. */
  private firstBefore(id: string): string {
    const [previous] = [...this.successors].find(([, next]) => next.id === id) ?? [];
    return previous === undefined ? id : this.firstBefore(previous);
  }

  private succeed(node: NodeId, request: ClientRequest): void {
    const periods = DEADLINE + ATTEMPTS_MAX * BACKOFF;
    const isDone = (answer: Answer) => {
      const { first, attempt } = attemptIn(answer.id);
      return first === request.id && (isSuccess(answer) || (attempt === ATTEMPTS_MAX && !this.mustSucceed));
    };
    const outcome = request.type === 'move' ? 'moved' : 'committed';
    this.ask(node, request);
    this.retried.set(request.id, request);
    const sentence = `${node} never answered ${request.id}, or any later attempt at it, with "${outcome}".`;
    // A later attempt has another id. Without this one, a report would take earlier answers for wrong ones.
    this.expect(node, request, isDone, { type: outcome, id: request.id }, periods, sentence);
    this.open.delete(node);
  }

  private expect(
    node: NodeId,
    request: ClientRequest,
    fits: (it: Answer) => boolean,
    fields: Json,
    periods: number,
    sentence: string,
  ) {
    this.add({
      kind: 'expect',
      what: { kind: 'output', node, where: whereOutput(fits), fields },
      within: periods * PERIOD,
      mayBeEarly: true,
      description: sentence,
      sinceRequestTo: node,
      explain: (statuses) => whoWaits(request, statuses as Statuses), // they have passed their schema
    });
  }
}

/** Its state is the ids that it has heard about, because a client may repeat an answer. */
const workloadOf = ({ retried, successors }: Script) =>
  workload<readonly string[]>({
    init: () => ({ state: [] }),
    onOutput(before, node, answer) {
      if (before.includes(answer.id)) return { state: before };
      const state = [...before, answer.id];
      const successor = successors.get(answer.id);
      if (successor !== undefined) return { state, requests: [{ node, after: 0, request: successor }] };
      const { first, attempt } = attemptIn(answer.id);
      const request = retried.get(first);
      if (request === undefined || isSuccess(answer) || attempt >= ATTEMPTS_MAX) return { state };
      return { state, requests: [{ node, after: BACKOFF * PERIOD, request: attemptAt(request, attempt + 1) }] };
    },
  });

export interface StoreScenario {
  readonly id: string;
  readonly title: string;
  /** The rule that is violated unless every `commit` and `move` succeeds. By default they need only be `answered`. */
  readonly rule?: Rule;
  /** Besides the usual ones. */
  readonly properties?: readonly AnyProperty[];
  /** Default: a at g1, and b at g2. The world also has the groups that the script moves a shard to. */
  readonly owners?: StoreOptions['owners'];
  readonly filters?: readonly MessageFilter[];
  /** Default: only if the script restarts a group. */
  readonly takesSnapshots?: boolean;
  readonly script: (script: Script) => void;
}

export function storeScenario(part: Part, scenario: StoreScenario) {
  const { id, title, rule = answered, properties = [], owners = { a: 'g1', b: 'g2' }, filters = [] } = scenario;
  const script = new Script(scenario.rule !== undefined);
  scenario.script(script);
  const asked = script.steps.filter((step) => step.kind === 'request');
  const clients = [...new Set(asked.map(({ node }) => node))].sort();
  const requests = [...asked.map(({ request }) => request), ...script.successors.values()];
  const groups = new Set(['g1', 'g2', ...Object.values(owners), ...requests.flatMap((it) => Object(it).to ?? [])]);
  const options = storeOptions(owners, groups.size);
  const { takesSnapshots = script.steps.some(({ kind }) => kind === 'restart') } = scenario;
  const nodes = part === 'E' ? raftNodes(options, clients) : storeNodes(options, clients, takesSnapshots);
  const safety = safetyIn(part, takesSnapshots);
  // In the scenarios of that rule, the faults never stop.
  const usual = rule === shardsIndependent ? [safety] : [safety, answered, succeedsAlone];
  return testsFor(part, takesSnapshots).scenario({
    id,
    title,
    ownRule: rule,
    properties: [...usual.map((it) => (it === rule ? it : unscored(it))), ...properties],
    world: {
      // The script ends the run long before.
      plan: { nodes, network: { delay: DELAY, filters }, until: 30_000 * PERIOD },
      workload: workloadOf(script),
    },
    script: [...script.steps, { kind: 'end' }],
  });
}
