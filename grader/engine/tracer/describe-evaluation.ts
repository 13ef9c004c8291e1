/** Says what happened at a line, as a debugger would: `next = 3 (prev = 2)`. It never says that the line is wrong. */
import type { NodeId } from '#contract';
import { isIterator } from '../base/iterators.ts';
import type { Effect } from '../simulator/effects.ts';
import { typeOf, word } from '../trace/short.ts';
import { shorten } from '../trace/text.ts';
import { argumentsOf, type Evaluation, evaluationsIn, isObject, isSameLine, operandOf, rootOf } from './evaluation.ts';
import type { Access } from './sites.ts';
import { primitiveText } from './snapshot.ts';

/** How many operands are listed, and the width of an argument or a key inside a name, in characters. */
const OPERANDS_MAX = 4;
const INNER_MAX = 16;
const VALUE_MAX = 60;

/** `focus`: the part of the line that matters most, whose operands come first. */
export function describeLine(focus: Evaluation): string {
  const interrupted = interruptedCallIn(focus.isFinished ? focus.parent : focus);
  if (interrupted !== undefined && isSameLine(interrupted.site, focus.site))
    return withOperands(`calls ${nameOf(interrupted)}`, interrupted);
  if (!focus.isFinished) return '';
  let whole = focus;
  while (whole.parent?.isFinished && isSameLine(whole.parent.site, focus.site)) whole = whole.parent;
  const { start, call } = whole.frame;
  const isInline = start !== undefined && whole.site.use.kind === 'return' && isSameLine(start, whole.site);
  // As in `votes.filter((it) => it.granted)`. Its result is not that of the line.
  if (isInline && call !== undefined && isSameLine(call.site, whole.site) && call.frame.fn !== whole.frame.fn)
    return describeLine(call);
  const head = headOf(whole);
  const text = withOperands(isInline ? `the function ${head}` : head, whole, focus);
  const { guard } = whole;
  // As in `if (isOld) return;`. A loop's condition says little about its body.
  const isGuarded =
    guard?.site.use.kind === 'condition' && !guard.site.use.isLoop && isSameLine(guard.site, whole.site);
  const isAction = ['statement', 'return', 'throw'].includes(whole.site.use.kind) && !isInline;
  return isGuarded && isAction ? `${describeLine(guard)}, so it ${asClause(whole, text)}` : text;
}

/** The call of one of the program's functions that was under way when an exception ended this evaluation. */
function interruptedCallIn(it: Evaluation | undefined): Evaluation | undefined {
  if (it === undefined || it.isFinished) return undefined;
  const isCall = it.returns !== undefined && (it.site.form.kind === 'call' || it.site.form.kind === 'new');
  return interruptedCallIn(it.operands.at(-1)) ?? (isCall ? it : undefined);
}

/** For the evaluation in which a handler threw. */
export function describeFailure(it: Evaluation): string {
  if (it.isFinished) return describeLine(it);
  const hasName = isRead(it) || ['assign-member', 'new'].includes(it.site.form.kind);
  return withOperands(hasName ? `fails in ${nameOf(it)}` : 'fails', it);
}

/** For a declaration that gives an object a second name. */
export function describeAlias(it: Evaluation): string {
  const [only] = it.site.use.kind === 'declaration' ? it.site.use.bindings : [];
  return only?.path.length === 0 ? `${only.name} is the same object as ${nameOf(it)}` : describeLine(it);
}

/** The nodes of the world, and whether it is that of a model check, in which the length of a timer means nothing. */
export interface Setting {
  readonly nodes: readonly NodeId[];
  readonly isUntimed: boolean;
}

/** What a call does that has this effect. */
export function describeCall(effect: Effect, { nodes, isUntimed }: Setting, isBroadcast: boolean): string {
  switch (effect.kind) {
    case 'send':
      return `sends ${typeOf(effect.message) || 'a message'} to ${isBroadcast ? 'its peers' : nodes[effect.to]}`;
    case 'output':
      return `outputs ${typeOf(effect.value) || 'a value'}`;
    case 'set-timer':
      return `sets the timer ${word(effect.name)}${isUntimed ? '' : ` for ${Number(effect.ms.toFixed(3))} ms`}`;
    case 'cancel-timer':
      return `cancels the timer ${word(effect.name)}`;
    case 'put':
      return `puts page ${effect.page} on disk ${effect.copy}`;
    case 'get':
      return `reads page ${effect.page} of disk ${effect.copy}, which looks bad`;
    case 'write': {
      const { op } = effect;
      const lazily = effect.lazy ? ' lazily' : '';
      if (op.kind === 'set' || op.kind === 'delete')
        return `${op.kind === 'set' ? 'stores' : 'deletes'} ${word(op.key)}${lazily}`;
      if (op.kind === 'append') return `appends ${word(op.log)}[${op.index}]${lazily}`;
      if (op.kind === 'truncate') return `truncates ${word(op.log)} from ${op.from}${lazily}`;
      return `discards ${word(op.log)} before ${op.before}${lazily}`;
    }
    default:
      return effect satisfies never;
  }
}

const isOfThis = (it: Evaluation): boolean => operandOf(it, 'object')?.site.form.kind === 'this';

/** An assignment has no verb of its own. */
const asClause = ({ site }: Evaluation, text: string): string =>
  site.form.kind.startsWith('assign') && site.use.kind === 'statement' ? `sets ${text}` : text;

function headOf(it: Evaluation): string {
  const { use, form } = it.site;
  const value = textOf(it);
  switch (use.kind) {
    case 'declaration': {
      const [only, ...others] = use.bindings;
      return only?.path.length === 0 && others.length === 0 ? `${only.name} = ${value}` : `unpacks ${value}`;
    }
    case 'field':
      return `${use.name} = ${value}`;
    case 'property':
      return `${use.name}: ${value}`;
    case 'condition':
      if (!use.isLoop) return it.value ? 'true' : 'false';
      if (it.value) return 'the loop goes on';
      return it.isEmpty ? 'the loop ends at once' : 'the loop ends';
    case 'switch':
      return `switches on ${value}`;
    case 'loop':
      return `loops over ${use.isIn ? 'the keys of ' : ''}${isObject(it.value) && isIterator(it.value) ? nameOf(it) : value}`;
    case 'throw':
      return `throws ${value}`;
    case 'return':
      if (use.isBare) return 'returns';
      // As in `return this.send(…)`, which is only short for two statements.
      if (it.value === undefined && form.kind === 'call' && (isOfThis(it) || it.effect !== undefined))
        return actionOf(it);
      return `returns ${value}`;
    case 'statement':
      return actionOf(it);
    default:
      return isRead(it) ? `${nameOf(it)} = ${value}` : value;
  }
}

function actionOf(it: Evaluation): string {
  const { form } = it.site;
  if (it.effect !== undefined) return it.effect;
  if ('isOptional' in form && it.returns === undefined && !it.isWrite) {
    const isSkipped = operandOf(it, 'object')?.isFinished && operandOf(it, 'object')?.value == null;
    return isSkipped ? 'does nothing' : `evaluates to ${textOf(it)}`;
  }
  if (form.kind === 'call' || form.kind === 'new') return `calls ${nameOf(it)}`;
  if (form.kind === 'delete') return `deletes ${nameOf(it)}`;
  if (form.kind === 'assign-member' || (form.kind === 'assign-variables' && form.bindings[0]?.path.length === 0))
    return `${nameOf(it)} = ${textOf(it, form.step)}`;
  return `evaluates to ${textOf(it)}`;
}

const isRead = ({ site: { form } }: Evaluation): boolean =>
  form.kind === 'variable' || form.kind === 'member' || form.kind === 'call';

function withOperands(head: string, whole: Evaluation, focus = whole): string {
  const { form, use } = whole.site;
  // The head has the value of the whole expression, and of a condition only its truth.
  const saysLittle = use.kind === 'condition' && !(form.kind === 'call' && form.object !== undefined);
  const ofWhole = saysLittle ? readsIn(whole) : readsInside(whole);
  // A message may have a dozen fields, which would crowd out the one that matters.
  const isField = focus !== whole && focus.site.use.kind === 'property';
  const reads = [...(focus === whole ? [] : readsIn(focus)), ...(isField ? [] : ofWhole)];
  if (isRead(whole) && whole.isFinished && isBad(whole.value) && (use.kind === 'declaration' || form.kind !== 'call'))
    reads.unshift(whole);
  const isTarget = (it: Evaluation) =>
    form.kind === (it.site.form.kind === 'variable' ? 'assign-variables' : 'assign-member') &&
    nameOf(it) === nameOf(whole);
  // The head has the values of its keys and of its short arguments.
  const isInHead = (it: Evaluation) =>
    it.parent === whole &&
    it.site.form.kind === 'variable' &&
    head.includes(nameOf(whole)) &&
    ['key', 'argument'].includes(it.site.use.kind) &&
    nameOf(whole).includes(textOf(it));
  const texts = reads
    .filter((it) => isBad(it.value) || !isInHead(it))
    .toSorted((a, b) => Number(isBad(b.value)) - Number(isBad(a.value)))
    .map((it) => `${nameOf(it)} ${isTarget(it) ? 'was' : '='} ${textOf(it)}`);
  if (isField && focus.site.use.kind === 'property' && nameOf(focus) !== focus.site.use.name)
    texts.unshift(`${focus.site.use.name}: ${textOf(focus)}`);
  const listed = [...new Set(texts)].filter((text) => text !== head).slice(0, OPERANDS_MAX);
  return listed.length === 0 ? head : `${head} (${listed.join(', ')})`;
}

const isBad = (value: unknown): boolean => value === undefined || Number.isNaN(value);

/** The largest parts of an expression that read something. A function of the language, such as `Math.max`, does not. */
function readsIn(it: Evaluation): Evaluation[] {
  const { form } = it.site;
  const isGlobal = form.kind === 'call' && it.returns === undefined && /^[A-Z]\w*$/.test(calleeOf(it, form));
  if (!it.isFinished || !isRead(it) || isGlobal || typeof it.value === 'function') return readsInside(it);
  return it.effect === undefined ? [it] : [];
}

/** `Math` for `Math.max(…)`, and `Number` for `Number(…)`. Empty for the method of a value. */
const calleeOf = (it: Evaluation, { object, name = '' }: Access): string =>
  object ?? (operandOf(it, 'object') === undefined ? name : '');

/** A receiver is worth listing only if it is not what the code takes it for. */
const readsInside = ({ operands }: Evaluation): Evaluation[] =>
  operands.flatMap((it) => (it.site.use.kind === 'object' && isObject(it.value) ? [] : readsIn(it)));

/** `step`: what `x++` or `x--` adds to its value, which is the old one. */
function textOf({ value, text }: Evaluation, step = 0): string {
  if (isObject(value)) return text ?? 'this';
  return shorten(primitiveText(step === 0 ? value : Number(value) + step), VALUE_MAX);
}

/** The code without `this.`, and with the values of its keys and arguments: `log.read(3).term`. */
function nameOf(it: Evaluation): string {
  const { form } = it.site;
  switch (form.kind) {
    case 'variable':
      return form.variable.name;
    case 'assign-variables':
      return form.bindings[0]?.name ?? '';
    case 'member':
    case 'assign-member':
    case 'delete':
      return accessText(it, form);
    case 'call':
    case 'new': {
      const given = argumentsOf(it);
      const isWhole = given.length === form.count && given.every(({ isFinished }) => isFinished);
      const callee = `${form.kind === 'new' ? 'new ' : ''}${accessText(it, form)}${form.isOptionalCall ? '?.' : ''}`;
      return `${callee}(${isWhole ? given.map(innerText).join(', ') : '…'})`;
    }
    default:
      return it.isFinished ? innerText(it) : '(…)';
  }
}

function accessText(it: Evaluation, { name, object, isOptionalLink }: Access): string {
  const owner = operandOf(it, 'object');
  const key = operandOf(it, 'key');
  const isThis = owner?.site.form.kind === 'this';
  const start = owner === undefined ? object : isThis ? 'this' : nameOf(owner);
  if (name === undefined) return `${start}${isOptionalLink ? '?.' : ''}[${key?.isFinished ? innerText(key) : '…'}]`;
  if (start === undefined || (isThis && !hasVariable(rootOf(it), name))) return name;
  return `${start}${isOptionalLink ? '?.' : '.'}${name}`;
}

/** Whether a statement declares, assigns or reads a variable of this name, which must not be taken for a field. */
function hasVariable(statement: Evaluation, name: string): boolean {
  return evaluationsIn(statement).some(({ site: { form, use } }) => {
    const bindings = [...('bindings' in form ? form.bindings : []), ...('bindings' in use ? use.bindings : [])];
    return (form.kind === 'variable' ? [form.variable, ...bindings] : bindings).some((it) => it.name === name);
  });
}

function innerText(it: Evaluation): string {
  const text = textOf(it);
  if (text.length <= INNER_MAX) return text;
  return it.site.form.kind === 'variable' || it.site.form.kind === 'member' ? nameOf(it) : '…';
}
