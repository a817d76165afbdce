import { slug } from "github-slugger";
import { cpSync } from "node:fs";
import { resolve } from "node:path";
import { defineConfig } from "vitepress";
import { likeGitHub } from "../src/markdown";
import { copyPages, writeReference } from "../src/pages";
import { htmlDir, output, pagesDir, reference, repository, root } from "../src/paths";
import { search } from "../src/search";
import { sidebar } from "../src/sidebar";
import { languageTabs } from "../src/tabs";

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
  markdown: {
    anchor: { slugify: (text) => slug(text) },
    attrs: { disable: true },
    config: (md) => md.use(likeGitHub).use(languageTabs),
  },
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
    search: { provider: "local", options: search },
  },
});
