/** Of numbers in ascending order: the middle one, or the mean of the middle two. It is 0 if there are none. */
export function medianOfSorted(numbers: readonly number[]): number {
  const middle = (numbers.length - 1) / 2;
  return ((numbers[Math.floor(middle)] ?? 0) + (numbers[Math.ceil(middle)] ?? 0)) / 2;
}
