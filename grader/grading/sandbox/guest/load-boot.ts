/** Boots a loaded program and passes it the loader's hooks. `compiler/wrap.ts` generates the program's side. */
import { classFiles } from '../../../engine/simulator/class-files.ts';
import type { BootedProgram, LoadHooks, StartBoot } from '../../../engine/simulator/live-backend.ts';
import { endPrint, whilePrinting } from '../../../engine/simulator/printing.ts';
import { registerPrivateFields } from '../../../engine/simulator/private-fields.ts';
import { makeAssert } from '../library/assert.ts';
import { makeBytes } from '../library/bytes.ts';
import { makeDate } from '../library/date.ts';
import { listable } from '../library/listable.ts';
import { makeComparable } from '../library/locale-compare.ts';
import { makeLocalized } from '../library/locale-text.ts';
import { numeral } from '../library/number-text.ts';
import { makeProcess } from '../library/process.ts';
import { sortable } from '../library/sort.ts';
import { makeStructuredClone } from '../library/structured-clone.ts';
import { makeUtil } from '../library/util.ts';
import { ClosureRecorder } from './load-closures.ts';
import { makeErrorMessages, withoutStack } from './load-errors.ts';
import { makeHarden } from './load-harden.ts';
import type { Language } from './load-language.ts';
import { pow } from './load-math.ts';

export type { BootedProgram, LoadHooks, StartBoot };

/** What the code of a built program evaluates to. */
export type EvaluatedProgram = (globals: Language['globals']) => (inside: object) => BootedProgram;

/** Wraps the hooks that a program calls, so that no exception they throw can carry state from one boot to the next. */
export type Guard = <A extends readonly unknown[], R>(hook: (...args: A) => R) => (...args: A) => R;

/** See `compiler/function-names.ts`. A class may have a static method or getter called `name`, which stays. */
function named(fn: object, name: string, file?: string): object {
  if (file !== undefined) classFiles.set(fn, file);
  const current: unknown = Object.getOwnPropertyDescriptor(fn, 'name')?.value;
  if (typeof current === 'string' && current !== name) Reflect.defineProperty(fn, 'name', { value: name });
  return fn;
}

/**
 * `stateless` (see `compiler/stateless.ts`): nothing outside the nodes can change, so the program is evaluated once and
 * serves all boots. The engine then keeps what it has learned about the program's classes (measured: runs take half the
 * time).
 */
export function makeStart(
  evaluated: EvaluatedProgram,
  language: Language,
  guard: Guard,
  stateless: boolean,
): StartBoot {
  const boot = evaluated(language.globals);
  const errorMessages = makeErrorMessages();
  let latest: LoadHooks | undefined;
  let shared: BootedProgram | undefined;
  const sharedClosures = stateless ? new ClosureRecorder() : undefined;
  return (hooks) => {
    latest = hooks;
    const closures = sharedClosures ?? new ClosureRecorder();
    closures.isOn = hooks.recordsClosures === true;
    if (shared !== undefined) {
      hooks.started?.(shared);
      return shared;
    }
    const currentHooks = stateless ? (): LoadHooks => latest ?? hooks : (): LoadHooks => hooks;
    let early: BootedProgram | undefined;
    const { harden, onReset, constantName } = makeHarden(language, stateless, () => early?.position() ?? -1, closures);
    const booted = boot({
      Node: hooks.Node,
      todo: guard((what: unknown) => currentHooks().todo(String(what))),
      overrun: guard((kind: 'steps' | 'depth') => currentHooks().overrun(kind)),
      started: (program: BootedProgram) => {
        early = program;
        currentHooks().started?.(program);
      },
      reach: guard((probe: number) => currentHooks().reach?.(probe)),
      enter: guard((site: number) => currentHooks().sites?.enter(site)),
      begin: guard((site: number) => currentHooks().sites?.begin(site)),
      finish: guard((begun: number, value: unknown) => currentHooks().sites?.finish(begun, value)),
      now: () => currentHooks().now?.() ?? 0,
      whilePrinting,
      endPrint,
      named,
      listable,
      numeral,
      withoutStack,
      makeDate,
      steps: hooks.steps,
      pow,
      harden,
      onReset,
      closures,
      makeAssert,
      makeBytes,
      makeComparable,
      makeLocalized,
      makeProcess,
      makeStructuredClone,
      makeUtil,
      registerPrivateFields,
      sortable,
      ...errorMessages,
    });
    Object.assign(booted, { constantName, closures });
    if (stateless) shared = booted;
    return booted;
  };
}
