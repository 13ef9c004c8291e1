/** This lab's own words for scripts. */

import { type Instruction, type NodeId, type Script, script, type Watch } from '#course';
import { askAll, cycle, deletion, type Requests, update } from './requests.ts';

/** Makes the request now, ignoring its `at`. */
const askNow = ({ node, request }: Requests[number]): Instruction => script.ask(node, request);

export const askToUpdate = (node: NodeId, key: string, value: string) => askNow(update(0, node, key, value));
export const askToDelete = (node: NodeId, key: string) => askNow(deletion(0, node, key));
export const askToCycle = (node: NodeId, n: number) => askNow(cycle(0, node, n));
export const askToGet = (nodes: readonly NodeId[], key: string): Script => askAll(0, nodes, [key]).map(askNow);

/** `value` null: a death certificate. */
export const stores = (node: NodeId, value: string | null): Watch => script.output(node, { type: 'stored', value });

export const storesItsOwn = (node: NodeId, value: string): Instruction =>
  script.expect(stores(node, value), 10, `${node} received an update with value ${value}, but did not output stored.`);
