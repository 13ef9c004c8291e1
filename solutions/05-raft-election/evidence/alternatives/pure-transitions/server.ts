/**
 * Raft elections as a pure transition function, (state, event) -> (state, effects), over a tagged union of roles.
 * `Server` is a thin shell: it writes at most once per handler, then carries out the effects, and owns the dice.
 * Liberties: votes are refused in silence; candidates are ignored while a leader is known (a follower forgets it after
 * `electionTimeoutMin`); a candidate asks again; a free vote is recorded for the leader of the term.
 */
import { Node, type NodeId } from '#contract';
import type {
  AppendEntries,
  Entry,
  HardState,
  Message,
  Options,
  Output,
  PreVote,
  Request,
  RequestVote,
  Status,
} from '../../../messages.ts';

type LogEnd = Readonly<{ lastLogIndex: number; lastLogTerm: number }>;
type World = Readonly<{ self: NodeId; peers: readonly NodeId[]; options: Options; logEnd: LogEnd }>;
type RoleState =
  | { tag: 'follower'; leader: NodeId | null }
  | { tag: 'preCandidate'; votes: readonly NodeId[] }
  | { tag: 'candidate'; votes: readonly NodeId[] }
  | { tag: 'leader'; heard: readonly NodeId[] };
type State = Readonly<{ term: number; votedFor: NodeId | null; role: RoleState }>;
/** `long`: the election timeout, or a leader's quorum check. `short`: forget the leader, ask again, or heartbeat. */
type Timer = 'long' | 'short';
type Event = { type: 'boot' } | { type: Timer } | { type: 'message'; from: NodeId; message: Message };
type Effect = { type: 'send'; to: NodeId; message: Message } | { type: 'timer'; name: Timer; min: number; max: number };
type Step = readonly [State, ...Effect[]];

const send = (to: NodeId, message: Message): Effect => ({ type: 'send', to, message });
const timer = (name: Timer, min: number, max = min): Effect => ({ type: 'timer', name, min, max });
const electionTimer = ({ options }: World) => timer('long', options.electionTimeoutMin, options.electionTimeoutMax);
const follower = (leader: NodeId | null = null): RoleState => ({ tag: 'follower', leader });
const including = (ids: readonly NodeId[], id: NodeId) => (ids.includes(id) ? ids : [...ids, id].sort());
const isMajority = (world: World, ids: readonly NodeId[]) => 2 * ids.length > world.peers.length + 1;

function andThen([state, ...effects]: Step, next: (state: State) => Step): Step {
  const [last, ...more] = next(state);
  return [last, ...effects, ...more];
}

function leaderOf(self: NodeId, { role }: State): NodeId | null {
  if (role.tag === 'leader') return self;
  return role.tag === 'follower' ? role.leader : null;
}

function upToDate(theirs: LogEnd, mine: LogEnd): boolean {
  if (theirs.lastLogTerm !== mine.lastLogTerm) return theirs.lastLogTerm > mine.lastLogTerm;
  return theirs.lastLogIndex >= mine.lastLogIndex;
}

function transition(world: World, state: State, event: Event): Step {
  switch (event.type) {
    case 'boot':
      return [state, electionTimer(world)];
    case 'long':
      return timeOut(world, state);
    case 'short':
      return pulse(world, state);
    case 'message':
      return receive(world, state, event.from, event.message);
  }
}

function timeOut(world: World, state: State): Step {
  if (state.role.tag !== 'leader') return world.options.preVote ? canvass(world, state) : stand(world, state);
  if (!world.options.checkQuorum) return [state];
  return isMajority(world, state.role.heard) ? lead(world, state) : stepDown(world, state);
}

function pulse(world: World, state: State): Step {
  const { role, term } = state;
  const again = timer('short', world.options.heartbeatInterval);
  switch (role.tag) {
    case 'follower':
      return [{ ...state, role: follower() }];
    case 'preCandidate':
      return [state];
    case 'candidate': {
      const missing = world.peers.filter((peer) => !role.votes.includes(peer));
      return [state, ...missing.map((peer) => send(peer, { type: 'requestVote', term, ...world.logEnd })), again];
    }
    case 'leader': {
      const empty = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0, round: 0 };
      return [state, ...world.peers.map((peer) => send(peer, { type: 'appendEntries', term, ...empty })), again];
    }
  }
}

function canvass(world: World, state: State): Step {
  const asks = world.peers.map((peer) => send(peer, { type: 'preVote', term: state.term + 1, ...world.logEnd }));
  const asking: State = { ...state, role: { tag: 'preCandidate', votes: [] } };
  return andThen([asking, electionTimer(world), ...asks], (next) => count(world, next, world.self));
}

function stand(world: World, state: State): Step {
  const candidate: State = { term: state.term + 1, votedFor: world.self, role: { tag: 'candidate', votes: [] } };
  return andThen([...pulse(world, candidate), electionTimer(world)], (next) => count(world, next, world.self));
}

function count(world: World, state: State, voter: NodeId): Step {
  const { role } = state;
  if (role.tag === 'follower' || role.tag === 'leader') return [state];
  const votes = including(role.votes, voter);
  if (!isMajority(world, votes)) return [{ ...state, role: { ...role, votes } }];
  return role.tag === 'preCandidate' ? stand(world, state) : andThen(lead(world, state), (next) => pulse(world, next));
}

/** Begins a period in which, with `checkQuorum`, a majority must answer. */
function lead(world: World, state: State): Step {
  const leader: State = { ...state, role: { tag: 'leader', heard: [world.self] } };
  return world.options.checkQuorum ? [leader, timer('long', world.options.electionTimeoutMin)] : [leader];
}

function stepDown(world: World, state: State): Step {
  const next = { ...state, role: follower() };
  return state.role.tag === 'leader' ? [next, electionTimer(world)] : [next];
}

function receive(world: World, state: State, from: NodeId, message: Message): Step {
  const campaigning = message.type === 'requestVote' || message.type === 'preVote';
  if (campaigning && leaderOf(world.self, state) !== null) return [state];
  if (message.type === 'preVote' || message.term <= state.term) return handle(world, state, from, message);
  const adopted = stepDown(world, { ...state, term: message.term, votedFor: null });
  return andThen(adopted, (next) => handle(world, next, from, message));
}

function handle(world: World, state: State, from: NodeId, message: Message): Step {
  const { role, term } = state;
  switch (message.type) {
    case 'requestVote':
      return vote(world, state, from, message);
    case 'preVote':
      return preVote(world, state, from, message);
    case 'appendEntries':
      return follow(world, state, from, message);
    case 'voteReply':
      if (role.tag !== 'candidate' || message.term !== term || !message.granted) return [state];
      return count(world, state, from);
    case 'preVoteReply':
      if (role.tag !== 'preCandidate' || message.asked !== term + 1 || !message.granted) return [state];
      return count(world, state, from);
    case 'appendReply':
      if (role.tag !== 'leader' || message.term !== term || !world.options.checkQuorum) return [state];
      return [{ ...state, role: { ...role, heard: including(role.heard, from) } }];
  }
}

function vote(world: World, state: State, from: NodeId, request: RequestVote): Step {
  const { term, votedFor } = state;
  if (request.term < term || (votedFor ?? from) !== from || !upToDate(request, world.logEnd)) return [state];
  return [{ ...state, votedFor: from }, electionTimer(world), send(from, { type: 'voteReply', term, granted: true })];
}

function preVote(world: World, state: State, from: NodeId, request: PreVote): Step {
  const granted = request.term > state.term && upToDate(request, world.logEnd);
  return [state, send(from, { type: 'preVoteReply', term: state.term, asked: request.term, granted })];
}

function follow(world: World, state: State, from: NodeId, heartbeat: AppendEntries): Step {
  const { term } = state;
  const success = heartbeat.term === term;
  const reply = send(from, { type: 'appendReply', term, success, round: heartbeat.round, matchIndex: 0 });
  if (!success) return [state, reply];
  const next = { term, votedFor: state.votedFor ?? from, role: follower(from) };
  return [next, timer('short', world.options.electionTimeoutMin), electionTimer(world), reply];
}

export class Server extends Node<Message, Request, Output, Options> {
  private state: State = { term: 0, votedFor: null, role: follower() };
  private logEnd: LogEnd = { lastLogIndex: 0, lastLogTerm: 0 };

  override onStart(): void {
    const hard = this.storage.get('hardState') as HardState | undefined;
    if (hard) this.state = { term: hard.currentTerm, votedFor: hard.votedFor, role: follower() };
    const log = this.storage.log('log');
    this.logEnd = { lastLogIndex: log.length, lastLogTerm: (log.read(log.length) as Entry | undefined)?.term ?? 0 };
    this.dispatch({ type: 'boot' });
  }

  override onMessage(from: NodeId, message: Message): void {
    this.dispatch({ type: 'message', from, message });
  }

  override onTimer(name: string): void {
    this.dispatch({ type: name as Timer });
  }

  private dispatch(event: Event): void {
    const { self, peers, options, logEnd, state: before } = this;
    const [after, ...effects] = transition({ self, peers, options, logEnd }, before, event);
    this.state = after;
    const changed = after.term !== before.term || after.votedFor !== before.votedFor;
    if (changed) this.storage.set('hardState', { currentTerm: after.term, votedFor: after.votedFor });
    for (const effect of effects) {
      if (effect.type === 'send') this.send(effect.to, effect.message);
      else this.setTimer(effect.name, this.draw(effect.min, effect.max));
    }
  }

  private draw(min: number, max: number): number {
    return min === max ? min : min + this.random() * (max - min);
  }

  get status(): Status {
    const { role, term, votedFor } = this.state;
    return { role: role.tag, term, votedFor, leader: leaderOf(this.self, this.state) };
  }
}
