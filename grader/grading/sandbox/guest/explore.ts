/** The guest's side of a model check. It answers the judge's questions about the nodes' local states. */

import { Writer } from '../../../engine/base/bytes.ts';
import { writeAnswer } from '../../../engine/model-checker/nodes/answer-bytes.ts';
import type { Setting } from '../../../engine/model-checker/nodes/handler-runner.ts';
import { LocalStates } from '../../../engine/model-checker/nodes/local-states.ts';
import type { LocalHistory, Question } from '../../../engine/model-checker/nodes/node-runner.ts';
import { MESSAGE, type RoleCodecs } from '../../../engine/simulator/effects.ts';
import type { LiveProgram } from '../../../engine/simulator/live-backend.ts';
import { anyJson } from '../../codec/codec.ts';
import type { GuestChannel } from '../process/guest-channel.ts';
import { frameBytes, frameKinds } from './messages.ts';

/** After this many handlers the guest sends what it has, as a sign of life. */
const FLUSH_EVERY = 32;

export class Explore {
  private readonly channel: GuestChannel;
  private readonly setting: Setting;
  private readonly roles: readonly RoleCodecs[];
  private readonly states: LocalStates;
  private readonly writer = new Writer();
  private handlers = 0;
  private flushed = 0;

  constructor(channel: GuestChannel, setting: Setting, program: LiveProgram) {
    this.channel = channel;
    this.setting = setting;
    this.roles = setting.nodes.map(({ role }) => setting.protocol.roles[role] as RoleCodecs); // `LocalStates` checks it
    this.states = new LocalStates(setting, program, () => this.handlers++);
  }

  ask(questions: readonly Question[]): void {
    const { writer } = this;
    writer.reset();
    writer.forget();
    for (const question of questions) {
      const role = this.roles[question.node] as RoleCodecs; // the judge asks only about nodes in the setting
      writeAnswer(writer, this.setting.protocol, role, this.states.answerOne(this.received(question)));
      const due = this.handlers - this.flushed >= FLUSH_EVERY; // slow handlers must not look like silence
      if (!due && writer.length < frameBytes) continue;
      this.send();
      if (!due) continue;
      this.flushed = this.handlers;
      this.channel.flush();
    }
    if (writer.length > 0) this.send();
  }

  audit(history: LocalHistory): void {
    const note = new Writer();
    const events = history.events.map((event) => this.received(event));
    anyJson.encode(note, this.states.audit({ ...history, events }) ?? null);
    this.channel.write(frameKinds.audited, note.take());
  }

  /** A message arrives in its sender's key order, and becomes the canonical copy that `send` made of it. */
  private received<Event extends Pick<Question, 'kind' | 'subject'>>(event: Event): Event {
    if (event.kind !== MESSAGE) return event;
    return { ...event, subject: this.setting.protocol.message.copyWithOrder(event.subject) }; // the judge checked it
  }

  private send(): void {
    this.channel.write(frameKinds.answers, this.writer.view());
    this.writer.reset();
  }
}
