/** Whether the string is a calendar date in the form 2027-03-01. Such strings sort in date order. */
export const isDay = (text: string): boolean =>
  /^\d{4}-\d\d-\d\d$/.test(text) && new Date(text).toJSON()?.startsWith(text) === true;
