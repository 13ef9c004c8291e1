/**
 * The node that is running. Handlers run one at a time, so one variable is enough. A program that keeps no state
 * outside its nodes is evaluated once and serves all boots: its base class finds the node here.
 */
import { nodeClass, nowhere, type Port } from '#contract';

let port: Port = nowhere;

/** From now on, new instances of `SharedNode` belong to the node behind `next`. */
export function enter(next: Port): void {
  port = next;
}

/** The one base class of all programs in this process. */
export const SharedNode = nodeClass(() => port);
