import { Node, type NodeId, todo } from '#contract';
import type { Message, Options, Output, Request, Role, Status } from './messages.ts';

/** One Raft server. Keep Figure 2 of the paper at hand: over the Raft labs, this file grows to implement all of it. */
export class Server extends Node<Message, Request, Output, Options> {
  private currentTerm = 0;
  private votedFor: NodeId | null = null;
  private role: Role = 'follower';
  private leader: NodeId | null = null;

  override onStart(): void {
    this.resetElectionTimer();
    todo('A1: read `hardState` from `this.storage`, if it is there. When will you have to write it?');
  }

  override onMessage(_from: NodeId, message: Message): void {
    // A2: what does every server do first when a message has a newer term?
    switch (message.type) {
      case 'requestVote':
        // C2: whose log is good enough?
        return todo('A3: when do you grant your vote, and what must be stored before you reply?');
      case 'appendEntries':
        return todo('A4: a message from a leader. When do you follow it, and how do you reply?');
      case 'voteReply':
        // B2: how does a new leader keep the others from starting elections?
        return todo('A6: which votes count, and how many make you leader?');
      case 'appendReply':
        return; // until part D, only its term matters
      case 'preVote':
      case 'preVoteReply':
        return todo('D2: answer pre-votes, and count the answers to your own.');
      default:
        return message satisfies never; // keep this: in the next lab, the compiler will list the new messages here
    }
  }

  override onTimer(name: string): void {
    if (name !== 'election') return;
    if (this.options.preVote) todo('D1: before you start a new term, ask whether you could win it.');
    if (this.options.checkQuorum)
      todo('D3: stick with a live leader. As leader, step down if you lose contact with a majority.');
    // C1: what is your last log entry? Until part C it is empty: index 0, term 0.
    todo('A5: start an election, and reset the timer in case nobody wins.');
  }

  // B3: which events reset this timer, and which must not?
  private resetElectionTimer(): void {
    // B1: what happens if all servers use the same timeout?
    this.setTimer('election', this.options.electionTimeoutMin);
  }

  get status(): Status {
    return { role: this.role, term: this.currentTerm, votedFor: this.votedFor, leader: this.leader };
  }
}
