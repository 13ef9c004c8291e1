/** Runs this lab's tests in your editor: `npx vitest labs/02`. The verdicts match `npx lockstep grade 02`. */
import { editorTests } from '#editor';

await editorTests('02-two-phase-commit');
