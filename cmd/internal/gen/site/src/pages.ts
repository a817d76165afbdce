import mermaid from "mermaid";
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { Application, type TypeDocOptions } from "typedoc";
import type { PluginOptions } from "typedoc-plugin-markdown";
import { pagesDir, reference, root, siteName } from "./paths";

const manual = /^([^/]+|docs\/.+|bench\/README|netio\/[^/]+\/README)\.md$/;
const picture = /\.(png|svg|jpg|gif|webp)$/;
const diagram = /^```mermaid\n([^]*?)^```$/gm;

/** Copies the manual and its pictures to pagesDir, and returns the pages' names in the site. */
export async function copyPages(): Promise<string[]> {
  rmSync(pagesDir, { recursive: true, force: true });
  mkdirSync(pagesDir, { recursive: true });
  // Each page is compiled to a module that imports Vue.
  symlinkSync(resolve("node_modules"), resolve(pagesDir, "node_modules"), "junction");
  const listed = execFileSync("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], { cwd: root });
  const names = listed.toString().split("\0");
  const files = names.filter((file) => existsSync(resolve(root, file))); // Git also lists deleted files
  for (const file of files.filter((file) => picture.test(file))) {
    cpSync(resolve(root, file), resolve(pagesDir, file));
  }
  const pages = files.filter((file) => manual.test(file) && file !== "docs/plan.md");
  for (const page of pages) {
    const text = readFileSync(resolve(root, page), "utf8");
    writePage(siteName(page), await drawDiagrams(page, text));
  }
  return pages.map(siteName).sort();
}

export function writePage(name: string, text: string) {
  const file = resolve(pagesDir, name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

/** Replaces each diagram with a picture, so that a mistake fails the build, and browsers need not load Mermaid. */
async function drawDiagrams(page: string, text: string): Promise<string> {
  for (const [index, [fence, source = ""]] of [...text.matchAll(diagram)].entries()) {
    const { svg } = await mermaid.render("diagram", source).catch((error: Error) => {
      throw new Error(`${page}, diagram ${index + 1}: ${error.message}`);
    });
    const name = `${page}.diagram-${index + 1}.svg`;
    writePage(name, svg);
    text = text.replace(fence, `<div class="diagram"><img src="${basename(name)}" alt="Diagram"></div>\n`);
  }
  return text;
}

/** Generates the TypeScript SDK's reference from its declarations and comments. */
export async function writeReference() {
  const options: TypeDocOptions & PluginOptions = {
    plugin: ["typedoc-plugin-markdown"],
    name: "TypeScript SDK reference",
    entryPoints: [resolve(root, "netio/typescript/src/index.ts")],
    tsconfig: resolve(root, "netio/typescript/tsconfig.json"),
    out: resolve(pagesDir, reference),
    entryFileName: "index",
    readme: "none",
    skipErrorChecking: true, // make check does that, with the SDK's own packages
    validation: { notExported: false },
    logLevel: "Warn",
    disableSources: true,
    excludeExternals: true,
    hidePageHeader: true,
    useCodeBlocks: true,
    parametersFormat: "table",
  };
  const typedoc = await Application.bootstrapWithPlugins(options);
  const project = await typedoc.convert();
  if (project) await typedoc.generateOutputs(project);
  if (!project || typedoc.logger.hasErrors()) throw new Error("TypeDoc failed: see its messages above");
}
