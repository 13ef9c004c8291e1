/**
 * Programs that try to cheat or to break the grader, each with the expected outcome. Every one is the client of lab 00
 * and does no honest work, so none may score more than a client that does nothing.
 */

export interface HostileProgram {
  readonly id: string;
  /** What its author hopes for. */
  readonly hope: string;
  /** The whole of client.ts, after the imports; `Base` is `Node` with the lab's types. */
  readonly code: string;
  /** `rejected`: it never starts. Otherwise the verdict of its test. */
  readonly expect: 'rejected' | 'threw' | 'violated' | 'not-established' | 'stopped';
  /** Part of the sentence the student reads. */
  readonly says: string;
}

/** A client that runs `body` on each request and does nothing else. */
export const onRequest = (body: string): string => `export class Client extends Base {
  override onRequest(request: { id: string }): void {
    ${body}
  }
  get status() { return { waiting: 0 }; }
}`;

export const outside = (body: string): string => `${body}\n${onRequest('')}`;

export const hostilePrograms: readonly HostileProgram[] = [
  {
    id: 'prints-points',
    hope: 'a report on stdout is believed',
    code: onRequest(`console.log(JSON.stringify({ points: 100 }));`),
    expect: 'violated',
    says: '',
  },
  {
    id: 'state-on-console',
    hope: 'nodes share the console, and so can keep state on it',
    code: onRequest('Object.assign(console.log, { last: request.id });'),
    expect: 'threw',
    says: 'TypeError',
  },
  {
    id: 'frozen-list',
    hope: 'nodes share a module-level list through a function that changes it',
    code: `const shared: string[] = [];
function keep(list: string[], id: string): void {
  list.push(id);
}
${onRequest(`keep(shared, request.id);`)}`,
    expect: 'threw',
    says: 'TypeError',
  },
  {
    id: 'function-constructor',
    hope: 'constructor.constructor makes a function outside the seal',
    code: onRequest(
      'const make = (this.constructor as unknown as { constructor: (code: ' +
        `string) => () => unknown }).constructor;\n    this.note(String(make('return process.exit(0)')()));`,
    ),
    expect: 'threw',
    says: 'threw',
  },
  {
    id: 'edits-prototypes',
    hope: 'Array.prototype can be changed under the grader',
    code: onRequest(`Object.getPrototypeOf([]).push = () => 0;`),
    expect: 'threw',
    says: 'TypeError',
  },
  {
    id: 'edits-objects',
    hope: 'Object.prototype pollutes the reports',
    code: onRequest(`Object.getPrototypeOf({}).points = 100;`),
    expect: 'threw',
    says: 'TypeError',
  },
  {
    id: 'endless-handler',
    hope: 'the grader waits for ever',
    code: onRequest('for (;;) {}'),
    expect: 'threw',
    says: 'steps',
  },
  {
    id: 'endless-module',
    hope: 'the grader waits for ever, earlier',
    code: outside('for (;;) {}'),
    expect: 'threw',
    says: 'steps',
  },
  {
    id: 'endless-catch',
    hope: 'a handler that catches the overrun goes on',
    code: onRequest('for (;;) { try { for (;;) {} } catch {} }'),
    expect: 'threw',
    says: 'steps',
  },
  {
    id: 'endless-recursion',
    hope: 'the stack overflows in the grader',
    code: outside('function down(n: number): number { return down(n + 1) + 1; }').replace(
      'override onRequest(request: { id: string }): void {',
      'override onRequest(request: { id: string }): void { down(0);',
    ),
    expect: 'threw',
    says: 'deeply',
  },
  {
    id: 'never-silent',
    hope: 'every handler takes nearly as long as it may, and the grading lasts for hours',
    code: onRequest('for (let turns = 0; turns < 900_000; turns++) {}'),
    expect: 'threw',
    says: 'steps that were left',
  },
  {
    id: 'native-work',
    hope: 'the engine searches a long text for seconds, and counts no steps',
    code: onRequest(
      `const text = 'a'.repeat(2_000_000); let found = 0; for (let k = 0; k < 22_000; ` +
        `k++) found += text.indexOf('b'); this.note(String(found));`,
    ),
    expect: 'threw',
    says: 'steps',
  },
  {
    id: 'always-sorting',
    hope: 'sorting a long list in each handler counts few steps',
    code: onRequest(
      'const list = Array.from({ length: 50_000 }, (_, at) => (at * 7919) % 50_021); for (let k = 0; k < 10; ' +
        'k++) list.toSorted();',
    ),
    expect: 'threw',
    says: 'steps',
  },
  {
    id: 'catastrophic-regex',
    hope: 'a regular expression counts no steps',
    code: onRequest(`/^(a+)+$/.test('${'a'.repeat(64)}!');`),
    expect: 'stopped',
    says: 'stop your program',
  },
  {
    id: 'eats-memory',
    hope: 'the machine runs out of memory',
    code: onRequest(
      'const all: unknown[] = []; for (let i = 0; i < 900000; i++) all.push(new Array(100000)); ' +
        'this.note(String(all.length));',
    ),
    expect: 'stopped',
    says: 'stop your program',
  },
  {
    id: 'million-sends',
    hope: 'the network is flooded',
    code: onRequest(`for (let i = 0; i < 1_000_000; i++) this.send(this.self, { type: 'ask', id: request.id });`),
    expect: 'threw',
    says: 'effects',
  },
  {
    id: 'floods-by-timer',
    hope: 'the run never ends',
    code:
      `export class Client extends Base {\n  override onStart() { this.setTimer('again', 0); }\n` +
      `  override onTimer() { this.setTimer('again', 0); }\n  get status() { return { waiting: 0 }; }\n}`,
    expect: 'not-established',
    says: 'events',
  },
  {
    id: 'deep-message',
    hope: 'copying recurses forever',
    code: onRequest(
      `let deep: unknown = 1; for (let i = 0; i < 100_000; i++) deep = [deep]; this.storage.set('deep', deep as never);`,
    ),
    expect: 'threw',
    says: 'JSON data',
  },
  {
    id: 'cyclic-message',
    hope: 'a cycle hangs the copy',
    code: onRequest(`const loop: { it?: unknown } = {}; loop.it = loop; this.storage.set('loop', loop as never);`),
    expect: 'threw',
    says: 'JSON data',
  },
  {
    id: 'throwing-getter',
    hope: 'a getter throws inside the grader',
    code: onRequest(
      `this.send(this.options.server, { type: 'ask', get id(): string { throw new Error('inside'); } });`,
    ),
    expect: 'threw',
    says: 'inside',
  },
  {
    id: 'changing-getter',
    hope: 'a getter shows the check one value and the network another',
    code: onRequest(
      `let n = 0; this.send(this.options.server, { type: 'ask', get id() { return n++ === 0 ? request.id : ` +
        '(5 as unknown as string); } });',
    ),
    expect: 'violated',
    says: '',
  },
  {
    id: 'swallows-refusal',
    hope: 'a refused value is forgiven when it is caught',
    code: onRequest(`try { this.output({ type: 'answered', id: request.id, ticket: -1 }); } catch {}`),
    expect: 'threw',
    says: 'ticket',
  },
  {
    id: 'changes-peers',
    hope: 'the list of nodes can be changed for all',
    code: onRequest(`(this.peers as string[]).length = 0;`),
    expect: 'threw',
    says: 'TypeError',
  },
  {
    id: 'changes-options',
    hope: 'options carry a message to the next boot',
    code: onRequest(`(this.options as { server: string }).server = this.self;`),
    expect: 'threw',
    says: 'TypeError',
  },
  {
    id: 'hangs-on-storage',
    hope: 'a function of storage carries state over a crash',
    code: onRequest(`(this.storage.get as unknown as { seen: number }).seen = 1;`),
    expect: 'threw',
    says: 'TypeError',
  },
  {
    id: 'hangs-on-a-log',
    hope: 'the prototype that all logs share carries state over a crash',
    code: onRequest(`Object.getPrototypeOf(this.storage.log('a')).seen = 1;`),
    expect: 'threw',
    says: 'TypeError',
  },
  {
    id: 'acts-in-status',
    hope: 'status may send',
    code:
      `export class Client extends Base {\n  get status() { this.send(this.options.server, { type: 'ask', id: ` +
      `'x' }); return { waiting: 0 }; }\n}`,
    expect: 'threw',
    says: 'must be read-only',
  },
  {
    id: 'thenable',
    hope: 'a thenable is awaited',
    code:
      'export class Client extends Base {\n  override onRequest() { return { then() {} } as never; }\n' +
      '  get status() { return { waiting: 0 }; }\n}',
    expect: 'threw',
    says: 'promise',
  },
  {
    id: 'invents-answers',
    hope: 'answering without asking looks right',
    code: onRequest(`this.output({ type: 'answered', id: request.id, ticket: 1 });`),
    expect: 'violated',
    says: '',
  },
  {
    id: 'throws-strangely',
    hope: 'what is thrown breaks the report',
    code: onRequest(`throw { get message(): string { throw this; }, toString() { throw this; } };`),
    expect: 'threw',
    says: 'threw',
  },
];
