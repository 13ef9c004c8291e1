/**
 * Optional: the log in storage, behind methods such as `lastIndex` and `termAt`. Then part D changes only them.
 * The tests load only `server.ts`, which may import this file.
 */
export {};
