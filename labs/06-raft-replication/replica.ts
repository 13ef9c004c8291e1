/**
 * Optional: the code that every server uses to accept, commit and apply entries.
 * The tests load only `server.ts`, which may import this file.
 */
export {};
