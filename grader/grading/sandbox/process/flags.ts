/**
 * Node's flags that keep a guest away from files, processes, threads and addons.
 *
 * SES is the first barrier: the student's code has no `require`, `process` or `import` to reach the machine with. The
 * flags are the second, in case the first one leaks. They are chosen by feature detection and not by version, because
 * the names changed in minor releases (22.13, 23.5), and a guest does not start with a flag that its Node version does
 * not know.
 *
 *   what is denied                       Node 20   22 – 24   25 and later
 *   files except the bundle, child          yes       yes       yes
 *   processes, threads, addons, WASI,
 *   inspector
 *   node:sqlite (opens files past the     absent     yes       yes      (by --no-experimental-sqlite alone)
 *   permission model)
 *   sockets, name lookups                  no        no        yes
 *   signals to processes of this user      no        no        no
 */

/** The guest gets the first one that this version of Node supports. */
const permissionFlags = ['--permission', '--experimental-permission'];

/**
 * Each is left out if this version of Node does not support it. `--permission` denies most things already, so the list
 * is short.
 */
const hardeningFlags = ['--no-addons', '--no-experimental-sqlite', '--no-experimental-ffi'];

interface GuestFlags {
  /** The one file the guest may read. */
  readonly bundle: string;
  readonly memoryMb: number;
}

type Knows = (flag: string) => boolean;
const thisNode: Knows = (flag) => process.allowedNodeEnvironmentFlags.has(flag);

export function guestFlags(options: GuestFlags, knows: Knows = thisNode): string[] {
  const flags = ['--no-warnings', `--max-old-space-size=${options.memoryMb}`, ...hardeningFlags.filter(knows)];
  const permission = permissionFlags.find(knows);
  if (permission === undefined) {
    throw new Error(
      `This Node (${process.version}) cannot confine a program: it has no --permission flag. ` +
        'Install Node 20.19 or later.',
    );
  }
  return [...flags, permission, `--allow-fs-read=${options.bundle}`];
}
