/**
 * Runs this lab's tests in your editor or with `npx vitest labs/07`. The verdicts are the same as those of
 * `npx lockstep grade 07`.
 */
import { editorTests } from '#editor';

await editorTests('07-raft-membership');
