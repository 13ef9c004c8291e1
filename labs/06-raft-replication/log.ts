/**
 * Optional: a wrapper around the stored log, with methods such as `lastIndex` and `termAt`. Part D then only has to
 * change these methods. The tests load only `server.ts`, which may import this file.
 */
export {};
