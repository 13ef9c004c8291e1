/**
 * Rows and lists of rows, as numbers in flat arrays. A row says what one event does to one node.
 */

/** The number of values per row. The constants below are offsets into a row. */
export const ROW = 9;
/** The node's local number afterwards; −1: the program could not continue. */
export const NEXT = 0;
/** Number of the list of observations. */
export const FACTS = 1;
/** Three lanes: what the change of the local number adds to a fingerprint. */
export const DELTA = 2;
export const EVENT = 5;
/** The node crashes after this many effects; −1: no crash, or (CRASH) a crash between two handlers. */
export const KEEP = 6;
/** Index in `failures`, where NEXT is −1. */
export const FAILURE = 7;
/** Number of the `Posting` to the node's outbox. */
export const POSTING = 8;

/** A list begins with two counts: its rows without a crash, and those with one. The rows follow in that order. */
export const LIST_HEAD = 2;
/** Stands in for a list whose questions have not been answered yet. */
export const WAITING = -1;
