/**
 * Limits the steps that a program may take: `stepsMax` in any one handler, and on average only a fraction of that per
 * call over a run. This bounds the total grading work without reading a clock.
 */
import { tooLong } from './describe-thrown.ts';

/** The program's side: its instrumented code does the counting. */
export interface StepCounter {
  /** Called before each handler: it may take this many steps, and the call depth is reset to 0. */
  reset(steps: number): void;
  /** The steps remaining. Absent from programs that do not count steps. */
  stepsLeft?(): number;
}

/**
 * The fraction of `stepsMax` granted per call. (Measured: correct programs take up to 5,000 steps on average, and
 * 12,000 in a single call.)
 */
const share = 1 / 20;

export class StepBudget {
  private readonly stepsMax: number;
  private readonly modelChecking: boolean;
  private left: number;
  private given: number;

  /** `modelChecking`: every call gets the same budget, so that its result does not depend on earlier calls. */
  constructor(stepsMax: number, modelChecking: boolean) {
    this.stepsMax = stepsMax;
    this.modelChecking = modelChecking;
    this.left = stepsMax;
    this.given = stepsMax;
  }

  /**
   * For module-level code. It is not charged to any run, because a program that all boots share evaluates its files in
   * the first run only.
   */
  lend(program?: StepCounter): void {
    this.given = this.stepsMax;
    program?.reset(this.given);
  }

  /** Call it before a handler … */
  give(program: StepCounter | undefined): void {
    const more = Math.ceil(this.stepsMax * share);
    this.given = this.modelChecking ? more : Math.min(this.stepsMax, this.left + more);
    program?.reset(this.given);
  }

  /** … and after it. */
  takeBack(program: StepCounter | undefined): void {
    this.left = program?.stepsLeft?.() ?? this.given;
  }

  /** Why the handler was stopped. */
  explain(handler: string): string {
    const { given, stepsMax } = this;
    if (given === stepsMax) return tooLong(handler, stepsMax);
    return (
      `${handler} took more than the ${given} steps that were left: ` +
      `calls may average at most ${stepsMax * share} steps. Look for work that is repeated unnecessarily.`
    );
  }
}
