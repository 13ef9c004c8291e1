/** The picture of state: the servers' logs, side by side. */
import type { DrawPicture } from '#course';
import { logs } from '../../shared/raft/tests/picture.ts';

/** `logs` keeps the first index that the violation names in view, and this lab also names one as in `95@9`. */
export const picture: DrawPicture = (nodes, violation = '') => logs(nodes, violation.replace(/(\d+)@\d+/, 'index $1'));
