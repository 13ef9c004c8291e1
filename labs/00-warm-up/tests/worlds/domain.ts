/** The domain: what this lab promises about its worlds. Storms draw from it, and the handout shows it as a table. */
import { type Features, typed, type WorldPlan } from '#course';
import type { WarmUpTypes } from '../protocol.ts';

const { domain } = typed<WarmUpTypes>();

const clientsIn = ({ nodes }: WorldPlan<WarmUpTypes>) =>
  nodes.flatMap(({ role, options }) => (role === 'client' ? [options] : []));

const BACKLOG_MIN = 110;
const backlogIn = ({ requests = [] }: WorldPlan<WarmUpTypes>) =>
  requests.length >= BACKLOG_MIN ? [requests.length] : [];
const issuedIn = ({ nodes }: WorldPlan<WarmUpTypes>) => nodes.flatMap(({ options }) => options?.issued ?? []);

export const promises = domain({
  clients: { what: 'clients', from: 1, to: 3, seen: (plan) => [clientsIn(plan).length] },
  resendMs: {
    what: '`resendMs`',
    from: 40,
    to: 250,
    unit: 'ms',
    seen: (plan) => clientsIn(plan).flatMap((options) => options?.resendMs ?? []),
  },
  backlog: { what: 'B, D: questions in a burst', from: BACKLOG_MIN, to: 1100, seen: backlogIn },
  issued: { what: 'B: tickets that our server has already issued', from: 0, to: 10 ** 12, seen: issuedIn },
  ids: {
    what: 'question ids',
    forms: {
      '`constructor`': 'constructor',
      '`__proto__`': '__proto__',
      numbers: '7',
      'with spaces': ' and  then?',
      'with a slash': 'user/7',
      'with a comma or a colon': 'a,b:c',
      'the id of a node': 'c1',
      'long ones': 'long'.repeat(100),
    },
    seen: ({ requests = [] }) => requests.map(({ request }) => request.id),
  },
});

export const features: Features<WarmUpTypes> = {
  bursts: { seen: (plan) => backlogIn(plan).length > 0 },
  'large tickets': { seen: (plan) => issuedIn(plan).some((issued) => issued > 0) },
};
