/** The words on the stage, which all the Raft labs share. */
export { stage } from '../../shared/raft/tests/stage.ts';
