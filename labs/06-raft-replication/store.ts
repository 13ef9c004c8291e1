/**
 * Optional: the key-value store and its sessions (part C).
 * The tests load only `server.ts`, which may import this file.
 */
export {};
