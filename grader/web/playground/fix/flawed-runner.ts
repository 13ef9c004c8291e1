/** Runs a challenge's public program for the model checker, and notes when its flawed lines run. */
import type { Setting } from '../../../engine/model-checker/nodes/handler-runner.ts';
import { LocalStates } from '../../../engine/model-checker/nodes/local-states.ts';
import type { Answer, NodeRunner, Question } from '../../../engine/model-checker/nodes/node-runner.ts';
import type { LiveProgram, SiteListener, StartBoot } from '../../../engine/simulator/live-backend.ts';
import { isObject } from '../../../engine/tracer/evaluation.ts';
import type { Site } from '../../../engine/tracer/sites.ts';
import { briefText } from '../../../engine/tracer/snapshot.ts';
import type { BuiltProgram } from '../../../grading/compiler/program.ts';
import type { Protocol } from '../../../grading/course/suite.ts';
import { whereIn } from '../../../grading/sandbox/guest/where.ts';
import { isInRange, type LineRange } from './flawed-program.ts';

export type Loader = (code: string, stateless?: boolean) => StartBoot;

/** Creates a runner that knows no states yet. */
export type RunnerFor = (setting: Setting) => NodeRunner;

/** Each answer has a `note` if its handler ran one of the `watched` lines: see `LineWatcher`. */
export function flawedRunner(built: BuiltProgram, watched: LineRange, { roles }: Protocol, load: Loader): RunnerFor {
  const { code, sites = [] } = built.probed ?? { code: built.code };
  const classes = Object.entries(roles).map(([name, role]) => [name, { ...role, file: watched.file }]);
  return (setting) => {
    const watcher = new LineWatcher(sites, watched);
    const listening = (start: StartBoot): StartBoot => {
      return (hooks) => start({ ...hooks, sites: watcher });
    };
    let engineNote: string | undefined;
    const program: LiveProgram = {
      engineNote: (text) => (engineNote = text.replace(/^\w*Error: /, '')),
      start: listening(load(code, built.stateless)),
      ...(built.stateless && { fresh: listening(load(code)) }),
      where: whereIn(built),
      literals: built.literals,
      classes: Object.fromEntries(classes),
    };
    const states = new LocalStates(setting, program, undefined, () => {
      watcher.clear();
      engineNote = undefined;
    });
    const answerOne = (question: Question): Answer => {
      const { nodeError, ...answer } = states.answerOne(question);
      // No grade depends on this text, so it may quote the JavaScript engine.
      const explained =
        nodeError && engineNote ? { ...nodeError, text: `${nodeError.text}: ${engineNote}` } : nodeError;
      return { ...answer, nodeError: explained, note: watcher.note };
    };
    return { answer: (questions) => questions.map(answerOne), audit: (history) => states.audit(history) };
  };
}

/** More would push the code out of sight. */
const VALUES_MAX = 3;

const textOf = (value: unknown): string => {
  if (isObject(value)) return briefText(value).text;
  return typeof value === 'string' ? JSON.stringify(value) : String(value);
};

/** Follows one handler. */
class LineWatcher implements SiteListener {
  private readonly sites: readonly Site[];
  private readonly watched: LineRange;
  /** By their number: the local variables whose values are known. */
  private readonly variables = new Map<number, { name: string; owner: number; value: unknown }>();
  /** Name → value, as the watched lines found it when they first ran. Undefined until then. */
  private found: Map<string, string> | undefined;

  constructor(sites: readonly Site[], watched: LineRange) {
    this.sites = sites;
    this.watched = watched;
  }

  /** Such as "saved = { term: 1 }". It is empty if the lines ran without variables, and undefined if they did not. */
  get note(): string | undefined {
    if (this.found === undefined) return undefined;
    const values = [...this.found].slice(-VALUES_MAX);
    return values.map(([name, text]) => `${name} = ${text}`).join('\n');
  }

  clear(): void {
    this.variables.clear();
    this.found = undefined;
  }

  /** A new call of a function has new variables. */
  enter(site: number): void {
    for (const [number, { owner }] of this.variables) if (owner === site) this.variables.delete(number);
  }

  begin(number: number): number {
    const site = this.sites[number];
    if (this.found === undefined && site !== undefined && isInRange(this.watched, site)) {
      const own = [...this.variables.values()].filter(({ owner }) => owner === site.owner);
      this.found = new Map(own.map(({ name, value }) => [name, textOf(value)]));
    }
    return number;
  }

  finish(number: number, value: unknown): void {
    const site = this.sites[number];
    if (site === undefined || site.file !== this.watched.file || typeof value === 'function') return;
    const { form, use, owner } = site;
    if (form.kind === 'assign-variables') for (const it of form.bindings) this.variables.delete(it.number);
    if (use.kind === 'declaration')
      for (const it of use.bindings) if (it.path.length === 0) this.variables.set(it.number, { ...it, value });
    if (form.kind !== 'variable' || form.variable.owner !== owner) return;
    const { name } = form.variable;
    this.variables.set(form.variable.number, { name, owner, value });
    if (isInRange(this.watched, site) && !this.found?.has(name)) this.found?.set(name, textOf(value));
  }
}
