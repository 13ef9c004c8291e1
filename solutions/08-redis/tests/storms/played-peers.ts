/**
 * What the storms with played peers share. One node, the subject, is the student's. The others say anything that a
 * correct node could.
 *
 * Most draws here and in the two storms come from a sequence, so reordering them changes the pinned worlds of
 * `index.ts`.
 */
import type { Draw, Fault, NodeId, NodePlan, PlannedWorld, Player, Strategy } from '#course';
import { filters, played, times, typed } from '#course';
import * as redis from '#lab/08-redis';
import type { Command, Message, Received, Reply, ScriptedRequest } from '../../../../labs/08-redis/messages.ts';

const { whereMessage } = typed<redis.RedisTypes>();

/** An epoch or an offset that does not fit in 32 bits. */
export const HUGE = 5e9;

/** Lets the shrinker replace `HUGE` with a number that still exceeds the others that are drawn. */
export const unusualIfHuge = (draw: Draw, what: string, value: number): number =>
  draw.unusual(what, value, Math.min(value, 20));

export interface Timing {
  /** The delay, in periods. */
  readonly after?: number | undefined;
}

/** Tells the played nodes what to send to the subject. By default they act at once. */
export class PlayedNetwork {
  /** The epochs in which the subject may get votes. */
  readonly votedEpochs: number[] = [];
  private readonly player: Player;
  private readonly subject: NodeId;
  private readonly period: number;
  /** One delay for each copy of a vote, so an empty list loses it. */
  private readonly usualVoteDelays: readonly number[];

  constructor(player: Player, subject: NodeId, period: number) {
    this.player = player;
    this.subject = subject;
    this.period = period;
    this.usualVoteDelays = player.draw.pick([[], [0], [0.2], [0.2], [1]]);
  }

  send(from: NodeId, message: Message, timing?: Timing): void {
    this.ask(from, redis.send(this.subject, message), timing);
  }

  /** From then on, the node gives this answer to every message of the type `on`. */
  answer(node: NodeId, on: Message['type'], message: Message, timing?: Timing): void {
    this.ask(node, { type: 'reply', on, message }, timing);
  }

  stopAnswering(node: NodeId, on: Message['type'], timing?: Timing): void {
    this.ask(node, { type: 'reply', on }, timing);
  }

  /** From then on, the node sends this message once in each period. */
  repeat(node: NodeId, message: Message, timing?: Timing): void {
    this.ask(node, { type: 'repeat', to: this.subject, message }, timing);
  }

  stopRepeating(node: NodeId, timing?: Timing): void {
    this.ask(node, { type: 'repeat', to: this.subject }, timing);
  }

  /** A client or the operator gives the subject a command. */
  command(command: Command, timing?: Timing): void {
    this.ask(this.subject, command, timing);
  }

  /** A vote may be missing, late or duplicated, or come from the election before. */
  vote(from: NodeId, epoch: number): void {
    const { pick } = this.player.draw;
    if (!this.votedEpochs.includes(epoch)) this.votedEpochs.push(epoch);
    const usual = this.usualVoteDelays;
    const unusual = pick([[], [0, 0.01], [1.9], [4]]);
    for (const after of pick([usual, usual, usual, unusual])) this.send(from, { type: 'vote', epoch }, { after });
    const previous = this.votedEpochs.at(-2);
    if (previous !== undefined) this.send(from, { type: 'vote', epoch: previous });
  }

  private ask(node: NodeId, request: ScriptedRequest | Command, { after = 0 }: Timing = {}): void {
    this.player.ask(node, request, after * this.period);
  }
}

export interface Peers<Move extends string> {
  readonly moves: Record<Move, () => void>;
  /** A played node has received this message from the subject. */
  react(node: NodeId, message: Message): void;
}

/** An entry that a list repeats is drawn more often. */
export interface Subject<Move extends string> {
  readonly id: NodeId;
  readonly hasClients: boolean;
  /** The moves that may open a run. */
  readonly openings: readonly Move[];
  /** The moves that make it write to storage, for a crash to interrupt. */
  readonly atCrash: readonly Move[];
  /** The messages that it must still honour after a crash. */
  readonly promises: readonly Message['type'][];
}

/** Some runs are busy. In others, a few moves have time to play out. Times are in periods. */
const PACES = [
  { moveCount: 1, movesUntil: 6, length: 30 },
  { moveCount: 3, movesUntil: 12, length: 28 },
  { moveCount: 8, movesUntil: 22, length: 26 },
  { moveCount: 24, movesUntil: 22, length: 24 },
];

/** Every node of `all` but the subject is played by the peers, which are created anew for each run. */
export function playedWorld<Move extends string>(
  draw: Draw,
  all: readonly NodePlan[],
  subject: Subject<Move>,
  createPeers: (draw: Draw, network: PlayedNetwork) => Peers<Move>,
): PlannedWorld {
  const { id: node } = subject;
  const { period } = redis.drawOptions(draw);
  const { pick, oneIn, happens } = draw.sequence('played');
  const { moveCount, movesUntil, length } = pick(PACES);

  const crash = { kind: 'crash', node, restartAfter: period / 20 } as const;
  const crashTimes = times(pick([0, 0, 1, 4]), (i) => draw.between(1, length - 1, 'crash', i) * period);
  const faults = crashTimes.map(
    (at): Fault => ({
      ...crash,
      at,
      beforeWriteAfter: pick(['send', 'write']),
      u: draw.chance('write', at),
      waitMs: period / 3,
    }),
  );
  // A run without those crashes has one that lies in wait for a promise.
  const type = pick(subject.promises);
  const afterSend = whereMessage((it) => it.type === type && it.master !== null && (it.claim?.owner ?? node) === node);
  const aim = pick([{ afterSend }, { afterSend }, { beforeWriteAfter: 'send' }]);
  if (crashTimes.length === 0) faults.push({ ...crash, ...aim, at: period, waitMs: length * period });
  const staysAwake = happens(3 / 4);
  if (!staysAwake)
    faults.push({ kind: 'pause', node, at: draw.between(1, 15, 'pause') * period, for: pick([2, 9]) * period });

  const randomMoves = times(moveCount, (i) => ({ at: draw.between(0.1, movesUntil, 'move', i) * period }));
  const namedMoves = crashTimes.map((at) => ({ at, move: pick(subject.atCrash) }));
  const skipsOpening = oneIn(5);
  if (!skipsOpening) namedMoves.push({ at: pick([1.2, 1.2, 5]) * period, move: pick(subject.openings) });

  const duplicates = filters.duplicate({ to: node, chance: 0.03 }, [0, pick([1, 6]) * period]);
  return {
    plan: {
      nodes: redis.withClocks(draw, all).map((it) => (it.id === node ? it : redis.scripted(it.id, period))),
      faults,
      requests: subject.hasClients ? redis.commands(draw, [node], redis.keys.slice(0, 5), period, length) : [],
      network: redis.networkOf(period, [duplicates]),
      until: length * period,
    },
    workload: played(draw, [...randomMoves, ...namedMoves], (player): Strategy<Received | Reply | null> => {
      const peers = createPeers(player.draw, new PlayedNetwork(player, node, period));
      return {
        moves: peers.moves,
        react(peer, output) {
          if (output?.type === 'received') peers.react(peer, output.message);
        },
      };
    }),
  };
}
