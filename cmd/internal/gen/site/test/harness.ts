import { expect, test as base, type Page } from "@playwright/test";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { htmlDir, output, root } from "../src/paths";

export const origin = process.env.SITE_URL ?? "";
export const phone = { width: 360, height: 740 };
export const desktop = { width: 1280, height: 768 };

const files = readdirSync(htmlDir, { recursive: true, encoding: "utf8" });
export const pages = files.filter((file) => file.endsWith(".html") && file !== "404.html").map((file) => `/${file}`);

// Every test fails if a page reports an error, misses a file or requests anything from another host.
export const test = base.extend({
  page: async ({ page }, use) => {
    const problems: string[] = [];
    const report = (text: string) => problems.push(`${page.url()}: ${text}`);
    page.on("request", (request) => {
      if (new URL(request.url()).origin !== origin) report(`requests ${request.url()}`);
    });
    page.on("pageerror", (error) => report(error.message));
    page.on("console", (message) => {
      if (message.type() === "error") report(`${message.text()} ${message.location().url}`);
    });
    await use(page);
    expect(problems).toEqual([]);
  },
});

/** Loads a page, and waits until its scripts have taken over. */
export async function open(page: Page, path: string) {
  await page.goto(origin + path);
  await page.waitForFunction(() => "__vue_app__" in document.querySelector("#app")!);
}

/** Runs in the browser, and follows a link to path. That is several times faster than loading the site again. */
export async function follow(path: string) {
  const previous = document.querySelector(".vp-doc > div");
  const link = document.body.appendChild(document.createElement("a"));
  link.href = path;
  link.click();
  link.remove();
  while (previous?.isConnected) await new Promise((done) => setTimeout(done, 10));
}

/** Returns the Markdown of a page, or "" if the page is generated. */
export function sourceOf(path: string): string {
  const file = root + path.replace(/index\.html$/, "README.html").replace(/html$/, "md");
  return existsSync(file) ? readFileSync(file, "utf8") : "";
}

export async function screenshot(page: Page, name: string) {
  await page.screenshot({ path: resolve(output, `screenshots/${name}.png`), animations: "disabled" });
}
