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
    todo('A1: read `hardState` from `this.storage`, if it is there.');
  }

  override onMessage(_from: NodeId, message: Message): void {
    if (this.options.checkQuorum) todo('D3: while a leader is alive, turn candidates away.');
    if (message.term > this.currentTerm) todo('A2: what does every server do first when a message has a newer term?');
    switch (message.type) {
      case 'requestVote':
        return todo('A3: when do you grant your vote, and what must be stored before you reply?');
      case 'appendEntries':
        return todo('A4: a message from a leader. When do you follow it, and how do you reply?');
      case 'voteReply':
        return todo('A6: which votes count, and how many make you leader?');
      case 'appendReply':
        return; // until part D, only its term matters
      case 'preVote':
        return todo('D2: would you vote for this server? Answer without changing anything.');
      case 'preVoteReply':
        return todo('D1: which answers count, and when do you start the real election?');
      default:
        return message satisfies never; // keep this: in the next lab, the compiler will list the new messages here
    }
  }

  override onTimer(name: string): void {
    if (name === 'heartbeat' && this.role === 'leader')
      todo('B2: send heartbeats, and set this timer again. Do the same as soon as you win.');
    if (name === 'quorum') todo('D4: set this timer when you win. Step down if no majority has answered since.');
    if (name !== 'election') return;
    if (this.options.preVote) todo('D1: before you start a new term, ask whether you could win it.');
    // Until part C the log is empty, so lastLogIndex and lastLogTerm are 0.
    todo('A5: start an election, and reset the timer in case nobody wins.');
  }

  private resetElectionTimer(): void {
    this.setTimer('election', this.options.electionTimeoutMin);
  }

  /** In part B, use this in resetElectionTimer. The result is in ms. */
  protected drawTimeout(): number {
    return todo('B1: draw a random timeout, and use it whenever you reset the election timer.');
  }

  /** In part B, call this when you step down as leader. */
  protected stopLeading(): void {
    todo('B3: which timer stops now, and which starts? Which other events reset the election timer, or cancel it?');
  }

  /** In part C, put these two fields in your requestVote. */
  protected lastEntry(): { lastLogIndex: number; lastLogTerm: number } {
    return todo('C1: what are the index and the term of your last entry? Send them when you ask for votes.');
  }

  /** In part C, call this with the candidate's last entry before you grant a vote. */
  protected isUpToDate(_lastLogIndex: number, _lastLogTerm: number): boolean {
    return todo('C2: is the candidate’s log at least as up-to-date as yours? If not, refuse your vote.');
  }

  get status(): Status {
    return { role: this.role, term: this.currentTerm, votedFor: this.votedFor, leader: this.leader };
  }
}
