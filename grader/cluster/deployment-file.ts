/** A deployment contains functions, so other processes get its bundle and load it for themselves. */
import { createRequire } from 'node:module';
import type { Deployment } from '../grading/course/deployment.ts';

export interface DeploymentFile {
  /** The path of a bundle that exports `deployments`. */
  readonly bundle: string;
  readonly parts: string;
}

export const deploymentsIn = (bundle: string): readonly Deployment[] => createRequire(bundle)(bundle).deployments;

export const loadDeployment = ({ bundle, parts }: DeploymentFile): Deployment =>
  deploymentsIn(bundle).find((it) => it.parts === parts) as Deployment; // the launcher found it there
