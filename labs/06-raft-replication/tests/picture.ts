/** The picture of state: the servers' logs, side by side. */
export { logs as picture } from '../../shared/raft/tests/picture.ts';
