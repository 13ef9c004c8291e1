/** Charges the running handler for work that the library does on its behalf. Throws once its steps are used up. */
export type Spend = (steps: number) => void;
