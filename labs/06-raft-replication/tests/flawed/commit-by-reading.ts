/** The program of the challenge `commit-by-reading`: three servers, one put, and one read of the same key. */
import type { NodeId } from '#contract';
import { SmallRaft } from '../../../shared/raft/tests/flawed/small-raft.ts';
import type { AppendReply, Output, Request } from '../../messages.ts';

type Client = { readonly client: string; readonly seq: number };
/** A client that is answered once `index` is committed. */
type Waiting = Client & { readonly index: number };

export class Server extends SmallRaft<Request, Output> {
  private writer: Waiting | null = null;
  private reader: Waiting | null = null;
  private isConfirmed = false;

  override onRequest(request: Request) {
    const { client, seq } = request;
    if (this.role !== 'leader') return this.output({ type: 'notLeader', client, seq, leader: this.status.leader });
    if (request.type === 'read') this.onRead({ client, seq });
    else this.writer = { client, seq, index: this.append({ type: 'client', client, seq, op: request.op }) };
    this.lead();
  }

  // excerpt:start
  // Entries up to this.commitIndex are
  // committed. Later ones are not yet.
  onRead(client: Client) {
    // flaw:start
    const index = this.log.length;
    this.commitUpTo(index);
    // flaw:end

    // Once a majority confirms that I
    // lead, answer as of this index.
    this.answerLater(client, index);
  }
  // excerpt:end

  private answerLater(client: Client, index: number) {
    this.reader = { ...client, index };
    this.round = 1;
    for (const follower of this.peers) this.sendEntries(follower);
  }

  /** One follower and the leader are a majority. */
  protected override onStored(follower: NodeId, reply: AppendReply) {
    if (reply.round === 1) this.isConfirmed = true;
    super.onStored(follower, reply);
  }

  protected override afterLeaderEvent() {
    const { writer, reader } = this;
    if (writer !== null && writer.index <= this.commitIndex) {
      this.writer = null;
      this.reply(writer, 'ok');
    }
    if (reader !== null && reader.index <= this.commitIndex && this.isConfirmed) {
      this.reader = null;
      // The put is the last entry that this leader appends.
      const command = this.log.read(reader.index)?.command;
      this.reply(reader, command?.type === 'client' ? command.op.value : '');
    }
  }

  private reply({ client, seq }: Client, result: string) {
    this.output({ type: 'reply', client, seq, result });
  }
}
