/** Compiles a player's lines, and has a worker check them. Its code is needed only once the player starts to edit. */
import { errorMessage } from '../../../grading/course/errors.ts';
import { matches } from '../../../grading/judge/checked.ts';
import { Hung, WorkerClient } from '../../page/worker-client.browser.ts';
import type { PositionAfter } from '../challenge/display.ts';
import type { Position } from '../challenge/position.ts';
import { isInRange } from './flawed-program.ts';
import type { Outcome } from './outcome.ts';
import type { Compiled, FixCommand } from './page-data.ts';
import { Verdict } from './verdict.ts';

/** The site compiles in a worker, and `lockstep play` in its server. Both reject with an Error for the player. */
export interface FixTools {
  readonly workerCode: () => Promise<string>;
  readonly compile: (lines: string) => Promise<Compiled>;
}

export interface Checked {
  readonly outcome: Outcome;
  /** For the runs that the outcome names. Absent if the program did not run. */
  readonly positionAfter?: PositionAfter;
}

/** Lines are never shared, so at worst a malformed position stops the page of the player who caused it. */
const isPosition = (reply: unknown): reply is Position => typeof reply === 'object' && reply !== null;
const isVerdict = (reply: unknown): reply is Verdict => matches(Verdict, reply);

export class Fixer {
  private readonly challenge: string;
  private readonly graph: Blob;
  private readonly tools: FixTools;
  private readonly worker: WorkerClient<FixCommand>;

  /** `graph`: that of the flawed program, gzipped. */
  constructor(challenge: string, graph: Blob, tools: FixTools) {
    this.challenge = challenge;
    this.graph = graph;
    this.tools = tools;
    this.worker = new WorkerClient(async () => ({
      script: new Blob([await tools.workerCode()], { type: 'text/javascript' }),
    }));
  }

  /** Loads the compiler and the worker while the player types. The first check will report any error. */
  warmUp(): void {
    this.tools.compile('').catch(() => {});
    this.worker.warmUp();
  }

  /** `attack`: the moves of the player's win. Never rejects. */
  async check(lines: string, attack: readonly string[], signal: AbortSignal): Promise<Checked> {
    const { challenge, graph, worker } = this;
    try {
      const { problems, ...program } = await this.tools.compile(lines);
      const [problem] = problems;
      if (problem !== undefined) {
        const line = isInRange(program.lines, problem) ? problem.line - program.lines.from + 1 : undefined;
        return { outcome: { kind: 'rejected', line, text: problem.text, advice: problem.fix } };
      }
      const command = { kind: 'judge', challenge, program, moves: attack, graph } as const;
      return {
        outcome: await worker.ask(command, { isReply: isVerdict, signal }),
        positionAfter: (moves) => worker.ask({ kind: 'position', challenge, program, moves }, { isReply: isPosition }),
      };
    } catch (error) {
      return { outcome: error instanceof Hung ? { kind: 'hung' } : { kind: 'unchecked', text: errorMessage(error) } };
    }
  }
}
