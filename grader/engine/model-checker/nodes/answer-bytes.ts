/**
 * One answer about a local state, as bytes. `readAnswer` does not check the numbers: only its caller knows which are
 * valid.
 */
import type { Reader, Writer } from '../../base/bytes.ts';
import { type Codec, REFUSED } from '../../base/codec.ts';
import { inOriginalOrder } from '../../base/key-order.ts';
import type { Effect, ProtocolCodecs, RoleCodecs } from '../../simulator/effects.ts';
import { type HandlerPlace, readHandler, writeHandler } from '../../simulator/handler-bytes.ts';
import { ReplayMismatch } from '../../simulator/node-error-bytes.ts';
import type { Answer } from './node-runner.ts';

const READABLE = 0;
const UNREADABLE = 1;
/** Flags of a handler. */
const READS_CLOCK = 1;
const LACKS_OUTCOME = 2;
const TELLS_APART = 4;
/** The handler's messages follow again as JSON, because their encoding loses the order of their keys. */
const HAS_ORDERS = 8;
/** No effect wrote durably: a crash leaves the same storage after each of them. */
const ONE_LEFT = 0;
const EACH_LEFT = 1;

export function writeAnswer(writer: Writer, protocol: ProtocolCodecs, role: RoleCodecs, answer: Answer): void {
  const { effects, nodeError, left } = answer;
  writeHandler(writer, protocol, role, { effects, nodeError });
  const last = left[left.length - 1] as number; // one more entry than there are effects
  if (left[0] === last && left.every((each) => each === last)) {
    writer.u8(ONE_LEFT);
    writer.varint(last);
  } else {
    writer.u8(EACH_LEFT);
    for (const each of left) writer.varint(each);
  }
  const messages = effects.flatMap((effect) => (effect.kind === 'send' ? [effect.message] : []));
  const hasOrders = messages.some((message) => inOriginalOrder(message) !== message);
  const flags = [
    answer.readsClock && READS_CLOCK,
    answer.lacksOutcome && LACKS_OUTCOME,
    answer.tellsApart && TELLS_APART,
    hasOrders && HAS_ORDERS,
  ];
  writer.u8(flags.reduce((all: number, flag) => all | Number(flag), 0));
  if (hasOrders) for (const message of messages) writer.text(JSON.stringify(inOriginalOrder(message)));
  if (nodeError !== undefined) return;
  role.status.encode(writer, answer.status);
  if (answer.unreadable === undefined) {
    writer.u8(READABLE);
    writer.varint(answer.state);
  } else {
    writer.u8(UNREADABLE);
    writer.text(answer.unreadable);
  }
}

export function readAnswer(reader: Reader, place: HandlerPlace): Answer {
  const run: Parameters<typeof readHandler>[2] = { effects: [], nodeError: undefined };
  readHandler(reader, place, run);
  const { nodeError } = run;
  const left = readLeft(reader, run.effects.length + 1);
  const flags = reader.u8();
  if (flags > (READS_CLOCK | LACKS_OUTCOME | TELLS_APART | HAS_ORDERS))
    throw new ReplayMismatch('an unknown handler flag');
  const has = (flag: number) => (flags & flag) !== 0;
  const effects = has(HAS_ORDERS)
    ? run.effects.map((it) => withOrder(it, reader, place.protocol.message))
    : run.effects;
  const answer = (state: number, status: Answer['status'], unreadable?: string): Answer => ({
    effects,
    nodeError,
    left,
    readsClock: has(READS_CLOCK),
    lacksOutcome: has(LACKS_OUTCOME),
    tellsApart: has(TELLS_APART),
    state,
    status,
    unreadable,
  });
  if (nodeError !== undefined) return answer(-1, null);
  const status = place.role.status.decode(reader);
  switch (reader.u8()) {
    case READABLE:
      return answer(reader.varint(), status);
    case UNREADABLE:
      return answer(-1, status, reader.text());
    default:
      throw new ReplayMismatch('an unknown kind of local state');
  }
}

function withOrder(effect: Effect, reader: Reader, codec: Codec): Effect {
  if (effect.kind !== 'send') return effect;
  const text = reader.text();
  let original: unknown;
  try {
    original = JSON.parse(text);
  } catch {
    throw new ReplayMismatch('a message that is not JSON');
  }
  const message = codec.copyWithOrder(original);
  if (message === REFUSED) throw new ReplayMismatch('a message that does not fit its schema');
  return { ...effect, message };
}

function readLeft(reader: Reader, count: number): readonly number[] {
  const kind = reader.u8();
  if (kind !== ONE_LEFT && kind !== EACH_LEFT)
    throw new ReplayMismatch('an unknown encoding of the storage after a crash');
  const same = kind === ONE_LEFT ? reader.varint() : 0;
  return Array.from({ length: count }, () => (kind === ONE_LEFT ? same : reader.varint()));
}
