/** Loaded from source and not from the CLI's bundle, because a replay loads the lab's tests into this thread. */
export { prepareDebugRun, replayTranscript } from '#grading';
