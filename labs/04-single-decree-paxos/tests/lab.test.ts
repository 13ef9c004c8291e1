/** Runs this lab's tests in your editor: `npx vitest labs/04`. The verdicts match `npx lockstep grade 04`. */
import { editorTests } from '#editor';

await editorTests('04-single-decree-paxos');
