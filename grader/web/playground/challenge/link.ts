/** A solution as the fragment of a link: `#solution=fire+s1+election/deliver+s1+s2+requestVote`. */

const PREFIX = '#solution=';

export const fragmentOf = (moves: readonly string[]): string =>
  PREFIX + moves.map((move) => encodeURIComponent(move).replaceAll('%20', '+')).join('/');

/** Undefined if the fragment is not meant as a solution. Only playing the moves can tell whether they are one. */
export function movesInFragment(fragment: string): string[] | undefined {
  if (!fragment.startsWith(PREFIX)) return undefined;
  // Unlike `decodeURIComponent`, this accepts a link that was cut off in the middle of an escape.
  const decoded = (move: string) => new URLSearchParams(`move=${move}`).get('move') ?? '';
  return fragment.slice(PREFIX.length).split('/').filter(Boolean).map(decoded);
}
