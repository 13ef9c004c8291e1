import { describe, expect, it } from 'vitest';
import { scaledToMachine } from '#dev/machine-speed';
import { type Command, isGone, runGuest } from './test-guest.fixture.ts';

const quiet = { wrong: 0, gone: undefined, message: undefined };

// Windows uses the ring. Everywhere else both transports exist and must behave the same.
describe.each(['socket', 'ring'] as const)('a guest, read over a %s', (transport) => {
  it('answers each command in order', async () => {
    const { received, exit, pid } = await runGuest(
      [{ kind: 'echo', text: 'Tick' }, { kind: 'echo', text: ', tock ✓' }, { kind: 'done' }],
      { transport },
    );
    expect(received).toEqual({ ...quiet, frames: 3, bytes: 14, text: 'Tick, tock ✓' });
    // The worker closed the channel, which ended the guest's input.
    expect(exit).toEqual({ kind: 'closed', detail: 'exit code 0', stderrTail: '' });
    expect(await isGone(pid, 0)).toBe(true);
  });

  it('reads commands longer than any buffer', async () => {
    const text = 'long '.repeat(100_000);
    const { received } = await runGuest([{ kind: 'echo', text }, { kind: 'done' }], { transport });
    expect(received.text).toBe(text);
  });

  it.each([
    // frames, size: small ones share buffers; 70,000 is more than the guest's, 300,000 more than the reader's, 5 MB
    // more than the ring
    { frames: 100_000, size: 16 },
    { frames: 300, size: 70_000 },
    { frames: 40, size: 300_000 },
    { frames: 4, size: 5_000_000 },
    { frames: 1000, size: 0 },
  ])('$frames frames of $size bytes arrive whole', async ({ frames, size }) => {
    const { received } = await runGuest([{ kind: 'flood', frames, size }, { kind: 'done' }], { transport });
    expect(received).toEqual({ ...quiet, frames: frames + 1, bytes: frames * size, text: '' });
  });

  it('waits for a slow reader: 10 MB, read 64 KiB at a time', async () => {
    const { received } = await runGuest([{ kind: 'flood', frames: 160, size: 65_536 }, { kind: 'done' }], {
      transport,
      sleepMs: 2,
    });
    expect(received).toEqual({ ...quiet, frames: 161, bytes: 160 * 65_536, text: '' });
  });

  it.each<{ last: Command; gone: string; detail: string | RegExp; stderr?: string }>([
    { last: { kind: 'exit', code: 0 }, gone: 'closed', detail: 'exit code 0' },
    { last: { kind: 'exit', code: 7 }, gone: 'crashed', detail: 'exit code 7' },
    { last: { kind: 'throw' }, gone: 'crashed', detail: 'exit code 1', stderr: 'Error: the test wants this' },
    { last: { kind: 'kill yourself' }, gone: 'crashed', detail: 'signal SIGKILL' },
    { last: { kind: 'half a frame' }, gone: 'closed', detail: 'exit code 0' },
    { last: { kind: 'spin' }, gone: 'stalled', detail: 'signal SIGKILL' },
    { last: { kind: 'regex' }, gone: 'stalled', detail: 'signal SIGKILL' },
    { last: { kind: 'allocate' }, gone: 'out-of-memory', detail: /signal SIG(ABRT|KILL|TRAP)/ },
    { last: { kind: 'allocate outside the heap' }, gone: 'out-of-memory', detail: 'signal SIGKILL' },
  ])('after an answer, $last.kind: $gone', async ({ last, gone, detail, stderr = '' }) => {
    const silentSecondsMax = gone === 'stalled' ? scaledToMachine(0.5) : 60;
    const { received, exit, pid } = await runGuest(
      [{ kind: 'echo', text: 'before' }, { kind: 'flood', frames: 1, size: 9 }, last],
      {
        transport,
        memoryMb: 64,
        silentSecondsMax,
      },
    );
    // Earlier answers arrive only if they were flushed: the guest's buffer is lost with it.
    expect([received.gone, exit.kind]).toEqual([gone, gone]);
    expect(exit.detail).toMatch(detail);
    expect(exit.stderrTail).toContain(stderr);
    expect(await isGone(pid, 0)).toBe(true);
  });

  it('cannot make the reader allocate 4 GB by announcing an answer of that size', async () => {
    const { received } = await runGuest([{ kind: 'absurd length' }], { transport });
    expect(received.gone).toBe('crashed');
    expect(received.message).toBe('the guest is gone (crashed): it announced an answer of 4294967295 bytes');
  });

  it.each([1, 2] as const)('may print 20 MB to fd %d: answers arrive, 8 KiB of stderr are kept', async (fd) => {
    const { received, exit } = await runGuest(
      [{ kind: 'print', fd, megabytes: 20 }, { kind: 'echo', text: 'after' }, { kind: 'done' }],
      { transport },
    );
    expect(received.text).toBe('after');
    expect(exit.stderrTail).toBe(fd === 2 ? 'y'.repeat(8192) : '');
  });

  it('can be killed while the worker waits for it', async () => {
    const { received, exit, pid } = await runGuest([{ kind: 'spin' }], { transport, killAfterMs: 200 });
    expect([received.gone, exit.kind]).toEqual(['killed', 'killed']);
    expect(await isGone(pid, 0)).toBe(true);
  });

  it('is killed when it keeps running after the worker has closed the channel', async () => {
    const { received, exit, pid } = await runGuest(
      [{ kind: 'flood', frames: 1, size: 65_536 }, { kind: 'done' }, { kind: 'flush' }, { kind: 'spin' }],
      { transport },
    );
    expect(received).toMatchObject({ gone: undefined, frames: 2 });
    expect(exit).toMatchObject({ kind: 'killed', detail: 'signal SIGKILL' });
    expect(await isGone(pid, 0)).toBe(true);
  });

  it('may be silent while no reader waits: here the reader sleeps longer than the limit', async () => {
    const { received } = await runGuest([{ kind: 'flood', frames: 3, size: 65_536 }, { kind: 'done' }], {
      transport,
      sleepMs: scaledToMachine(900),
      silentSecondsMax: scaledToMachine(0.6),
    });
    expect(received).toMatchObject({ gone: undefined, frames: 4 });
  });
});
