/**
 * Searches for an order of the operations that the object could have followed, like Wing and Gong (1993), and with the
 * memoisation of Lowe (2017): it never visits a configuration (placed operations, state) twice. Depth first: it places
 * first what makes the next answer correct, and other operations only if that leads nowhere.
 *
 * The shortcuts are sound, and each is justified where it is used. A step budget bounds the search.
 */
import { type DeadEnd, Furthest } from './dead-ends.ts';
import { Demand } from './demand.ts';
import { Frontier } from './frontier.ts';
import { type History, type Operation, operationAt } from './history.ts';
import { type Budget, VisitedConfigurations } from './memory.ts';
import type { AnyModel } from './model.ts';
import { States } from './states.ts';

export type SearchResult =
  | { readonly kind: 'ok'; readonly order: readonly number[]; readonly state: unknown }
  | {
      readonly kind: 'illegal';
      /**
       * The dead ends that got furthest, in different states, at most three. Only a thorough search has them: no order
       * gets further.
       */
      readonly deadEnds: readonly DeadEnd[];
      /** Some order explains every answer before this operation's answer. */
      readonly until: number;
      /** There is probably no order that explains the answers up to this operation's answer. */
      readonly guess: number;
    }
  | { readonly kind: 'ran-out' };

/** Most histories are easy: searching for this many steps per operation is cheaper than building a `Demand`. */
const easySteps = 10;

interface Move {
  readonly operation: number;
  readonly state: number;
  /** The operation is left out, not placed. */
  readonly out?: true;
}

/** The order that operations must keep, and how thorough the search is. */
export interface OrderOptions {
  /** Operations of one group keep their order. */
  readonly groupOf: (operation: Operation<unknown>) => string;
  /** Take no shortcuts, so that no order gets further than the dead ends. */
  readonly thorough?: boolean;
  /** The easy search has already failed. */
  readonly hard?: boolean;
}

/** `places`: the operations to judge, as indices into `history`. The result names operations in the same way. */
export function search(
  history: History<unknown>,
  places: readonly number[],
  model: AnyModel,
  options: OrderOptions,
  budget: Budget,
): SearchResult {
  const operations = places.map((place) => operationAt(history, place));
  const found = searchOperations(operations, model, options, budget);
  const toPlaces = (ids: readonly number[]) => ids.map((id) => places[id] as number); // ids index into `operations`
  switch (found.kind) {
    case 'ok':
      return { ...found, order: toPlaces(found.order) };
    case 'illegal': {
      const deadEnds = found.deadEnds.map((it) => ({
        ...it,
        order: toPlaces(it.order),
        blocked: toPlaces(it.blocked),
      }));
      const [until, guess] = toPlaces([found.until, found.guess]) as [number, number]; // same length
      return { kind: 'illegal', deadEnds, until, guess };
    }
    case 'ran-out':
      return found;
    default:
      return found satisfies never;
  }
}

function searchOperations(
  operations: readonly Operation<unknown>[],
  model: AnyModel,
  options: OrderOptions,
  budget: Budget,
): SearchResult {
  if (options.thorough === true) return new Search(operations, model, options).run(budget);
  const given = Math.min(budget.left, options.hard === true ? 0 : easySteps * operations.length);
  const easy = { left: given };
  const quick = new Search(operations, model, options);
  if (given > 0) {
    const found = quick.run(easy);
    budget.left -= given - easy.left;
    if (found.kind !== 'ran-out' || budget.left <= 0) return found;
  }
  const search = new Search(operations, model, options, { usesDemand: true });
  search.until = quick.until;
  const guess = search.demand?.unexplained;
  if (guess !== undefined) return { kind: 'illegal', deadEnds: [], until: quick.until, guess };
  return search.run(budget);
}

/**
 * The operation whose removal lets some order explain all the others; if there are several, the one answered last.
 * `pinned` is not left out. When an order explains all of them, or leaving out one does not help, there is none.
 */
export function culprit(
  history: History<unknown>,
  places: readonly number[],
  model: AnyModel,
  options: OrderOptions,
  budget: Budget,
  pinned: number,
): number | undefined {
  const operations = places.map((place) => operationAt(history, place));
  const search = new Search(operations, model, options);
  search.pinned = places.indexOf(pinned);
  return search.run(budget).kind === 'ok' ? undefined : places[search.culprit];
}

class Search {
  /** If set, the search also tries to leave out one other operation. */
  pinned: number | undefined;
  culprit = -1;
  /** The latest answer that an order has reached. */
  until = -1;
  /** The latest answer that made the search backtrack. */
  private guess = -1;
  private readonly operations: readonly Operation<unknown>[];
  private readonly model: AnyModel;
  private readonly frontier: Frontier;
  private readonly states: States;
  readonly demand: Demand | undefined;
  private readonly thorough: boolean;
  private readonly seen = new VisitedConfigurations();
  private seenWithout = new VisitedConfigurations();
  private readonly answered: number[] = [];
  private readonly open: number[] = [];

  constructor(
    operations: readonly Operation<unknown>[],
    model: AnyModel,
    { groupOf, thorough }: OrderOptions,
    { usesDemand = false } = {},
  ) {
    this.operations = operations;
    this.model = model;
    this.thorough = thorough === true;
    this.frontier = new Frontier(operations, groupOf);
    this.states = new States(model);
    if (!usesDemand) return;
    if (model.sees !== undefined && (model.sound?.(operations) ?? true))
      this.demand = new Demand(operations, model, this.frontier);
  }

  run(budget: Budget): SearchResult {
    const { frontier, states, answered, open } = this;
    const furthest = new Furthest();
    const path: { readonly moves: readonly Move[]; next: number }[] = [];
    const order: number[] = [];
    let state = states.id(this.model.init);
    /** The operation that is left out. */
    let without = -1;
    for (;;) {
      let moves: readonly Move[] = [];
      if (without !== -1 && frontier.rank(without) <= frontier.rank(this.culprit)) {
        // A later culprit is already known.
      } else if (frontier.left === 0) {
        if (without === -1) return { kind: 'ok', order, state: states.at(state) };
        this.culprit = without;
        // Another culprit may lead to the same order, so forget that it was tried.
        this.seenWithout = new VisitedConfigurations();
      } else {
        answered.length = 0;
        open.length = 0;
        frontier.available(answered, open);
        budget.left -= answered.length + open.length;
        const isNew = this.isNew(state, without !== -1, budget);
        if (budget.left <= 0) return { kind: 'ran-out' };
        if (isNew) {
          moves = this.moves(state);
          const [urgent = -1] = answered;
          this.until = this.later(this.until, urgent);
          // Operations without an answer may still be placed, but an order ends where no answer fits.
          if (this.thorough && !moves.some((it) => answered.includes(it.operation)))
            furthest.add(order, states.at(state), answered, frontier.left);
          if (this.pinned !== undefined && without === -1) moves = [...moves, ...this.omissions(state)];
        }
      }
      path.push({ moves, next: 0 });
      let top = path.at(-1);
      while (top !== undefined && top.next === top.moves.length) {
        path.pop();
        const last = order.pop();
        if (last !== undefined) frontier.takeBack(last);
        if (last === without) without = -1;
        top = path.at(-1);
      }
      if (top === undefined) {
        const { until } = this;
        return { kind: 'illegal', deadEnds: furthest.deadEnds, until, guess: this.later(until, this.guess) };
      }
      const move = top.moves[top.next++] as Move; // next < length
      frontier.place(move.operation);
      order.push(move.operation);
      state = move.state;
      if (move.out) without = move.operation;
    }
  }

  private isNew(state: number, without: boolean, budget: Budget): boolean {
    const { answered, seen, seenWithout } = this;
    const { openPlaced } = this.frontier;
    // A dead end with all operations is still a dead end once one has been left out.
    if (seen.has(state, answered, openPlaced, budget)) return false;
    if (without && seenWithout.has(state, answered, openPlaced, budget)) return false;
    (without ? seenWithout : seen).add(state, answered, openPlaced);
    return true;
  }

  /** Try this after all other moves, so that their outcomes are already known. */
  private omissions(state: number): readonly Move[] {
    return this.answered.filter((it) => it !== this.pinned).map((operation) => ({ operation, state, out: true }));
  }

  private moves(from: number): readonly Move[] {
    const { model, states, operations, answered, open } = this;
    const moves: Move[] = [];
    for (const i of answered) {
      const { input, answer } = operations[i] as Operation<unknown>; // indices into the history
      const state = states.after(from, input, answer?.output);
      if (state === -1) continue;
      const move = { operation: i, state };
      // It never changes the state: any order that works with it later also works with it now.
      if (answer !== undefined && model.reads?.(input, answer.output)) return [move];
      moves.push(move);
    }
    if (this.demand !== undefined) {
      for (const move of moves)
        if (this.demand.canPlaceNow(move.operation, states.keyAt(from), answered)) return [move];
    }
    for (const i of open) {
      const state = states.after(from, (operations[i] as Operation<unknown>).input, undefined); // as above
      // An operation that has no effect can be placed later.
      if (state !== -1 && state !== from) moves.push({ operation: i, state });
    }
    return this.promisingFirst(this.withoutDeadEnds(moves, from), answered[0]);
  }

  private withoutDeadEnds(moves: readonly Move[], from: number): readonly Move[] {
    const { demand, states } = this;
    if (demand === undefined) return moves;
    const before = states.keyAt(from);
    return moves.filter((it) => {
      const lost = demand.answerLostBy(it.operation, before, states.keyAt(it.state));
      if (lost !== undefined) this.guess = this.later(this.guess, lost);
      return lost === undefined;
    });
  }

  /** Whichever of two operations was answered later. */
  private later(a: number, b: number): number {
    return this.frontier.rank(b) > this.frontier.rank(a) ? b : a;
  }

  /** First the operation whose answer comes next, then those that make its answer correct. */
  private promisingFirst(moves: readonly Move[], urgent: number | undefined): readonly Move[] {
    if (urgent === undefined || moves.length < 2 || moves[0]?.operation === urgent) return moves;
    const { input, answer } = this.operations[urgent] as Operation<unknown>; // an index into the history
    const fits = moves.map((it) => this.model.step(this.states.at(it.state), input, answer?.output) !== undefined);
    return [...moves.filter((_, i) => fits[i]), ...moves.filter((_, i) => !fits[i])];
  }
}
