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

/**
 * Puts each value on its own line. If that takes more than linesMax lines, the inner levels stay on
 * one line. Invalid JSON is returned unchanged.
 */
export function indentJson(text: string, linesMax = Infinity) {
  if (jsonError(text)) return text;
  const tokens = withoutSpace(text);
  let result = indent(tokens, Infinity);
  for (let levels = 4; levels > 0 && result.split("\n").length > linesMax; levels--) result = indent(tokens, levels);
  return result;
}

function indent(tokens: string[], levels: number) {
  const opens = (token?: string) => token === "{" || token === "[";
  const closes = (token?: string) => token === "}" || token === "]";
  const newline = (depth: number, level = depth) =>
    level > levels ? "" : "\n" + "  ".repeat(Math.min(depth, indentMax));
  let depth = 0;
  return tokens
    .map((token, i) => {
      if (opens(token) && !closes(tokens[i + 1])) return token + newline(++depth);
      if (closes(token) && !opens(tokens[i - 1])) return newline(--depth, depth + 1) + token;
      if (token === ",") return token + (newline(depth) || " ");
      return token === ":" ? ": " : token;
    })
    .join("");
}

/**
 * Returns a chat message as people read it. JSON loses its escapes, and an object whose only member
 * is a string becomes that string. Other members stay, so that nothing can be hidden in them.
 */
export function plainText(content: string) {
  if (jsonError(content)) return content;
  const tokens = withoutSpace(content).map((token) => ({
    token,
    text: token.startsWith('"') ? (JSON.parse(token) as string) : undefined,
  }));
  if (tokens.length === 5 && tokens[2]?.token === ":" && tokens[3]?.text) return tokens[3].text;
  return tokens.map(({ token, text }) => (text === undefined ? token : `"${text}"`)).join("");
}
