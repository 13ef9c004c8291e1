/** What the handouts of the Raft labs promise about their worlds. Storms draw from it. */
import { typed, type WorldPlan } from '#course';
import { hardStateOf, type RaftTypes } from '../protocol.ts';

const { domain } = typed<RaftTypes>();

const option = (name: 'electionTimeoutMin' | 'electionTimeoutMax' | 'heartbeatInterval', from: number, to: number) => ({
  what: `\`${name}\``,
  from,
  to,
  unit: 'ms',
  seen: ({ nodes }: WorldPlan<RaftTypes>) => nodes.flatMap(({ options }) => options?.[name] ?? []),
});

export const promises = domain({
  servers: { what: 'servers', from: 1, to: 7, seen: ({ nodes }) => [nodes.length] },
  timeoutMin: option('electionTimeoutMin', 60, 1200),
  timeoutMax: option('electionTimeoutMax', 90, 2400),
  heartbeat: option('heartbeatInterval', 20, 600),
  term: {
    what: 'the stored term at the first boot',
    from: 0,
    to: 1000,
    seen: ({ nodes }) => nodes.map(({ storage }) => hardStateOf(storage?.keys[0]?.[1]).currentTerm),
  },
  entries: {
    what: 'entries in a non-empty log',
    from: 1,
    to: 12,
    seen: ({ nodes }) => nodes.flatMap(({ storage }) => storage?.logs.map(([, , entries]) => entries.length) ?? []),
  },
  /** The rules recognise a server's role by the first letter of its id. */
  ids: {
    what: 'ids',
    forms: { '`s-east`': '-east', '`s10`': '10' },
    seen: ({ nodes }) => nodes.map(({ id }) => id.slice(1)),
  },
});
