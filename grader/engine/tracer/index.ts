/**
 * The tracer looks inside a running program, for the person who reads the run: `printer.ts` collects what it prints,
 * `snapshot.ts` reads its values, and `tracer.ts` does both for each event. No verdict depends on this module.
 */
export { Printer } from './printer.ts';
export { snapshotOf } from './snapshot.ts';
export { Tracer, type Tracing } from './tracer.ts';
