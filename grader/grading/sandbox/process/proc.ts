/**
 * Reads statistics about another process. They are undefined for a process that has just exited. Only the CPU time is
 * available without Linux's `/proc`.
 */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { win32 } from 'node:path';
import { promisify } from 'node:util';

/** Resident memory. Pages may be larger than 4 KiB on some ARM kernels: the limit is then looser, never tighter. */
export function residentMegabytes(pid: number): number | undefined {
  const pages = fieldsOf(pid, 'statm')?.[1];
  return pages === undefined ? undefined : (Number(pages) * 4096) / 2 ** 20;
}

/**
 * CPU time of all its threads. Undefined if the system does not tell, for example because a policy forbids PowerShell.
 * Except on Linux, each call starts a program, which is slow on Windows: call it every few seconds at most.
 */
export async function cpuSeconds(pid: number, platform = process.platform): Promise<number | undefined> {
  if (platform === 'linux') {
    const fields = fieldsOf(pid, 'stat');
    // proc(5): fields 14 and 15, user and system time, in ticks of 10 ms; `fieldsOf` starts after the second.
    return fields === undefined ? undefined : (Number(fields[11]) + Number(fields[12])) / 100;
  }
  if (platform !== 'win32') return secondsOfPs(await outputOf('/bin/ps', ['-o', 'time=', '-p', String(pid)]));
  // A full path, because Windows looks for programs in the current folder first.
  const shell = win32.join(process.env.SystemRoot ?? 'C:\\Windows', 'System32/WindowsPowerShell/v1.0/powershell.exe');
  // Ticks of 100 ns are whole numbers, so the locale's decimal separator does not matter.
  const script = `(Get-Process -Id ${pid}).TotalProcessorTime.Ticks`;
  const ticks = await outputOf(shell, ['-NoProfile', '-NonInteractive', '-Command', script]);
  return /^\d+$/.test(ticks) ? Number(ticks) / 1e7 : undefined;
}

/** macOS writes "75:01.23"; POSIX specifies "[days-]01:15:01". */
export function secondsOfPs(time: string): number | undefined {
  const [, days = 0, hours = 0, minutes, seconds] = /^(?:(\d+)-)?(?:(\d+):)?(\d+):(\d+(?:\.\d+)?)$/.exec(time) ?? [];
  if (seconds === undefined) return undefined;
  return ((Number(days) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds);
}

/** Empty if the program fails or cannot be started. */
async function outputOf(program: string, args: readonly string[]): Promise<string> {
  try {
    const options = { env: { ...process.env, LC_ALL: 'C' }, timeout: 120_000, windowsHide: true };
    const running = promisify(execFile)(program, args, options);
    running.child.stdin?.end(); // PowerShell may wait for the end of its input
    return (await running).stdout.trim();
  } catch {
    return '';
  }
}

export function isZombie(pid: number): boolean {
  return fieldsOf(pid, 'stat')?.[0] === 'Z';
}

function fieldsOf(pid: number, file: 'stat' | 'statm'): string[] | undefined {
  if (process.platform !== 'linux') return undefined;
  try {
    // The second field of `stat` is the program's name in parentheses, and may contain anything.
    return readFileSync(`/proc/${pid}/${file}`, 'latin1')
      .replace(/^.*\) /s, '')
      .split(' ');
  } catch {
    return undefined;
  }
}
