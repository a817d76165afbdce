import { resolve } from "node:path";
import { fileURLToPath } from "node:url";

export const repository = "https://github.com/thronggrid/throng";
export const root = fileURLToPath(new URL("../../../../..", import.meta.url));

// Git, and the Go tests that read every Markdown file, ignore bin.
export const output = resolve(root, "bin/site");
export const pagesDir = resolve(output, "pages");
export const htmlDir = resolve(output, "html");

/** The folder of the TypeScript SDK's generated reference, which exists only in the site. */
export const reference = "netio/typescript/reference";

/** Returns the site's name for a file of the repository. As on GitHub, a README is its folder's page. */
export const siteName = (file: string) => file.replace(/(^|\/)README\.md$/, "$1index.md");
