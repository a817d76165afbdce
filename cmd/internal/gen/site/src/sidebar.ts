import { readFileSync } from "node:fs";
import { posix, resolve } from "node:path";
import type { DefaultTheme } from "vitepress";
import { writePage } from "./pages";
import { pagesDir, reference, siteName } from "./paths";

type Item = DefaultTheme.SidebarItem;

const read = (page: string) => readFileSync(resolve(pagesDir, page), "utf8");
const title = (page: string) => /^# (.*)/m.exec(read(page))?.[1]?.replaceAll("`", "") ?? page;
const item = (page: string): Item => ({ text: title(page), link: `/${page}`.replace(/\/index\.md$/, "/") });

/** Follows docs/README.md: a heading is a section, a table row is a group, and a page appears at its first link. */
export function sidebar(pages: string[]): Item[] {
  const index = read(siteName("docs/README.md"));
  const unplaced = new Set(pages);

  function place(markdown: string): Item[] {
    return [...markdown.matchAll(/\]\(([^)#:]+)\)/g)].flatMap(([, href = ""]) => {
      const target = siteName(posix.join("docs", href));
      if (!unplaced.delete(target)) return folder(target.replace(/\/?$/, "/"), href);
      if (target === "netio/typescript/index.md") return [item(target), item(`${reference}/index.md`)];
      return [item(target)];
    });
  }

  // GitHub lists a folder's files. The site needs a page for that.
  function folder(dir: string, href: string): Item[] {
    const inside = [...unplaced].filter((page) => page.startsWith(dir) && page !== `${dir}index.md`);
    if (inside.length === 0) return [];
    if (!unplaced.delete(`${dir}index.md`)) {
      const label = index.split(`](${href})`)[0]?.split("[").at(-1);
      const list = inside.map((page) => `- [${title(page)}](${posix.relative(dir, page)})\n`);
      writePage(`${dir}index.md`, `# ${label}\n\n${list.join("")}`);
    }
    for (const page of inside) unplaced.delete(page);
    return [{ ...item(`${dir}index.md`), collapsed: true, items: inside.map(item) }];
  }

  function line(markdown: string): Item[] {
    const items = place(markdown);
    const topic = /^\| ([^|[]+) \|/.exec(markdown)?.[1];
    return topic && items.length > 0 ? [{ text: topic, collapsed: true, items }] : items;
  }

  const [introduction = "", ...parts] = index.split(/^## /m);
  const sections = parts.map((part) => {
    const [text, ...lines] = part.split("\n");
    return { text, collapsed: false, items: lines.flatMap(line) };
  });
  const first = place(`[](../README.md) [](README.md) ${introduction}`);
  return [{ items: [...first, ...[...unplaced].map(item)] }, ...sections];
}
