/**
 * The linearizability checker compared with Porcupine (in Go), on the histories that come with Porcupine: 102 from
 * etcd, which Jepsen recorded, and 6 from a key-value store. `porcupine/` contains the Go program and pins the version.
 * Without Go there is nothing to compare with.
 */
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { checkLinearizable } from '../../engine/checkers/consistency/check.ts';
import type { History, Operation } from '../../engine/checkers/consistency/history.ts';
import { keyValue } from '../../engine/checkers/consistency/models.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import type { KeyedInput } from '../support/random-histories.ts';
import { type Benchmark, fixed, median, type Say } from './timing.ts';

const source = fileURLToPath(new URL('porcupine', import.meta.url));
const module = 'github.com/anishathalye/porcupine';

/**
 * Each history is judged this many times, or for this many milliseconds. The shortest time counts, since noise only
 * adds to it.
 */
const rounds = 20;
const enough = 200;

interface TimedVerdict {
  readonly verdict: string;
  readonly ms: number;
}

export const porcupine: Benchmark = {
  what:
    "the linearizability checker against Porcupine, on Porcupine's histories (aim: " +
    '≤ 2× on legal ones, ≤ 5× on illegal ones with the explanation)',
  async run(say) {
    if (spawnSync('go', ['version']).status !== 0) {
      say('Go is not installed, so there is no Porcupine to compare with.');
      return;
    }
    await compare(buildPorcupine(), go('list', '-m', '-f', '{{.Dir}}', module).trim(), say);
  },
};

const go = (...args: readonly string[]): string => execFileSync('go', args, { cwd: source, encoding: 'utf8' });

type Porcupine = (histories: readonly History<KeyedInput>[], rounds: number) => Promise<readonly TimedVerdict[]>;

/** Needs Go. Its verdicts are "Ok", "Illegal", and "Unknown" after a minute. */
export function buildPorcupine(): Porcupine {
  const program = join(makeTempFolder(), 'porcupine');
  go('build', '-o', program, '.');
  return async (histories, rounds) => {
    const running = promisify(execFile)(program);
    running.child.stdin?.end(JSON.stringify({ rounds, enough, histories: histories.map(porcupineEvents) }));
    return JSON.parse((await running).stdout);
  };
}

async function compare(porcupine: Porcupine, dir: string, say: Say): Promise<void> {
  const histories = historiesIn(join(dir, 'test_data'));
  const theirs = await porcupine([...histories.values()], rounds);
  const pairs = [...histories].map(([name, history], i) => ({
    name,
    theirs: theirs[i] as TimedVerdict, // Porcupine gives one result for each history
    ours: timeOurChecker(history),
  }));
  const differ = pairs.filter(({ theirs, ours }) => theirs.verdict.toLowerCase() !== ours.verdict);
  say(`${pairs.length} histories, ${differ.length} verdicts differ${differ.map(({ name }) => ` ${name}`).join()}`);
  for (const verdict of ['ok', 'illegal']) {
    const some = pairs.filter(({ ours }) => ours.verdict === verdict);
    const sum = (side: 'ours' | 'theirs') => some.reduce((total, pair) => total + pair[side].ms, 0);
    const ratios = some.map(({ ours, theirs }) => ours.ms / theirs.ms);
    say(
      `${some.length} ${verdict}: ours ${fixed(sum('ours'))} ms, Porcupine ${fixed(sum('theirs'))} ms: ` +
        `${fixed(sum('ours') / sum('theirs'))}× (median of the histories ${fixed(median(ratios))}×, worst ` +
        `${fixed(Math.max(...ratios))}×)`,
    );
  }
}

function timeOurChecker(history: readonly Operation<KeyedInput>[]): TimedVerdict {
  let verdict = '';
  let best = Number.POSITIVE_INFINITY;
  let spent = 0;
  for (let round = 0; round < rounds && spent < enough; round++) {
    const from = performance.now();
    verdict = checkLinearizable(history, keyValue()).kind;
    const ms = performance.now() - from;
    best = Math.min(best, ms);
    spent += ms;
  }
  return { verdict, ms: best };
}

function historiesIn(folder: string): ReadonlyMap<string, Operation<KeyedInput>[]> {
  const found = new Map<string, Operation<KeyedInput>[]>();
  for (const part of ['jepsen', 'kv'])
    for (const file of readdirSync(join(folder, part)).sort())
      found.set(file, parseHistory(readFileSync(join(folder, part, file), 'utf8')));
  found.delete('etcd_095.log'); // empty: that cluster never started
  return found;
}

const logged = [
  // INFO  jepsen.util - 4	:invoke	:cas	[0 3]
  /util\s+-\s+(?<client>\d+)\s+:(?<type>\w+)\s+:(?<kind>\w+)\s+(?<value>.*)/,
  // {:process 9, :type :invoke, :f :append, :key "0", :value "x 9 0 y"}
  /:process (?<client>\d+), :type :(?<type>\w+), :f :(?<kind>\w+), :key "(?<key>.*)", :value "?(?<value>.*?)"?\}/,
];

/**
 * Line numbers serve as times. An answer that does not say what happened (`:info`, a read that timed out) counts as
 * missing.
 */
function parseHistory(log: string): Operation<KeyedInput>[] {
  const history: Operation<KeyedInput>[] = [];
  const latest = new Map<string, number>();
  for (const [at, line] of log.split('\n').entries()) {
    const found = logged.map((it) => it.exec(line)?.groups).find((it) => it !== undefined);
    if (found === undefined) continue;
    const { client = '', type, kind, key = '', value = '' } = found;
    const written = value === 'nil' ? '' : value;
    if (type === 'invoke') {
      latest.set(client, history.length);
      history.push({ client, input: loggedInput(kind, key, written), asked: at });
      continue;
    }
    const place = latest.get(client) ?? -1;
    const asked = history[place];
    if (asked === undefined || type === 'info' || value === ':timed-out') continue;
    const valueRead = kind === 'get' || kind === 'read' ? written : null;
    const output = kind === 'cas' ? type === 'ok' : valueRead;
    history[place] = { ...asked, answer: { at, output } };
  }
  return history;
}

function loggedInput(kind: string | undefined, key: string, value: string): KeyedInput {
  if (kind === 'get' || kind === 'read') return { kind, key };
  if (kind !== 'cas') return { kind: kind === 'append' ? kind : 'write', key, value };
  const [from = '', to = ''] = value.replace(/[[\]]/g, '').split(' ');
  return { kind, key, from, to };
}

const porcupineKinds: { readonly [kind: string]: string } = { get: 'read', put: 'write' };

/** Porcupine needs an answer to every call, so unknown answers are placed at the end. */
function porcupineEvents(history: readonly Operation<KeyedInput>[]): readonly unknown[] {
  const events = history.flatMap(({ input, asked, answer }, id) => {
    const kind = porcupineKinds[input.kind] ?? input.kind;
    const call = { at: asked, event: { id, input: { ...input, kind } } };
    const output = answer === undefined ? null : String(answer.output);
    return [call, { at: answer?.at ?? Number.POSITIVE_INFINITY, event: { id, output } }];
  });
  return events.sort((a, b) => (a.at === b.at ? 0 : a.at - b.at)).map(({ event }) => event);
}
