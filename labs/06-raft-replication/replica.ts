/**
 * Optional: what every server does with entries: it accepts, commits and applies them.
 * The tests load only `server.ts`, which may import this file.
 */
export {};
