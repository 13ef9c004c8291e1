/** Which of the program's files and methods handle an event. */
import type { NodeId } from '#contract';
import type { TraceEvent } from '../../engine/trace/events.ts';

export const handlerNames = { start: 'onStart', request: 'onRequest', deliver: 'onMessage', timer: 'onTimer' } as const;

/** The file with each node's class. The test's own nodes have none. */
export function filesOfNodes(events: readonly TraceEvent[]): Map<NodeId, string> {
  const files = new Map<NodeId, string>();
  for (const event of events) if (event.kind === 'handler' && event.file) files.set(event.node, event.file);
  return files;
}
