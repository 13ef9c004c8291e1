/**
 * Lists the steps of a state. If answers are missing, it batches the questions with those of the next states into one
 * call.
 */
import type { Machine } from '../states/machine.ts';
import type { Frontier } from './frontier.ts';

/** How many waiting states to collect questions from. */
const AHEAD = 256;

export class Asking {
  private readonly machine: Machine;
  private readonly crashesMax: number;
  private readonly ahead: Int32Array;

  constructor(machine: Machine, crashesMax: number) {
    this.machine = machine;
    this.crashesMax = crashesMax;
    this.ahead = new Int32Array(machine.stateLength + 2);
  }

  /** The number of steps, which are then in `machine.steps`. */
  fill(state: Int32Array, waiting: Frontier): number {
    for (;;) {
      const count = this.steps(state);
      if (count >= 0) return count;
      const many = Math.min(AHEAD, waiting.size);
      for (let i = 0; i < many; i++) {
        waiting.peek(i, this.ahead);
        this.steps(this.ahead);
      }
      this.machine.ask();
    }
  }

  private steps(state: Int32Array): number {
    const { machine, crashesMax } = this;
    return machine.fill(state, (state[machine.crashesAt] as number) < crashesMax); // inside the state
  }
}
