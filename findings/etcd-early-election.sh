#!/usr/bin/env bash
# An etcd follower can start an election before its election timeout has passed.
#
# Package: go.etcd.io/etcd/server/v3 3.7.5. Needs Go. The first build takes a few minutes.
# etcd turns --election-timeout into a number of ticks, one for each --heartbeat-interval. A message from the leader
# resets the count, but not the ticker, so the first tick may follow at once and the wait is up to one interval short.
# The script notes the time, writes a key, checks that both followers have it, and freezes the leader. So both have
# heard from the leader after that time. Timeouts are random: about one round in three shows it, and up to 60 are tried.
# Expected: no election within the timeout. Output:
#> with --election-timeout 1000, an election began less than 1000 ms after a message from the leader
# Why it matters: the setting is not a lower bound. A lease or a test that relies on it must subtract one heartbeat
# interval, and so must a comparison with a Raft whose timers count from the message.
set -euo pipefail
script=$(realpath "$0")
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

{ go mod init finding && go get go.etcd.io/etcd/server/v3@v3.7.5; } 2>install.txt || { cat install.txt; exit 1; }
go build -o etcd go.etcd.io/etcd/server/v3
cat >election.mjs <<'END'
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

const TIMEOUT = 1000;
const HEARTBEAT = 200;

const listeners = Array.from({ length: 6 }, () => createServer().listen(0, '127.0.0.1'));
await Promise.all(listeners.map((it) => once(it, 'listening')));
const urls = listeners.map((it) => `http://127.0.0.1:${it.address().port}`);
await Promise.all(listeners.map((it) => once(it.close(), 'close')));

let electionAt;
const members = [0, 1, 2].map((i) => {
  const [peer, client] = [urls[i], urls[i + 3]];
  const flags = {
    name: `m${i}`,
    'election-timeout': TIMEOUT,
    'heartbeat-interval': HEARTBEAT,
    'initial-cluster': `m0=${urls[0]},m1=${urls[1]},m2=${urls[2]}`,
    'listen-peer-urls': peer,
    'initial-advertise-peer-urls': peer,
    'listen-client-urls': client,
    'advertise-client-urls': client,
  };
  const child = spawn('./etcd', Object.entries(flags).map(([name, value]) => `--${name}=${value}`));
  process.on('exit', () => child.kill('SIGKILL'));
  createInterface(child.stderr).on('line', (line) => {
    if (line.includes('is starting a new election')) electionAt ??= Date.parse(JSON.parse(line).ts);
  });
  const call = (path, body = {}) =>
    fetch(`${client}/v3/${path}`, { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(5000) })
      .then((reply) => reply.json())
      .catch(() => ({}));
  return { child, call };
});
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
setTimeout(() => process.exit(1), 600_000);

async function agreedLeader() {
  for (;;) {
    await sleep(HEARTBEAT * (1 + Math.random()));
    const all = await Promise.all(members.map((it) => it.call('maintenance/status')));
    const leader = members.find((_, i) => all.every((it) => it.leader && it.leader === all[i].header?.member_id));
    if (leader) return leader;
  }
}

for (let round = 1; round <= 60; round++) {
  const leader = await agreedLeader();
  const key = btoa(`round ${round}`);
  const start = Date.now();
  await leader.call('kv/put', { key, value: key });
  const copies = await Promise.all(members.map((it) => it.call('kv/range', { key, serializable: true })));
  if (!copies.every((it) => it.kvs)) continue;
  electionAt = undefined;
  leader.child.kill('SIGSTOP');
  await sleep(2.5 * TIMEOUT);
  leader.child.kill('SIGCONT');
  const waited = electionAt - start;
  console.error(`round ${round}: ${waited} ms`);
  if (waited > TIMEOUT - HEARTBEAT && waited < TIMEOUT - 10) {
    const when = `less than ${TIMEOUT} ms after a message from the leader`;
    console.log(`with --election-timeout ${TIMEOUT}, an election began ${when}`);
    break;
  }
}
process.exit();
END
node election.mjs | tee seen.txt
diff <(sed -n 's/^#> //p' "$script") seen.txt
