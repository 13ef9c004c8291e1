/** Watches a guest for two problems: staying silent while the judge waits, and using too much memory. */
import { cpuSeconds, residentMegabytes } from './proc.ts';
import type { GuestStatus } from './status.ts';

export interface Watch {
  end(): void;
}

/** How many times a guest is checked for silence within its silence limit. */
const checksPerLimit = 20;
const memoryCheckMs = 100;
/** The first reading of the CPU time waits for this check, because most silences are short and a reading is costly. */
const firstReading = 2;
/** How many times its limit a guest may stay silent if its CPU time is unknown: the machine may be busy. */
const unmeasuredFactor = 6;
/** The same for a guest that is known to get almost no CPU time. It is not looping, but it may be blocked for good. */
const starvedFactor = 60;

/** A period in which the judge waits and no bytes arrive. */
interface Silence {
  readonly bytes: number;
  checks: number;
  /** The check at which to read the CPU time next. */
  nextReading: number;
  /** In seconds, at the first reading. */
  cpuBefore?: number;
  /** Whether the last reading failed. */
  isUnmeasured?: boolean;
}

/**
 * Measures silence in the guest's own CPU time, because even an honest guest is slow on a busy machine. The fallback
 * limits count checks instead of seconds, so time that a laptop spends asleep does not count against the guest.
 */
export function watchSilence(
  pid: number,
  status: Pick<GuestStatus, 'bytes' | 'waiting'>,
  secondsMax: number,
  onSilence: () => void,
  readCpu: (pid: number) => Promise<number | undefined> = cpuSeconds,
): Watch {
  const begin = (): Silence => ({ bytes: status.bytes, checks: 0, nextReading: firstReading });
  let current = begin();
  const lasts = (silence: Silence) => silence === current && status.waiting && status.bytes === silence.bytes;

  async function measure(silence: Silence): Promise<void> {
    const cpu = await readCpu(pid);
    silence.isUnmeasured = cpu === undefined;
    let shareLeft = 1;
    if (cpu !== undefined) {
      silence.cpuBefore ??= cpu;
      shareLeft -= (cpu - silence.cpuBefore) / secondsMax;
    }
    // A guest with a core to itself could use up its limit by that check, and no sooner.
    if (shareLeft > 0) silence.nextReading = silence.checks + Math.ceil(shareLeft * checksPerLimit);
    else if (lasts(silence)) onSilence();
  }

  return every((secondsMax * 1000) / checksPerLimit, () => {
    if (!lasts(current)) current = begin();
    else if (++current.checks >= checksPerLimit * (current.isUnmeasured ? unmeasuredFactor : starvedFactor))
      onSilence();
    else if (current.checks === current.nextReading) void measure(current);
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
