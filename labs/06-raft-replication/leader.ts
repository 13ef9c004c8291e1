/**
 * Optional: what only a leader knows. An object that is made anew at each election cannot remember an earlier term.
 * The tests load only `server.ts`, which may import this file.
 */
export {};
