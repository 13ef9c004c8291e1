/**
 * The state graph of a program in one small world: every answer that a model check needed. It stands in for the program
 * in that world, without containing any of its code.
 */
import type { Json } from '#contract';
import type { Effect } from '../../simulator/effects.ts';
import { canonical } from './canonical.ts';
import type { Answer, LocalHistory, NodeRunner, Question } from './node-runner.ts';

/** JSON data. Most edges have the same few messages, effects and statuses, so they refer to `values` by index. */
export interface StateGraph {
  /** If false, the clock is not part of a question. */
  readonly readsClock: boolean;
  readonly values: readonly Json[];
  readonly edges: readonly Edge[];
}

type Edge = readonly [
  ...question: [node: number, kind: number, state: number, from: number, subject: number, clock: number],
  ...answer: [state: number, effects: number, status: number, left: number, note?: number],
];
const QUESTION_LENGTH = 6;

/** Passes questions on to the program, and remembers the answers. */
export class GraphRecorder implements NodeRunner {
  private readonly program: NodeRunner;
  private readonly numbers = new Map<string, number>();
  private readonly edges: Edge[] = [];
  private readsClock = false;
  /** What went wrong in the first handler that left no state. The graph has no edge for it. */
  failure: string | undefined;

  constructor(program: NodeRunner) {
    this.program = program;
  }

  answer(questions: readonly Question[]): readonly Answer[] {
    const answers = this.program.answer(questions);
    for (const [i, { node, kind, state, from, subject, clock = 0 }] of questions.entries()) {
      const answer = answers[i] as Answer; // one for each question
      if (answer.state < 0) {
        this.failure ??= answer.nodeError?.text ?? answer.unreadable;
        continue;
      }
      this.readsClock ||= answer.readsClock;
      const results = [this.intern(answer.effects), this.intern(answer.status), this.intern(answer.left)] as const;
      const edge = [node, kind, state, from, this.intern(subject), clock, answer.state, ...results] as const;
      this.edges.push(answer.note === undefined ? edge : [...edge, this.intern(answer.note)]);
    }
    return answers;
  }

  audit(history: LocalHistory): string | undefined {
    return this.program.audit(history);
  }

  get graph(): StateGraph {
    const values = [...this.numbers.keys()].map((text): Json => JSON.parse(text));
    return { readsClock: this.readsClock, values, edges: this.edges };
  }

  private intern(value: unknown): number {
    const text = JSON.stringify(value);
    const number = this.numbers.get(text) ?? this.numbers.size;
    this.numbers.set(text, number);
    return number;
  }
}

export class GraphPlayer implements NodeRunner {
  private readonly graph: StateGraph;
  private readonly edges = new Map<string, Edge>();

  constructor(graph: StateGraph) {
    this.graph = graph;
    const subjects = new Map<number, string>();
    for (const edge of graph.edges) {
      const [node, kind, state, from, subject, clock] = edge;
      const text = subjects.get(subject) ?? canonical(graph.values[subject] ?? null);
      subjects.set(subject, text);
      this.edges.set(this.questionKey({ node, kind, state, from, clock }, text), edge);
    }
  }

  /** Throws an Error for a step that the model check never explored. */
  answer(questions: readonly Question[]): readonly Answer[] {
    return questions.map((question) => {
      const edge = this.edges.get(this.questionKey(question, canonical(question.subject)));
      if (edge === undefined) throw new Error('The state graph has no such step. Was it made for another world?');
      const [, effects, status = null, left, note] = edge
        .slice(QUESTION_LENGTH)
        .map((it = -1) => this.graph.values[it]);
      return {
        state: edge[QUESTION_LENGTH],
        status,
        nodeError: undefined,
        unreadable: undefined,
        effects: effects as readonly Effect[],
        left: left as readonly number[], // as the recorder stored them
        readsClock: false,
        lacksOutcome: false,
        tellsApart: false,
        note: typeof note === 'string' ? note : undefined,
      };
    });
  }

  audit(): undefined {}

  private questionKey(
    question: Pick<Question, 'node' | 'state' | 'from' | 'clock'> & { kind: number },
    subject: string,
  ): string {
    const { node, kind, state, from, clock = 0 } = question;
    return `${node} ${kind} ${state} ${from} ${this.graph.readsClock ? clock : 0} ${subject}`;
  }
}
