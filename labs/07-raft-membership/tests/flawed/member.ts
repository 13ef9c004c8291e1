/** What the programs of this lab's challenges share: a server that uses the latest configuration in its log. */
import { SmallRaft } from '../../../shared/raft/tests/flawed/small-raft.ts';
import type { Configuration, Options, Output, Request, Status } from '../../messages.ts';

export class Member extends SmallRaft<Request, Output, Options> {
  override get status(): Status {
    return { ...super.status, configuration: this.configuration };
  }

  /** The index of the latest configuration in the log, or 0. */
  protected get lastChange() {
    let index = this.log.length;
    while (index > 0 && this.log.read(index)?.command.type !== 'configuration') index--;
    return index;
  }

  protected get configuration(): Configuration {
    const command = this.log.read(this.lastChange)?.command;
    if (command?.type !== 'configuration') return this.options.configuration;
    const { voters, next, learners } = command;
    return { voters, next, learners };
  }

  protected override get voterLists() {
    const { voters, next } = this.configuration;
    return next === null ? [voters] : [voters, next];
  }

  protected appendVoters(voters: string[]) {
    this.append({ type: 'configuration', voters, next: null, learners: [] });
  }
}
