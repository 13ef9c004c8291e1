/** The state of a playground, and everything that its controls can do. */
import type { NodeId } from '#contract';
import type { Move } from '../../../engine/simulator/actions.ts';
import { prefersReducedMotion } from '../../stage/motion.browser.ts';
import type { EventFilter } from '../event-log.ts';
import type { Frame, Moment, PlayedRun, Restriction, RunPosition, SavedRun } from '../frame.ts';
import type { PageProgram } from '../inputs.ts';
import type { Menu } from '../lab.ts';
import { type Press, restrictionOn } from '../move-names.ts';
import { messageNamed } from '../moves.ts';
import { type News, newsBetween } from '../news.ts';
import type { Command } from '../page-data.ts';
import { movesOfTurn, turnLength } from '../random-faults.ts';
import { Simulator } from './simulator.browser.ts';

export interface PlaygroundOptions {
  readonly lab: { readonly id: string; readonly suiteHash: string };
  readonly menu: Menu;
  /** The result of `workerCode`. It is asked for when the first run starts. */
  readonly code: () => Promise<string>;
  /** The address of a challenge's own page. A self-contained page has none. */
  readonly challengeUrl?: ((challenge: string) => string) | undefined;
  /** Whether the user has the course on disk. If not, no advice mentions commands or files. */
  readonly hasFiles: boolean;
  /** Shares the run together with the program. It takes the place of saving the run alone. */
  readonly shareRun?: ((run: PlayedRun, position: RunPosition) => void) | undefined;
  /** Shows a line of the program. `file` is a path in the lab's folder. */
  readonly openSource?: ((place: { file: string; line: number }) => void) | undefined;
  /** The address of a page of the course, such as "labs/NN-name/spec.md#rule". */
  readonly hrefOf?: ((path: string) => string | undefined) | undefined;
}

/** The menu's item for the run from `openRun`. */
export const OPENED_RUN = 'opened run';

export const speeds = [0.25, 0.5, 1, 2, 4, 8, 16, 64, 256];

/** At time 0, the nodes have booted. */
const START: Moment = { at: 0, taken: 0 };
const BEFORE_BOOTS: Moment = { at: -1, taken: 0 };
/** After a longer gap between two frames, as in a hidden tab, the run does not try to catch up. In ms. */
const GAP_MAX = 100;
/** Minor news does not replace a sentence that has been on screen for less than this, in ms. */
const READING_TIME = 2500;
/** Someone who only watches does not need time to click on a message. */
const WATCHING_SPEED = 2;

const motions: { readonly [K in Command['kind']]?: Player['motion'] } = {
  play: 'forward',
  forward: 'forward',
  act: 'forward',
  back: 'backward',
};

export class Player {
  readonly options: PlaygroundOptions;
  program: PageProgram | undefined;
  /** The menu's current item: a world's test, or a challenge's id. Undefined until the playground is started. */
  chosen: string | undefined;
  /** The latest counterexample or saved run, and the event or the position to show first. */
  opened: { readonly run: PlayedRun; readonly at: number | RunPosition | undefined } | undefined;
  /** Undefined until the first run is open. */
  frame: Frame | undefined;
  run: PlayedRun = { test: '', seed: 1, actions: [] };
  /** The time on screen, in µs. */
  now = 0;
  isPlaying = false;
  speed = 1;
  /** Requests and faults happen by themselves, until the user makes a move. */
  hasRandomFaults = false;
  /** Which way the run has moved to get to the frame. Undefined after a jump. */
  motion: 'forward' | 'backward' | undefined;
  /** The keys of the messages that were dropped on the way. */
  dropped: readonly string[] = [];
  /** The selected node. A selected message takes precedence while it is in flight. */
  node: NodeId | undefined;
  message: string | undefined;
  /** The moves that `notice` refuses, if the user may insist on them. */
  refused: readonly (Move | Press)[] | undefined;
  filter: EventFilter = { text: '', node: '', showsIdle: false };
  /** The chosen tab of the panel. In a narrow playground, that panel takes room only while it is open. */
  tab: 'events' | 'fields' | 'explanation' = 'events';
  isPanelOpen = false;
  /** The branches of the tree of fields that are open. */
  readonly expanded = new Set<string>();
  /** Something outside the run has gone wrong. */
  error = '';
  private readonly simulator: Simulator;
  private readonly redraw: () => void;
  private noticeText = '';
  /** Where the user has taken the run. A broken program may not get that far, but the next one should. */
  private wanted: Moment | undefined;
  private queue: Promise<unknown> = Promise.resolve();
  /** Dragging the slider asks for many steps, of which only the last matters. */
  private latest: Command | undefined;
  /** The next turn of the random faults. Undefined after a jump in time, until the clock runs again. */
  private turn: number | undefined;
  /** The last notable thing that has happened, and the frame that first showed it. `at`: real time, in ms. */
  private news: (News & { readonly frame: Frame; readonly at: number }) | undefined;
  private pending = 0;
  private opening = 0;
  private isWaitingForProgram = false;

  constructor(options: PlaygroundOptions, redraw: () => void) {
    this.options = options;
    this.simulator = new Simulator(options.code);
    this.redraw = redraw;
  }

  /** One sentence about the last thing that the user did. */
  get notice(): string {
    return this.noticeText;
  }

  set notice(text: string) {
    this.noticeText = text;
    this.refused = undefined;
  }

  /** What to say above the stage. While the clock runs, a sentence stays for long enough to be read. */
  get sentence(): string {
    const { frame, news, isClockRunning } = this;
    if (news !== undefined && (isClockRunning || (news.isMajor && news.frame === frame))) return news.text;
    if (this.hasRandomFaults && isClockRunning) return 'Your program is running. Faults will strike at random.';
    return frame?.latest?.sentence ?? 'Nothing has happened yet.';
  }

  get isOpening(): boolean {
    return this.opening > 0;
  }

  get isClockRunning(): boolean {
    const { frame } = this;
    if (this.challenge !== undefined) return false;
    return (
      this.isPlaying && frame !== undefined && frame.ending === undefined && (!frame.isIdle || this.hasRandomFaults)
    );
  }

  /** While a challenge is chosen, its card takes the place of the run. */
  get challenge() {
    return this.options.menu.challenges.find(({ id }) => id === this.chosen);
  }

  /** Starts an item of the menu afresh. */
  start(item: string, seed = 1): void {
    if (item !== this.chosen) this.hasRandomFaults = false;
    this.chosen = item;
    if (this.challenge !== undefined) {
      this.redraw();
      return;
    }
    const opened = item === OPENED_RUN ? this.opened : undefined;
    const run = opened?.run ?? { test: item, seed, actions: [] };
    this.isWaitingForProgram = this.program === undefined;
    this.opening++;
    void this.enqueue(async () => {
      this.run = run;
      this.isPlaying = false;
      this.message = undefined;
      this.error = '';
      this.filter = { text: '', node: '', showsIdle: false };
      this.wanted = opened ? undefined : START;
      if (this.program === undefined) {
        this.frame = undefined;
        this.notice = 'Waiting for the program …';
        return;
      }
      this.say(this.frame ? '' : 'Starting …');
      if (typeof opened?.at === 'object') await this.reopenAt(opened.at);
      else await this.reopen(this.wanted, opened?.at);
      const { frame } = this;
      if (opened?.at !== undefined && frame !== undefined) this.wanted = { at: frame.at, taken: frame.taken };
      const isManual = frame?.hasManualTimers || prefersReducedMotion();
      this.isPlaying = opened === undefined && !isManual && this.error === '';
      this.notice = '';
    }).finally(() => this.opening--);
    this.redraw();
  }

  /** Starts a world that runs under random faults. */
  startWithFaults(world: string): void {
    this.start(world);
    this.hasRandomFaults = true;
    this.speed = WATCHING_SPEED;
  }

  /** Turning them off also pauses the run, so that the user can take over from here. */
  setRandomFaults(areOn: boolean): void {
    this.hasRandomFaults = areOn;
    this.turn = undefined;
    this.setPlaying(areOn);
  }

  startAgain(seed = this.run.seed): void {
    if (this.chosen !== undefined) this.start(this.chosen, seed);
  }

  openRun(run: PlayedRun, at: number | RunPosition | undefined): void {
    this.opened = { run, at };
    this.start(OPENED_RUN);
  }

  setProgram(program: PageProgram): void {
    const identityOf = (it?: PageProgram) => JSON.stringify([it?.sourceHash, it?.problems]);
    if (identityOf(program) === identityOf(this.program)) return;
    this.program = program;
    if (this.isWaitingForProgram) this.startAgain();
    else if (this.chosen !== undefined) void this.replay();
  }

  /** Repeats the same actions with the current program. */
  private replay(): Promise<void> {
    return this.enqueue(async () => {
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
    if (frame === undefined) return;
    const perMs = frame.msPerSecond * this.speed;
    // The clock runs a little ahead of the worker, so that the animation does not stutter.
    this.now = Math.min(this.now + Math.min(elapsed, GAP_MAX) * perMs, frame.nextAt + GAP_MAX * perMs);
    // The moves of a turn depend on the run at exactly that time, so the clock waits for them.
    const turnAt = this.hasRandomFaults ? this.nextTurn(frame) * turnLength(frame) : Number.POSITIVE_INFINITY;
    this.now = Math.min(this.now, turnAt);
    this.wanted = { at: Math.min(this.now, frame.nextAt - 1), taken: frame.taken };
    if (this.pending > 0) return;
    if (this.now >= frame.nextAt) void this.command({ kind: 'play', to: this.now });
    else if (this.now === turnAt) this.takeTurn(frame);
  }

  private nextTurn(frame: Frame): number {
    this.turn ??= Math.floor(this.now / turnLength(frame)) + 1;
    return this.turn;
  }

  private takeTurn(frame: Frame): void {
    const turn = this.nextTurn(frame);
    this.turn = turn + 1;
    // After a rewind, the moves that were made before are replayed first.
    const moves = frame.taken < frame.actions.length ? [] : movesOfTurn(frame, this.run.seed, turn);
    if (moves.length > 0) void this.command({ kind: 'act', moves, at: this.now });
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
    // A click on a refused move closes its menu, and so does one on "Do it anyway". The notice must outlast both.
    if (node !== undefined || message !== undefined) this.notice = '';
    this.setPlaying(this.isPlaying && message === undefined); // the message would arrive before the next click
  }

  /** Pauses, and moves along the timeline. */
  go(command: Extract<Command, { kind: 'seek' | 'forward' | 'back' }>): Promise<unknown> {
    this.isPlaying = false;
    return this.command(command);
  }

  /** Undefined if at least one of the moves is allowed. */
  restrictionOn(moves: readonly (Move | Press)[]): Restriction | undefined {
    const found = moves.map((move) => restrictionOn(move, this.frame?.restrictions ?? []));
    return found.includes(undefined) ? undefined : found[0];
  }

  /** Makes those of the moves that are allowed. If none is, it says why. */
  act(...moves: (Move | Press)[]): void {
    const restriction = this.restrictionOn(moves);
    if (restriction === undefined) {
      this.insist(moves.filter((move) => this.restrictionOn([move]) === undefined));
      return;
    }
    this.isPlaying = false;
    this.say(restriction.reason);
    if (restriction.canBeIgnored) this.refused = moves;
  }

  insist(moves: readonly (Move | Press)[]): void {
    this.hasRandomFaults = false;
    void this.command({ kind: 'act', moves, at: this.now });
  }

  setFilter(change: Partial<EventFilter>): void {
    this.filter = { ...this.filter, ...change };
    void this.command({ kind: 'look' });
  }

  showPanel(tab: Player['tab'], isOpen = true): void {
    this.tab = tab;
    this.isPanelOpen = isOpen;
    this.redraw();
  }

  save(): Promise<SavedRun | undefined> {
    const { id: lab, suiteHash } = this.options.lab;
    const { label: program = '', sourceHash = '' } = this.program ?? {};
    return this.command({ kind: 'save', origin: { lab, suiteHash, sourceHash, program } });
  }

  /** Pauses, and waits for the commands that are under way, so that the position is the one on screen. */
  share(): Promise<void> {
    this.setPlaying(false);
    return this.enqueue(async () => {
      const { frame, run, now, node } = this;
      if (frame !== undefined) this.options.shareRun?.(run, { step: frame.step, steps: frame.steps, now, node });
    });
  }

  say(notice: string): void {
    this.notice = notice;
    this.redraw();
  }

  private command(command: Command): Promise<SavedRun | undefined> {
    this.latest = command;
    return this.enqueue(async () => {
      if (command.kind === 'seek' && this.latest?.kind === 'seek' && this.latest !== command) return undefined;
      const before = this.frame;
      const result = await this.simulator.execute({ command, filter: this.filter });
      if (result.kind !== 'done') return this.recover(result, before);
      this.show(result.frame, command);
      if (command.kind === 'save' || command.kind === 'look') return result.saved;
      if (before !== undefined && (command.kind === 'play' || command.kind === 'act'))
        this.noteNews(before, result.frame);
      else this.forgetTime();
      const { at, taken, actions, refusal, ending } = result.frame;
      const isFlowing = command.kind === 'play' && ending === undefined;
      this.now = isFlowing ? Math.max(at, this.now) : at;
      if (command.kind === 'act') this.run = { ...this.run, actions };
      this.wanted = { at, taken };
      if (command.kind !== 'play') this.notice = refusal ?? '';
      if (refusal !== undefined) this.isPlaying = false;
      return undefined;
    });
  }

  private show(frame: Frame, command?: Command): void {
    const drops = command?.kind === 'act' ? command.moves.filter((it) => it.kind === 'drop') : [];
    this.dropped = drops.flatMap((move) => ('type' in move && this.frame && messageNamed(this.frame, move)?.key) || []);
    this.motion = command && motions[command.kind];
    const hasFailed = (it: Frame | undefined) => it?.ending?.kind === 'failed';
    if (hasFailed(frame) && !hasFailed(this.frame)) this.tab = 'explanation';
    if (!hasFailed(frame) && this.tab === 'explanation') this.tab = 'events';
    this.frame = frame;
  }

  private noteNews(before: Frame, frame: Frame): void {
    // Someone who watches for faults does not care about every heartbeat.
    const routine = frame.latest && !this.hasRandomFaults ? { text: frame.latest.sentence, isMajor: false } : undefined;
    const news = newsBetween(before, frame) ?? routine;
    const at = performance.now();
    const hasBeenRead = this.news === undefined || at - this.news.at > READING_TIME;
    if (news !== undefined && (news.isMajor || hasBeenRead)) this.news = { ...news, frame, at };
  }

  /** The run has jumped to another moment. */
  private forgetTime(): void {
    this.news = undefined;
    this.turn = undefined;
  }

  private async reopen(moment: Moment | undefined, event?: number): Promise<void> {
    const program = this.program?.built;
    if (program === undefined) return;
    // A file's `stop` only says where to open the run. Once the user has moved on, it must not end the run.
    const run = moment ? { ...this.run, actions: this.run.actions.filter(({ kind }) => kind !== 'stop') } : this.run;
    const command: Command = { kind: 'open', run, program, moment, event };
    const result = await this.simulator.execute({ command, filter: this.filter });
    if (result.kind !== 'done') return moment === BEFORE_BOOTS ? undefined : this.recover(result, undefined);
    this.show(result.frame);
    this.forgetTime();
    const { at, nextAt, ending } = result.frame;
    this.now = ending === undefined ? Math.max(at, Math.min(moment?.at ?? at, nextAt)) : at;
  }

  /** Goes as far as the run had got, so that the timeline has the same length, and then back to the position. */
  private async reopenAt(position: RunPosition): Promise<void> {
    await this.reopen(START);
    if (this.error !== '') return;
    for (const step of [position.steps, position.step]) {
      const result = await this.simulator.execute({ command: { kind: 'seek', step }, filter: this.filter });
      if (result.kind !== 'done') return this.recover(result, undefined);
      const { at, nextAt, nodes } = result.frame;
      this.show(result.frame);
      this.now = Math.max(at, Math.min(position.now, nextAt));
      this.node = nodes.find(({ id }) => id === position.node)?.id;
    }
  }

  /** Goes back to a moment that is known to work. */
  private async recover(result: { kind: 'hung' } | { text: string }, known: Moment | undefined): Promise<undefined> {
    this.isPlaying = false;
    this.error =
      'text' in result
        ? `The playground failed: ${result.text}`
        : 'The program did not return from a handler, so it was stopped and the run was rewound. The usual cause is ' +
          'a built-in function with too much to do, such as a regular expression that backtracks. Look for one in your code.';
    await this.reopen(known ? { at: known.at - 1, taken: known.taken } : BEFORE_BOOTS);
    return undefined;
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
