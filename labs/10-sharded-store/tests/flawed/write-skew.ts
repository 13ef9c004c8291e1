/**
 * The program of the challenge `write-skew`. It does not solve the lab: the challenge gives each group one key, and
 * each transaction is a get at one group and then an append at the other. Nothing is sent again, and no shard moves.
 */
import { Node, type NodeId } from '#contract';
import type { Answer, ClientRequest, GroupStatus, Op, StoreOptions } from '../../messages.ts';

/** `results` is null in a vote against a transaction, and in the news that it has aborted. */
type Message = { readonly id: string } & (
  | { readonly type: 'execute' | 'prepare'; readonly ops: Op[] }
  | { readonly type: 'vote' | 'result'; readonly results: string[][] | null }
  | { readonly type: 'commit' }
);

type Options = StoreOptions & { readonly groupOf: { readonly [key: string]: NodeId } };

const ownerOf = ({ key }: Op, { groupOf }: Options) => groupOf[key] as NodeId;

export class Client extends Node<Message, ClientRequest, Answer, Options> {
  private isAnswered = false;

  override onRequest(request: ClientRequest) {
    if (request.type !== 'transaction') return;
    const { id, ops } = request;
    this.send(ownerOf(ops[0] as Op, this.options), { type: 'execute', id, ops });
  }

  override onMessage(_from: NodeId, message: Message) {
    if (message.type !== 'result' || this.isAnswered) return;
    this.isAnswered = true;
    const { id, results } = message;
    this.output(results === null ? { type: 'aborted', id } : { type: 'committed', id, results });
  }
}

export class GroupHost extends Node<Message, null, null, Options> {
  /** The list that its key holds. */
  private list: string[] = [];
  /** Key → the id of the transaction that has locked it. */
  private readonly locks = new Map<string, string>();
  /** The transaction that has read here, and the value that the other one will append. */
  private reader: { readonly client: NodeId; readonly found: string[] } | null = null;
  private value = '';
  /** The network duplicates messages, and each type arrives for only one transaction. */
  private readonly handled: { [type: string]: true } = {};

  get status(): GroupStatus {
    const { owners } = this.options;
    const shards = Object.keys(owners).filter((shard) => owners[shard] === this.self);
    return { shards, locks: [...this.locks].map(([key, holder]) => ({ key, holder })) };
  }

  override onMessage(from: NodeId, message: Message) {
    if (this.handled[message.type]) return;
    this.handled[message.type] = true;
    const { id } = message;
    if (message.type === 'execute') this.onExecute(from, id, message.ops as [Op, Op]);
    if (message.type === 'prepare') this.onPrepare(from, id, message.ops as [Op]);
    if (message.type === 'vote') this.onVote(from, id, message.results);
    if (message.type === 'commit') this.onCommit(id);
  }

  // excerpt:start
  // Runs before each get and append.
  // false aborts the transaction `id`.
  mayRun(id: string, op: Op) {
    if (this.locks.has(op.key)) {
      return false;
    }
    // flaw:start
    if (op.type === 'append') {
      this.locks.set(op.key, id);
    }
    // flaw:end
    return true;
  }
  // excerpt:end

  private unlock(id: string) {
    for (const [key, holder] of this.locks) if (holder === id) this.locks.delete(key);
  }

  private onExecute(client: NodeId, id: string, [get, append]: [Op, Op]) {
    if (!this.mayRun(id, get)) return this.send(client, { type: 'result', id, results: null });
    this.reader = { client, found: this.list };
    this.send(ownerOf(append, this.options), { type: 'prepare', id, ops: [append] });
  }

  private onPrepare(coordinator: NodeId, id: string, [op]: [Op]) {
    const isYes = this.mayRun(id, op);
    if (isYes && op.type === 'append') this.value = op.value;
    this.send(coordinator, { type: 'vote', id, results: isYes ? [this.list] : null });
  }

  private onVote(participant: NodeId, id: string, results: string[][] | null) {
    if (this.reader === null) return;
    const { client, found } = this.reader;
    this.unlock(id);
    this.send(client, { type: 'result', id, results: results && [found, ...results] });
    if (results !== null) this.send(participant, { type: 'commit', id });
  }

  private onCommit(id: string) {
    this.list = [...this.list, this.value];
    this.unlock(id);
  }
}
