/** Puts the events of a game into the lab's words: the nodes, the envelopes, each move, and what a violation blames. */
import type { Json } from '#contract';
import { RunState } from '../../../engine/simulator/run-state.ts';
import { describeUntimedInFull } from '../../../engine/trace/describe.ts';
import { nodeStateOf, nodeStatesOf, phraseOf } from '../../../engine/trace/describe-stage.ts';
import { eventOf, type TraceEvent } from '../../../engine/trace/events.ts';
import { isRecord, short } from '../../../engine/trace/short.ts';
import type { NodeState, StageDescription } from '../../../engine/trace/stage.ts';
import type { ChallengeWorld } from '../../../grading/course/playground.ts';
import type { Counterexample } from '../../../grading/judge/report.ts';
import { stageOf } from '../../../grading/judge/runs/stage.ts';
import { blameOf } from '../../stage/blame.ts';
import { type Copy, Mail } from './mail.ts';
import type { Envelope, FlawRun, MoveSummary, Position, PositionBlame } from './position.ts';
import { summariseMove } from './summary.ts';

/** In µs: see `PathDirector`. */
export const STEP_DURATION = 1000;

/** In characters. A challenge's values are small, and the player may need all of them. */
const RAW_MAX = 2000;

export class ShownRun {
  readonly nodes: readonly NodeState[];
  readonly history: MoveSummary[] = [];
  private readonly world: ChallengeWorld;
  private readonly stage: StageDescription;
  private readonly events: readonly TraceEvent[];
  private readonly mail: Mail;
  /** The number of an event → that of its move. */
  private readonly moveOf = new Map<number, number>();

  /** `openingSteps`: how many steps of the run come before the player's first move. */
  constructor(world: ChallengeWorld, stage: StageDescription, events: readonly TraceEvent[], openingSteps: number) {
    this.world = world;
    this.stage = stage;
    this.events = events;
    this.mail = new Mail(events);
    const state = new RunState(world.nodes);
    for (const event of events) {
      const move = Math.max(0, Math.floor(event.at / STEP_DURATION) - openingSteps);
      this.moveOf.set(event.n, move);
      if (move > this.history.length) this.addMove(event, state);
      else state.add(event);
    }
    this.nodes = nodeStatesOf(state.nodes, stage);
  }

  get log(): Position['log'] {
    return this.events.map((event) => ({ move: this.numberOf(event.n), text: describeUntimedInFull(event) }));
  }

  /** `deliveries`: the identity of each message that the model checker has in flight → the move that delivers it. */
  messages(deliveries: ReadonlyMap<string, string>): Pick<Position, 'waiting' | 'received'> {
    const { mail } = this;
    const deliverable = (copy: Copy): Envelope => ({ ...this.envelopeOf(copy), move: deliveries.get(copy.identity) });
    const arrived = [...deliveries.keys()].filter((identity) => !mail.waiting.some((it) => it.identity === identity));
    return {
      waiting: mail.waiting.map(deliverable),
      received: arrived.flatMap((identity) => mail.latest(identity) ?? []).map(deliverable),
    };
  }

  /** `notes`: one for each handler of the run. It is undefined unless that handler ran the flawed lines. */
  flawRuns(notes: readonly (string | undefined)[]): FlawRun[] {
    const handlers = this.events.filter((it) => it.kind === 'handler');
    return handlers.flatMap(({ n, node }, nth) => {
      const values = notes[nth];
      return values === undefined ? [] : { move: this.numberOf(n), node, values };
    });
  }

  blame(counterexample: Counterexample): PositionBlame {
    const events = this.events.map((event) => this.mail.attributed(event));
    const blamed = blameOf(
      { ...counterexample, events },
      stageOf(this.world.nodes, counterexample, this.stage).stage?.steps,
    );
    const copies = this.mail.all.filter(({ sent }) => blamed.messages.some((it) => it.sent === sent));
    const moves = blamed.events.map((event) => this.numberOf(event));
    return { nodes: blamed.nodes, former: blamed.former, messages: copies.map((it) => this.envelopeOf(it)), moves };
  }

  /** `event`: the first of a move. */
  private addMove(event: TraceEvent, state: RunState): void {
    const stateOfNode = () => {
      const { nodes } = state;
      const node = nodes.find((it) => 'node' in event && it.node === event.node);
      if (node === undefined) throw new Error(`No move causes the event "${event.kind}".`);
      return nodeStateOf(node, nodes, this.stage);
    };
    const before = stateOfNode();
    state.add(event);
    const summary = summariseMove(event, { before, after: stateOfNode() }, this.stage);
    const arrived = this.mail.arrivals.get(event.n);
    this.history.push({ ...summary, message: arrived && this.envelopeOf(arrived) });
  }

  private envelopeOf({ sent, from, to, message }: Copy): Envelope {
    return {
      key: `${from} ${to} ${sent}`,
      from,
      to,
      phrase: phraseOf(message, this.stage),
      raw: short(withoutFields(message, this.world.hiddenFields), RAW_MAX),
      sentIn: this.numberOf(eventOf(sent)),
    };
  }

  private numberOf(event: number): number {
    return this.moveOf.get(event) ?? 0;
  }
}

function withoutFields(message: Json, fields: readonly string[] = []): Json {
  if (!isRecord(message)) return message;
  return Object.fromEntries(Object.entries(message).filter(([field]) => !fields.includes(field)));
}
