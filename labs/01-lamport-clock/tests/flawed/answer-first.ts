/**
 * The program of the challenge `answer-first`. It does not solve part C: it knows only three processes and only
 * broadcasts, its clock counts nothing but deliveries, and it can hold back just one message. It gets its first counts
 * from an option that only the challenge gives it.
 */
import { Node, type NodeId } from '#contract';
import type { Vector, VectorMessage, VectorOutput, VectorRequest, VectorStatus } from '../../messages.ts';

type Process = 'p1' | 'p2' | 'p3';
type Counts = Record<Process, number>;
type Broadcast = { readonly id: string; readonly sender: Process; readonly after: Counts };

const vectorOf = ({ p1, p2, p3 }: Counts): Vector => [p1, p2, p3];
const countsOf = ([p1 = 0, p2 = 0, p3 = 0]: Vector): Counts => ({ p1, p2, p3 });

export class VectorClock extends Node<VectorMessage, VectorRequest, VectorOutput, { readonly start: Vector }> {
  private readonly delivered = countsOf(this.options.start);
  private heldBack: Broadcast | null = null;

  get status(): VectorStatus {
    return { time: vectorOf(this.delivered) };
  }

  override onRequest({ id }: VectorRequest) {
    const after = vectorOf(this.delivered);
    this.deliver(id, this.self as Process);
    this.broadcast({ type: 'broadcast', id, stamp: vectorOf(this.delivered), after });
  }

  override onMessage(from: NodeId, message: VectorMessage) {
    if (message.type !== 'broadcast') return;
    const earlier = this.heldBack;
    this.heldBack = null;
    this.offer({ id: message.id, sender: from as Process, after: countsOf(message.after) });
    if (earlier !== null) this.offer(earlier);
  }

  private offer(message: Broadcast) {
    if (this.mustWait(message)) this.heldBack = message;
    else this.deliver(message.id, message.sender);
  }

  // excerpt:start
  // after[p]: how many of p's broadcasts
  // the sender had delivered by then.
  mustWait({ sender, after }: Broadcast) {
    // flaw:start
    const waitFor = [sender];
    // flaw:end
    for (const p of waitFor) {
      if (this.delivered[p] < after[p]) {
        return true;
      }
    }
    return false;
  }
  // excerpt:end

  private deliver(id: string, origin: Process) {
    this.delivered[origin] += 1;
    this.output({ type: 'deliver', id, origin });
  }
}
