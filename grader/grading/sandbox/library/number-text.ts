/**
 * `toString(radix)` with the digits that Node 20 gives. JavaScript leaves the last digits of a fraction or of a very
 * large number to the engine, and `this.random().toString(36)` is a common way to make an id.
 */

const { toString: native, valueOf: numberOf } = Number.prototype;
const DIGITS = '0123456789abcdefghijklmnopqrstuvwxyz';

/** A replacement for the method of `Number.prototype`. */
export const numberMethods = {
  toString(this: unknown, radix: unknown): string {
    const value = numberOf.call(this);
    const base = radix === undefined ? 10 : Math.trunc(+(radix as number));
    const isExact = base === 10 || Number.isSafeInteger(value) || !Number.isFinite(value);
    // The engine also refuses a radix that is out of range.
    if (isExact || !(base >= 2 && base <= 36)) return native.call(value, base);
    return (value < 0 ? '-' : '') + digitsInBase(Math.abs(value), base);
  },
};

/** Stands in for `value` in `value.toString(radix)`; see `compiler/replaced-methods.ts`. */
export const numeral = (value: unknown): unknown =>
  typeof value === 'number' ? { toString: numberMethods.toString.bind(value) } : value;

/** The distance to the next larger number. */
function gapAbove(value: number): number {
  const bits = new DataView(new ArrayBuffer(8));
  bits.setFloat64(0, value);
  bits.setBigUint64(0, bits.getBigUint64(0) + 1n);
  return bits.getFloat64(0) - value;
}

function digitsInBase(value: number, base: number): string {
  let whole = Math.floor(value);
  let rest = value - whole;
  // Digits are written until the rest is too small to tell this number from its neighbours.
  let precision = Math.max(gapAbove(value) / 2, Number.MIN_VALUE);
  const digits: number[] = [];
  while (rest >= precision) {
    rest *= base;
    precision *= base;
    const digit = Math.floor(rest);
    digits.push(digit);
    rest -= digit;
    const roundsUp = rest > 0.5 || (rest === 0.5 && digit % 2 === 1);
    if (roundsUp && rest + precision > 1) {
      while (digits.at(-1) === base - 1) digits.pop();
      const last = digits.pop();
      if (last === undefined) whole += 1;
      else digits.push(last + 1);
      break;
    }
  }
  const fraction = digits.map((digit) => DIGITS[digit]).join('');
  return wholeText(whole, base) + (fraction === '' ? '' : `.${fraction}`);
}

/** The digits beyond a number's precision are zeros. */
function wholeText(whole: number, base: number): string {
  let rest = whole;
  let text = '';
  for (; rest / base > Number.MAX_SAFE_INTEGER; rest /= base) text += '0';
  do {
    const digit = rest % base;
    text = DIGITS[Math.floor(digit)] + text;
    rest = (rest - digit) / base;
  } while (rest > 0);
  return text;
}
