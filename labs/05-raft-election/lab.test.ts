/** The tests of this lab in your editor: `npx vitest labs/05`. The same verdicts as `npx lockstep grade 05`. */
import { editorTests } from '#editor';

await editorTests('05-raft-election');
