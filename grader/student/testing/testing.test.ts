/** What a student's own test can do and see, and what it says about a mistake. */
import { describe, expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { TestedLab } from './tested-lab.ts';
import { classNamed } from './testing.fixture.ts';

const LAB = '00-warm-up';
const Client = classNamed('Client');
const ask = { type: 'ask', id: 'q1' };
const toServer = { from: 'c1', to: 's', type: 'ask' };

function labWith(...edits: [string, string][]) {
  const printed: string[] = [];
  const program = gradingOf(LAB).programOf({ kind: 'solution' }, { 'client.ts': edits });
  return { printed, lab: new TestedLab(loadManifest(LAB), program, (line) => printed.push(line)) };
}
const onRequest = (code: string): [string, string] => ['this.ask(request.id);', `$& ${code}`];

describe('a single node', () => {
  test('shows its fields, timers and notes, and gets no answer from its peers', async () => {
    const { lab, printed } = labWith(onRequest("console.log('asked');"));
    const client = await lab.startNode(Client, { id: 'c2', options: { resendMs: 100 } });
    client.request(ask);
    expect(printed).toEqual([expect.stringMatching(/0 ms, c2.*asked/)]);
    client.advance(99);
    expect(client.fields).toEqual({ waiting: new Set(['q1']) });
    expect([client.timers, client.sent.length]).toEqual([['q1'], 1]);
    client.advance(1);
    client.fire('q1');
    expect(client.sent).toEqual(Array(3).fill({ to: 's', message: ask }));
  });

  test('shows what an own file printed before it threw', async () => {
    const edits: [string, string][] = [
      onRequest('check(this.waiting);'),
      ['import', "import { check } from './lib/check';\n$&"],
    ];
    const program = gradingOf(LAB).programOf({ kind: 'solution' }, { 'client.ts': edits });
    program.files.set(
      'lib/check.ts',
      "import assert from 'node:assert';\nexport function check(it) { console.log(it);\nassert(false); }",
    );
    const printed: string[] = [];
    const client = await new TestedLab(loadManifest(LAB), program, (line) => printed.push(line)).startNode(Client);
    expect(() => client.request(ask)).toThrow('lib/check.ts:3');
    expect(printed).toEqual([expect.stringMatching(/^(?=.*lib\/check.ts:2).*Set.*q1/)]);
  });

  test('keeps only its durable writes through a crash', async () => {
    const { lab } = labWith(onRequest("this.storage.log('l').append(2); this.storage.set('b', 2, { lazy: true });"));
    const client = await lab.startNode(Client, { stored: { a: 1 }, logs: { l: [1] } });
    client.request(ask);
    expect(client.stored).toEqual({ a: 1, b: 2 });
    client.crash();
    expect(() => client.status).toThrow('c1 is down');
    client.restart();
    expect([client.stored, client.logs, client.fields]).toEqual([{ a: 1 }, { l: [1, 2] }, { waiting: new Set() }]);
  });

  test.each([
    ['for (;;);', /took more than/],
    ['request.no.such;', /TypeError.*such/s],
  ])('`%s` fails the test at its line', async (code, text) => {
    const client = await labWith(onRequest(code)).lab.startNode(Client);
    expect(() => client.request(ask)).toThrow(text);
    expect(() => client.advance(1)).toThrow(`labs/${LAB}/client.ts:11`);
  });

  test('that never lets time pass fails the test', async () => {
    const { lab } = labWith(onRequest('this.onTimer = () => this.setTimer("again", 0);'));
    const client = await lab.startNode(Client);
    client.request(ask);
    expect(() => client.advance(1e6)).toThrow(/200,?000 events/);
  });

  test("has the grader's restrictions, but runs although another node cannot", async () => {
    const { lab } = labWith(onRequest('Math.random();'));
    await expect(lab.startNode(Client)).rejects.toThrow(/client.ts:11.*Math.random/s);
    expect((await lab.startNode(classNamed('Server'))).status).toEqual({ tickets: 0 });
  });
});

test.each([true, false])('a violation fails the test of a cluster if rules is %s', async (rules) => {
  const { lab } = labWith(['if (!this.waiting.delete(id)) return;', 'this.waiting.delete(id);']);
  const cluster = await lab.startCluster({ part: 'B', rules });
  cluster.node('c1').request(ask);
  cluster.duplicate(toServer);
  if (rules) expect(() => cluster.advance(40)).toThrow('c1 reported the answer to q1 twice');
  else cluster.advance(40);
  expect(cluster.nodes(Client).map(({ outputs }) => outputs.length)).toEqual([2, 0]);
});

test('a violation after a fault that the lab rules out says so', async () => {
  const client = (await labWith().lab.startCluster()).node('c1');
  client.request(ask);
  client.crash();
  expect(() => client.restart()).toThrow('rules out "crash"');
});

test('a mistake in a test is an error that says what there is', async () => {
  const { lab } = labWith();
  await expect(lab.startNode(classNamed('Mine'))).rejects.toThrow('Its nodes are: c1 (Client)');
  await expect(lab.startCluster({ part: 'C' })).rejects.toThrow('Choose one of these parts: A, B, D.');
  const client = await lab.startNode(Client);
  const cluster = await lab.startCluster();
  cluster.node('c2').request(ask);
  cluster.partition(['s']);
  const mistakes: [() => unknown, string][] = [
    [() => client.request({ type: 'ask' }), 'c1 cannot be sent that request'],
    [() => client.receive('s', { type: 'reply' }), 'c1 cannot be sent that message'],
    [() => client.receive('server', ask), 'The nodes are: c1, c2, s.'],
    [() => client.fire('q1'), 'Its timers: none.'],
    [() => client.restart(), 'Call crash() before restart().'],
    [() => client.advance(-1), 'Time cannot advance'],
    [() => cluster.node('s', Client), 's runs the class PlainServer'],
    [() => cluster.drop(toServer), 'In flight: ask from c2 to s.'],
    [() => cluster.advanceUntil(() => cluster.node('c2').outputs.length > 0, 500), 'still false after 500 ms'],
  ];
  for (const [mistake, text] of mistakes) expect(mistake).toThrow(text);
});
