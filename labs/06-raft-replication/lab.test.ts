/** The tests of this lab in your editor: `npx vitest labs/06`. The same verdicts as `npx lockstep grade 06`. */
import { editorTests } from '#editor';

await editorTests('06-raft-replication');
