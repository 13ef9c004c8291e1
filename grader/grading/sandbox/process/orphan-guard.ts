/**
 * Kills a guest whose parent was killed with SIGKILL.
 *
 * A guest that is waiting for a command reaches the end of its input and exits. One that is spinning (an endless loop,
 * a catastrophic regular expression) never reads, and has no other thread that could. On Windows, libuv's job object
 * kills the children too. Elsewhere, a shell of about 100 KB reads its stdin, which the parent holds open. A line means
 * "no longer needed", and EOF without a line means that the parent is gone. The shell has its own session, so it
 * survives Ctrl-C and a closed terminal.
 */
import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';

export interface OrphanGuard {
  /** Call it when the guest has exited, because its pid may soon be reused. */
  dismiss(): void;
}

export function guardOrphan(pid: number): OrphanGuard {
  if (process.platform === 'win32') return { dismiss() {} };
  const shell = spawn('/bin/sh', ['-c', 'read -r line || kill -9 "$1"', 'lockstep-guard', String(pid)], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
    env: {},
  });
  // Without a shell, an orphan still ends at its next read or write, unless it spins.
  shell.on('error', () => {});
  // Undefined if no descriptors are left. A child's stdin is a net.Socket, although its type does not say so.
  const line = shell.stdin as Socket | undefined;
  line?.on('error', () => {});
  line?.unref();
  shell.unref();
  return { dismiss: () => void line?.end('\n') };
}
