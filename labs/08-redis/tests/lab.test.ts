/** Runs this lab's tests in your editor: `npx vitest labs/08`. The verdicts match `npx lockstep grade 08`. */
import { editorTests } from '#editor';

await editorTests('08-redis');
