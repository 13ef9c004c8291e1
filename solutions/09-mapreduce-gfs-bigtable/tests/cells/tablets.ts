/** The cells of parts C and D. */
import { cellsOf, compared, type Receiver, type Relation, whether } from '#course';
import type { TabletTypes } from '#lab/09-mapreduce-gfs-bigtable';
import type { Of, TabletMessage } from '../../../../labs/09-mapreduce-gfs-bigtable/messages.ts';
import { messagesOf } from './history.ts';

type Node = Receiver<TabletTypes>;
type On<Type> = Relation<Of<TabletMessage, Type>, TabletTypes>;

const toServer = cellsOf<TabletTypes>('server');

const latestGrant = ({ received }: Node) => messagesOf(received, 'granted').at(-1);
const ownGeneration = (node: Node) => latestGrant(node)?.generation ?? 0;

/** Its latest message to Chubby tells its time to within a period. */
function hasRunOut({ sentAt }: { sentAt: number }, { sent, options }: Node): boolean {
  const latest = sent.findLast(({ to }) => to === options.chubby)?.message;
  const now = latest !== undefined && 'sentAt' in latest ? latest.sentAt : sentAt;
  return now >= sentAt + options.lease * (1 - options.drift);
}

/** What has become of the latest lock that it was granted. */
const phase: Relation<unknown, TabletTypes> = {
  values: ['never granted', 'recovering', 'serving', 'lease run out', 'deposed'],
  of(_, node) {
    const grant = latestGrant(node);
    if (grant === undefined) return 'never granted';
    const isOwn = ({ generation }: { generation: number }) => generation === grant.generation;
    if (messagesOf(node.received, 'denied').some(isOwn)) return 'deposed';
    if (hasRunOut(messagesOf(node.received, 'extended').findLast(isOwn) ?? grant, node)) return 'lease run out';
    return node.status?.tablet === null ? 'recovering' : 'serving';
  },
};

const generation = compared<{ generation: number }, TabletTypes>((it, node) => [it.generation, ownGeneration(node)]);

const deniedRequest: On<'denied'> = {
  values: ['an acquire', 'its latest generation', 'another generation'],
  of({ generation }, node) {
    if (generation === 0) return 'an acquire';
    return generation === ownGeneration(node) ? 'its latest generation' : 'another generation';
  },
};

/** A read carries no generation, so it has that of the last change before it. */
const repliedCall: On<'reply'> = {
  values: ['since its latest grant', 'before its latest grant', 'before this boot'],
  of({ id, file }, node) {
    const calls = node.sent.flatMap(({ message }) => ('file' in message ? message : []));
    const place = calls.findLastIndex((it) => it.id === id && it.file === file);
    if (place < 0) return 'before this boot';
    const generations = calls.slice(0, place + 1).map((it) => ('generation' in it ? (it.generation ?? 0) : 0));
    return Math.max(...generations) < ownGeneration(node) ? 'before its latest grant' : 'since its latest grant';
  },
};

const outcome: On<'reply'> = {
  values: ['success', 'fenced', 'another error'],
  of({ error }) {
    if (error === null) return 'success';
    return error === 'fenced' ? 'fenced' : 'another error';
  },
};

const neverGoesBack =
  'A server has one tablet at a time, and Chubby answers in order. So once it has asked to extend its latest ' +
  'lock, it hears no more of an earlier one.';

export const tabletCells = [
  toServer('granted', { phase, 'run out': whether(hasRunOut) }, [
    {
      when: { phase: ['recovering', 'serving'], 'run out': 'yes' },
      because: 'Chubby answers in order, so the lease that the server already has cannot end later than this one.',
    },
  ]),
  toServer('granted', { phase, 'same lock': whether(({ lock }, node) => lock === latestGrant(node)?.lock) }, [
    { when: { phase: 'never granted', 'same lock': 'yes' }, because: 'It has had no lock in this boot.' },
  ]),
  toServer('granted', {
    'asked for in this boot': whether(({ sentAt }, { sent }) =>
      messagesOf(sent, 'acquire').some((it) => it.sentAt === sentAt),
    ),
  }),
  toServer('extended', { phase, generation }, [
    { when: { phase: 'never granted', generation: ['lower', 'equal'] }, because: 'Generations start at 1.' },
    {
      when: { phase: ['recovering', 'serving', 'lease run out', 'deposed'], generation: 'higher' },
      because: 'Chubby’s generations rise and its link keeps the order, so a grant arrives before its extensions.',
    },
    { when: { phase: 'deposed', generation: 'equal' }, because: 'Chubby never extends what it has denied.' },
    { when: { phase: 'deposed', generation: 'lower' }, because: neverGoesBack },
  ]),
  toServer('extended', { 'run out': whether(hasRunOut) }),
  toServer('denied', { phase, of: deniedRequest }, [
    { when: { phase: 'never granted', of: 'its latest generation' }, because: 'It has had no lock in this boot.' },
    { when: { phase: 'deposed', of: 'another generation' }, because: neverGoesBack },
  ]),
  toServer('reply', { phase, call: repliedCall }, [
    { when: { phase: 'never granted', call: 'before its latest grant' }, because: 'It has had no lock in this boot.' },
  ]),
  toServer('reply', { phase, outcome }),
  toServer('reply', { call: repliedCall, outcome }),
];
