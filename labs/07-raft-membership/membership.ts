/**
 * Optional: the operator's request that a leader is working on, from its arrival to its answer.
 * The tests load only `server.ts`, which may import this file.
 */
export {};
