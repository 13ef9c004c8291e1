/** Finds the mistakes in a lab's description of the stage. The stage itself hides them, by showing raw data instead. */
import type { Json } from '#contract';
import { RunState } from '../../engine/simulator/run-state.ts';
import type { NodeView } from '../../engine/trace/picture.ts';
import { short, typeOf } from '../../engine/trace/short.ts';
import type { StageDescription } from '../../engine/trace/stage.ts';
import { CourseError, errorMessage } from '../../grading/course/errors.ts';
import type { Protocol } from '../../grading/course/suite.ts';
import { importModule } from '../../grading/loader/course-modules.ts';
import { stageEntry } from '../../grading/loader/load-suite.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import type { Game } from '../../web/playground/challenge/game.ts';

/** Empty if the lab has no description. Throws a CourseError. */
export async function loadStage(lab: string): Promise<StageDescription> {
  const file = stageEntry(lab, courseRoot);
  if (file === undefined) return {};
  const { stage } = await importModule<{ stage?: StageDescription }>(file, courseRoot);
  if (stage === undefined) throw new CourseError(`${file} must export a description called \`stage\`.`);
  return stage;
}

const typesIn = (schema: Protocol['message']): string[] =>
  schema.anyOf?.flatMap(typesIn) ?? [schema.properties?.type?.const ?? []].flat();

/** Tries a challenge's words, which include its own `stage`, along the moves of a win. */
export function stageProblemsIn(game: Game, win: readonly string[]): string[] {
  const { nodes, protocol } = game.world;
  const check = new StageCheck(game.stage);
  const state = new RunState(nodes);
  for (const event of game.counterexample(win)?.events ?? []) {
    state.add(event);
    check.checkNodes(state.nodes);
    if (event.kind !== 'handler') continue;
    for (const effect of event.effects) if (effect.kind === 'set-timer') check.checkTimer(effect.name);
  }
  check.checkHistory(state.nodes, protocol);
  return check.problems;
}

/** Give it the runs of correct programs, or of a challenge's. */
export class StageCheck {
  private readonly stage: StageDescription;
  /** Only the first problem of each function, and of each type of message. */
  private readonly found = new Map<string, string>();

  constructor(stage: StageDescription) {
    this.stage = stage;
  }

  get problems(): string[] {
    return [...this.found.values()];
  }

  /** The nodes at one moment. */
  checkNodes(nodes: readonly NodeView[]): void {
    for (const node of nodes) {
      const subject = () => `${node.node}, with the status ${short(node.status)}`;
      if (node.isUp) this.call('role', subject, () => this.stage.role?.(node, nodes));
      this.call('fields', subject, () => this.stage.fields?.(node, nodes));
    }
  }

  /** All that the nodes have sent, been asked and output so far. */
  checkHistory(nodes: readonly NodeView[], protocol: Pick<Protocol, 'message'>): void {
    const declared = typesIn(protocol.message);
    for (const { sent, requests, outputs } of nodes) {
      for (const { message } of sent) this.checkMessage(message, declared);
      for (const { request } of requests) this.callWith('request', request);
      for (const { value } of outputs) this.callWith('output', value);
    }
  }

  checkTimer(name: string): void {
    this.call(
      'timer',
      () => name,
      () => this.stage.timer?.(name),
    );
  }

  private checkMessage(message: Json, declared: readonly string[]): void {
    const type = typeOf(message);
    const isUndescribed = this.stage.message !== undefined && this.callWith('message', message) === undefined;
    if (isUndescribed && declared.includes(type))
      this.note(`type ${type}`, () => `\`message\` has no words for ${short(message)}.`);
  }

  private callWith(name: 'message' | 'request' | 'output', value: Json): unknown {
    const subject = () => short(value);
    return this.call(name, subject, () => this.stage[name]?.(value));
  }

  /** Returns null if `describe` throws. */
  private call(name: keyof StageDescription, subject: () => string, describe: () => unknown): unknown {
    try {
      return describe();
    } catch (error) {
      this.note(name, () => `\`${name}\` throws for ${subject()}: ${errorMessage(error)}`);
      return null;
    }
  }

  private note(key: string, problem: () => string): void {
    if (!this.found.has(key)) this.found.set(key, problem());
  }
}
