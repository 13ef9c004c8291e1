/** Turns a hand-written history into the facts that a property sees. */
import type { Json } from '#contract';
import { micros, toMicros } from '../../../engine/base/time.ts';
import { refOf } from '../../../engine/trace/events.ts';
import type { FactKind, Facts } from '../../../engine/trace/facts.ts';
import type { Protocol } from '../../../grading/course/suite.ts';
import { read, readUntyped, tokenise } from './values.ts';

/** A fact, and the number of its step from 1. */
interface Step {
  readonly kind: FactKind;
  readonly fact: Facts[FactKind] & { readonly ref: number };
  readonly step: number;
}

const idle = (): Pick<Facts['handled'], 'from' | 'message' | 'sends'> => ({ from: null, message: null, sends: [] });

/** Reads steps as `check-histories.ts` describes them, and returns the facts that a run would have. */
export class StepReader {
  private readonly protocol: Protocol;
  private readonly nodes: readonly string[];
  private readonly sent = new Map<string, { readonly message: Json; readonly ref: number }>();
  private readonly statuses = new Map<string, Json>();
  private readonly boots = new Map<string, number>();
  /** How many entries each log of a node has had. */
  private readonly entries = new Map<string, number>();
  private at = micros(0);
  private event = 0;
  private effect = 0;
  /** The node whose handler is running. */
  private handling = '';
  /** What this handler got, and what it has sent. */
  private handler = idle();

  constructor(protocol: Protocol, nodes: readonly string[]) {
    this.protocol = protocol;
    this.nodes = nodes;
  }

  factsOf(steps: string): Step[] {
    return steps.split(/;\s*/).flatMap((text, i) => {
      const [node = '', verb = '', ...words] = tokenise(text);
      if (node === '') return [];
      if (node.startsWith('@')) {
        this.at = toMicros(Number(node.slice(1)));
        return [];
      }
      if (node === 'healed') return [{ kind: 'healed', fact: this.begin(''), step: i + 1 }];
      if (!this.nodes.includes(node))
        throw new Error(`"${text}": ${node} is not one of the nodes ${this.nodes.join(' ')}.`);
      const found = this.factOf(node, verb, words);
      if (words.length > 0) throw new Error(`"${text}": "${words.join(' ')}" is left over.`);
      return found === undefined ? [] : [{ ...found, step: i + 1 }];
    });
  }

  private factOf(node: string, verb: string, words: string[]): Omit<Step, 'step'> | undefined {
    const role = this.roleOf(node);
    switch (verb) {
      case 'asked':
        return { kind: 'request', fact: { ...this.begin(node), request: read(role.request, words) } };
      case '<': {
        const from = words.shift() ?? '';
        const sent = this.sent.get(`${from}>${node}`);
        if (sent === undefined && words.length === 0)
          throw new Error(`No message is on its way from ${from} to ${node}.`);
        const message = words.length === 0 ? (sent?.message ?? null) : read(this.protocol.message, words);
        const fact = { ...this.begin(node), from, message, sent: sent?.ref ?? 0 };
        this.handler = { from, message, sends: [] };
        return { kind: 'deliver', fact };
      }
      case 'wakes':
        this.begin(node);
        return undefined;
      case 'crashes':
        return { kind: 'crash', fact: this.begin(node) };
      case 'resumes':
        return { kind: 'resume', fact: this.begin(node) };
      case 'boots': {
        this.statuses.delete(node);
        const boot = (this.boots.get(node) ?? 1) + 1;
        this.boots.set(node, boot);
        return { kind: 'boot', fact: { ...this.begin(node), boot } };
      }
      case 'observed':
        return { kind: 'observe', fact: { ...this.begin(node), status: read(role.status, words) } };
      case 'page':
        return this.pageChange(node, words);
      default:
        return this.effectOf(node, verb, words, role);
    }
  }

  private effectOf(node: string, verb: string, words: string[], role: Protocol['roles'][string]): Omit<Step, 'step'> {
    if (this.handling !== node) this.begin(node);
    this.effect++;
    const here = this.here(node);
    switch (verb) {
      case '>': {
        const to = words.shift() ?? '';
        const message = read(this.protocol.message, words);
        this.sent.set(`${node}>${to}`, { message, ref: here.ref });
        this.handler = { ...this.handler, sends: [...this.handler.sends, { to, message }] };
        return { kind: 'send', fact: { ...here, to, message } };
      }
      case 'says':
        return { kind: 'output', fact: { ...here, value: read(role.output, words) } };
      case 'shows': {
        const before = this.statuses.get(node) ?? null;
        const after = read(role.status, words);
        this.statuses.set(node, after);
        return { kind: 'status', fact: { ...here, before, after } };
      }
      case 'ends': {
        const before = this.statuses.get(node) ?? null;
        const after = words.length === 0 ? before : read(role.status, words);
        this.statuses.set(node, after);
        this.handling = '';
        const place = this.nodes.indexOf(node);
        return { kind: 'handled', fact: { ...here, ...this.handler, nodeIndex: place, began: this.at, before, after } };
      }
      case 'sets':
      case 'appends':
      case 'truncates':
      case 'discards':
      case 'deletes': {
        const lazy = words.at(-1) === 'lazily';
        if (lazy) words.pop();
        const name = words.shift() ?? '';
        const value = verb === 'sets' || verb === 'appends' ? readUntyped(words.splice(0)) : null;
        if (verb === 'sets') return { kind: 'write', fact: { ...here, lazy, op: { kind: 'set', key: name, value } } };
        if (verb === 'deletes') return { kind: 'write', fact: { ...here, lazy, op: { kind: 'delete', key: name } } };
        const next = (this.entries.get(`${node} ${name}`) ?? 0) + 1;
        const index = Number(words.shift() ?? next);
        if (verb === 'truncates') {
          this.entries.set(`${node} ${name}`, Math.min(index, next) - 1);
          return { kind: 'write', fact: { ...here, lazy, op: { kind: 'truncate', log: name, from: index } } };
        }
        if (verb === 'discards') {
          this.entries.set(`${node} ${name}`, Math.max(index, next) - 1);
          return { kind: 'write', fact: { ...here, lazy, op: { kind: 'discard', log: name, before: index } } };
        }
        this.entries.set(`${node} ${name}`, index);
        return { kind: 'write', fact: { ...here, lazy, op: { kind: 'append', log: name, index, value } } };
      }
      case 'puts': {
        const [place = '', data = '-', fate = 'good'] = words.splice(0);
        if (fate !== 'good' && fate !== 'null' && fate !== 'bad')
          throw new Error(`A put is good, null or bad, not "${fate}".`);
        return { kind: 'put', fact: { ...here, ...parsePageAddress(place), data: data === '-' ? null : data, fate } };
      }
      default:
        throw new Error(`"${verb}" is not a known step.`);
    }
  }

  private pageChange(node: string, words: string[]): Omit<Step, 'step'> {
    const [place = '', change = '', data] = words.splice(0);
    if (change !== 'decays' && change !== 'revives' && change !== 'torn')
      throw new Error(`A page decays, revives or is torn, not "${change}".`);
    const fact = { ...this.begin(node), ...parsePageAddress(place), change };
    return { kind: 'disk', fact: data === undefined ? fact : { ...fact, data } };
  }

  private begin(node: string) {
    this.event++;
    this.effect = 0;
    this.handling = node;
    this.handler = idle();
    return this.here(node);
  }

  private here(node: string) {
    return { ref: refOf(this.event, this.effect), at: this.at, node };
  }

  /** The role that begins with the same letter as the node's id, or the only role. */
  private roleOf(node: string): Protocol['roles'][string] {
    const { roles } = this.protocol;
    const names = Object.keys(roles);
    const found = roles[names.length === 1 ? (names[0] ?? '') : (names.find((name) => name[0] === node[0]) ?? '')];
    if (found === undefined) throw new Error(`No role of ${names.join(', ')} starts with the same letter as ${node}.`);
    return found;
  }
}

const parsePageAddress = (text: string): { readonly copy: 0 | 1; readonly page: number } => {
  const [copy, page] = text.split('/').map(Number);
  return { copy: copy === 1 ? 1 : 0, page: page ?? 0 };
};
