/** A number from the API. Integers that may exceed 2^53 are not JavaScript numbers. */
export type Numeric = number | bigint | string;

/** Formats a number with thousands separators. Integers keep all their digits. */
export function formatNumber(n: Numeric) {
  if (typeof n === "string") return /^-?\d+$/.test(n) ? BigInt(n).toLocaleString("en") : n;
  return n.toLocaleString("en", { maximumFractionDigits: 1 });
}

/** Formats a count with its noun, such as "1 slot" or "2 slots". */
export function plural(n: Numeric, one: string, many = `${one}s`) {
  return `${formatNumber(n)} ${Number(n) === 1 ? one : many}`;
}

/** Formats a value in the largest of the units that it reaches. */
function scaled(value: number, units: Record<string, number>) {
  const all = Object.entries(units);
  const [unit, size] = all.findLast(([, size]) => value >= size) ?? all[0]!;
  return `${formatNumber(value / size)} ${unit}`;
}

export function formatBytes(bytes: Numeric) {
  return scaled(Number(bytes), { B: 1, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30, TiB: 2 ** 40 });
}

export function formatDuration(seconds: Numeric) {
  if (Number(seconds) === 0) return "0 s";
  return scaled(Number(seconds), { µs: 1e-6, ms: 1e-3, s: 1, min: 60, h: 3600, d: 86400 });
}

/** Formats a time in the browser's time zone as "2030-01-31 14:05:09", which is Sweden's format. */
export const formatTime = (date: Date) => date.toLocaleString("sv");

/**
 * Replaces control characters, invisible spaces and direction overrides with escapes such as
 * \u202e, so that one name cannot pose as another. Tabs, line breaks and emoji joiners are kept.
 */
export function revealHidden(text: string) {
  return text.replace(
    /(?![\t\n\r])[\p{Cc}\p{Bidi_Control}\u00ad\u200b\u2060\u3164\ufeff]/gu,
    (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}
