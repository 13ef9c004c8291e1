/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { clusterSteps } from './steps/cluster.ts';
import { migrationSteps } from './steps/migration.ts';
import { replicationSteps } from './steps/replication.ts';
import { sentinelSteps } from './steps/sentinel.ts';

export const stepChecks = [...replicationSteps, ...sentinelSteps, ...clusterSteps, ...migrationSteps];
