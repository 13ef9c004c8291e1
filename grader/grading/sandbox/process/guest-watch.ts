/** Watches a guest for two problems: staying silent while the judge waits, and using too much memory. */
import { cpuSeconds, residentMegabytes } from './proc.ts';
import type { GuestStatus } from './status.ts';

export interface Watch {
  end(): void;
}

/** How many times a guest is checked for silence within its silence limit. */
const checksPerLimit = 20;
const memoryCheckMs = 100;
/** A guest that uses no CPU time may stay silent this many times as long, because the machine may be busy. */
const sleepingFactor = 6;

/**
 * Measures silence in the guest's own CPU time where the platform reports it, because even an honest guest is slow on a
 * busy machine. Otherwise it counts checks instead of seconds, so time that a laptop spends asleep does not count
 * against the guest.
 */
export function watchSilence(pid: number, status: GuestStatus, secondsMax: number, onSilence: () => void): Watch {
  let bytes = status.bytes;
  let checks = 0;
  let cpuBefore = 0;
  return every((secondsMax * 1000) / checksPerLimit, () => {
    if (!status.waiting || status.bytes !== bytes) {
      bytes = status.bytes;
      checks = 0;
      return;
    }
    const cpu = cpuSeconds(pid);
    if (checks++ === 0) cpuBefore = cpu ?? 0;
    const spent = cpu === undefined ? checks / checksPerLimit : (cpu - cpuBefore) / secondsMax;
    if (spent >= 1 || checks >= checksPerLimit * sleepingFactor) onSilence();
  });
}

/**
 * Memory outside V8's heap can only be measured from outside the process. On platforms other than Linux, only the heap
 * is limited.
 */
export function watchMemory(pid: number, megabytesMax: number, onExcess: () => void): Watch {
  return every(memoryCheckMs, () => {
    if ((residentMegabytes(pid) ?? 0) > megabytesMax) onExcess();
  });
}

function every(ms: number, check: () => void): Watch {
  const timer = setInterval(check, ms);
  timer.unref();
  return { end: () => clearInterval(timer) };
}
