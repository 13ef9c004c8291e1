/** The id from which seeds are drawn. Autograders need it too, and must not depend on the code that reads rosters. */

/** An id that `officialKeyOf` accepts, whatever the names contain. */
export const teamOf = (ids: readonly string[]): string =>
  (ids.map((id) => id.toLowerCase()).sort()[0] ?? '').replace(/[\p{C}\p{Zl}\p{Zp}\ufffd]/gu, '?').trim() || '?';
