/** The domain: what this lab promises about its worlds. Storms draw from it, and the handout shows it as a table. */
import { type Features, typed, type WorldPlan } from '#course';
import type { PhysicalOptions } from '../../messages.ts';
import type { AnyPartTypes } from '../protocol.ts';
import { diameterOf } from './graphs.ts';

const { domain } = typed<AnyPartTypes>();

/** Empty in parts A to C. */
const optionsIn = ({ nodes }: WorldPlan<AnyPartTypes>): PhysicalOptions[] =>
  nodes.flatMap(({ options }) => (options?.tau === undefined ? [] : [options]));

const startsIn = ({ nodes }: WorldPlan<AnyPartTypes>): number[] => nodes.flatMap(({ options }) => options?.start ?? []);

/** Empty in parts A and D, where no process waits for another. */
function longestWait({ faults = [], network, healAt }: WorldPlan<AnyPartTypes>): number[] {
  const paused = faults.map((fault) => (fault.kind === 'pause' ? fault.for : 0));
  const held = (network.filters ?? []).map(({ then }) => (then.kind === 'hold' ? then.until : 0));
  return healAt === undefined ? [] : [Math.max(0, ...paused, ...held)];
}

const BACKLOG_MIN = 100;
function broadcastsIn({ requests = [] }: WorldPlan<AnyPartTypes>): number[] {
  const { length } = requests.filter(({ request }) => request.type === 'broadcast');
  return length < BACKLOG_MIN ? [] : [length];
}

const idOf = ({ request }: { readonly request: AnyPartTypes['request'] }): string => request.id;

export const promises = domain({
  processes: { what: 'processes', from: 1, to: 10, seen: ({ nodes }) => [nodes.length] },
  processIds: {
    what: 'process ids, in any order',
    forms: {
      'with a port': 'db:7001',
      'with a space': 'node 4',
      'with a comma': 'a,b',
      numbers: '12',
      'with capitals': 'Zug',
      'that share a prefix': 'n1',
      'that sort differently as strings': 'n11',
    },
    seen: ({ nodes }) => nodes.map(({ id }) => id),
  },
  ids: {
    what: 'ids of events, requests and broadcasts',
    forms: {
      '`constructor`': 'constructor',
      '`__proto__`': '__proto__',
      numbers: '7',
      'with spaces': 'to be  done ',
      'with a slash': 'user/7',
      'with a comma or a colon': 'a,b:c',
      'the id of a process': 'n1',
      'long ones': 'long'.repeat(100),
    },
    seen: ({ requests = [] }, { workload }) => [...requests, ...(workload?.init().requests ?? [])].map(idOf),
  },
  playedStart: { what: 'A to C: the initial time of a played process', from: 0, to: 10 ** 12, seen: startsIn },
  wait: { what: 'B, C: how long a process or a link is silent', from: 0, to: 120_000, unit: 'ms', seen: longestWait },
  backlog: {
    what: 'C: broadcasts in a burst, which may all have to wait',
    from: BACKLOG_MIN,
    to: 1100,
    seen: broadcastsIn,
  },
  tau: { what: 'D: τ', from: 20, to: 1000, unit: 'ms', seen: (plan) => optionsIn(plan).map(({ tau }) => tau) },
  kappa: { what: 'D: κ', from: 0.0001, to: 0.05, seen: (plan) => optionsIn(plan).map(({ kappa }) => kappa) },
  mu: {
    what: 'D: μ of a link',
    from: 0,
    to: 20,
    unit: 'ms',
    seen: (plan) => optionsIn(plan).flatMap(({ mu }) => Object.values(mu)),
  },
  xi: { what: 'D: ξ', from: 0.5, to: 10, unit: 'ms', seen: (plan) => optionsIn(plan).map(({ xi }) => xi) },
  diameter: {
    what: 'D: links on the path from one process to another',
    from: 0,
    to: 9,
    seen: ({ nodes }) =>
      nodes[0]?.options?.tau === undefined
        ? []
        : [
            diameterOf(
              Object.fromEntries(
                nodes.flatMap(({ id, options }) => (options?.tau === undefined ? [] : [[id, options]])),
              ),
            ),
          ],
  },
  start: {
    what: 'D: the initial value of `now()`',
    from: 0,
    to: 5_000_000_000,
    unit: 'ms',
    seen: ({ nodes }) => nodes.flatMap(({ clock }) => clock?.offset ?? []),
  },
});

export const features: Features<AnyPartTypes> = {
  'large times': { seen: (plan) => startsIn(plan).length > 0 },
  'long waits': { seen: (plan) => longestWait(plan).some((wait) => wait >= 2000) },
  bursts: { seen: (plan) => broadcastsIn(plan).length > 0 },
};
