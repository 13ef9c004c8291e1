/**
 * Several rules that share one monitor. Rules that judge a node by what it knew all need the same bookkeeping, and as
 * separate folds each would repeat it. A monitor sees whole handlers, and may keep any state. The price is that model
 * checks cannot use these rules, because they copy and compare states.
 */
import type { NodeId } from '#contract';
import type { Ref } from '../trace/events.ts';
import type { FactKind, Facts, JsonTypes, ProtocolTypes } from '../trace/facts.ts';
import type { Overdue, Violation } from '../trace/violation.ts';
import type { AnyProperty, PropertyContext, Rule } from './property.ts';

/** What started a handler, and what it did. A timer or a boot has neither a request nor a message. */
export interface MonitoredHandler<T extends ProtocolTypes = JsonTypes> {
  readonly request: T['request'] | null;
  /** '' unless a message arrived. */
  readonly from: NodeId;
  readonly message: T['message'] | null;
  readonly sends: readonly Facts<T>['send'][];
  readonly outputs: readonly Facts<T>['output'][];
  /** The writes that a crash can undo. */
  readonly lazyWrites: readonly Ref[];
}

export interface Monitor<T extends ProtocolTypes = JsonTypes> {
  handled(fact: Facts<T>['handled'], handler: MonitoredHandler<T>): void;
  /** `handler`: as much as took effect of the handler that the crash interrupted. It is empty if there was none. */
  crashed(fact: Facts<T>['crash'], handler: MonitoredHandler<T>): void;
  resumed(fact: Facts<T>['resume']): void;
}

/** What a monitor says about its rules, by their ids. */
export interface Findings<Id extends string = string> {
  /** Only the first violation of each rule counts. */
  violated(rule: Id, violation: Violation): void;
  /** The run has reached the rule's goal. */
  exercised(rule: Id): void;
}

/** Either an invariant with its `goal`, or a liveness property that asks the monitor what is `missing` at the end. */
export type MonitoredRule<M> = Omit<Rule, 'id'> &
  ({ readonly goal: string } | { readonly missing: (monitor: M) => Overdue | undefined });

const newHandler = () => ({ request: null, from: '', message: null, sends: [], outputs: [], lazyWrites: [] });
type Draft = { -readonly [K in keyof MonitoredHandler]: MonitoredHandler[K] } & {
  sends: Facts['send'][];
  outputs: Facts['output'][];
  lazyWrites: Ref[];
};

/** One rule's progress through a run. */
interface RuleProgress {
  readonly run: MonitoredRun;
  facts: number;
  /** How many facts the monitor had seen when it found `violation`. */
  violatedAt: number;
  violation?: Violation;
  isExercised: boolean;
}

class MonitoredRun implements Findings {
  facts = 0;
  isViolated = false;
  readonly progressByRule = new Map<string, RuleProgress>();
  readonly monitor: Monitor;
  /** A handler that waits for a write overlaps with those of other nodes. */
  private readonly drafts = new Map<NodeId, Draft>();

  constructor(create: (findings: Findings) => Monitor) {
    this.monitor = create(this);
  }

  violated(rule: string, violation: Violation): void {
    const progress = this.progressByRule.get(rule);
    if (progress === undefined || progress.violation) return;
    progress.violation = violation;
    progress.violatedAt = this.facts;
    this.isViolated = true;
  }

  exercised(rule: string): void {
    const progress = this.progressByRule.get(rule);
    if (progress !== undefined) progress.isExercised = true;
  }

  draftOf(node: NodeId): Draft {
    let draft = this.drafts.get(node);
    if (draft === undefined) {
      draft = newHandler();
      this.drafts.set(node, draft);
    }
    return draft;
  }

  finish(node: NodeId): MonitoredHandler {
    const draft = this.draftOf(node);
    this.drafts.set(node, newHandler());
    return draft;
  }
}

/** `Folds` may pass many facts to one rule before the next, so whichever rule gets to a fact first passes it on. */
const once =
  <K extends FactKind>(pass: (run: MonitoredRun, fact: Facts[K]) => void) =>
  (progress: RuleProgress, fact: Facts[K]): RuleProgress | Violation => {
    if (++progress.facts > progress.run.facts) {
      progress.run.facts++;
      pass(progress.run, fact);
    }
    return progress.facts === progress.violatedAt ? (progress.violation ?? progress) : progress;
  };

/** Without a violation, the first rule has been through the whole batch, and there is nothing in it for the others. */
function skipsBatch(progress: RuleProgress): boolean {
  if (progress.run.isViolated || progress.facts === progress.run.facts) return false;
  progress.facts = progress.run.facts;
  return true;
}

const on = {
  request: once<'request'>((run, { node, request }) => {
    run.draftOf(node).request = request;
  }),
  deliver: once<'deliver'>((run, { node, from, message }) => {
    const draft = run.draftOf(node);
    draft.from = from;
    draft.message = message;
  }),
  send: once<'send'>((run, fact) => run.draftOf(fact.node).sends.push(fact)),
  output: once<'output'>((run, fact) => run.draftOf(fact.node).outputs.push(fact)),
  write: once<'write'>((run, { node, ref, lazy }) => lazy && run.draftOf(node).lazyWrites.push(ref)),
  handled: once<'handled'>((run, fact) => run.monitor.handled(fact, run.finish(fact.node))),
  crash: once<'crash'>((run, fact) => run.monitor.crashed(fact, run.finish(fact.node))),
  resume: once<'resume'>((run, fact) => run.monitor.resumed(fact)),
};

/** Returns a property for each of `rules`. A test may use any of them; `create` is called once for each run. */
export function monitored<T extends ProtocolTypes, Id extends string, M extends Monitor<T>>(
  create: (context: PropertyContext<T>, findings: Findings<NoInfer<Id>>) => M,
  rules: { readonly [id in Id]: MonitoredRule<NoInfer<M>> },
): { readonly [id in Id]: AnyProperty } {
  // All properties of a run get the same context.
  const runs = new WeakMap<PropertyContext, MonitoredRun>();
  const properties = Object.entries<MonitoredRule<M>>(rules).map(([id, rule]): [string, AnyProperty] => {
    const initial = (context: PropertyContext): RuleProgress => {
      // Every value is checked against its schema before a monitor sees it.
      const untyped = create as unknown as (context: PropertyContext, findings: Findings) => Monitor;
      const run = runs.get(context) ?? new MonitoredRun((findings) => untyped(context, findings));
      const progress = { run, facts: 0, violatedAt: -1, isExercised: false };
      runs.set(context, run);
      run.progressByRule.set(id, progress);
      return progress;
    };
    const ending =
      'goal' in rule
        ? ({ ...rule, kind: 'always', exercised: (it: RuleProgress) => it.isExercised } as const)
        : ({ ...rule, kind: 'eventually', missing: (it: RuleProgress) => rule.missing(it.run.monitor as M) } as const);
    return [id, { ...ending, id, initial, on, skipsBatch }];
  });
  return Object.fromEntries(properties) as { [id in Id]: AnyProperty };
}
