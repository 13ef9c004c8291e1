/** The messages between the launcher and the process of the gateway. */
import type { NodeId } from '#contract';
import type { Operation } from '../../engine/checkers/consistency/history.ts';
import type { NodePlan } from '../../engine/simulator/plan.ts';
import type { BuiltProgram } from '../../grading/compiler/program.ts';
import type { DeploymentFile } from '../deployment-file.ts';
import type { Failure } from '../node-process.ts';
import type { Address, Credentials } from '../wire.ts';
import type { Input } from './sessions.ts';

/** The first message. */
export interface GatewaySetup {
  readonly credentials: Credentials;
  readonly deployment: DeploymentFile;
  readonly nodes: readonly NodePlan[];
  /** For the clients of a sharded store. */
  readonly program: BuiltProgram;
  readonly port: number;
  readonly recordsHistory: boolean;
}

export type GatewayCommand =
  | { readonly kind: 'point'; readonly node: NodeId; readonly address: Address | undefined }
  | { readonly kind: 'load'; readonly program: BuiltProgram }
  | { readonly kind: 'close' };

export type GatewayEvent =
  | { readonly kind: 'listening'; readonly port: number }
  | { readonly kind: 'failed'; readonly problem: string }
  | { readonly kind: 'notice'; readonly text: string }
  | { readonly kind: 'client-failed'; readonly client: NodeId; readonly failure: Failure }
  /** How many operations have been answered so far. */
  | { readonly kind: 'answered'; readonly count: number }
  /** Its last message. */
  | { readonly kind: 'closed'; readonly history: readonly Operation<Input>[] };
