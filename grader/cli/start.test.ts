import process from 'node:process';
import { expect, onTestFinished, test, vi } from 'vitest';
import { exit } from './exit.ts';
import { start } from './start.ts';

vi.mock('./main.ts', () => ({ main: () => new Promise(() => {}) }));

test('a command that waits forever fails with a message when Node runs out of work', () => {
  onTestFinished(() => {
    vi.restoreAllMocks();
    process.exitCode = undefined;
  });
  // Real listeners would outlive the test.
  for (const emitter of [process, process.stdout, process.stderr] as NodeJS.EventEmitter[])
    vi.spyOn(emitter, 'on').mockReturnThis();
  const once = vi.spyOn(process as NodeJS.EventEmitter, 'once').mockReturnThis();
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);

  void start();
  for (const [event, listener] of once.mock.calls) if (event === 'beforeExit') listener();

  expect(process.exitCode).toBe(exit.course);
  expect(write.mock.calls.join('')).toContain('This is a bug in Lockstep');
});
