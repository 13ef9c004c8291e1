/** Tells a student's own work from the skeleton, even if an editor or a later version of the course has changed it. */

// Every closing delimiter is optional, so that no input makes the search backtrack.
const STRING_OR_COMMENT = /(['"`])(?:\\.|(?!\1)[^\\\r\n]){0,2000}\1?|\/\/.*|\/\*[\s\S]*?(?:\*\/|$)/g;

/** Every line keeps its number. */
export const blankComments = (text: string): string =>
  text.replace(STRING_OR_COMMENT, (it) => (it.startsWith('/') ? it.replace(/.+/g, '') : it));

/** The text without comments, the wording of its todos, and whatever a formatter changes. Only for comparing. */
export const codeOf = (text: string): string =>
  text
    .replace(STRING_OR_COMMENT, (it) => (it.startsWith('/') ? '' : `\0${it.replace(/['"`\\]/g, '')}\0`))
    .replace(/[\s;,]+/g, '')
    .replace(/todo\(\0[^\0]*\0/g, 'todo(');

/** `code`: the result of `codeOf`. */
export const todosIn = (code = ''): number => code.split('todo(').length - 1;
