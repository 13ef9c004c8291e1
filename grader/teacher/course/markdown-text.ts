/**
 * One line of plain text as Markdown, so that it cannot become emphasis, a link, a formula or HTML. An ampersand stays
 * as it is, because students also read a README as plain text, and the most that it can do is name a character.
 */
export const asMarkdown = (text: string): string => text.replace(/[\\`*_~[\]<>#$]/g, '\\$&');
