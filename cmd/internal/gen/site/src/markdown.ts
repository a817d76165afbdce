import { existsSync, statSync } from "node:fs";
import { posix, resolve } from "node:path";
import type { MarkdownEnv, MarkdownRenderer } from "vitepress";
import { pagesDir, repository, root, siteName } from "./paths";

/** Matches the start of text such as <name>, which Vue would take for a component. */
const unknownTag = /<(?!!--|\/?(a|b|br|code|details|div|em|i|img|kbd|p|strong|sub|summary|sup)[\s/>])/g;

/** Makes VitePress read Markdown that was written for GitHub. */
export function likeGitHub(md: MarkdownRenderer) {
  md.core.ruler.push("github", (state) => {
    const page = (state.env as Partial<MarkdownEnv>).relativePath ?? "";
    for (const token of state.tokens.flatMap((block) => [block, ...(block.children ?? [])])) {
      if (token.type === "link_open") {
        token.attrSet("href", resolveLink(page, token.attrGet("href") ?? ""));
      } else if (token.type === "fence") {
        token.info = token.info.split(" ")[0] ?? ""; // the rest is for the tests
        if (["output", "haproxy"].includes(token.info)) token.info = "text";
      } else if (token.type.startsWith("html_")) {
        token.content = token.content.replace(unknownTag, "&lt;");
        token.content = token.content.replace(/ src="(?![./]|\w+:)/g, ' src="./'); // or Vite looks for a package
      }
    }
  });
  // Vue would evaluate {{x}}.
  const render = md.render.bind(md);
  md.render = (text, env) => render(text, env).replaceAll("{{", "&#123;&#123;");
}

/** Returns a link's address in the site, or on GitHub if its target is not a page. */
function resolveLink(page: string, href: string): string {
  if (/^(\w+:|#)/.test(href)) return href;
  const [path = "", fragment = ""] = href.split(/(?=#)/);
  const target = posix.join(path.startsWith("/") ? "." : posix.dirname(page), decodeURI(path));
  const name = target.endsWith(".md") ? siteName(target) : posix.join(target, "index.md");
  if (existsSync(resolve(pagesDir, name))) return `/${name}${fragment}`;
  const file = statSync(resolve(root, target), { throwIfNoEntry: false });
  if (!file) throw new Error(`${page} links to ${href}, which does not exist`);
  return `${repository}/${file.isDirectory() ? "tree" : "blob"}/main/${target}${fragment}`;
}
