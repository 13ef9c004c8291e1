/** The finding for a message that is sent before its record is durable. */
import { recordOf } from '../rules/ledger.ts';
import { type Handler, type Story, withStory } from './run.ts';

export const recordsOf = ({ tx }: Story, handlers: readonly Handler[]) =>
  handlers.flatMap(({ n, writes }) => writes.filter(({ op }) => recordOf(op) === tx).map((it) => ({ ...it, n })));

/** `count`: how many records of the transaction the node needs. */
export const recordNotDurable = (count: number) =>
  withStory((story) => {
    const { second: tells } = story.run;
    if (tells === undefined) return undefined;
    const { n, node } = tells;
    const handlers = story.run.handlersOf(node);
    const records = recordsOf(story, handlers);
    const last = records.at(-1);
    if (last?.op.kind !== 'append' || records.length < count)
      return `${node} has appended ${last ? 'only one' : 'no'} record with this \`tx\` to \`this.storage.log('tx')\`.`;
    const { index } = last.op;
    const removes = ({ op }: Handler['writes'][number]) =>
      (op.kind === 'truncate' && op.log === 'tx' && op.from <= index) ||
      (op.kind === 'discard' && op.log === 'tx' && op.before > index);
    const removal = handlers.find((it) => it.n > last.n && it.writes.some(removes));
    if (removal !== undefined) return `${node} appends the record in #${last.n}, but removes it in #${removal.n}.`;
    if (last.lazy) return `The record that ${node} appends in #${last.n} is lazy. It must be forced.`;
    const { effects } = tells.event;
    const said = effects.findIndex(({ kind }) => kind === 'send' || kind === 'output');
    const isLate = effects.slice(said).some((it) => it.kind === 'write' && it.op === last.op);
    return isLate ? `In #${n}, ${node} appends the record too late. It must come first.` : undefined;
  });
