/** What the handout promises about the worlds of this lab: what all Raft labs do. */
export { promises } from '#lab/raft';
