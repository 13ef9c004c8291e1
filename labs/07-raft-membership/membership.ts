/**
 * Optional: tracks the operator's request that a leader is working on, from its arrival until it is answered.
 * The tests load only `server.ts`, which may import this file.
 */
export {};
