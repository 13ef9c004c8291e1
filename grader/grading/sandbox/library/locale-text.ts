/** The `toLocale…` methods as in en-US, whatever the locale. `compiler/print-only.ts` restricts their arguments. */
import type { Spend } from './spend.ts';

type Options = Pick<Intl.NumberFormatOptions, 'minimumFractionDigits' | 'maximumFractionDigits'>;

const methodNames = ['toLocaleString', 'toLocaleLowerCase', 'toLocaleUpperCase'];

/** Returns the function that stands in for `value` in `value.toLocale…(…)`; see `compiler/replaced-methods.ts`. */
export function makeLocalized(spend: Spend) {
  function charged(text: string): string {
    spend(1 + (text.length >>> 3));
    return text;
  }

  function localeStringOf(value: unknown, options: Options | undefined): string {
    if (value === null || value === undefined) return '';
    if (hasOwnVersion(value, 'toLocaleString')) return `${value.toLocaleString()}`;
    if (typeof value === 'bigint') return charged(numberText(value, options));
    if (typeof value === 'number' || value instanceof Number) return charged(numberText(+value, options));
    if (!Array.isArray(value)) return charged(String(value));
    const { length } = value;
    spend(length);
    return Array.from({ length }, (_, i) => localeStringOf(value[i], options)).join();
  }

  return (value: unknown): unknown => {
    if (value === null || value === undefined) return value;
    if (methodNames.some((name) => hasOwnVersion(value, name))) return value;
    const ofAnyValue = { toLocaleString: (_locales?: unknown, options?: Options) => localeStringOf(value, options) };
    if (typeof value !== 'string' && !(value instanceof String)) return ofAnyValue;
    return {
      ...ofAnyValue,
      toLocaleLowerCase: () => charged(value.toLowerCase()),
      toLocaleUpperCase: () => charged(value.toUpperCase()),
    };
  };
}

/** Whether the program has defined this method. A sealed realm lacks the built-in ones. */
function hasOwnVersion(value: unknown, name: string): boolean {
  const method: unknown = Reflect.get(Object(value), name);
  return [Object, Array, Number, BigInt, String].every(({ prototype }) => method !== Reflect.get(prototype, name));
}

function numberText(value: number | bigint, options: Options = {}): string {
  if (Number.isNaN(value)) return 'NaN';
  const sign = value < 0 || Object.is(value, -0) ? '-' : '';
  if (value === Infinity || value === -Infinity) return `${sign}∞`;
  const least = Math.floor(options.minimumFractionDigits ?? 0);
  const most = Math.floor(options.maximumFractionDigits ?? Math.max(least, 3));
  if (!(0 <= least && least <= most && most <= 20)) throw new RangeError('Ask for 0 to 20 fraction digits.');
  const digits = `${scaled(`${value < 0 ? -value : value}`, most)}`.padStart(most + 1, '0');
  const point = digits.length - most;
  const groups: string[] = [];
  for (let end = point; end > 0; end -= 3) groups.push(digits.slice(Math.max(end - 3, 0), end));
  const fraction = digits.slice(point).replace(/0+$/, '').padEnd(least, '0');
  return sign + groups.reverse().join() + (fraction === '' ? '' : `.${fraction}`);
}

/** `decimal` × 10 ^ `places`, with halves rounded up. Unlike `toFixed`, Node rounds the digits that it would print. */
function scaled(decimal: string, places: number): bigint {
  const [mantissa = '', exponent = '0'] = decimal.split('e');
  const [whole = '', fraction = ''] = mantissa.split('.');
  const shift = Number(exponent) - fraction.length + places;
  const factor = 10n ** BigInt(Math.abs(shift));
  const digits = BigInt(whole + fraction);
  return shift >= 0 ? digits * factor : (digits + factor / 2n) / factor;
}
