/** Runs this lab's tests in your editor: `npx vitest labs/03`. The verdicts match `npx lockstep grade 03`. */
import { editorTests } from '#editor';

await editorTests('03-gossip');
