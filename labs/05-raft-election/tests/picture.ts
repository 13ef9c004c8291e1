/** The picture of state: each server's term and vote. */
export { elections as picture } from '../../shared/raft/tests/picture.ts';
