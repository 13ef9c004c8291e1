/** Asks the guest about local states of nodes, and accepts only answers that a program could have given. */

import { Reader } from '../../../engine/base/bytes.ts';
import { inOriginalOrder } from '../../../engine/base/key-order.ts';
import { readAnswer } from '../../../engine/model-checker/nodes/answer-bytes.ts';
import type { Setting } from '../../../engine/model-checker/nodes/handler-runner.ts';
import type { Answer, LocalHistory, NodeRunner, Question } from '../../../engine/model-checker/nodes/node-runner.ts';
import { START } from '../../../engine/simulator/effects.ts';
import type { HandlerPlace } from '../../../engine/simulator/handler-bytes.ts';
import { ReplayMismatch } from '../../../engine/simulator/node-error-bytes.ts';
import { anyJson } from '../../codec/codec.ts';
import { type Command, frameKinds } from '../../sandbox/guest/messages.ts';

/** A guest that is serving a model check. */
export interface Exploring {
  send(command: Command): void;
  /** The body of its next frame, which must be of that kind; valid until the next call. */
  frame(kind: number): Uint8Array;
}

/** Questions per command: a round trip costs as much as a few answers. */
const BATCH = 1024;
/** The maximum size of the answers to one batch, far more than they need. */
const BATCH_BYTES_MAX = 64 * 1024 * 1024;
const SENTENCE_MAX = 2000;

export class GuestStates implements NodeRunner {
  private readonly guest: Exploring;
  private readonly places: readonly HandlerPlace[];
  private readonly reader = new Reader();
  /** For each local state so far: its node, and the storage that would survive a crash. */
  private readonly known: { readonly node: number; readonly left: number }[] = [];
  /** How many states of a storage have been numbered, so also the next unused number. */
  private storageStates = 1;

  constructor(guest: Exploring, { nodes, protocol, bounds }: Setting) {
    this.guest = guest;
    this.places = nodes.map(({ role: name }) => {
      const role = protocol.roles[name];
      if (role === undefined) throw new Error(`no role "${name}" in the protocol of a model check`);
      return { protocol, role, nodes: nodes.length, effectsMax: bounds.effectsMax, store: undefined };
    });
  }

  answer(questions: readonly Question[]): readonly Answer[] {
    const answers: Answer[] = [];
    for (let at = 0; at < questions.length; at += BATCH) this.ask(questions.slice(at, at + BATCH), answers);
    return answers;
  }

  audit(history: LocalHistory): string | undefined {
    this.guest.send({ kind: 'audit', history: { ...history, events: history.events.map(asSent) } });
    const reply = anyJson.decode(new Reader(this.guest.frame(frameKinds.audited)));
    if (reply === null) return undefined;
    if (typeof reply !== 'string') throw new ReplayMismatch('an audit result that is not a string');
    return checkedSentence(reply);
  }

  private ask(questions: readonly Question[], answers: Answer[]): void {
    this.guest.send({ kind: 'ask', questions: questions.map(asSent) });
    this.reader.forget();
    let bytes = 0;
    for (let next = 0; next < questions.length;) {
      const body = this.guest.frame(frameKinds.answers);
      bytes += body.length;
      if (body.length === 0 || bytes > BATCH_BYTES_MAX) throw new ReplayMismatch('more frames than answers');
      this.reader.open(body);
      while (this.reader.left > 0) {
        const question = questions[next++];
        if (question === undefined) throw new ReplayMismatch('more answers than questions');
        answers.push(this.readCheckedAnswer(question));
      }
    }
  }

  private readCheckedAnswer(question: Question): Answer {
    // The search asks only about its own nodes.
    const answer = readAnswer(this.reader, this.places[question.node] as HandlerPlace);
    this.checkStorage(question, answer);
    if (answer.unreadable !== undefined) checkedSentence(answer.unreadable);
    else if (answer.nodeError === undefined) this.checkState(question.node, answer);
    return answer;
  }

  /**
   * The storage that survives a crash changes only with durable writes. Its number must be one already seen, or the
   * next unused one.
   */
  private checkStorage({ kind, state }: Question, { left, effects }: Answer): void {
    let last = kind === START ? state : this.known[state]?.left;
    let place = 0;
    const check = (durable: boolean): void => {
      const each = left[place++] as number; // it was read with one more entry than there are effects
      if (each > this.storageStates || (each !== last && !durable))
        throw new ReplayMismatch('a storage state that no writes could produce');
      if (each === this.storageStates) this.storageStates++;
      last = each;
    };
    check(false);
    for (const effect of effects) check(effect.kind === 'write' && !effect.lazy);
  }

  private checkState(node: number, { state, left }: Answer): void {
    const last = left[left.length - 1] as number; // never empty
    if (state === this.known.length) this.known.push({ node, left: last });
    const known = this.known[state];
    if (known?.node !== node || known.left !== last) throw new ReplayMismatch('an impossible local state');
  }
}

/** The guest needs each message in the key order that its sender chose. */
function asSent<Event extends Pick<Question, 'subject'>>(event: Event): Event {
  const subject = inOriginalOrder(event.subject);
  return subject === event.subject ? event : { ...event, subject };
}

function checkedSentence(text: string): string {
  if (text.length > SENTENCE_MAX) throw new ReplayMismatch('an overlong sentence');
  return text;
}
