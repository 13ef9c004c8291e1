/** The links between s1 and its played peers, on which a message may arrive many terms late. */
import type { Draw, WorkloadRequest } from '#course';
import type { RaftMessage } from '#lab/shared/raft';
import type { PlayedServer } from './played-server.ts';

interface Copy {
  readonly server: PlayedServer;
  readonly message: RaftMessage;
  /** Whether it is a request from s1. Otherwise it is on its way to s1. */
  readonly isRequest: boolean;
}

export class PlayedNetwork {
  /** What the played servers are about to send. The workload empties it. */
  readonly outbox: WorkloadRequest[] = [];
  /** Once it is, no message is lost or late. */
  isHealed = false;
  /** The cluster's sequence of draws, which needs no keys. */
  private readonly draw: Draw;
  /** The longest delay, in ms. */
  private readonly delay: number;
  /** Every message may arrive again. They are kept by direction and type, so that rare ones do so as often as any. */
  private readonly copies = new Map<string, Copy[]>();

  constructor(draw: Draw, delay: number) {
    this.draw = draw;
    this.delay = delay;
  }

  /** Sends s1 a message, whose first copy may be lost. */
  send(server: PlayedServer, message: RaftMessage, after = 0): void {
    this.keep({ server, message, isRequest: false });
    if (this.isHealed || this.draw.happens(0.95)) this.post(server, message, after);
  }

  /** s1 has sent a played server this request. Returns the reply, if it `arrives` now. */
  request(server: PlayedServer, message: RaftMessage, arrives: boolean): RaftMessage | undefined {
    this.keep({ server, message, isRequest: true });
    const reply = arrives ? server.answer('s1', message) : undefined;
    if (reply !== undefined) this.send(server, reply);
    return reply;
  }

  /**
   * Delivers a copy of a message from before this term. The last ones are most easily mistaken for news, so they are
   * the most likely.
   */
  repeat(term = Infinity): void {
    const { draw } = this;
    if (this.isHealed) return;
    // Lab 05 has tested old votes.
    const kinds = [...this.copies].filter(([kind]) => !/vote/i.test(kind) || draw.happens(0.2));
    const old = kinds.length === 0 ? [] : draw.pick(kinds)[1].filter(({ message }) => message.term < term);
    if (old.length === 0) return;
    const { server, message, isRequest } = draw.pick(old.slice(-draw.pick([1, 1, 3, 8, 100])));
    const sent = isRequest ? server.answer('s1', message) : message;
    if (sent !== undefined) this.post(server, sent, this.delay * draw.pick([0, 0, 0, 1, 2, 5]));
  }

  private keep(copy: Copy): void {
    const kind = `${copy.message.type} ${copy.isRequest}`;
    if (!this.copies.has(kind)) this.copies.set(kind, []);
    this.copies.get(kind)?.push(copy);
  }

  private post({ id }: PlayedServer, message: RaftMessage, after: number): void {
    this.outbox.push({ node: id, after, request: { to: 's1', message }, optional: !this.isHealed });
  }
}
