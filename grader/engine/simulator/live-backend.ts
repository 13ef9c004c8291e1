/**
 * Runs the student's program: a fresh instance for each boot, and a call for each handler. Every failure becomes a
 * `NodeError`.
 */
import type { Json, NodeConstructor, Port } from '#contract';
import { REFUSED } from '../base/codec.ts';
import type { NodeError } from '../trace/events.ts';
import type { NodeBackend, WorldView } from './backend.ts';
import type { Closures } from './closures.ts';
import { enter, SharedNode } from './current-node.ts';
import { describeThrown, isStackOverflow, tooDeep } from './describe-thrown.ts';
import { type CallKind, MESSAGE, REQUEST, START, TIMER } from './effects.ts';
import { type Inputs, inputsFor, type Literals } from './inputs.ts';
import { NodeActions } from './node-actions.ts';
import type { NodeState } from './node-state.ts';
import { NodePort } from './port.ts';
import { StepBudget, type StepCounter } from './step-budget.ts';

/**
 * A program in memory. Boots share nothing: each has its own program, or the program keeps no state outside its nodes.
 */
export interface BootedProgram extends StepCounter {
  /** File → export → value. */
  readonly exports: { readonly [file: string]: { readonly [name: string]: unknown } };
  /** The statement that ran last, as a number for `where`; −1 for none. */
  position(): number;
  /** In a build for a debugger: whether to pause in the next of the student's functions that is called. */
  pauses?: boolean;
  /** Names an object, function or symbol that lives outside the nodes and never changes; undefined for any other. */
  readonly constantName?: (value: object | symbol) => string | undefined;
  /** Empty unless the hooks ask for it. */
  readonly closures?: Closures;
  /** Where each field is declared: "Client.waiting" → "client.ts:7". */
  readonly fieldPlaces?: { readonly [field: string]: string };
  /** The variables that the build has renamed: "log2" → "log". */
  readonly writtenNames?: { readonly [name: string]: string };
}

/** What the sites of a program call (`tracer/sites.ts`), each with its number. */
export interface SiteListener {
  enter(site: number): void;
  /** Returns a number, which the program passes to `finish`. An exception skips that call. */
  begin(site: number): number;
  finish(begun: number, value: unknown): void;
}

export interface LoadHooks {
  readonly Node: NodeConstructor;
  readonly todo: (what: string) => never;
  readonly overrun: (kind: 'steps' | 'depth') => never;
  /** The step budget for module-level code. */
  readonly steps: number;
  /** The clock of the node that is running, in ms. Default: always 0. */
  readonly now?: () => number;
  /** Whether the program must record its `closures`, which takes time. */
  readonly recordsClosures?: boolean;
  /** Called at each probe, in a build that measures coverage. */
  readonly reach?: (probe: number) => void;
  /** Follows the values in such a build. */
  readonly sites?: SiteListener;
  /** Called when module-level code starts, so that its position is known if it throws. */
  readonly started?: (booted: BootedProgram) => void;
}

export type StartBoot = (hooks: LoadHooks) => BootedProgram;

export interface LiveProgram {
  readonly start: StartBoot;
  /** Re-evaluates the program on every call. Present only if `start` shares one evaluation among all boots. */
  readonly fresh?: StartBoot;
  readonly classes: {
    readonly [role: string]: {
      readonly file: string;
      readonly export: string;
      readonly hosts?: string;
      readonly hostedFields?: readonly string[];
    };
  };
  /** Without these, what the tests build keeps the key order of its schema. */
  readonly literals?: Literals | undefined;
  readonly where: (position: number) => NodeError['at'];
  /** Receives the JavaScript engine's own message for an exception. For terminal output only, since engines differ. */
  readonly engineNote?: (text: string) => void;
  /** Whether the todo with this text ends only its handler, and not the run. Default: none does. */
  readonly skipsTodo?: (text: string) => boolean;
  /** For a tracer: receives each boot before any of its code runs. */
  readonly onBoot?: (boot: Readonly<Boot>) => void;
}

interface Instance {
  onStart(): unknown;
  onRequest(request: unknown): unknown;
  onMessage(from: string, message: unknown): unknown;
  onTimer(name: string): unknown;
  readonly status: unknown;
}

export interface Boot {
  readonly actions: NodeActions;
  readonly port: Port;
  program: BootedProgram | undefined;
  instance: Instance | undefined;
}

export const handlerNames = {
  [START]: 'onStart',
  [REQUEST]: 'onRequest',
  [MESSAGE]: 'onMessage',
  [TIMER]: 'onTimer',
} as const;

export class LiveBackend implements NodeBackend {
  private readonly program: LiveProgram;
  private world!: WorldView; // set by `begin`, before anything runs
  private inputs!: Inputs; // set at the same time
  private readonly boots: (Boot | undefined)[] = [];
  private current: CallKind = START;
  /** The node whose handler runs, and what its program may do: `hooks` act on them. */
  private node!: NodeState; // set by `enter`, before the program runs
  private actions!: NodeActions; // set at the same time
  private booted: BootedProgram | undefined;
  private hooks!: LoadHooks; // set by `begin`
  private steps!: StepBudget; // set by `begin`

  /**
   * A model check has many short boots, so all boots of a node share one port. Every call gets the same step budget.
   */
  private readonly modelChecking: boolean;

  constructor(program: LiveProgram, modelChecking = false) {
    this.program = program;
    this.modelChecking = modelChecking;
  }

  begin(world: WorldView): void {
    this.world = world;
    this.inputs = inputsFor(this.program, world.protocol);
    const { stepsMax } = world.bounds;
    this.steps = new StepBudget(stepsMax, this.modelChecking);
    this.hooks = {
      Node: SharedNode,
      todo: (what) => this.actions.nodeError('todo', String(what)),
      overrun: (kind) => {
        const name = this.describeHandler(this.node);
        return this.actions.nodeError('overrun', kind === 'depth' ? tooDeep(name) : this.steps.explain(name));
      },
      steps: stepsMax,
      now: () => this.boot(this.node).port.now(),
      recordsClosures: this.modelChecking,
      started: (booted) => {
        this.booted = booted;
      },
    };
  }

  private enter(node: NodeState, boot: Boot): void {
    this.node = node;
    this.actions = boot.actions;
    enter(boot.port);
  }

  handle(node: NodeState, kind: CallKind, subject: Json, from: number): void {
    this.current = kind;
    const boot = kind === START ? this.newBoot(node) : (this.boots[node.index] as Boot); // a node that is up has booted
    boot.actions.begin();
    this.enter(node, boot);
    try {
      if (kind === START) this.construct(node, boot);
      this.steps.give(boot.program);
      const result = this.call(node, boot.instance as Instance, kind, subject, from); // constructed at START
      if (isThenable(result)) {
        boot.actions.nodeError(
          'thenable',
          `${this.describeHandler(node)} returned a promise. Handlers must be synchronous: no async, no await. ` +
            'Use this.setTimer to do something later.',
        );
      }
    } catch (error) {
      const { nodeError } = node.run;
      if (nodeError?.kind === 'todo' && boot.instance !== undefined && this.program.skipsTodo?.(nodeError.text))
        node.run.nodeError = undefined;
      else this.recordError(node, boot, error);
    }
    this.steps.takeBack(boot.program);
    boot.actions.mode = 'outside';
  }

  status(node: NodeState): Json | undefined {
    const boot = this.boots[node.index] as Boot; // a node that is up has booted
    const { actions } = boot;
    actions.mode = 'status';
    this.enter(node, boot);
    this.steps.give(boot.program);
    try {
      const raw = (boot.instance as Instance).status; // constructed at START
      const codec = node.codecs.status;
      if (node.status !== null && codec.same(raw, node.status)) return undefined;
      const copy = codec.copy(raw ?? null); // null if the lab does not ask for a status
      if (copy === REFUSED) {
        const what =
          raw === undefined
            ? 'is missing: add `get status()` as the handout says'
            : `is not what the lab expects: ${codec.refusal(raw)}`;
        const isField = Object.hasOwn(boot.instance as Instance, 'status');
        const advice = isField ? ' The grader reads `status`, so give a field of your own another name.' : '';
        return actions.nodeError('refused', `The status of ${node.id} ${what}.${advice}`);
      }
      return copy;
    } catch (error) {
      this.recordError(node, boot, error);
      return undefined;
    } finally {
      this.steps.takeBack(boot.program);
      actions.mode = 'outside';
    }
  }

  /** The node's latest boot. */
  boot(node: NodeState): Readonly<Boot> {
    return this.boots[node.index] as Boot; // only called for nodes that have booted
  }

  /**
   * Recreates a boot that is already under way, for a program that is evaluated once for all boots. Returns its
   * instance, which has the class of `like` but no fields yet: only the constructor of `Node` runs, and none of the
   * program's code.
   */
  reopen(node: NodeState, like: object): object {
    const boot = this.newBoot(node);
    const program = this.program.start(this.hooks); // no second evaluation: the program gets this backend's hooks
    boot.program = program;
    this.enter(node, boot);
    // It has booted before.
    const { file, export: name } = this.program.classes[node.role] as { file: string; export: string };
    // As above.
    const made = Reflect.construct(SharedNode, [], program.exports[file]?.[name] as new () => object) as object;
    const prototype = Object.getPrototypeOf(like);
    // Its constructor returned a different object.
    if (Object.getPrototypeOf(made) !== prototype) Object.setPrototypeOf(made, prototype);
    boot.instance = made as Instance;
    return made;
  }

  private call(node: NodeState, instance: Instance, kind: CallKind, subject: Json, from: number): unknown {
    switch (kind) {
      case START:
        return instance.onStart();
      case REQUEST:
        return instance.onRequest(this.inputs.request(node, subject));
      case MESSAGE:
        return instance.onMessage(
          this.world.nodes[from] as string,
          this.inputs.message(node, subject, this.world.roles[from] as string),
        );
      case TIMER:
        return instance.onTimer(subject as string); // timers carry their name
      default:
        return kind satisfies never;
    }
  }

  private newBoot(node: NodeState): Boot {
    const old = this.modelChecking ? this.boots[node.index] : undefined;
    const actions = old?.actions ?? new NodeActions(this.world, node, () => this.describeHandler(node));
    const { storage } = node.plan;
    // A model check loads the storage itself, before every handler.
    if (storage !== undefined && node.store.settled === 0 && !this.modelChecking)
      node.store.load(this.inputs.initialStorage(node.role, storage));
    const port = old?.port ?? new NodePort(actions, this.inputs.options(node));
    const boot: Boot = { actions, port, program: undefined, instance: undefined };
    this.boots[node.index] = boot;
    this.program.onBoot?.(boot);
    return boot;
  }

  private construct(node: NodeState, boot: Boot): void {
    const { actions } = boot;
    const wanted = this.program.classes[node.role];
    if (wanted === undefined) throw new Error(`No class for the role "${node.role}".`);
    this.booted = undefined;
    this.steps.lend();
    let program: BootedProgram;
    try {
      program = this.program.start(this.hooks);
    } finally {
      boot.program = this.booted; // set by `started`: known even if the program throws while it starts
    }
    boot.program = program;
    this.steps.lend(program); // a shared program still has only the steps that the last handler left
    const found = program.exports[wanted.file]?.[wanted.export];
    if (typeof found !== 'function') {
      actions.nodeError(
        'missing',
        `${wanted.file} does not export a class called ${wanted.export}. ` +
          `Write \`export class ${wanted.export} extends Node<…>\`, with exactly that name.`,
      );
    }
    this.steps.give(program);
    const instance = new (found as new () => Instance)(); // checked above; what it returns is checked on each call
    this.steps.takeBack(program);
    for (const name of Object.values(handlerNames)) {
      if (typeof instance[name] !== 'function') {
        actions.nodeError(
          'missing',
          `${wanted.export} in ${wanted.file} is not a node: it has no ${name}. ` +
            `Write \`class ${wanted.export} extends Node<…>\`.`,
        );
      }
    }
    boot.instance = instance;
  }

  private describeHandler(node: NodeState): string {
    return `${handlerNames[this.current]} of ${node.id}`;
  }

  /** Turns whatever was thrown into the run's node error. A hostile value may throw again when it is read. */
  private recordError(node: NodeState, boot: Boot, error: unknown): void {
    const { run } = node;
    const at = this.program.where(boot.program?.position() ?? -1);
    if (run.nodeError === undefined && isStackOverflow(error))
      run.nodeError = { kind: 'overrun', text: tooDeep(this.describeHandler(node)) };
    if (run.nodeError === undefined) {
      let text = 'threw something that cannot be shown';
      try {
        text = describeThrown(error, (words) => this.program.engineNote?.(words), boot.program?.writtenNames);
      } catch {
        // the value threw when it was read: keep the text above
      }
      run.nodeError = { kind: 'threw', text: `${this.describeHandler(node)} ${text}` };
    }
    if (at !== undefined && run.nodeError.at === undefined) run.nodeError = { ...run.nodeError, at };
  }
}

function isThenable(value: unknown): boolean {
  return value !== null && typeof value === 'object' && typeof (value as { then?: unknown }).then === 'function';
}
