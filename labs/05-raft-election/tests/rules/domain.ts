/** What the handout promises about this lab's worlds. It is the same as for all Raft labs. */
export { promises } from '#lab/shared/raft';
