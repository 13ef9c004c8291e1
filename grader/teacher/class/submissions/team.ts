/** One id for a student or a group. `officialKeyOf` accepts it, whatever the names contain. */
export const teamOf = (ids: readonly string[]): string =>
  (ids.map((id) => id.toLowerCase()).sort()[0] ?? '').replace(/[\p{C}\p{Zl}\p{Zp}\ufffd]/gu, '?').trim() || '?';
