/**
 * Runs this lab's tests in your editor or with `npx vitest labs/06`. The verdicts are the same as those of
 * `npx lockstep grade 06`.
 */
import { editorTests } from '#editor';

await editorTests('06-raft-replication');
