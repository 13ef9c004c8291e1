/** Lab 02 A: disks that fail in every allowed way, at random moments. */
import { testsOf } from '#course';
import * as lab from '#lab/02-two-phase-commit';

const diskStorm = testsOf('A', lab.stableProtocol).storm({
  id: 'disk-storm',
  title: 'crashes inside puts and cleanups, torn, null and bad writes, soft read errors, decay and disasters',
  seeds: 80,
  features: ['many pages'],
  properties: lab.stableRules,
  world: (draw, has) =>
    lab.served(draw, has, {
      softRead: 0.5,
      nullWrite: 0.25,
      badWrite: 0.25,
      torn: 0.7,
      crashes: 25,
      decays: 40,
      disasters: 3,
    }),
});

export const stableStorms = [diskStorm];
