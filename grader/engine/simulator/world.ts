/**
 * The simulation loop: virtual time and the event queue. It knows nothing about properties, or whether the
 * `NodeBackend` is the student's program or a record, so the same world runs in the guest and in the judge.
 */

import { checkedBoolean } from '../base/results.ts';
import { type Micros, toMicros } from '../base/time.ts';
import { refOf } from '../trace/events.ts';
import { scheduleFaults } from './faults.ts';
import { deliverMessage, deliverRequest, fire, start } from './handlers.ts';
import type { NodeState } from './node-state.ts';
import { controlEntry, type Entry, LAST } from './queue.ts';
import { applyStep, planRequest } from './workload.ts';
import { type Outcome, WorldState } from './world-state.ts';

export class World extends WorldState {
  run(): Outcome {
    this.begin();
    while (this.outcome === undefined) this.advance();
    return this.outcome;
  }

  /** Processes the next entry of the queue, or ends the run if none is due before the end. Call `begin` first. */
  advance(): void {
    const entry = this.queue.peek();
    if (entry === undefined || entry.time > this.end) {
      this.now = this.end as Micros;
      this.outcome = this.setup.director?.unfinished() ?? { kind: 'finished' };
      return;
    }
    this.queue.remove(entry);
    this.now = entry.time as Micros;
    this.step(entry);
    this.setup.director?.settle();
    if (!this.statusChanged) return;
    this.statusChanged = false;
    const early = this.earlyEnd();
    this.end = early === undefined ? toMicros(this.setup.plan.until) : Math.min(this.end, early);
  }

  /** When the run ends, in µs, if the plan's `endsWhen` holds from now on; undefined if it does not hold. */
  private earlyEnd(): number | undefined {
    const { endsWhen, healAt } = this.setup.plan;
    if (endsWhen === undefined || (healAt !== undefined && !this.isHealed)) return undefined;
    // The status of a node that is still waiting for a write is not visible yet.
    const statuses = [];
    for (const { up, busy, status } of this.states) if (up) statuses.push(busy ? null : status);
    const holds = checkedBoolean('`endsWhen.holds`', endsWhen.holds(statuses, this.workload));
    return holds ? this.now + toMicros(endsWhen.for) : undefined;
  }

  /** Queues everything that the plan fixes in advance. */
  begin(): void {
    const { plan, workload, director } = this.setup;
    for (const node of this.states) this.queue.push(this.startEntry(node));
    scheduleFaults(this, plan);
    if (director?.takesOver !== undefined) director.takesOver.planned(plan.requests ?? []);
    else for (const [i, request] of (plan.requests ?? []).entries()) planRequest(this, request, i + 1);
    for (const at of plan.observe ?? []) this.queue.push(controlEntry(toMicros(at), () => this.observe(), LAST));
    if (workload !== undefined) applyStep(this, workload.init());
    director?.begin(this);
  }

  step(entry: Entry): void {
    if (entry.kind === 'control') return entry.act?.();
    const node = this.states[entry.node] as NodeState; // entries name nodes of the plan
    if (node.paused || (node.busy && entry.kind !== 'continue')) {
      if (node.paused && node.deferred.length === 0) this.faults++;
      if (entry.kind === 'continue') node.deferred.unshift(entry);
      else node.deferred.push(entry);
      return;
    }
    switch (entry.kind) {
      case 'start':
        return node.up ? undefined : start(this, node); // two restarts may have waited for the end of a pause
      case 'request':
        if (entry.workStarted !== undefined && entry !== node.work) return;
        return deliverRequest(this, node, entry.subject);
      case 'message':
        return deliverMessage(this, node, entry);
      case 'timer':
        return fire(this, node, entry);
      case 'continue':
        return entry.act?.();
      default:
        return entry.kind satisfies never;
    }
  }

  /** Reads the status of every node that is up, all at one instant. */
  private observe(): void {
    for (const node of this.states) {
      if (!node.up || node.boot === 0 || this.outcome !== undefined) continue;
      this.nextEvent();
      if (this.wants.observe)
        this.emit('observe', { ref: refOf(this.event, 0), at: this.now, node: node.id, status: node.status });
      this.record({ kind: 'observe', node: node.id, status: node.status });
    }
  }
}
