/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { clusterSteps } from './cluster.ts';
import { migrationSteps } from './migration.ts';
import { replicationSteps } from './replication.ts';
import { sentinelSteps } from './sentinel.ts';

export const stepChecks = [...replicationSteps, ...sentinelSteps, ...clusterSteps, ...migrationSteps];
