import { expect, test as base, type Page } from "@playwright/test";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { htmlDir, output, reference, repository, root } from "../src/paths";

const origin = process.env.SITE_URL ?? "";
const phone = { width: 360, height: 740 };
const desktop = { width: 1366, height: 768 };

const files = readdirSync(htmlDir, { recursive: true, encoding: "utf8" });
const pages = files.filter((file) => file.endsWith(".html") && file !== "404.html").map((file) => `/${file}`);

// Every test fails if a page reports an error, misses a file or requests anything from another host.
const test = base.extend({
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
async function open(page: Page, path: string) {
  await page.goto(origin + path);
  await page.waitForFunction(() => "__vue_app__" in document.querySelector("#app")!);
}

/** Runs in the browser, and follows a link to path. That is several times faster than loading the site again. */
async function follow(path: string) {
  const previous = document.querySelector(".vp-doc > div");
  const link = document.body.appendChild(document.createElement("a"));
  link.href = path;
  link.click();
  link.remove();
  while (previous?.isConnected) await new Promise((done) => setTimeout(done, 10));
}

/** Runs in the browser, and describes the current page. */
async function inspect() {
  await document.fonts.ready;
  const images = [...document.images];
  await Promise.allSettled(images.map((image) => image.decode()));
  return {
    hasContent: document.querySelector(".vp-doc h1") !== null,
    ids: [...document.querySelectorAll("[id]")].map((element) => element.id),
    links: [...document.links].map((link) => link.href),
    brokenImages: images.filter((image) => image.naturalWidth === 0).map((image) => image.src),
    diagrams: document.querySelectorAll(".diagram img").length,
    width: document.documentElement.scrollWidth,
  };
}

/** Returns the Markdown of a page, or "" if the page is generated. */
function sourceOf(path: string): string {
  const file = root + path.replace(/index\.html$/, "README.html").replace(/html$/, "md");
  return existsSync(file) ? readFileSync(file, "utf8") : "";
}

test("every page fits a phone, shows its pictures and diagrams, and has no broken link", async ({ page }) => {
  const anchors = new Map<string, string[]>();
  const links = new Map<string, string>(); // the value is a page with that link
  await page.setViewportSize(phone);
  await open(page, pages.at(-1)!);
  for (const path of pages) {
    await page.evaluate(follow, path);
    const found = await page.evaluate(inspect);
    const diagrams = sourceOf(path).match(/^ *```mermaid/gm) ?? [];
    expect.soft(found.hasContent, `title of ${path}`).toBe(true);
    expect.soft(found.width, `width of ${path}`).toBeLessThanOrEqual(phone.width);
    expect.soft(found.brokenImages, `broken pictures of ${path}`).toEqual([]);
    expect.soft(found.diagrams, `diagrams of ${path}`).toBe(diagrams.length);
    anchors.set(path, ["", ...found.ids]);
    for (const link of found.links) links.set(link, path);
  }

  function isBroken(url: URL): boolean {
    if (url.origin === origin) {
      const ids = anchors.get(url.pathname.replace(/\/$/, "/index.html"));
      return !ids?.includes(decodeURIComponent(url.hash.slice(1)));
    }
    const file = new RegExp(`^${repository}/(?:blob|tree)/main/([^#]*)`).exec(url.href)?.[1];
    return file !== undefined && !existsSync(resolve(root, decodeURI(file)));
  }
  const broken = [...links].filter(([link]) => isBroken(new URL(link)));
  expect(broken.map(([link, from]) => `${from} links to ${link}`)).toEqual([]);
  expect(pages).toEqual(expect.arrayContaining(["/index.html", "/CONTRIBUTING.html", "/SECURITY.html"]));
  expect(pages).not.toContain("/docs/plan.html");
  console.log(`${pages.length} pages, ${links.size} distinct links`);
});

test("the sidebar has every page that the index links to", async ({ page }) => {
  await open(page, "/docs/");
  const paths = (links: HTMLAnchorElement[]) => links.map((link) => link.pathname);
  const indexed = await page.locator(".vp-doc a[href^='/']").evaluateAll(paths);
  const listed = await page.locator(".VPSidebar a").evaluateAll(paths);
  expect(indexed.length).toBeGreaterThan(50);
  expect(indexed.filter((path) => !listed.includes(path))).toEqual([]);
});

for (const [name, viewport] of Object.entries({ desktop, phone })) {
  const screenshot = (page: Page, subject: string) =>
    page.screenshot({ path: resolve(output, `screenshots/${name}-${subject}.png`), animations: "disabled" });

  test.describe(name, () => {
    test.use({ viewport });

    test("search finds guides and the SDK's reference", async ({ page }) => {
      await open(page, "/");
      for (const [query, path] of [
        ["deviceId", `/${reference}/functions/deviceId.html`],
        ["matchmaker", "/docs/howto/matchmaker.html"],
        ["rollback", "/docs/operate/upgrade.html"],
        ["typescript call server function", "/docs/start/sdks.html#call-a-server-function"],
        ["show each player only their own cards", "/docs/howto/shared-state.html"],
        ["restore a backup", "/docs/operate/backup.html"],
      ] as const) {
        await page.getByRole("button", { name: "Search" }).click();
        await page.locator("#localsearch-input").fill(query);
        const result = page.locator(`.results li:nth-child(-n + 5) a[href^="${path}"]`).first();
        await expect(result).toBeVisible();
        await screenshot(page, "search");
        await result.click();
        await expect(page).toHaveURL(new RegExp(path));
      }
    });

    test("the sidebar leads to a page", async ({ page }) => {
      await open(page, "/");
      await screenshot(page, "home");
      if (viewport === phone) await page.getByRole("button", { name: "Menu" }).click();
      await screenshot(page, "menu");
      await page.locator(".VPSidebar").getByRole("link", { name: "Architecture", exact: true }).click();
      await expect(page.locator("h1")).toContainText("Architecture");
      await page.locator(".diagram img").first().scrollIntoViewIfNeeded();
      await page.evaluate(inspect);
      await screenshot(page, "diagram");
    });

    test("wide tables and code stay inside the page", async ({ page }) => {
      const samples = { table: "/docs/reference/configuration.html", sdk: `/${reference}/interfaces/Client.html` };
      for (const [subject, path] of Object.entries(samples)) {
        await open(page, path);
        const { width } = await page.evaluate(inspect);
        expect(width).toBeLessThanOrEqual(viewport.width);
        await screenshot(page, subject);
      }
    });
  });
}
