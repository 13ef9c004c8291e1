/** The tests of this lab in your editor: `npx vitest labs/07`. The same verdicts as `npx lockstep grade 07`. */
import { editorTests } from '#editor';

await editorTests('07-raft-membership');
