import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';

/** The handlers of a model check's counterexample, with `code` at the start of `onMessage`. */
async function handlersWith(code: string, ...edits: [string, string][]) {
  const { programOf, reportOf } = gradingOf('05-raft-election');
  const program = programOf(
    { kind: 'variant', id: 'vote-not-restored' },
    { 'server.ts': [['message: Message): void {', `$&\n${code}\n`], ...edits] },
  );
  const { failures } = await reportOf({ program, test: 'three-terms', quick: true, failFast: true });
  const handlers = failures[0]!.counterexample!.events.filter((it) => it.kind === 'handler');
  const deliveries = handlers.filter(({ cause }) => cause.kind === 'deliver');
  expect(deliveries).not.toEqual([]);
  return { handlers, deliveries, source: program.files.get('server.ts')! };
}

test("in a model check, a handler has neither earlier handlers' code and prints, nor the status getter's", async () => {
  const { deliveries } = await handlersWith('console.log(this.now(), from);', [
    'get status(): Status {',
    'private helper() { return 1; }\n$& this.helper();',
  ]);
  for (const { ran, notes } of deliveries) {
    expect(notes).toHaveLength(1);
    expect(ran?.[0]?.name).toBe('Server.onMessage');
    expect(ran?.map(({ name }) => name).join()).not.toMatch(/\.(onStart|onTimer|helper)/);
  }
});

test('a line counts as executed if any of its code ran', async () => {
  const { handlers, deliveries, source } = await handlersWith(`
    const out = [], no = out.length > 0; // runs
    const a = no // runs
      ? out.push(1) : out.push(2); // runs
    const b = no && // runs
      out.push(3) || out.push(4); // runs
    const c = no // runs
      ? a // skipped
      : (a + b) * 2; // runs
    [].forEach((p) => out.push({ // runs
      x: p, // skipped
    })); // skipped
    [].map((p) => { // runs
      return p; // skipped
    }).concat( // runs
      c, // runs
    );
    if (no) out.push({ // runs
      y: 6, // skipped
    }); // skipped
    else if (a) // runs
      out.push({ // runs
        z: 7, // runs
      }); // runs
    console.log(a); // runs
    if (!no) { // runs
      console.log(b); // runs
    }
    if (no) // runs
      console.log('never'); // skipped
    do { // runs
      out.push(8); // runs
    } while (no); // runs
    do { // runs
      if (a) break; // runs
    } while (no); // skipped
    switch (a) { // runs
      case 0: out.pop(); // skipped
    }`);
  const linesWith = (text: string) => source.split('\n').flatMap((it, place) => (it.includes(text) ? place + 1 : []));
  const marked = [...linesWith('// runs'), ...linesWith('// skipped')];
  const ran = deliveries[0]?.ran?.[0]?.lines;
  const { ranges, prints } = handlers.at(-1)!.unreached!;
  const isUnreached = (line: number) => ranges.some(({ from, to }) => from <= line && line <= to);
  expect(marked.filter((line) => ran?.includes(line))).toEqual(linesWith('// runs'));
  expect(marked.filter(isUnreached)).toEqual(linesWith('// skipped'));
  expect(prints.map(({ line }) => line)).toEqual(linesWith("'never'"));
});
