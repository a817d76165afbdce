export type Cell = string | number | bigint | boolean | null | undefined;

/**
 * Matches a separator inside a cell, and the sign of a formula if one follows. Spreadsheets in some
 * locales split lines at semicolons or tabs, and then ignore the quotes.
 */
const innerFormula = /([;\t\r\n][\s\p{C}"]*)([=+\-@＝＋－＠]?)/gu;

/** Matches text that spreadsheets turn into a number, a date or a truth value, such as 007, 3/4 or MAR1. */
const convertible =
  /^(?=.*\d)(?:[\d\s.,:/%$€()e+-]|(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]{0,6}|[ap]m)+$|^(?:true|false)$/i;

/**
 * Quotes a cell. A leading apostrophe keeps spreadsheets from running text as a formula, from
 * converting it, and from rounding integers of more than 15 digits.
 */
function quote(cell: Cell, numeric: boolean) {
  const text = String(cell ?? "").replace(innerFormula, (all, gap: string, sign: string) =>
    sign ? `${gap}'${sign}` : all,
  );
  const smallNumber = /^-?\d{1,15}(\.\d+)?$/.test(text);
  const risky = /^[\s\p{C}]*[=+\-@＝＋－＠]|^[\t\r\n]|^\d+$/u.test(text);
  const converted = !numeric && typeof cell === "string" && cell.length <= 32 && convertible.test(cell);
  return `"${(risky && !smallNumber) || converted ? "'" : ""}${text.replaceAll('"', '""')}"`;
}

/** Encodes rows as CSV, with the byte order mark that Excel needs to recognise UTF-8. */
export function toCsv(rows: Cell[][], numeric: boolean[] = []) {
  return "\ufeff" + rows.map((row) => row.map((cell, i) => quote(cell, !!numeric[i])).join(",") + "\r\n").join("");
}

/** Saves a file in the browser's download folder. */
export function download(name: string, content: BlobPart) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
