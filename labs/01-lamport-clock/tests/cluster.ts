/** How `lockstep cluster` runs this lab as real processes. */
import { allow, type Deployment, type Json, numbered, type Protocol } from '#course';
import { clockProtocol, mutexProtocol, physicalProtocol, vectorProtocol } from './protocol.ts';
import { promises } from './worlds/domain.ts';

const deployment = (parts: string, protocol: Protocol, example: string, options?: typeof physical): Deployment => ({
  parts,
  protocol,
  example,
  options: {
    tau: allow.between(promises.tau),
    xi: allow.between({ ...promises.xi, to: 1000 }), // a real network is slower than the simulated one
    kappa: allow.between(promises.kappa),
  },
  nodes(count) {
    const ids = numbered('p', count);
    return ids.map((id) => ({ id, role: 'process', options: options?.(ids.filter((it) => it !== id)) ?? {} }));
  },
});

/** A real network has no useful lower bound on its delay, so μ is 0. */
const physical = (neighbours: string[]): Json => ({
  neighbours,
  tau: 1000,
  mu: Object.fromEntries(neighbours.map((id) => [id, 0])),
  xi: 50,
  kappa: 0.0001,
});

export const deployments = [
  deployment('A', clockProtocol, 'p1 send to=p2'),
  deployment('B', mutexProtocol, 'p1 request id=a'),
  deployment('C', vectorProtocol, 'p1 broadcast'),
  deployment('D', physicalProtocol, 'p1 read', physical),
];
