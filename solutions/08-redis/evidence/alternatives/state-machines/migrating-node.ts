import type { NodeId } from '#contract';
import type { Command, CommandOf, Entry, Mark, Message, Reply } from '../../../messages.ts';
import { ClusterNode } from './cluster-node.ts';
import { type Master, parseTimer } from './server.ts';

/** An answer that is held back until the replicas have reached `offset`. */
type Answer = { offset: number } & ({ kind: 'ok'; id: number } | { kind: 'restored'; to: NodeId; key: string });

type Phase = { kind: 'replicating' } | { kind: 'copying'; pairs: [string, string][] } | { kind: 'handingOver' };

/** Part D ★. A cluster node that can move a slot. */
export class MigratingNode extends ClusterNode {
  private held: Answer[] = [];
  /** For each slot, the offset of its latest step in this reign. */
  private readonly lastSteps = new Map<number, number>();
  /** For each slot, the phase whose messages are on their way, until its `resend` timer. */
  private readonly inFlight = new Map<number, Phase['kind']>();

  override onRequest(command: Command): void {
    if (command.type !== 'setSlot') return super.onRequest(command);
    const { id, slot, state, shard } = command;
    if (this.role.kind !== 'master') return this.output({ type: 'error', id, code: 'READONLY' });
    if (!this.isMarked(slot, state)) this.takeStep(this.role, slot, { type: 'mark', slot, state, shard });
    this.held.push({ kind: 'ok', id, offset: this.offset });
    this.advance();
  }

  override onMessage(from: NodeId, message: Message): void {
    const { role } = this;
    if (role.kind !== 'master') return super.onMessage(from, message);
    switch (message.type) {
      case 'restore': {
        const { key, value } = message;
        const slot = this.slotOf(key);
        if (!this.isMarked(slot, 'importing')) break;
        // A late copy must not undo what a client has written since.
        if (!this.data.has(key)) this.takeStep(role, slot, { type: 'set', key, value });
        this.held.push({ kind: 'restored', to: from, key, offset: this.offset });
        break;
      }
      case 'restored': {
        const { key } = message;
        const slot = this.slotOf(key);
        if (this.isMarked(slot, 'migrating') && this.data.has(key)) this.takeStep(role, slot, { type: 'delete', key });
        break;
      }
      case 'handOver': {
        const { slot } = message;
        if (this.isMarked(slot, 'importing') && !this.owns(slot)) this.claimSlots([...this.shardSlots(), slot]);
        break;
      }
      default:
        return super.onMessage(from, message);
    }
    this.advance();
  }

  override onTimer(name: string): void {
    const [kind, subject] = parseTimer(name);
    if (kind !== 'resend') return super.onTimer(name);
    this.inFlight.delete(Number(subject));
    this.advance();
  }

  protected override redirection(command: CommandOf<'get' | 'set'>, slot: number): Reply | null {
    const mark = this.marks.get(slot);
    if (this.role.kind !== 'master' || mark === undefined) return super.redirection(command, slot);
    if (mark.state === 'importing') return command.asking ? null : super.redirection(command, slot);
    if (!this.owns(slot)) return super.redirection(command, slot);
    const { id } = command;
    const tryAgain: Reply = { type: 'error', id, code: 'TRYAGAIN' };
    if (this.data.has(command.key)) return command.type === 'get' ? null : tryAgain;
    return this.isSettled(this.role, slot) ? { type: 'ask', id, slot, node: this.masterOf(mark.shard) } : tryAgain;
  }

  protected override endReign(role: Master): void {
    super.endReign(role);
    this.held = [];
    this.lastSteps.clear();
    this.inFlight.clear();
  }

  protected override advance(): void {
    super.advance();
    const { role } = this;
    if (role.kind !== 'master') return;
    for (const answer of this.held.splice(0)) {
      if (!this.isReplicated(role, answer.offset)) this.held.push(answer);
      else if (answer.kind === 'ok') this.output({ type: 'ok', id: answer.id });
      else this.send(answer.to, { type: 'restored', key: answer.key });
    }
    for (const mark of this.marks.values()) {
      if (mark.state === 'migrating' && this.owns(mark.slot)) this.move(role, mark);
    }
  }

  /** Sends the messages of the slot's phase, for all keys at once. */
  private move(role: Master, { slot, shard }: Mark): void {
    const phase = this.phaseOf(role, slot);
    if (phase.kind === 'replicating' || phase.kind === this.inFlight.get(slot)) return;
    const target = this.masterOf(shard);
    if (phase.kind === 'handingOver') this.send(target, { type: 'handOver', slot });
    else for (const [key, value] of phase.pairs) this.send(target, { type: 'restore', key, value });
    this.inFlight.set(slot, phase.kind);
    this.setTimer(`resend:${slot}`, this.options.period);
  }

  /** The phase follows from the replicated state, so a promoted replica picks up where its master left off. */
  private phaseOf(role: Master, slot: number): Phase {
    if (!this.isSettled(role, slot)) return { kind: 'replicating' };
    const pairs = [...this.data].filter(([key]) => this.slotOf(key) === slot);
    return pairs.length > 0 ? { kind: 'copying', pairs } : { kind: 'handingOver' };
  }

  private isMarked(slot: number, state: Mark['state']): boolean {
    return this.marks.get(slot)?.state === state;
  }

  private takeStep(role: Master, slot: number, entry: Entry): void {
    this.append(role, entry);
    this.lastSteps.set(slot, this.offset);
  }

  /** Whether the replicas have every step for this slot, including those that we inherited at our promotion. */
  private isSettled(role: Master, slot: number): boolean {
    return this.isReplicated(role, this.lastSteps.get(slot) ?? role.fork.offset);
  }

  private isReplicated(role: Master, offset: number): boolean {
    const confirmed = this.replicasAt(role, offset);
    return this.siblings().every((replica) => confirmed.includes(replica));
  }
}
