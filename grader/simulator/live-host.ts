/** Runs the student's program: a new program for each boot, a call for each handler. Every failure becomes a `Trouble`. */
import type { Json, NodeConstructor, Port } from '#contract';
import { REFUSED } from '../base/codec.ts';
import type { Trouble } from '../trace/events.ts';
import { enter, SharedNode } from './current-node.ts';
import { describeThrown, isStackOverflow, tooDeep } from './describe-thrown.ts';
import { type CallKind, MESSAGE, type ProtocolCodecs, REQUEST, START, TIMER } from './effects.ts';
import type { Host, WorldView } from './host.ts';
import { NodeActions } from './node-actions.ts';
import type { NodeState } from './node-state.ts';
import { NodePort } from './port.ts';
import { StepBudget, type StepCounter } from './step-budget.ts';

/** A program in memory. Boots share nothing: each has its own program, or the program keeps no state outside its nodes. */
export interface BootedProgram extends StepCounter {
  /** File → export → value. */
  readonly exports: { readonly [file: string]: { readonly [name: string]: unknown } };
  /** The statement that ran last, as a number for `where`; −1 for none. */
  position(): number;
  /** Names an object or function that stands outside the nodes and never changes; undefined for any other. */
  readonly constantName?: (value: object) => string | undefined;
}

export interface LoadHooks {
  readonly Node: NodeConstructor;
  readonly todo: (what: string) => never;
  readonly overrun: (kind: 'steps' | 'depth') => never;
  /** Budget of the module-level code. */
  readonly steps: number;
  /** Called when that code begins, so that its position is known if it throws. */
  readonly started?: (booted: BootedProgram) => void;
}

export type StartBoot = (hooks: LoadHooks) => BootedProgram;

export interface LiveProgram {
  readonly start: StartBoot;
  /** Present where `start` gives all boots the same evaluation: evaluates the program again at every call. */
  readonly fresh?: StartBoot;
  readonly classes: { readonly [role: string]: { readonly file: string; readonly export: string } };
  readonly where: (position: number) => Trouble['at'];
  /** Receives the engine's own words for an exception: only for a terminal, since engines differ. */
  readonly engineNote?: (text: string) => void;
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

export class LiveHost implements Host {
  private readonly program: LiveProgram;
  private world!: WorldView; // set by `begin`, before anything runs
  private protocol!: ProtocolCodecs; // the world's, set with it
  private readonly boots: (Boot | undefined)[] = [];
  private current: CallKind = START;
  /** The node whose handler runs, and what its program may do: `hooks` act on them. */
  private node!: NodeState; // set by `enter`, before the program runs
  private actions!: NodeActions; // set with it
  private booted: BootedProgram | undefined;
  private hooks!: LoadHooks; // set by `begin`
  private steps!: StepBudget; // set by `begin`

  /** Boots are many and short: all boots of a node share one port. Each call may take the same steps. */
  private readonly exploring: boolean;

  constructor(program: LiveProgram, exploring = false) {
    this.program = program;
    this.exploring = exploring;
  }

  begin(world: WorldView): void {
    this.world = world;
    this.protocol = world.protocol;
    const { stepsMax } = world.bounds;
    this.steps = new StepBudget(stepsMax, this.exploring);
    this.hooks = {
      Node: SharedNode,
      todo: (what) => this.actions.trouble('todo', String(what)),
      overrun: (kind) => {
        const name = this.name(this.node);
        return this.actions.trouble('overrun', kind === 'depth' ? tooDeep(name) : this.steps.explain(name));
      },
      steps: stepsMax,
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
        boot.actions.trouble(
          'thenable',
          `${this.name(node)} returned a promise. A handler runs at one instant and finishes: no async, no await. Use this.setTimer for "later".`,
        );
      }
    } catch (error) {
      this.note(node, boot, error);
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
      const copy = codec.copy(raw ?? null); // where a lab asks for no status, it is null
      if (copy === REFUSED) {
        const what =
          raw === undefined
            ? 'is missing: add `get status()` as the handout says'
            : `is not what the lab asks for: ${codec.refusal(raw)}`;
        return actions.trouble('refused', `The status of ${node.id} ${what}.`);
      }
      return copy;
    } catch (error) {
      this.note(node, boot, error);
      return undefined;
    } finally {
      this.steps.takeBack(boot.program);
      actions.mode = 'outside';
    }
  }

  /** The node's latest boot. */
  boot(node: NodeState): Readonly<Boot> {
    return this.boots[node.index] as Boot; // asked of nodes that have booted
  }

  /**
   * Makes a boot that is already in the middle of its life, for a program whose one evaluation serves all boots. Returns its
   * instance, which has the class of `like` but no fields yet: only the constructor of `Node` runs, no code of the program.
   */
  reopen(node: NodeState, like: object): object {
    const boot = this.newBoot(node);
    const program = this.program.start(this.hooks); // no second evaluation: the program gets this host's hooks
    boot.program = program;
    this.enter(node, boot);
    const { file, export: name } = this.program.classes[node.role] as { file: string; export: string }; // it has booted before
    const made = Reflect.construct(SharedNode, [], program.exports[file]?.[name] as new () => object) as object; // as above
    const prototype = Object.getPrototypeOf(like);
    if (Object.getPrototypeOf(made) !== prototype) Object.setPrototypeOf(made, prototype); // its constructor gave back something else
    boot.instance = made as Instance;
    return made;
  }

  private call(node: NodeState, instance: Instance, kind: CallKind, subject: Json, from: number): unknown {
    switch (kind) {
      case START:
        return instance.onStart();
      case REQUEST:
        return instance.onRequest(node.codecs.request.clone(subject));
      case MESSAGE:
        return instance.onMessage(this.world.nodes[from] as string, this.protocol.message.clone(subject));
      case TIMER:
        return instance.onTimer(subject as string); // timers carry their name
      default:
        return kind satisfies never;
    }
  }

  private newBoot(node: NodeState): Boot {
    const old = this.exploring ? this.boots[node.index] : undefined;
    const actions = old?.actions ?? new NodeActions(this.world, node, () => this.name(node));
    const boot: Boot = { actions, port: old?.port ?? new NodePort(actions), program: undefined, instance: undefined };
    this.boots[node.index] = boot;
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
      actions.trouble(
        'missing',
        `${wanted.file} does not export a class called ${wanted.export}. Write \`export class ${wanted.export} extends Node<…>\`, spelled exactly so.`,
      );
    }
    this.steps.give(program);
    const instance = new (found as new () => Instance)(); // checked above; what it makes is checked call by call
    this.steps.takeBack(program);
    for (const name of Object.values(handlerNames)) {
      if (typeof instance[name] !== 'function') {
        actions.trouble(
          'missing',
          `${wanted.export} in ${wanted.file} is not a node: it has no ${name}. Write \`class ${wanted.export} extends Node<…>\`.`,
        );
      }
    }
    boot.instance = instance;
  }

  private name(node: NodeState): string {
    return `${handlerNames[this.current]} of ${node.id}`;
  }

  /** Turns whatever was thrown into the run's trouble. A hostile value may throw again when it is read. */
  private note(node: NodeState, boot: Boot, error: unknown): void {
    const { run } = node;
    const at = this.program.where(boot.program?.position() ?? -1);
    if (run.trouble === undefined && isStackOverflow(error))
      run.trouble = { kind: 'overrun', text: tooDeep(this.name(node)) };
    if (run.trouble === undefined) {
      let text = 'threw something that cannot be shown';
      try {
        text = describeThrown(error, (words) => this.program.engineNote?.(words));
      } catch {
        // the value threw when it was read: the words above stand
      }
      run.trouble = { kind: 'threw', text: `${this.name(node)} ${text}` };
    }
    if (at !== undefined && run.trouble.at === undefined) run.trouble = { ...run.trouble, at };
  }
}

function isThenable(value: unknown): boolean {
  return value !== null && typeof value === 'object' && typeof (value as { then?: unknown }).then === 'function';
}
