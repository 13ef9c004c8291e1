/**
 * Check: validates a course, and generates the files that record its results. Main function:
 * `checkLabs`. To add a step that runs programs, start at `runSteps` in `check-programs.ts`; any other belongs in
 * `lint-lab.ts`.
 */
export { checkLabs } from './check-lab.ts';
export { type Generated, outdatedIn } from './generated.ts';
export { verdictsFile } from './verdicts.ts';
