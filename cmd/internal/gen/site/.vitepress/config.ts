import { slug } from "github-slugger";
import { cpSync } from "node:fs";
import { resolve } from "node:path";
import { defineConfig } from "vitepress";
import { likeGitHub } from "../src/markdown";
import { copyPages, writeReference } from "../src/pages";
import { htmlDir, output, pagesDir, reference, repository, root } from "../src/paths";
import { sidebar } from "../src/sidebar";

const pages = await copyPages();
await writeReference();
cpSync(resolve(root, "netio/console/web/src/app/logo.svg"), resolve(pagesDir, "public/logo.svg"));

export default defineConfig({
  title: "Throng",
  description: "An open-source game server",
  head: [["link", { rel: "icon", href: "/logo.svg" }]],
  srcDir: pagesDir,
  outDir: htmlDir,
  cacheDir: resolve(output, "cache"),
  metaChunk: true, // or every page would contain the sidebar's data
  ignoreDeadLinks: "localhostLinks",
  markdown: { anchor: { slugify: (text) => slug(text) }, attrs: { disable: true }, config: likeGitHub },
  vite: { build: { chunkSizeWarningLimit: 4000 } }, // kB: the search index is one chunk
  themeConfig: {
    logo: "/logo.svg",
    nav: [
      { text: "Documentation", link: "/docs/" },
      { text: "TypeScript SDK", link: `/${reference}/` },
      { text: "GitHub", link: repository },
    ],
    sidebar: sidebar(pages),
    outline: [2, 3],
    search: {
      provider: "local",
      options: {
        detailedView: true,
        // These functions are copied to the browser, so they cannot use other names from this file.
        miniSearch: {
          options: {
            // As prefixes, the short words of a question would match nearly everything.
            processTerm: (term) =>
              /^(an?|and|are|can|do|does|how|i|in|is|my|of|on|the|to|what)$/i.test(term) ? null : term.toLowerCase(),
          },
          searchOptions: {
            // In a short word, one wrong letter often makes another word, such as "chat" for "cheat".
            fuzzy: (term: string) => (term.length > 6 ? 1 : false),
            // Guides come before the many short sections of these folders.
            boostDocument: (id: string) => (/\/(typescript\/reference|internals)\//.test(id) ? 0.3 : 1),
          },
        },
      },
    },
  },
});
