/**
 * Optional: the leader's state. If you create it afresh after each election, nothing can leak from an earlier term.
 * The tests load only `server.ts`, which may import this file.
 */
export {};
