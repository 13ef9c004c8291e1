/** A run of any length, for tests: five nodes pass three tokens around. */
import { refOf, type TraceEvent } from '../../engine/trace/events.ts';
import type { ShownRun } from '../../views/viewer/space-time.ts';

export function longRun(length: number): ShownRun {
  const nodes = ['p1', 'p2', 'p3', 'p4', 'p5'];
  const nodeOf = (n: number) => nodes[n % nodes.length] ?? '';
  const events = Array.from({ length }, (_, n): TraceEvent => {
    const token = (hops: number) => ({ type: 'token', hops });
    return {
      kind: 'handler',
      n,
      at: 1000 * n,
      node: nodeOf(n),
      cause:
        n < 3
          ? { kind: 'start', boot: 1 }
          : { kind: 'deliver', from: nodeOf(n - 3), message: token(n - 3), sent: refOf(n - 3, 1) },
      effects: [{ kind: 'send', to: nodeOf(n + 3), message: token(n), fate: 'sent', copies: 1 }],
      status: { seen: n },
    };
  });
  return { nodes, events, marks: [length - 1] };
}
