/** The domain: what this lab promises about its worlds. Storms draw from it, and the handout shows it as a table. */
import { typed, type WorldPlan } from '#course';
import type { WarmUpTypes } from './protocols.ts';

const { domain } = typed<WarmUpTypes>();

const clientsIn = ({ nodes }: WorldPlan<WarmUpTypes>) =>
  nodes.flatMap(({ role, options }) => (role === 'client' ? [options] : []));

export const promises = domain({
  clients: { what: 'clients', from: 1, to: 3, seen: (plan) => [clientsIn(plan).length] },
  resendMs: {
    what: '`resendMs`',
    from: 40,
    to: 250,
    unit: 'ms',
    seen: (plan) => clientsIn(plan).flatMap((options) => options?.resendMs ?? []),
  },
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
