/** The sweeps of lab 08. A status shows all of a server's data, so no case has to read its keys at the end. */
import { clusterSweeps } from './cluster.ts';
import { lastingConditions } from './lasting-conditions.ts';
import { migrationSweeps } from './migration.ts';
import { replicationSweeps } from './replication.ts';
import { sentinelSweeps } from './sentinel.ts';

export const sweeps = [
  ...replicationSweeps,
  ...sentinelSweeps,
  ...clusterSweeps,
  ...migrationSweeps,
  ...lastingConditions,
];
