/** The state of the page, and everything that its controls can do. */
import type { NodeId } from '#contract';
import type { Move } from '#engine';
import type { Frame, Mark, Moment, PlayedRun } from '../frame.ts';
import type { Command, PageData, PageProgram, Saved } from '../page-data.ts';
import type { Simulator } from './simulator.browser.ts';

export const speeds = [0.25, 0.5, 1, 2, 4, 8, 16, 64, 256];

/** At time 0, the nodes have booted. */
const START: Moment = { at: 0, taken: 0 };
const BEFORE_BOOTS: Moment = { at: -1, taken: 0 };
/** After a longer gap between two frames, as in a hidden tab, the run does not try to catch up. In ms. */
const GAP_MAX = 100;

export class Player {
  readonly data: PageData;
  program: PageProgram;
  /** Undefined until the first run is open. */
  frame: Frame | undefined;
  run: PlayedRun = { test: '', seed: 1, actions: [] };
  /** The time on screen, in µs. */
  now = 0;
  isPlaying = false;
  speed = 1;
  /** The selected node. A selected message takes precedence while it is in flight. */
  node: NodeId | undefined;
  message: string | undefined;
  /** One sentence about the last thing that the user did. */
  notice = '';
  /** Something outside the run has gone wrong. */
  error = '';
  /** The types of the messages that have been on screen in this run. */
  readonly legend = new Map<string, Mark>();
  private readonly simulator: Simulator;
  private readonly redraw: () => void;
  private graph: Blob | undefined;
  /** Where the user has taken the run. A broken program may not get that far, but the next one should. */
  private wanted: Moment | undefined;
  private queue: Promise<unknown> = Promise.resolve();
  private pending = 0;
  private opening = 0;

  constructor(data: PageData, program: PageProgram, simulator: Simulator, redraw: () => void) {
    this.data = data;
    this.program = program;
    this.simulator = simulator;
    this.redraw = redraw;
  }

  get isOpening(): boolean {
    return this.opening > 0;
  }

  get challenge() {
    return this.data.menu.challenges.find(({ test }) => test === this.run.test);
  }

  /** Starts a world or a challenge afresh, or shows the end of the run from a file. */
  open(run: PlayedRun): Promise<void> {
    this.opening++;
    return this.enqueue(async () => {
      this.run = run;
      this.isPlaying = false;
      this.message = undefined;
      this.error = '';
      this.legend.clear();
      this.wanted = run === this.data.saved ? undefined : START;
      this.say(this.challenge === undefined ? '' : 'Loading the challenge …');
      this.graph = this.challenge && (await this.graphOf(this.challenge.id));
      await this.reopen(this.wanted);
      const isManual = this.frame?.hasManualTimers || matchMedia('(prefers-reduced-motion: reduce)').matches;
      this.isPlaying = run !== this.data.saved && !isManual && this.error === '';
      this.notice = '';
    }).finally(() => this.opening--);
  }

  /** Replays the same actions with a new program. */
  reload(program: PageProgram): Promise<void> {
    return this.enqueue(async () => {
      this.program = program;
      if (this.challenge !== undefined) return;
      this.error = '';
      await this.reopen(this.wanted);
      const skipped = this.frame?.skipped ?? 0;
      const missing = skipped === 0 ? '' : ` ${skipped} of your actions found no such message or timer this time.`;
      this.notice = `Replayed with your new code.${missing}`;
    });
  }

  /** `elapsed`: real ms since the last animation frame. */
  tick(elapsed: number): void {
    const { frame } = this;
    if (!this.isPlaying || frame === undefined || frame.ending !== undefined || frame.isIdle) return;
    const perMs = frame.msPerSecond * this.speed;
    // The clock runs a little ahead of the worker, so that the animation does not stutter.
    this.now = Math.min(this.now + Math.min(elapsed, GAP_MAX) * perMs, frame.nextAt + GAP_MAX * perMs);
    this.wanted = { at: Math.min(this.now, frame.nextAt - 1), taken: frame.taken };
    if (this.now >= frame.nextAt && this.pending === 0) void this.command({ kind: 'play', to: this.now });
    this.redraw();
  }

  setPlaying(isPlaying: boolean): void {
    this.isPlaying = isPlaying;
    if (isPlaying) this.notice = '';
    this.redraw();
  }

  setSpeed(speed: number | undefined): void {
    this.speed = speed ?? this.speed;
    this.redraw();
  }

  select(node: NodeId | undefined, message?: string): void {
    this.node = node ?? this.node;
    this.message = message;
    this.setPlaying(this.isPlaying && message === undefined); // the message would arrive before the next click
  }

  /** Pauses, and moves along the timeline. */
  go(command: Extract<Command, { kind: 'seek' | 'forward' | 'back' }>): Promise<unknown> {
    this.isPlaying = false;
    return this.command(command);
  }

  act(...moves: Move[]): Promise<unknown> {
    return this.command({ kind: 'act', moves, at: this.now });
  }

  press(node: NodeId, label: string): Promise<unknown> {
    return this.command({ kind: 'press', node, label, at: this.now });
  }

  save(): Promise<Saved | undefined> {
    const { id: lab, suiteHash } = this.data.lab;
    const { challenge, program } = this;
    const label = challenge ? (challenge.variant ? `variant ${challenge.variant}` : 'solution') : program.label;
    return this.command({ kind: 'save', origin: { lab, suiteHash, sourceHash: program.sourceHash, program: label } });
  }

  say(notice: string): void {
    this.notice = notice;
    this.redraw();
  }

  /** Dragging the slider asks for many steps, of which only the last matters. */
  private latest: Command | undefined;

  private command(command: Command): Promise<Saved | undefined> {
    this.latest = command;
    return this.enqueue(async () => {
      if (command.kind === 'seek' && this.latest?.kind === 'seek' && this.latest !== command) return undefined;
      const before = this.frame;
      const result = await this.simulator.execute(command);
      if (result.kind !== 'done') return this.recover(result, before);
      if (result.frame === undefined || command.kind === 'save') return result.saved;
      const { at, taken, actions, refusal, ending } = result.frame;
      const isFlowing = command.kind === 'play' && refusal === undefined && ending === undefined;
      this.show(result.frame);
      this.now = isFlowing ? Math.max(at, this.now) : at;
      if (command.kind === 'act' || command.kind === 'press') this.run = { ...this.run, actions };
      this.wanted = { at, taken };
      if (refusal !== undefined || command.kind !== 'play') this.notice = refusal ?? '';
      if (refusal !== undefined) this.isPlaying = false;
      return undefined;
    });
  }

  private show(frame: Frame | undefined): void {
    this.frame = frame;
    for (const { type, mark } of frame?.messages ?? []) this.legend.set(type, mark);
  }

  private async reopen(moment: Moment | undefined): Promise<void> {
    const program = this.graph ?? this.program.built;
    // A file's `stop` only says where to open the run. Once the user has moved on, it must not end the run.
    const run = moment ? { ...this.run, actions: this.run.actions.filter(({ kind }) => kind !== 'stop') } : this.run;
    const result = await this.simulator.execute({ kind: 'open', run, program, ...(moment && { moment }) });
    if (result.kind !== 'done') return moment === BEFORE_BOOTS ? undefined : this.recover(result, undefined);
    this.show(result.frame);
    const { at = 0, nextAt = 0, ending } = result.frame ?? {};
    this.now = ending === undefined ? Math.max(at, Math.min(moment?.at ?? at, nextAt)) : at;
  }

  /** Goes back to a moment that is known to work. */
  private async recover(result: { kind: 'hung' } | { text: string }, known: Moment | undefined): Promise<undefined> {
    this.isPlaying = false;
    this.error =
      'text' in result
        ? `The playground failed: ${result.text}`
        : 'The program did not return from a handler, so it was stopped and the run was rewound. The usual cause is ' +
          'a built-in function with too much to do, such as a regular expression that backtracks. Fix it and save.';
    await this.reopen(known ? { at: known.at - 1, taken: known.taken } : BEFORE_BOOTS);
    return undefined;
  }

  private async graphOf(challenge: string): Promise<Blob> {
    const embedded = this.data.graphs?.[challenge];
    const response = await fetch(embedded ? `data:application/gzip;base64,${embedded}` : `graphs/${challenge}`);
    if (!response.ok) throw new Error(await response.text());
    return response.blob();
  }

  private enqueue<T>(task: () => Promise<T | undefined>): Promise<T | undefined> {
    this.pending++;
    const done = this.queue
      .then(task)
      .catch((error: Error) => {
        this.error = `The playground failed: ${error.message}`;
        this.notice = '';
        return undefined;
      })
      .finally(() => {
        this.pending--;
        this.redraw();
      });
    this.queue = done;
    return done;
  }
}
