/** What `load-math.ts` takes from stdlib. It has a file of its own so that the student copy can bundle it. */
export { default as ln } from '@stdlib/math-base-special-ln';
export { default as pow } from '@stdlib/math-base-special-pow';
