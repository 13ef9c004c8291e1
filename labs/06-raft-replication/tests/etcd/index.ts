/**
 * etcd's raft library as a server for this lab, for `npx lockstep etcd`. `go/` wraps the library, `library.ts` builds
 * and calls it, `translation.ts` translates messages, and `server.ts` is the node.
 */
import { type Library, loadLibrary } from './library.ts';
import { EtcdServer } from './server.ts';

/** The exports that replace the student's on the servers that run etcd. */
export const exportsOf = (library: Library) => ({ 'server.ts': { Server: EtcdServer.bind(null, library) } });

/** Throws a UsageError if the library cannot be built. */
export const loadExports = async (env: NodeJS.ProcessEnv) => exportsOf(await loadLibrary(env));
