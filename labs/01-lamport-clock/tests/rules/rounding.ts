/** Part D ★: how exactly clock values are compared and shown. */

/** Rounds to three decimals, for reports. */
export const round = (value: number): number => Math.round(value * 1000) / 1000;

/** For a lower bound, which rounding up would make false. */
export const roundDown = (value: number): number => Math.floor(value * 1000) / 1000;

/** The local clock is read in whole microseconds, so each end of an interval may be off by one. */
export const tick = 0.002;
