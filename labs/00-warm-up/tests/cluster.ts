/** How `lockstep cluster` runs this lab as real processes. */
import { allow, type Deployment, numbered, type Protocol, roleOf } from '#course';
import { Nothing, ServerStatus } from '../messages.ts';
import { clientProtocol } from './protocol.ts';
import { promises } from './worlds/domain.ts';

const deployment = (parts: string, protocol: Protocol): Deployment => ({
  parts,
  protocol,
  nodes: (count) => [
    { id: 's', role: 'server' },
    ...numbered('c', count).map((id) => ({ id, role: 'client', options: { server: 's', resendMs: 200 } })),
  ],
  options: { resendMs: allow.between({ ...promises.resendMs, to: 60_000 }) },
  example: 'c1 ask',
});

const server = roleOf('Server', { request: Nothing, output: Nothing, status: ServerStatus });

export const deployments = [
  deployment('AB', clientProtocol),
  deployment('D', { ...clientProtocol, id: 'tickets', roles: { ...clientProtocol.roles, server } }),
];
