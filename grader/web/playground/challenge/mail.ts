/** Follows each copy of each message through a run. The model checker cannot: on a `set`, equal messages are one. */
import type { Json, NodeId } from '#contract';
import { identityOf } from '../../../engine/model-checker/paths/stepper.ts';
import type { TraceEvent } from '../../../engine/trace/events.ts';
import { type SentMessage, sendsOf } from '../../../engine/trace/traffic.ts';

export interface Copy extends SentMessage {
  /** Equal messages share it with the step that delivers them: see `identityOf`. */
  readonly identity: string;
}

const identify = (from: NodeId, to: NodeId, message: Json) => identityOf({ kind: 'deliver', from, to, message });

export class Mail {
  /** Oldest first. */
  readonly all: Copy[] = [];
  /** Those that have not arrived yet. */
  waiting: Copy[] = [];
  /** The number of an event → the copy that arrived in it. */
  readonly arrivals = new Map<number, Copy>();

  constructor(events: readonly TraceEvent[]) {
    for (const event of events) {
      if (event.kind === 'crash') this.loseOwnMessages(event.node);
      if (event.kind === 'lost') this.arrive(event.n, identify(event.from, event.node, event.message));
      if (event.kind !== 'handler') continue;
      const { n, node, cause } = event;
      if (cause.kind === 'deliver') this.arrive(n, identify(cause.from, node, cause.message));
      this.send(event);
    }
  }

  /** The last copy of a message that was sent. */
  latest(identity: string): Copy | undefined {
    return this.all.findLast((it) => it.identity === identity);
  }

  /** The simulator attributes every arrival of equal messages to the first of them. This names the right copy. */
  attributed(event: TraceEvent): TraceEvent {
    const copy = this.arrivals.get(event.n);
    if (copy === undefined || event.kind !== 'handler' || event.cause.kind !== 'deliver') return event;
    return { ...event, cause: { ...event.cause, sent: copy.sent } };
  }

  private send(event: TraceEvent): void {
    for (const { sent, from, to, message, fate } of sendsOf(event)) {
      const copy = { sent, from, to, message, identity: identify(from, to, message) };
      this.all.push(copy);
      if (fate === 'sent') this.waiting.push(copy);
    }
  }

  /** The oldest copy that is waiting arrives. If there is none, the network has duplicated the last. */
  private arrive(event: number, identity: string): void {
    const copy = this.waiting.find((it) => it.identity === identity) ?? this.latest(identity);
    if (copy !== undefined) this.arrivals.set(event, copy);
    this.waiting = this.waiting.filter((it) => it !== copy);
  }

  private loseOwnMessages(node: NodeId): void {
    this.waiting = this.waiting.filter(({ from, to }) => from !== node || to !== node);
  }
}
