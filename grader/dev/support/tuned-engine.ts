/**
 * Runs before every test file. Many tests grade in their own process, and so take a fifth less time with the judge's V8
 * settings.
 */
import { tuneEngine } from '../../grading/sandbox/process/tune-engine.ts';

tuneEngine();
