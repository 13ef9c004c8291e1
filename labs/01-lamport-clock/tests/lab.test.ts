/** Runs this lab's tests in your editor: `npx vitest labs/01`. The verdicts match `npx lockstep grade 01`. */
import { editorTests } from '#editor';

await editorTests('01-lamport-clock');
