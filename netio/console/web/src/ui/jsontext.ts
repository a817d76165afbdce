// Stored JSON is handled as text and only its whitespace is changed. Converting it to JavaScript
// values would round large numbers and reorder numeric keys.

/** Deeper levels are not indented further, which bounds the size of the result. */
const indentMax = 20;

/** Splits valid JSON into strings, punctuation, literals and runs of whitespace. */
export const tokenize = (text: string): string[] =>
  text.match(/"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|\s+|[^\s{}[\],:"]+/g) ?? [];

const withoutSpace = (text: string) => tokenize(text).filter((token) => token.trim());

/** Returns the reason why text is invalid JSON, or undefined if it is valid. */
export function jsonError(text: string) {
  try {
    JSON.parse(text);
  } catch (error) {
    return (error as SyntaxError).message;
  }
}

/** Removes the whitespace between tokens. Invalid JSON is returned unchanged. */
export const compactJson = (text: string) => (jsonError(text) ? text : withoutSpace(text).join(""));

/** Puts each value on its own line. Invalid JSON is returned unchanged. */
export function indentJson(text: string) {
  if (jsonError(text)) return text;
  const opens = (token?: string) => token === "{" || token === "[";
  const closes = (token?: string) => token === "}" || token === "]";
  const newline = (depth: number) => "\n" + "  ".repeat(Math.min(depth, indentMax));
  let depth = 0;
  return withoutSpace(text)
    .map((token, i, all) => {
      if (opens(token) && !closes(all[i + 1])) return token + newline(++depth);
      if (closes(token) && !opens(all[i - 1])) return newline(--depth) + token;
      if (token === ",") return token + newline(depth);
      return token === ":" ? ": " : token;
    })
    .join("");
}
