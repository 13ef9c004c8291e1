/** Adds a full stop, unless the words end in a quotation that has its own mark: It replies “Vote for me?” */
export const sentence = (words: string): string => (/[.?!]”?$/.test(words) ? words : `${words}.`);
