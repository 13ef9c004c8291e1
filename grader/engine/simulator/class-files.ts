/** The file that declares each class of a program, which tells apart two classes of the same name. */
export const classFiles = new WeakMap<object, string>();
