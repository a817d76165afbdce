export type Cell = string | number | bigint | boolean | null | undefined;

/**
 * Matches a separator inside a cell, and the sign of a formula if one follows. Spreadsheets in some
 * locales split lines at semicolons or tabs, and then ignore the quotes.
 */
const innerFormula = /([;\t\r\n][\s\p{C}"]*)([=+\-@＝＋－＠]?)/gu;

/**
 * Quotes a cell. A leading apostrophe keeps spreadsheets from running text as a formula, and from
 * rounding integers of more than 15 digits.
 */
function quote(cell: Cell) {
  const text = String(cell ?? "").replace(innerFormula, (all, gap: string, sign: string) =>
    sign ? `${gap}'${sign}` : all,
  );
  const smallNumber = /^-?\d{1,15}(\.\d+)?$/.test(text);
  const risky = /^[\s\p{C}]*[=+\-@＝＋－＠]|^[\t\r\n]|^\d+$/u.test(text);
  return `"${risky && !smallNumber ? "'" : ""}${text.replaceAll('"', '""')}"`;
}

/** Encodes rows as CSV, with the byte order mark that Excel needs to recognise UTF-8. */
export function toCsv(rows: Cell[][]) {
  return "\ufeff" + rows.map((row) => row.map(quote).join(",") + "\r\n").join("");
}

/** Saves a file in the browser's download folder. */
export function download(name: string, content: BlobPart) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
