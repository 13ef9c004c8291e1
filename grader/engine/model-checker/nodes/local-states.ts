/**
 * Answers a search's questions by running the program in this process. Each local state is stored as the node instance
 * that reached it. To answer a question, its fields are copied into a new instance, which runs one handler.
 *
 * Closures cannot be copied. Neither can the nodes of a program that is evaluated afresh for every boot, because its
 * classes differ from boot to boot. Such a state is rebuilt by rerunning the handlers that led to it.
 */
import { mix, mixText } from '../../base/draw.ts';
import { jsonInOriginalOrder } from '../../base/key-order.ts';
import { SharedNode } from '../../simulator/current-node.ts';
import { type Effect, START } from '../../simulator/effects.ts';
import { inputsFor } from '../../simulator/inputs.ts';
import { handlerNames, type LiveProgram } from '../../simulator/live-backend.ts';
import { differenceIn, type Side } from './difference.ts';
import { FieldWriter, type Refused, type Written } from './fields.ts';
import { type HandlerResult, HandlerRunner, type Setting } from './handler-runner.ts';
import type { Answer, LocalHistory, NodeRunner, Question } from './node-runner.ts';
import { Kinds } from './object-kinds.ts';
import { restore } from './restore.ts';
import { contentText, type Held, StoreContents } from './store-contents.ts';

/** An instance whose fields can be copied. */
interface Original {
  readonly instance: object;
  readonly written: Written;
  /** The classes of `instance`. */
  readonly kinds: Kinds;
}

/** One representation of a state's values. Forms differ only in which objects are shared. */
interface Form {
  readonly written: Pick<Written, 'text' | 'value'>;
  /** Undefined if it must be rebuilt. Its instance would keep a whole evaluation of the program in memory. */
  readonly original: Original | undefined;
  /** The question that first led to it. */
  readonly reachedBy: Question;
  /** The form in which that question was asked; undefined for START. */
  readonly previous: Form | undefined;
}

interface LocalState extends Form {
  readonly node: number;
  readonly held: Held;
  /** Hash of everything the program can see; the same in every process. */
  readonly hash: number;
  /** Forms with the same values, but different sharing. */
  readonly others: Form[];
  /** The questions so far. */
  readonly asked: Question[];
}

type Event = Pick<Question, 'kind' | 'subject' | 'from' | 'clock' | 'outcomes'>;

/** The result of a question, before the state has a number. */
interface Outcome {
  readonly ran: HandlerResult;
  /** Undefined after a node error. */
  readonly instance: object | undefined;
  readonly fields: Written | Refused | undefined;
}

/** In µs: about 12 days, which is beyond any timeout, and not a round number. */
const MUCH_LATER = 1_000_003_141_593;

const none: readonly Effect[] = Object.freeze([]);

export class LocalStates implements NodeRunner {
  private readonly setting: Setting;
  private readonly program: LiveProgram;
  private readonly runner: HandlerRunner;
  /** One for each node, because each role has its own copy of the classes in a file that several roles import. */
  private readonly writers: FieldWriter[];
  /** In a single run, the state that each node's latest instance is in. Going on from there needs no rerun. */
  private readonly current: (number | undefined)[] = [];
  private readonly contents: StoreContents;
  private readonly numbers = new Map<string, number>();
  private readonly states: LocalState[] = [];
  /** Called before each handler runs: the guest counts them. */
  private readonly beforeHandler: () => void;
  /** Called after the reruns that rebuild a state, just before the handler that a question is about. */
  private readonly afterRebuild: () => void;
  /** Whether a state with one shared object is distinct from a state with two equal objects. */
  private tellsApart: boolean;

  constructor(setting: Setting, program: LiveProgram, beforeHandler = () => {}, afterRebuild = () => {}) {
    this.setting = setting;
    this.program = program;
    this.runner = new HandlerRunner(setting, program);
    const inputs = inputsFor(program, setting.protocol);
    this.contents = new StoreContents(
      setting.nodes.map(({ role, storage }) => (storage ? { storage: inputs.initialStorage(role, storage) } : {})),
    );
    this.writers = setting.nodes.map(() => this.newWriter());
    this.beforeHandler = beforeHandler;
    this.afterRebuild = afterRebuild;
    this.tellsApart = setting.tellsApart ?? false;
  }

  answer(questions: readonly Question[]): readonly Answer[] {
    return questions.map((question) => this.answerOne(question));
  }

  answerOne(question: Question): Answer {
    const before = this.tellsApart;
    const answer = this.answerFrom(question);
    if (!this.tellsApart && question.kind !== START) {
      const { asked, others } = this.local(question.state);
      asked.push(question);
      for (const form of others) this.compare(question, answer, form);
    }
    return before === this.tellsApart ? answer : { ...answer, tellsApart: true };
  }

  /** Equal values count as one state only as long as the program behaves the same in each of their forms. */
  private compare(question: Question, answer: Answer, form: Form): void {
    if (this.tellsApart) return;
    const states = this.states.length;
    const contents = this.contents.count;
    const isSame = jsonInOriginalOrder(this.answerFrom(question, form)) === jsonInOriginalOrder(answer);
    if (isSame && !this.tellsApart) return;
    this.tellsApart = true;
    this.numbers.clear();
    this.states.length = states; // the later numbers were never handed out
    this.contents.forget(contents);
  }

  private answerFrom(question: Question, form?: Form): Answer {
    this.beforeHandler();
    const outcome = this.askAboutClock(question, form);
    const { effects, nodeError, status, readsClock, lacksOutcome } = outcome.ran;
    const { store } = this.runner.node(question.node);
    const { left, after } = this.contents.follow(question.node, store, this.heldBefore(question), effects);
    const answer = (state: number, unreadable?: string): Answer => ({
      effects: effects.length === 0 ? none : effects,
      status,
      nodeError,
      left,
      readsClock,
      lacksOutcome,
      tellsApart: false,
      state,
      unreadable,
    });
    const { fields, instance } = outcome;
    if (fields === undefined || instance === undefined) return answer(-1);
    if (fields.kind === 'refused') return answer(-1, this.explainUnreadable(question, fields));
    const previous = question.kind === START ? undefined : (form ?? this.local(question.state));
    const { text, value, copyable } = fields;
    const { kinds } = this.writerOf(question.node);
    const original = copyable && this.program.fresh !== undefined ? { instance, written: fields, kinds } : undefined;
    const state = this.intern({ written: { text, value }, original, reachedBy: question, previous }, after);
    if (this.setting.tellsApart) this.current[question.node] = state;
    return answer(state);
  }

  audit({ node, left, outcomes, events, states }: LocalHistory): string | undefined {
    const { fresh } = this.program;
    const runner = new HandlerRunner(
      this.setting,
      fresh === undefined ? this.program : { ...this.program, start: fresh },
    );
    const writer = this.newWriter();
    const { store } = runner.node(node);
    let held: Held = { content: this.contents.of(left, node), left };
    let before = left;
    for (const [at, state] of states.entries()) {
      this.beforeHandler();
      // One event for each state after the first.
      const event: Event = at === 0 ? { ...start, outcomes } : (events[at - 1] as Event);
      const question = { ...event, node, state: before };
      if (at === 0) runner.loadStorage(node, held.content, held.content);
      const ran = runner.run(question, this.identity(question));
      const instance = runner.instance(node);
      const fields =
        ran.nodeError === undefined && instance !== undefined
          ? writer.node(instance, runner.fixedName(node), runner.closures(node))
          : undefined;
      const again = this.ask(question);
      const local = this.local(state);
      const reruns = [
        { instance, fields, writer, fixedName: runner.fixedName(node), closures: runner.closures(node) },
        { instance: again.instance, fields: again.fields, ...this.readerOf(node) },
      ];
      for (const { instance, fields, ...reader } of reruns) {
        if (fields?.kind === 'refused') return this.explainUnreadable(question, fields);
        if (fields === undefined || instance === undefined) return this.explainDifference(question, undefined);
        if (this.comparedText(fields) !== this.comparedText(local.written))
          return this.explainDifference(question, differenceIn(this.sideOf(local), { instance, ...reader }));
      }
      if (effectsText(ran) !== effectsText(again.ran)) return this.explainDifference(question, undefined);
      held = this.contents.follow(node, store, held, ran.effects).after;
      before = state;
    }
    return undefined;
  }

  /** Seeds a handler's draws with what it can see, so that the same question always has the same answer. */
  identity({ node, kind, state, subject, from }: Question): number {
    const before = kind === START ? mix(this.contents.hash(state), node) : this.local(state).hash;
    return mixText(mix(mix(before, kind), from), JSON.stringify(subject));
  }

  private explainUnreadable(question: Question, { path, what, advice }: Refused): string {
    const place = this.runner.placeOfField(question.node, path.replace(/[.[ ].*/s, ''));
    const field = place === undefined ? `\`${path}\`` : `\`${path}\` (${place})`;
    return (
      `After ${this.handlerName(question)}, ${this.nodeId(question)}'s field ${field} contains ${what}. ` +
      `The model checker must be able to save a node's state, so ${advice}.`
    );
  }

  private explainDifference(question: Question, where: string | undefined): string {
    const what =
      where === undefined
        ? 'behaves differently, although its fields are the same'
        : `leaves a different value in the field ${where}`;
    return (
      `When rerun from the same state, ${this.handlerName(question)} of ${this.nodeId(question)} ${what}. ` +
      'The program keeps state where the model checker cannot see it: ' +
      'in a variable outside the class, or in a closure. Move it into a field of the node.'
    );
  }

  private comparedText({ text, value }: Form['written']): string {
    return this.tellsApart ? text : value;
  }

  /**
   * A handler that only prints the time does not count as reading the clock. The build can only guess which code that
   * is, so the handler must also do the same at a much later time.
   */
  private askAboutClock(question: Question, form?: Form): Outcome {
    const outcome = this.ask(question, form);
    if (outcome.ran.readsClock || !outcome.ran.printsClock || this.setting.trustsPrints) return outcome;
    const summaryOf = ({ ran, fields }: Outcome) => JSON.stringify([ran, fields?.kind === 'written' && fields.text]);
    const readsClock = summaryOf(outcome) !== summaryOf(this.ask({ ...question, clock: MUCH_LATER }, form));
    const again = this.ask(question, form); // the caller needs the node and its store as this question leaves them
    return { ...again, ran: { ...again.ran, readsClock } };
  }

  private ask(question: Question, form?: Form): Outcome {
    const { node } = question;
    const { runner } = this;
    this.prepare(question, form);
    this.afterRebuild();
    const ran = runner.run(question, this.identity(question));
    const instance = runner.instance(node);
    if (ran.nodeError !== undefined || instance === undefined) return { ran, instance: undefined, fields: undefined };
    return { ran, instance, fields: this.writerOf(node).node(instance, runner.fixedName(node), runner.closures(node)) };
  }

  /** Puts the node into the state that the question is about, in the given form. */
  private prepare(question: Question, form?: Form): void {
    const { node, kind, state } = question;
    if (kind !== START) {
      const wanted = form ?? this.local(state);
      if (wanted.original !== undefined || this.current[node] !== state) this.rebuild(wanted);
    }
    this.current[node] = undefined;
    this.prepareWorld(question);
  }

  /** Prepares everything but the node's fields. */
  private prepareWorld(question: Question): void {
    const { node, kind } = question;
    // Each evaluation makes new classes.
    if (kind === START && this.program.fresh === undefined) this.writers[node] = this.newWriter();
    const { content, left } = this.heldBefore(question);
    this.runner.loadStorage(node, content, this.contents.of(left, node));
  }

  /**
   * Gives the node a new instance in this form. It starts from the last form on the way there that can be copied, or
   * else from the boot, and runs the remaining questions again. Their answers are known: only the fields matter.
   */
  private rebuild(form: Form): void {
    const { runner } = this;
    const { node } = form.reachedBy;
    const path: Question[] = [];
    let from: Form | undefined = form;
    for (; from !== undefined && from.original === undefined; from = from.previous) path.push(from.reachedBy);
    if (from?.original !== undefined) {
      const { instance, written, kinds } = from.original;
      restore(runner.reopen(node, instance), instance, written, kinds, runner.fixedName(node));
    }
    for (const question of path.reverse()) {
      this.prepareWorld(question);
      runner.run(question, this.identity(question));
    }
  }

  private intern(form: Form, held: Held): number {
    const { node } = form.reachedBy;
    const { content, left } = held;
    const lazy = content === this.contents.of(left, node) ? '' : contentText(content);
    const value = this.comparedText(form.written);
    const text = `${node} ${left} ${lazy.length} ${lazy}${value}`;
    let number = this.numbers.get(text);
    if (number === undefined) {
      number = this.states.length;
      this.numbers.set(text, number);
      const hash = mixText(mixText(mix(this.contents.hash(left), node), lazy), value);
      this.states.push({ node, held, hash, others: [], asked: [], ...form });
    } else if (!this.tellsApart) this.addForm(number, form);
    return number;
  }

  private addForm(state: number, form: Form): void {
    const known = this.local(state);
    const { text } = form.written;
    if ([known, ...known.others].some(({ written }) => written.text === text)) return;
    known.others.push(form);
    for (const question of [...known.asked]) this.compare(question, this.answerFrom(question), form);
  }

  private heldBefore({ kind, state, node }: Question): Held {
    return kind === START ? { content: this.contents.of(state, node), left: state } : this.local(state).held;
  }

  private local(state: number): LocalState {
    const local = this.states[state];
    if (local === undefined) throw new Error(`no local state has the number ${state}`);
    return local;
  }

  private writerOf(node: number): FieldWriter {
    return this.writers[node] as FieldWriter; // there is one for each node
  }

  /** What it takes to read the node's latest instance. */
  private readerOf(node: number): Omit<Side, 'instance'> {
    const { runner } = this;
    return { writer: this.writerOf(node), fixedName: runner.fixedName(node), closures: runner.closures(node) };
  }

  private sideOf(local: LocalState): Side {
    this.rebuild(local);
    return { instance: this.runner.instance(local.node) ?? {}, ...this.readerOf(local.node) };
  }

  private newWriter(): FieldWriter {
    return new FieldWriter(new Kinds(SharedNode.prototype));
  }

  private handlerName({ kind }: Question): string {
    return handlerNames[kind];
  }

  private nodeId({ node }: Question): string {
    return this.runner.node(node).id;
  }
}

const start: Event = { kind: START, subject: null, from: -1 };

const effectsText = ({ effects, nodeError, status }: HandlerResult): string =>
  jsonInOriginalOrder([effects, nodeError?.text ?? '', status]);
