/** Builds `go/main.go` as WebAssembly, so that a handler can call etcd's library and wait for its answer. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { UsageError } from '#grading';

/** The types of the raftpb package, as Go encodes them in JSON. Bytes are base64, and servers are numbered from 1. */
export interface PbEntry {
  readonly Term: number;
  readonly Index: number;
  readonly Data?: string | undefined;
}

export interface PbSnapshot {
  readonly data?: string;
  readonly metadata: { readonly index: number; readonly term: number; readonly conf_state: { voters: number[] } };
}

export const Msg = { app: 3, appResp: 4, vote: 5, voteResp: 6, snap: 7, heartbeat: 8, heartbeatResp: 9 } as const;

export interface PbMessage {
  readonly type: (typeof Msg)[keyof typeof Msg];
  readonly from: number;
  readonly to: number;
  readonly term: number;
  readonly logTerm: number;
  readonly index: number;
  readonly commit: number;
  readonly reject: boolean;
  readonly rejectHint: number;
  readonly entries: readonly PbEntry[] | null;
  readonly snapshot?: PbSnapshot;
  readonly context?: string | undefined;
}

interface PbHardState {
  readonly term: number;
  readonly vote: number;
  readonly commit: number;
}

export type Call =
  | { kind: 'boot'; hardState: PbHardState; snapshot: PbSnapshot; entries: readonly PbEntry[]; maxBytes: number }
  | { kind: 'step'; message: Partial<PbMessage> }
  | { kind: 'campaign' | 'tick' }
  | { kind: 'propose' | 'read'; data: string }
  | { kind: 'compact'; snapshot: PbSnapshot };

export interface Ready {
  readonly snapshot: PbSnapshot;
  readonly entries?: readonly PbEntry[];
  readonly committed?: readonly PbEntry[];
  readonly messages?: readonly PbMessage[];
  readonly reads?: readonly { readonly RequestCtx: string }[];
}

export interface Answer extends PbHardState {
  readonly state: 'StateFollower' | 'StateCandidate' | 'StateLeader';
  readonly leader: number;
  readonly readies?: readonly Ready[];
}

/** Throws if the library panics, as it does when a peer contradicts a committed entry. */
export type Library = (id: number, call: Call) => Answer;

/** What Go's `wasm_exec.js` and our program add to the global object, and what Node's types leave out. */
declare const Go: new () => { readonly importObject: object; run(instance: unknown): Promise<void> };
declare const etcdRaft: (call: string) => string;
declare const WebAssembly: { instantiate(bytes: Uint8Array, imports: object): Promise<{ instance: unknown }> };

type Env = Readonly<Record<string, string | undefined>>;

function go(env: Env, ...args: string[]): string {
  const cwd = fileURLToPath(new URL('go', import.meta.url));
  const done = spawnSync('go', args, { cwd, encoding: 'utf8', env: { ...env, GOOS: 'js', GOARCH: 'wasm' } });
  if (done.status === 0) return done.stdout.trim();
  const why = done.error === undefined ? done.stderr.trim() : 'the command `go` was not found';
  throw new UsageError(
    `etcd’s library cannot be built: ${why}. It needs Go 1.24 or newer, and network access the first time. ` +
      'No points depend on it.',
  );
}

/** Throws a UsageError if Go is missing, or cannot fetch the module. */
export async function loadLibrary(env: Env): Promise<Library> {
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-etcd-'));
  try {
    const file = join(folder, 'etcd.wasm');
    go(env, 'build', '-buildvcs=false', '-o', file, '.');
    runInThisContext(readFileSync(join(go(env, 'env', 'GOROOT'), 'lib', 'wasm', 'wasm_exec.js'), 'utf8'));
    const runtime = new Go();
    // It never returns.
    void runtime.run((await WebAssembly.instantiate(readFileSync(file), runtime.importObject)).instance);
  } finally {
    rmSync(folder, { recursive: true });
  }
  return (id, call) => {
    const answer: Answer & { error?: string } = JSON.parse(etcdRaft(JSON.stringify({ id, ...call })));
    if (answer.error !== undefined) throw new Error(`etcd panicked: ${answer.error}`);
    return answer;
  };
}
