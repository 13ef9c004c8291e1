/** What this lab's scripts say besides the shared words: requests to the store, and the moments within a commit. */
import { type Instruction, type NodeId, type Script, script, typed, type ViolationKind, type Watch } from '#course';
import type { ClientRequest, Op } from '../../messages.ts';
import type { StoreTypes } from '../protocol.ts';
import { DEADLINE, SETTLING } from '../rules/progress.ts';
import { neverAnswers, neverSucceeds, obstaclesTo, type Statuses, type Stuck } from '../rules/waits.ts';
import { DELAY, PERIOD } from './nodes.ts';
import { ATTEMPTS_MAX, attemptIn, BACKOFF, isSuccess, move, successOf, transaction } from './requests.ts';

const { ask, expect, output, wait } = script;
const { whereOutput } = typed<StoreTypes>();

/** In ms: enough for a group that has rebooted to restore its snapshot, but not for a message to arrive. */
export const MOMENT = DELAY / 100;

/** Waits until a chain of this many messages has been sent, and its last one is in flight. */
export const waitForHops = (hops: number): Instruction => wait((hops - 0.5) * DELAY);

/** For a title: how long `waitForHops` waits. How many messages a program sends in that time depends on its design. */
export const showHops = (hops: number): string => `${hops - 0.5} message delays`;

/** Leaves time for whatever follows an answer, such as the second phase of a commit. */
export const settle = (): Instruction => wait(SETTLING * PERIOD);

/**
 * The requests of one script. It numbers them and notes which are open, so its methods must be called in the order of
 * the script, as they are in a list.
 */
export class Store {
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
  renumber(next: number): Script {
    this.transactions = next - 1;
    return [];
  }

  /** Starts a transaction that may end in any way. */
  start(client: NodeId, ...ops: readonly Op[]): Script {
    return this.begin(client, transaction(++this.transactions, ops));
  }

  /** The same for a move. */
  startMove(shard: string, to: NodeId, operator = 'o1'): Script {
    return this.begin(operator, move(++this.moves, shard, to));
  }

  /** Starts a transaction as soon as the client has answered its open one, however long that takes. */
  startNext(client: NodeId, ...ops: readonly Op[]): Script {
    return this.beginNext(client, transaction(++this.transactions, ops));
  }

  /** The same for a move. */
  startNextMove(shard: string, to: NodeId, operator = 'o1'): Script {
    return this.beginNext(operator, move(++this.moves, shard, to));
  }

  /** Runs a transaction until it commits. No other request for its shards may be under way. */
  commit(client: NodeId, ...ops: readonly Op[]): Script {
    return this.succeed(client, transaction(++this.transactions, ops));
  }

  /** The same for a move. */
  move(shard: string, to: NodeId, operator = 'o1'): Script {
    return this.succeed(operator, move(++this.moves, shard, to));
  }

  /** Waits for the answers to all requests that were started, except those of clients that have crashed. */
  finish(): Script {
    const open = [...this.open];
    this.open.clear();
    return open.map(([client, request]) => {
      // If an earlier request of a chain hangs, the client never gets this one.
      const stuck = { client, request, first: this.firstBefore(request.id) };
      return expectAnswer(output(client, { id: request.id }), DEADLINE, neverAnswers, stuck);
    });
  }

  private begin(client: NodeId, request: ClientRequest): Script {
    if (this.open.has(client))
      throw new Error(`The script asks ${client} for ${request.id} while it may still be busy.`);
    this.open.set(client, request);
    return [ask(client, request)];
  }

  /** The workload makes this request, so it needs no instruction. */
  private beginNext(client: NodeId, request: ClientRequest): Script {
    this.successors.set(this.open.get(client)?.id ?? '', request);
    this.open.set(client, request);
    return [];
  }

  /** The request with which a chain of successors begins. */
  private firstBefore(id: string): string {
    const [previous] = [...this.successors].find(([, next]) => next.id === id) ?? [];
    return previous === undefined ? id : this.firstBefore(previous);
  }

  private succeed(client: NodeId, request: ClientRequest): Script {
    const asking = this.begin(client, request);
    this.open.delete(client);
    this.retried.set(request.id, request);
    const isDone = whereOutput((answer) => {
      const { first, attempt } = attemptIn(answer.id);
      return first === request.id && (isSuccess(answer) || (attempt === ATTEMPTS_MAX && !this.mustSucceed));
    });
    // A later attempt has another id. Without this one, a report would take earlier answers for wrong ones.
    const what: Watch = { kind: 'output', node: client, where: isDone, fields: successOf(request) };
    return [asking, expectAnswer(what, DEADLINE + ATTEMPTS_MAX * BACKOFF, neverSucceeds, { client, request })];
  }
}

/** If the answer does not come within these periods, the violation also says what is in the request's way. */
const expectAnswer = <Details extends Stuck>(
  what: Watch,
  periods: number,
  kind: ViolationKind<Details>,
  stuck: Details,
) =>
  expect(what, periods * PERIOD, kind(stuck), {
    mayBeEarly: true,
    sinceRequestTo: stuck.client,
    // The statuses have passed their schema.
    explain: (statuses) => kind({ ...stuck, obstacles: obstaclesTo(stuck.request, statuses as Statuses) }),
  });
