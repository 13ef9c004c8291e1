import type { NodeId } from '#contract';
import type { Change, Configuration, OperatorRequest, Reason } from '../../../messages.ts';
import { isMember, isVoter } from './configuration.ts';
import type { Leader } from './leader.ts';
import type { Server } from './server.ts';

type Transfer = Extract<OperatorRequest, { type: 'transfer' }>;

/**
 * The operator's requests in one term of leadership. Nothing is queued: a request is begun or answered when it arrives.
 */
export class Membership {
  private open: OperatorRequest | null = null;
  private readonly server: Server;
  private readonly leader: Leader;

  constructor(server: Server, leader: Leader) {
    this.server = server;
    this.leader = leader;
  }

  /** The server to which the leadership is being transferred. */
  get successor(): NodeId | null {
    return this.open?.type === 'transfer' ? this.open.server : null;
  }

  private get busy(): boolean {
    const { configuration, configurationCommitted } = this.server;
    return this.open !== null || !configurationCommitted || configuration.next !== null || !this.leader.established;
  }

  onRequest(request: OperatorRequest): void {
    if (this.busy) this.refuse(request, 'busy');
    else if (request.type === 'transfer') this.beginTransfer(request);
    else this.beginChange(request);
  }

  /** Takes the step that a committed configuration calls for. This may end the leadership. */
  advance(): void {
    const { configuration, configurationCommitted, self } = this.server;
    if (!configurationCommitted) return;
    if (configuration.next !== null) {
      this.leader.propose({ type: 'configuration', ...configuration, voters: configuration.next, next: null });
      return;
    }
    if (this.open !== null && this.open.type !== 'transfer') {
      this.server.output({ type: 'changed', id: this.open.id });
      this.open = null;
    }
    if (!isVoter(configuration, self)) this.leader.leave();
  }

  abandonTransfer(): void {
    if (this.open?.type !== 'transfer') return;
    this.refuse(this.open, 'timedOut');
    this.open = null;
  }

  private beginTransfer(transfer: Transfer): void {
    const { configuration, self, options } = this.server;
    if (transfer.server === self || !isVoter(configuration, transfer.server)) {
      this.refuse(transfer, 'invalid');
      return;
    }
    this.open = transfer;
    this.server.setTimer('transfer', options.electionTimeoutMin);
    this.leader.handOver(transfer.server);
  }

  private beginChange(change: Change): void {
    const { configuration } = this.server;
    if (isAsAsked(configuration, change)) {
      this.server.output({ type: 'changed', id: change.id });
      return;
    }
    const wanted = afterChange(configuration, change);
    if (wanted === null) {
      this.refuse(change, 'invalid');
      return;
    }
    const promoted = configuration.learners.filter((id) => isVoter(wanted, id));
    if (!promoted.every((id) => this.leader.hasCaughtUp(id))) {
      this.refuse(change, 'notCaughtUp');
      return;
    }
    this.open = change;
    this.leader.propose({ type: 'configuration', ...wanted });
  }

  private refuse({ id }: OperatorRequest, reason: Reason): void {
    this.server.output({ type: 'refused', id, reason });
  }
}

/** Whether a configuration that is not joint leaves nothing to do for this change. */
function isAsAsked(configuration: Configuration, change: Change): boolean {
  const { voters, learners } = configuration;
  switch (change.type) {
    case 'addLearner':
      return learners.includes(change.server);
    case 'promote':
      return voters.includes(change.server);
    case 'remove':
      return !isMember(configuration, change.server);
    case 'reconfigure':
      return change.voters.every((id) => voters.includes(id)) && voters.every((id) => change.voters.includes(id));
  }
}

/** The configuration to append for a change that is not yet as asked; null if the change is invalid. */
function afterChange(configuration: Configuration, change: Change): Configuration | null {
  const { voters, learners } = configuration;
  if (change.type === 'reconfigure') {
    const next = [...new Set(change.voters)];
    if (next.length === 0 || !next.every((id) => isMember(configuration, id))) return null;
    return { voters, next, learners: learners.filter((id) => !next.includes(id)) };
  }
  const { server } = change;
  const without = (ids: NodeId[]) => ids.filter((id) => id !== server);
  switch (change.type) {
    case 'addLearner':
      return isMember(configuration, server) ? null : { voters, next: null, learners: [...learners, server] };
    case 'promote':
      return learners.includes(server)
        ? { voters: [...voters, server], next: null, learners: without(learners) }
        : null;
    case 'remove':
      return without(voters).length === 0 ? null : { voters: without(voters), next: null, learners: without(learners) };
  }
}
