/**
 * The shape of a built program: a function that takes the language (a record of globals) and returns the function that
 * is called once per boot. A file is evaluated when its exports are first read. The counterpart is
 * `guest/load-boot.ts`.
 */
import { evade } from './evade.ts';
import { depthMax, languageGlobals } from './globals.ts';

/** The steps that a handler may spend on printing before it uses its own: enough for several megabytes of JSON. */
const PRINT_STEPS = 10_000_000;

/** See `library/spend.ts`. */
const spend = '(steps) => { if (($lockstep_s -= steps) < 0) $lockstep_over($lockstep_p); }';

/** Only included where a program uses them, because each costs time at every boot. */
const optionalHelpers: Readonly<Record<string, string>> = {
  // `steps`: per array element, or per 8 characters of a string
  $lockstep_sized: `
    const $lockstep_isList = Array.isArray;
    const $lockstep_sized = (value, steps) => {
      if (typeof value === 'string') $lockstep_s -= (value.length >>> 3) * steps;
      else if ($lockstep_isList(value)) $lockstep_s -= value.length * steps;
      if ($lockstep_s < 0) $lockstep_over($lockstep_p);
      return value;
    };`,
  $lockstep_setSized: `
    const $lockstep_setSized = (value, steps) => {
      if (value instanceof Set) $lockstep_s -= Reflect.get(Set.prototype, 'size', value) * steps;
      if ($lockstep_s < 0) $lockstep_over($lockstep_p);
      return value;
    };`,
  $lockstep_keyed: `
    const $lockstep_keysOf = Object.keys;
    const $lockstep_keyed = (value, steps) => {
      if (($lockstep_s -= $lockstep_keysOf(value).length * steps) < 0) $lockstep_over($lockstep_p);
      return value;
    };`,
  // Runs code that appears only to print (`prints.ts`), and lends it the steps that are left for that.
  $lockstep_print: `
    const $lockstep_print = (at, print) => {
      const steps = $lockstep_s, position = $lockstep_p, pinned = $lockstep_o;
      $lockstep_s += $lockstep_spare;
      $lockstep_spare = 0;
      if (steps >= 0) $lockstep_p = $lockstep_o = at;
      try {
        const value = $lockstep.whilePrinting(print);
        $lockstep_p = position;
        return value;
      } finally {
        if ($lockstep_s > steps) { $lockstep_spare = $lockstep_s - steps; $lockstep_s = steps; }
        if ($lockstep_s >= 0) $lockstep_o = pinned;
      }
    };`,
  $lockstep_endPrint: 'const $lockstep_endPrint = $lockstep.endPrint;',
  $lockstep_named: 'const $lockstep_named = $lockstep.named;',
  $lockstep_toKey: 'let $lockstep_k; const $lockstep_toKey = (value) => Reflect.ownKeys({ [value]: 0 })[0];',
  $lockstep_numeral: 'const $lockstep_numeral = $lockstep.numeral;',
  $lockstep_withoutStack: 'const $lockstep_withoutStack = $lockstep.withoutStack;',
  // `receiver(link(a)?.b)` throws if there is an `a`, but no `b`: see `replaced-methods.ts`.
  $lockstep_link: `
    let $lockstep_hasEnded = false;
    const $lockstep_link = (value) => { $lockstep_hasEnded = value == null; return value; };
    const $lockstep_receiver = (value, method) => {
      if (value == null && !$lockstep_hasEnded) value[method];
      $lockstep_hasEnded = false;
      return value;
    };`,
  $lockstep_listable: 'const $lockstep_listable = $lockstep.listable;',
  Date: 'const Date = $lockstep_harden($lockstep.makeDate($lockstep.now));',
  $lockstep_reach: 'const $lockstep_reach = $lockstep.reach;',
  $lockstep_enter: 'const $lockstep_enter = $lockstep.enter;',
  $lockstep_begin: 'const $lockstep_begin = $lockstep.begin;',
  $lockstep_finish: 'const $lockstep_finish = (begun, value) => { $lockstep.finish(begun, value); return value; };',
  $lockstep_assert: `const $lockstep_assert = $lockstep_harden($lockstep.makeAssert(${spend}));`,
  $lockstep_util: `const $lockstep_util = $lockstep_harden($lockstep.makeUtil(${spend}));`,
  $lockstep_comparable: `const $lockstep_comparable = $lockstep.makeComparable(${spend});`,
  $lockstep_localized: `const $lockstep_localized = $lockstep.makeLocalized(${spend});`,
  $lockstep_bytes: `const $lockstep_bytes = $lockstep_harden($lockstep.makeBytes(${spend}));`,
  $lockstep_process: 'const $lockstep_process = $lockstep_harden($lockstep.makeProcess());',
  $lockstep_sortable: 'const $lockstep_sortable = $lockstep.sortable;',
  structuredClone: `const structuredClone = $lockstep_harden($lockstep.makeStructuredClone(${spend}));`,
  // The operand of `yield*`. Each resumption passes through all the generators that delegate, so it counts as a call.
  $lockstep_each: `
    const $lockstep_each = (iterable, at) => {
      const iterator = iterable[Symbol.iterator]();
      const counted = (name) => iterator[name] && ((value) => {
        const outside = $lockstep_d;
        $lockstep_d += 2;
        if (--$lockstep_s < 0 || $lockstep_d > ${depthMax}) $lockstep_over(at);
        const step = iterator[name](value);
        $lockstep_d = outside;
        return step;
      });
      const counting = { next: counted('next'), throw: counted('throw'), return: counted('return') };
      return { [Symbol.iterator]: () => counting };
    };`,
};

/** Name → value. Only declared for a program that uses the global, and not merely the word. */
const optionalGlobals: Readonly<Record<string, string>> = {
  process: '$lockstep_process',
  performance: '$lockstep_harden({ now: () => $lockstep.now() })',
  Buffer: '$lockstep_bytes.Buffer',
  TextEncoder: '$lockstep_bytes.TextEncoder',
  btoa: '$lockstep_bytes.btoa',
};

export interface Wrapped {
  readonly code: string;
  /** File → the line (from 0) of `code` at which its bundle starts. */
  readonly startLines: ReadonlyMap<string, number>;
}

/** `fieldPlaces` and `writtenNames`: see `BootedProgram`. `freeNames`: the globals that the program uses. */
export function wrap(
  linked: ReadonlyMap<string, string>,
  fieldPlaces: object,
  writtenNames: object,
  freeNames: ReadonlySet<string>,
): Wrapped {
  const startLines = new Map<string, number>();
  const globals = Object.entries(optionalGlobals)
    .filter(([name]) => freeNames.has(name))
    .map(([name, value]) => `const ${name} = ${value};`);
  const texts = [...linked.values(), ...globals];
  const helpers = Object.keys(optionalHelpers).filter((name) => texts.some((text) => text.includes(name)));
  let code =
    `(function ($lockstep_language) { "use strict"; const { ${languageGlobals.join(', ')} } = $lockstep_language; ` +
    `const $lockstep_fieldPlaces = ${evade(`(${JSON.stringify(fieldPlaces)})`)}; ` +
    `const $lockstep_writtenNames = ${JSON.stringify(writtenNames)}; ` +
    `return function ($lockstep) { ${prelude([...helpers.map((name) => optionalHelpers[name]), ...globals].join(' '))}`;
  for (const [file, text] of linked) {
    code += `\n$lockstep_add(${JSON.stringify(file)}, () => { let $lockstep_found;\n`;
    startLines.set(file, code.split('\n').length - 1);
    code += `${text}\nreturn $lockstep_found; });`;
  }
  return { code: `${code}\nreturn $lockstep_boot; }; })`, startLines };
}

/**
 * The state of one boot. `instrument.ts` explains the counters. `$lockstep_o` overrides the position while a print runs
 * and after an overrun, and is otherwise −1. `$lockstep_spare` is what is left of `PRINT_STEPS`.
 */
function prelude(helpers: string): string {
  const code = `
    let $lockstep_s = $lockstep.steps, $lockstep_d = 0, $lockstep_p = -1, $lockstep_o = -1;
    let $lockstep_spare = ${PRINT_STEPS};
    const $lockstep_l = 0, $lockstep_q = -1;
    const $lockstep_harden = $lockstep.harden, $lockstep_pow = $lockstep.pow;
    const $lockstep_closures = $lockstep.closures;
    const $lockstep_over = (at) => {
      const kind = $lockstep_s < 0 ? 'steps' : 'depth';
      if ($lockstep_o < 0) $lockstep_o = at;
      $lockstep_s = -1;
      $lockstep_spare = 0;
      $lockstep.overrun(kind);
    };
    const $lockstep_thrown = $lockstep.thrown;
    const $lockstep_caught = (error) => {
      if ($lockstep.caught(error)) { $lockstep_s = 0; $lockstep_over($lockstep_p); }
    };
    ${helpers}
    const $lockstep_boot = {
      exports: { __proto__: null },
      fieldPlaces: $lockstep_fieldPlaces,
      writtenNames: $lockstep_writtenNames,
      reset(steps) {
        $lockstep_s = steps; $lockstep_spare = ${PRINT_STEPS}; $lockstep_d = 0; $lockstep_p = $lockstep_o = -1;
        $lockstep.onReset();
      },
      stepsLeft() { return $lockstep_s < 0 ? 0 : $lockstep_s; },
      position() { return $lockstep_o < 0 ? $lockstep_p : $lockstep_o; },
    };
    const $lockstep_add = (file, evaluate) => {
      let found;
      const load = () => {
        $lockstep_closures.isEvaluating = true;
        try { return evaluate(); } finally { $lockstep_closures.isEvaluating = false; }
      };
      Object.defineProperty($lockstep_boot.exports, file, { enumerable: true, get: () => (found ??= load()) });
    };
    $lockstep.started($lockstep_boot);`;
  return code.replace(/\s*\n\s*/g, ' ').trim();
}
