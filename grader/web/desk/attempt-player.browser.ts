/** Plays a student's attempts at one flaw on the stage. */
import { html, nothing } from 'lit-html';
import { plural } from '../../views/reports/style.ts';
import { endingOf, motionBetween, sceneOf } from '../playground/challenge/display.ts';
import type { Position } from '../playground/challenge/position.ts';
import { sentence } from '../playground/challenge/sentence.ts';
import type { Scene } from '../stage/scene.ts';
import { stage } from '../stage/stage.browser.ts';
import type { AnswerAddress, Attempt } from './api.ts';
import { call } from './host.browser.ts';

/** In ms. */
const MOVE_MS = 800;

export class AttemptPlayer {
  private readonly address: AnswerAddress;
  private readonly draw: () => void;
  /** Undefined until they have arrived. */
  private attempts: readonly Attempt[] | undefined;
  private chosen = 0;
  /** The end of the chosen attempt, and what is on the stage. Undefined until that has arrived. */
  private last: Position | undefined;
  private shown: Position | undefined;
  private motion: Scene['motion'];
  private problem = '';
  /** Counts the examiner's commands, so that an answer or a step that comes too late is dropped. */
  private commands = 0;

  constructor(address: AnswerAddress, draw: () => void) {
    this.address = address;
    this.draw = draw;
    void this.fetch(call('attempts', address), this.commands, (attempts) => {
      this.attempts = attempts;
      void this.choose(attempts.length - 1);
    });
  }

  step(by: number): void {
    if (this.shown !== undefined) void this.lookAt(this.shown.moves.length + by, ++this.commands);
  }

  switchAttempt(by: number): void {
    void this.choose(this.chosen + by);
  }

  chooseLongest(): void {
    void this.choose(this.longest);
  }

  async play(): Promise<void> {
    if (this.last === undefined) return;
    const command = ++this.commands;
    for (let count = 0; command === this.commands && count <= (this.last?.moves.length ?? 0); count++) {
      await this.lookAt(count, command);
      await new Promise((resolve) => setTimeout(resolve, MOVE_MS));
    }
  }

  stop(): void {
    this.commands++;
  }

  template() {
    const { attempts, last, shown, problem } = this;
    if (attempts?.length === 0) return html`<p class="empty">The hand-in has no moves for this flaw.</p>`;
    if (problem !== '') return html`<p class="card warning">${problem}</p>`;
    if (attempts === undefined || last === undefined || shown === undefined)
      return html`<p class="empty">Replaying …</p>`;
    const ending = shown === last ? endingOf(last, {}) : undefined;
    const scene = { ...sceneOf(shown, undefined, ending), motion: this.motion };
    const options = attempts.map(
      ({ label, moves }, nth) =>
        html`<option value=${nth} .selected=${nth === this.chosen}>${label}: ${plural(moves.length, 'move')}</option>`,
    );
    const moves = last.history.map(
      ({ cause, effects, message }, nth) => html`<li aria-current=${nth + 1 === shown.moves.length ? 'step' : nothing}>
        <button type="button" tabindex="-1" @click=${() => this.lookAt(nth + 1, ++this.commands)}>${sentence(cause)}
          ${message && html`<code>${message.raw}</code>`} <small>${effects}</small></button></li>`,
    );
    // A student who came close may have started over just before the end.
    const longer = html`<button type="button" class="primary" @click=${() => this.chooseLongest()}>
      Their longest attempt has ${plural(attempts[this.longest]?.moves.length ?? 0, 'move')}<kbd>l</kbd></button>`;
    const choose = ({ target }: { target: HTMLSelectElement }) => {
      target.blur(); // so that the keys go to the marking again
      return this.choose(Number(target.value));
    };
    return html`<div class="player">
      <div class="buttons">
        <select aria-label="Attempt" @change=${choose}>${options}</select>
        <button type="button" @click=${() => this.play()}>Play<kbd>p</kbd></button>
        <button type="button" aria-label="Previous move" @click=${() => this.step(-1)}>←</button>
        <button type="button" aria-label="Next move" @click=${() => this.step(1)}>→</button>
        <p class=${last.violation === undefined ? 'outcome' : 'outcome is-won'}>${outcomeOf(last)}</p>
        ${last.violation === undefined && this.chosen !== this.longest ? longer : nothing}
      </div>
      <div class="arena">${stage(scene, { showsAllFields: true })}</div>
      <ol class="moves" aria-label="Moves" tabindex="0">${moves}</ol>
    </div>`;
  }

  /** Of several, the latest. */
  private get longest(): number {
    const lengths = this.attempts?.map(({ moves }) => moves.length) ?? [];
    return lengths.lastIndexOf(Math.max(...lengths));
  }

  private async choose(nth: number): Promise<void> {
    const attempt = this.attempts?.[nth];
    if (attempt === undefined) return;
    this.chosen = nth;
    this.last = undefined;
    this.shown = undefined;
    await this.fetch(this.positionAfter(attempt.moves), ++this.commands, (position) => {
      this.last = position;
      this.shown = position;
      this.motion = undefined;
    });
  }

  private async lookAt(count: number, command: number): Promise<void> {
    const { last, shown } = this;
    if (last === undefined || shown === undefined || count < 0 || count > last.moves.length) return;
    await this.fetch(this.positionAfter(last.moves.slice(0, count)), command, (position) => {
      this.motion = motionBetween(shown, position);
      this.shown = count === last.moves.length ? last : position;
    });
  }

  private positionAfter(moves: readonly string[]): Promise<Position> {
    return call('position', { ...this.address, moves });
  }

  private async fetch<T extends object>(request: Promise<T>, command: number, use: (result: T) => void): Promise<void> {
    const result = await request.catch((error: Error) => error.message);
    if (command !== this.commands) return;
    this.problem = typeof result === 'string' ? `The moves cannot be replayed. ${result}` : '';
    if (typeof result !== 'string') use(result);
    this.draw();
    document.querySelector('.moves [aria-current]')?.scrollIntoView({ block: 'nearest' });
  }
}

function outcomeOf({ violation, refusal, moves, fewestMoves }: Position): string {
  if (violation !== undefined) return `It wins. ${violation}`;
  if (refusal !== undefined) return `Move ${moves.length + 1} cannot be made. ${refusal}`;
  return `It does not win. The shortest win has ${plural(fewestMoves, 'move')}.`;
}
