/**
 * etcd: the raft library of etcd as a server of lab 06, in our simulator and over our messages. It shows whether our rules accept
 * a production library, and lets students run their own server beside it. The real library needs Go, so
 * `npm test` uses a fake one, and only `npm run test:long` builds it.
 *
 * `go/` wraps the library, `library.ts` builds and calls it, `translation.ts` translates messages, and `server.ts` is the node.
 */
import { loadSuite } from '../course/catalogue.ts';
import { allTests } from '../course/suite.ts';
import type { GradeRequest } from '../judge/api.ts';
import type { TestResult } from '../judge/report.ts';
import { gradeLocally } from '../judge/workers/grade-locally.ts';
import { loadPlain } from '../sandbox/guest/load.ts';
import { SharedNode } from '../simulator/current-node.ts';
import type { Library } from './library.ts';
import { EtcdServer } from './server.ts';

export { loadLibrary } from './library.ts';

/** The servers that etcd plays: the first, which leads in most scripts; all but the first; or all. */
export type Plays = 'one' | 'others' | 'all';

/** Finds out which node is being made. */
class Probe extends SharedNode<never, never, never> {}

const besideEtcd =
  (library: Library, plays: Plays): typeof loadPlain =>
  (code, stateless) => {
    const start = loadPlain(code, stateless);
    return (hooks) => {
      const program = start(hooks);
      const { self, nodes } = new Probe();
      if (plays !== 'all' && (self === nodes[0]) !== (plays === 'one')) return program;
      const exports = { ...program.exports, 'server.ts': { Server: EtcdServer.bind(null, library) } };
      return Object.create(program, { exports: { value: exports }, position: { value: () => -1 } });
    };
  };

/** Judges the scenarios and storms of the lab, one after the other. Explorations cannot write down the library's state. */
export async function* judgeBeside(
  library: Library,
  plays: Plays,
  { part, ...request }: Pick<GradeRequest, 'lab' | 'program' | 'seeds'> & { readonly part: string | undefined },
): AsyncGenerator<TestResult> {
  for (const test of allTests(await loadSuite(request.lab))) {
    if ((test.kind !== 'scenario' && test.kind !== 'storm') || (part ?? test.part) !== test.part) continue;
    const outcome = await gradeLocally({ ...request, test: test.id }, { load: besideEtcd(library, plays) });
    if (outcome.kind === 'graded') yield* outcome.report.tests;
  }
}
