/** `#grading/warnings`: finds warnings. A browser's bundle puts TypeScript 6 in the place of version 7. */
export { warningsIn } from './sandbox/warnings/find-warnings.ts';
export { positionOf } from './sandbox/warnings/syntax.ts';
export { type Dialect, Types } from './sandbox/warnings/types.ts';
