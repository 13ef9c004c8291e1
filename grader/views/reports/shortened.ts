/** Shortens everything in a report whose size depends on the program. The size of the rest depends only on the lab. */
import type { Counterexample, Failure, GradeReport, Harm, OpenedRun, TestResult } from '../../grading/judge/report.ts';
import { citedIn } from '../diagram/cited.ts';

/** A report has hundreds of sentences but few lists, so a sentence gets this fraction of a list's size. */
const SENTENCE_SHARE = 1 / 50;

const sizeOf = (value: unknown): number => JSON.stringify(value).length;

/** `size`: how many characters of JSON each list, drawing or transcript may take. With 0, none is left. */
export function shortened(report: GradeReport, size: number): GradeReport {
  const shortener = new Shortener(size);
  const short = shortener.report(report);
  return shortener.paths.length === 0 ? report : { ...short, shortened: shortener.paths };
}

/** Each method takes a value and its JSON pointer. */
class Shortener {
  /** The pointers of the values that were shortened. */
  readonly paths: string[] = [];
  private readonly size: number;

  constructor(size: number) {
    this.size = size;
  }

  report(report: GradeReport): GradeReport {
    const { problems, warnings, failures, nextSteps, parts, tests, run } = report;
    const listed = this.list(failures, '/failures', (it) =>
      sizeOf({ ...it, because: '', counterexample: null, harm: undefined }),
    );
    return {
      ...report,
      problems: this.list(problems, '/problems'),
      ...(warnings && { warnings: this.list(warnings, '/warnings') }),
      failures: listed.map((it, i) => this.failure(it, `/failures/${i}`)),
      ...(nextSteps && {
        nextSteps: nextSteps.map((step, i) => ({
          ...step,
          todos: this.list(step.todos, `/nextSteps/${i}/todos`),
          check: this.test(step.check, `/nextSteps/${i}/check`),
          failure: this.failure(step.failure, `/nextSteps/${i}/failure`),
        })),
      }),
      parts: parts.map((part, i) => ({
        ...part,
        properties: part.properties.map((it, k) => this.reason(it, `/parts/${i}/properties/${k}`)),
        charges: part.charges.map((it, k) => this.reason(it, `/parts/${i}/charges/${k}`)),
      })),
      tests: tests.map((it, i) => this.test(it, `/tests/${i}`)),
      ...(run && { run: { ...this.run(run, '/run', []), ending: this.sentence(run.ending, '/run/ending') } }),
    };
  }

  private failure(failure: Failure, path: string): Failure {
    const { counterexample, harm } = failure;
    return {
      ...this.reason(failure, path),
      counterexample: counterexample && this.counterexample(counterexample, `${path}/counterexample`),
      ...(harm && { harm: this.harm(harm, `${path}/harm`) }),
    };
  }

  private harm(harm: Harm, path: string): Harm {
    const { counterexample } = harm;
    return {
      ...this.reason(harm, path),
      counterexample: counterexample && this.counterexample(counterexample, `${path}/counterexample`),
    };
  }

  private test(test: TestResult, path: string): TestResult {
    const { demonstration } = test;
    return {
      ...this.reason(test, path),
      ...(demonstration && { demonstration: this.counterexample(demonstration, `${path}/demonstration`) }),
    };
  }

  private counterexample(whole: Counterexample, path: string): Counterexample {
    const cited = citedIn(whole);
    const cause = whole.cause && this.sentence(whole.cause, `${path}/cause`);
    const facts = whole.facts.map((it, i) => ({ ...it, text: this.sentence(it.text, `${path}/facts/${i}/text`) }));
    const step = whole.violatedStep && { violatedStep: this.reason(whole.violatedStep, `${path}/violatedStep`) };
    return this.run({ ...this.reason(whole, path), cause, facts, ...step }, path, [
      ...cited,
      ...(whole.needed ?? []).toReversed(),
    ]);
  }

  /** `important`: the numbers of the events to keep if any can be kept. The last events come next. */
  private run<T extends Counterexample | OpenedRun>(run: T, path: string, important: readonly number[]): T {
    const { events, pictures, transcript } = run;
    const byNumber = new Map(events.map((event) => [event.n, event]));
    const ranked = new Set([...important.flatMap((n) => byNumber.get(n) ?? []), ...events.toReversed()]);
    const kept = new Set(this.list([...ranked], `${path}/events`));
    const short = { ...run, events: events.filter((event) => kept.has(event)) };
    if (pictures !== undefined) short.pictures = this.list(pictures.toReversed(), `${path}/pictures`).reverse();
    if (transcript !== null && !this.fits(transcript.base64, `${path}/transcript/base64`))
      short.transcript = { ...transcript, base64: '' };
    // The messages on the stage follow from the events, so it needs all of them.
    if (short.events.length < events.length) delete short.stage;
    const fields: Partial<Pick<Counterexample, (typeof indivisible)[number]>> = short;
    for (const key of indivisible)
      if (fields[key] !== undefined && !this.fits(fields[key], `${path}/${key}`)) delete fields[key];
    return short;
  }

  private reason<T extends { readonly because: string | null }>(it: T, path: string): T {
    return it.because === null ? it : { ...it, because: this.sentence(it.because, `${path}/because`) };
  }

  private sentence(text: string, path: string): string {
    const length = Math.floor(this.size * SENTENCE_SHARE);
    if (text.length <= length) return text;
    this.paths.push(path);
    // Half of a surrogate pair is not valid Unicode.
    return `${text.slice(0, length).replace(/[\ud800-\udbff]$/, '')}…`;
  }

  /** The first items, as many as fit. */
  private list<T>(items: readonly T[], path: string, measure: (item: T) => number = sizeOf): T[] {
    let left = this.size;
    for (const [place, item] of items.entries()) {
      left -= measure(item);
      if (left >= 0) continue;
      this.paths.push(path);
      return items.slice(0, place);
    }
    return [...items];
  }

  private fits(value: unknown, path: string): boolean {
    return this.list([value], path).length === 1;
  }
}

/** The optional fields of a run that are kept whole or not at all. */
const indivisible = ['violation', 'drawing', 'call', 'wait', 'needed', 'earlier', 'stage'] as const;
