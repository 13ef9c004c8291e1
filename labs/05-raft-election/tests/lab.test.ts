/** Runs this lab's tests in your editor: `npx vitest labs/05`. The verdicts match `npx lockstep grade 05`. */
import { editorTests } from '#editor';

await editorTests('05-raft-election');
