/** Turns the events of a run into the rows of its diagram. */
import type { Json, NodeId } from '#contract';
import { describeNodeError } from '../../engine/trace/describe.ts';
import { eventOf, type HandlerEvent, refOf, type Send, sentOf, type TraceEvent } from '../../engine/trace/events.ts';
import { short, typeOf } from '../../engine/trace/short.ts';
import { harmless, mentions, shorten, widthOf } from '../../engine/trace/text.ts';
import type { PictureAfter, Row, SpaceTime, Span } from './rows.ts';
import { en, sidesOf, type Words } from './words.ts';

export interface ShownRun {
  readonly nodes: readonly NodeId[];
  readonly events: readonly TraceEvent[];
  /** The numbers of the events that are marked ①, ②, … An event may be listed twice. */
  readonly marks: readonly number[];
  /** The number of the event that violates a protocol step before them. It has a mark of its own. */
  readonly stepEvent?: number | undefined;
  /** The numbers of the events that get a row. Default: all. */
  readonly shown?: ReadonlySet<number> | undefined;
  /** Event number → the fields of its node afterwards. Default: the node's status. */
  readonly stateAfter?: ReadonlyMap<number, object> | undefined;
  /** The violation. The nodes that it names keep their lifelines. */
  readonly because?: string | undefined;
  /** Adds the ids that must stay visible to `text`, which is a short form of `value`. */
  readonly withIds?: (text: string, value: Json) => string;
  /** The events have no times, as in a model check. */
  readonly isUntimed?: boolean | undefined;
  /** A row also names the messages whose arrival has no row. */
  readonly namesEverySend?: boolean | undefined;
  /** For rows that wrap: how many characters a cause may have, and its result too. Default: both share one line. */
  readonly textMax?: number | undefined;
  /** The nodes that the test plays. Their rows leave out an output that only passes a message on to the test. */
  readonly played?: readonly NodeId[] | undefined;
  /** Oldest first. */
  readonly pictures?: readonly PictureAfter[] | undefined;
}

/** Any further nodes share one lifeline. */
const LANES_MAX = 12;
/** The maximum width of the text next to the lifelines, and of a value in the state table. */
const ROW_MAX = 84;
const VALUE_MAX = 120;
const LINES_MAX = 140;

export function spaceTimeOf(run: ShownRun, words: Words = en): SpaceTime {
  const builder = new Builder(run, words);
  for (const event of run.events) builder.add(event);
  return builder.result();
}

/** When there are many nodes, a lifeline goes to the marked ones, those in `because`, and those that acted last. */
function namedNodes({ nodes, events, marks, because = '' }: ShownRun): readonly NodeId[] {
  if (nodes.length <= LANES_MAX) return nodes;
  const nodesOf = (some: readonly TraceEvent[]) => some.flatMap((event) => ('node' in event ? event.node : []));
  const ranked = [
    ...nodesOf(events.filter(({ n }) => marks.includes(n))),
    ...nodes.filter((node) => mentions(because, node)),
    ...nodesOf(events.toReversed()),
  ];
  const kept = [...new Set(ranked)].slice(0, LANES_MAX - 1);
  return nodes.filter((node) => kept.includes(node));
}

type Unarrived = Pick<Send, 'to' | 'message'> & { readonly fate: 'sent' | 'dropped' | 'held' | 'undrawn' };

class Builder {
  private readonly run: ShownRun;
  private readonly words: Words;
  private readonly named: readonly NodeId[];
  private readonly withIds: NonNullable<ShownRun['withIds']>;
  private readonly rows: Row[] = [];
  private readonly spans: Span[] = [];
  /** Spans that have not ended, by kind and lane. */
  private readonly open = new Map<string, Span>();
  /** The sends whose messages have arrived or been lost: all, and those where that has a row. */
  private readonly landed: ReadonlySet<number | undefined>;
  private readonly drawn: ReadonlySet<number | undefined>;
  /** Event number → its row, or the place between two rows where it was left out. */
  private readonly places = new Map<number, number>();
  /** The latest rows in the past of each event, and of each node's next event. */
  private readonly pastOfEvent = new Map<number, readonly number[]>();
  private readonly pastOfNode = new Map<NodeId, readonly number[]>();
  private readonly fields = new Map<NodeId, ReadonlyMap<string, string>>();
  private changes: Row['changes'][number][] = [];

  constructor(run: ShownRun, words: Words) {
    this.run = run;
    this.words = words;
    this.named = namedNodes(run);
    this.withIds = run.withIds ?? ((text) => text);
    this.landed = new Set(run.events.map(sentOf));
    this.drawn = new Set(run.events.filter(({ n }) => run.shown?.has(n) ?? true).map(sentOf));
  }

  result(): SpaceTime {
    const others = this.named.length < this.run.nodes.length ? [this.words.brief.others] : [];
    const end = this.rows.length - 0.5;
    const spans = [...this.spans, ...[...this.open.values()].map((span) => ({ ...span, to: end }))];
    return {
      lanes: [...this.named.map(harmless), ...others],
      rows: this.rows,
      spans: spans.filter(({ from, to }) => from < to),
      words: this.words.stepper,
      ...(this.run.pictures && { pictures: this.run.pictures }),
    };
  }

  add(event: TraceEvent): void {
    const isShown = this.run.shown?.has(event.n) ?? true;
    const place = this.rows.length - (isShown ? 0 : 0.5);
    this.places.set(event.n, place);
    const after = this.trackPredecessors(event, isShown);
    const changed = this.updateFields(event);
    this.updateSpans(event, place);
    if (!isShown) return;
    const marks = this.run.marks.flatMap((marked, index) => (marked === event.n ? index + 1 : []));
    if (event.n === this.run.stepEvent) marks.unshift(0);
    const arrow = this.arrowOf(event);
    const [sign, cause] = this.causeOf(event);
    const results = event.kind === 'handler' ? this.resultsOf(event, changed) : [];
    const { textMax } = this.run;
    const result = shorten(results.join('; '), textMax ?? ROW_MAX - Math.min(widthOf(cause), ROW_MAX / 3));
    const isShared = 'node' in event && !this.named.includes(event.node);
    const lines = this.words.lines(event, this.run.isUntimed);
    this.rows.push({
      n: event.n,
      ms: this.run.isUntimed ? '' : String(Math.round(event.at / 100) / 10),
      lane: 'node' in event ? this.laneOf(event.node) : -1,
      sign,
      cause: this.fitted(event, isShared ? `${event.node}: ${cause}` : cause, textMax ?? ROW_MAX - widthOf(result)),
      result,
      ...(marks.length > 0 && { marks }),
      ...(arrow && { arrow }),
      stubs: this.unarrived(event).map(({ to, fate }) => ({ lane: this.laneOf(to), isDropped: fate === 'dropped' })),
      after,
      lines: lines.length > LINES_MAX ? [...lines.slice(0, LINES_MAX - 2), '…', ...lines.slice(-1)] : lines,
      changes: this.changes,
    });
    this.changes = [];
  }

  private laneOf(node: NodeId): number {
    const lane = this.named.indexOf(node);
    return lane < 0 ? this.named.length : lane;
  }

  /** The rows that directly precede the event. A lost message is not a step of its receiver. */
  private trackPredecessors(event: TraceEvent, isShown: boolean): readonly number[] {
    const sent = sentOf(event);
    const node = 'node' in event && !event.kind.startsWith('lost') ? event.node : undefined;
    const own = node === undefined ? undefined : this.pastOfNode.get(node);
    const senders = sent === undefined ? undefined : this.pastOfEvent.get(eventOf(sent));
    const after = [...new Set([...(own ?? []), ...(senders ?? [])])];
    const past = isShown ? [this.rows.length] : after;
    this.pastOfEvent.set(event.n, past);
    if (node !== undefined) this.pastOfNode.set(node, past);
    return after;
  }

  /** Records the node's new state, and returns the fields that differ from its last one: `role=leader`. */
  private updateFields(event: TraceEvent): string[] {
    if (event.kind !== 'handler') return [];
    const state = this.run.stateAfter === undefined ? event.status : this.run.stateAfter.get(event.n);
    if (state === undefined) return [];
    const isRecord = typeof state === 'object' && state !== null && !Array.isArray(state);
    const fieldText = (value: Json) =>
      typeof value === 'string' && this.run.stateAfter !== undefined ? value : short(value, VALUE_MAX);
    const entries = Object.entries(isRecord ? state : { status: state }).filter(([, value]) => value !== undefined);
    const now = new Map(entries.map(([field, value]) => [harmless(field), fieldText(value as Json)])); // JSON data
    const before = this.fields.get(event.node);
    this.fields.set(event.node, now);
    const changed = [...now].filter(([field, value]) => before?.get(field) !== value);
    const lane = this.named.indexOf(event.node);
    if (lane >= 0) {
      for (const [field, value] of changed) this.changes.push([lane, field, value]);
      for (const field of before?.keys() ?? []) if (!now.has(field)) this.changes.push([lane, field, null]);
    }
    if (event.cause.kind === 'start' && before === undefined) return [];
    return changed.map(([field, value]) => `${field}=${value === '' ? '∅' : value}`);
  }

  /** Opens and closes the spans during which a node is down or paused. */
  private updateSpans(event: TraceEvent, place: number): void {
    const lane = 'node' in event ? this.named.indexOf(event.node) : -1;
    if (lane < 0) return;
    const end = (kind: Span['kind']) => {
      const span = this.open.get(`${kind} ${lane}`);
      if (span !== undefined) this.spans.push({ ...span, to: place });
      this.open.delete(`${kind} ${lane}`);
    };
    const begin = (kind: Span['kind']) => {
      end(kind);
      this.open.set(`${kind} ${lane}`, { kind, lane, from: place, to: place });
    };
    if (event.kind === 'crash') begin('down');
    if (event.kind === 'pause') begin('paused');
    if (event.kind === 'resume') end('paused');
    if (event.kind === 'handler' && event.cause.kind === 'start') end('down');
  }

  private arrowOf(event: TraceEvent): Row['arrow'] {
    const delivery = event.kind === 'handler' ? event.cause : event;
    if (!('sent' in delivery)) return undefined;
    const row = this.places.get(eventOf(delivery.sent)) ?? -0.5;
    return { lane: this.laneOf(delivery.from), row, label: typeOf(delivery.message) };
  }

  /**
   * The messages that get no arrow. Unless `namesEverySend`, those that are merely in flight are shown only in a
   * complete run, which may end abruptly.
   */
  private unarrived(event: TraceEvent) {
    if (event.kind !== 'handler') return [];
    return event.effects.flatMap((effect, i): Unarrived[] => {
      const { namesEverySend, shown } = this.run;
      const ref = refOf(event.n, i + 1);
      if (effect.kind !== 'send' || this.drawn.has(ref)) return [];
      if (this.landed.has(ref)) return namesEverySend ? [{ ...effect, fate: 'undrawn' as const }] : [];
      if (effect.fate === 'sent' && shown !== undefined && !namesEverySend) return [];
      return [{ ...effect, fate: effect.fate === 'cut' ? ('dropped' as const) : effect.fate }];
    });
  }

  private text(value: Json): string {
    return this.withIds(short(value, this.run.textMax ?? 56), value);
  }

  /** An id that would be cut off the end of the event's `cause` moves to the front. */
  private fitted(event: TraceEvent, cause: string, width: number): string {
    const source = event.kind === 'handler' ? event.cause : event;
    let input: Json = null;
    if ('message' in source) input = source.message;
    else if ('request' in source) input = source.request;
    return shorten(this.withIds(shorten(harmless(cause), width), input), width);
  }

  private causeOf(event: TraceEvent): readonly [Row['sign'], string] {
    const { brief } = this.words;
    switch (event.kind) {
      case 'handler': {
        const { cause } = event;
        if (cause.kind === 'deliver') return ['message', this.text(cause.message)];
        if (cause.kind === 'timer') return ['timer', `${brief.timer} ${cause.name}`];
        if (cause.kind === 'request') return ['request', `${brief.request} ${this.text(cause.request)}`];
        return ['other', cause.boot > 1 ? brief.restart : brief.start];
      }
      case 'lost':
        return ['lost', `${brief.lost} ${this.text(event.message)}`];
      case 'lost-request':
        return ['lost', `${brief.lost} ${this.text(event.request)}`];
      case 'crash':
        return ['crash', brief.crash];
      case 'partition':
      case 'heal':
        return ['network', `${brief[event.kind]}: ${sidesOf(event)}`];
      case 'healed':
        return ['network', brief.healed];
      case 'disk':
        return ['other', `${brief.disk} ${event.copy}/${event.page} ${event.change === 'revives' ? '✓' : '✗'}`];
      case 'pause':
      case 'resume':
      case 'clock':
      case 'observe':
        return ['other', brief[event.kind]];
      default:
        return event satisfies never;
    }
  }

  private resultsOf(event: HandlerEvent, changed: readonly string[]): string[] {
    const { brief } = this.words;
    const { cause, node } = event;
    const isEcho = (value: Json) =>
      cause.kind === 'deliver' &&
      this.run.played?.includes(node) &&
      JSON.stringify(value).includes(JSON.stringify(cause.message));
    const outputs = event.effects.flatMap((it) =>
      it.kind === 'output' && !isEcho(it.value) ? [this.text(it.value)] : [],
    );
    const puts = event.effects.flatMap((it) =>
      it.kind === 'put' ? `${it.copy}/${it.page}=${short(it.data, 20)}${it.fate === 'good' ? '' : ' ✗'}` : [],
    );
    const lost = new Map<string, NodeId[]>();
    for (const { to, message, fate } of this.unarrived(event)) {
      const what = `${typeOf(message)} ${brief[fate]}`;
      lost.set(what, [...(lost.get(what) ?? []), to]);
    }
    return [
      ...(event.nodeError === undefined ? [] : [describeNodeError(event.nodeError)]),
      ...(event.notes ?? [])
        .slice(0, 1)
        .map(({ text }) => `“${shorten(harmless(text), Math.floor(Math.max(ROW_MAX, this.run.textMax ?? 0) / 2))}”`),
      ...(puts.length === 0 ? [] : [`${brief.disk} ${puts.join(', ')}`]),
      ...(outputs.length === 0 ? [] : [`${brief.output} ${outputs.join(', ')}`]),
      ...(changed.length === 0 ? [] : [changed.join(', ')]),
      ...[...lost].map(([what, nodes]) => `${what} ${nodes.join(', ')}`),
    ].map(harmless);
  }
}
