import { expect } from "@playwright/test";
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { reference, repository, root } from "../src/paths";
import { desktop, follow, open, origin, pages, phone, screenshot, sourceOf, test } from "./harness";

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
    tabs: document.querySelectorAll(".tab-set [role=tab]").length,
    width: document.documentElement.scrollWidth,
  };
}

/** Counts the tabs that Markdown asks for, without the site's parser. A label that the site does not know counts too. */
function countTabs(markdown: string): number {
  const tab = /^ *\*\*[^*\s]+\*\*\n+ *```.*\n(?:(?! *```).*\n)* *```\n*/gm;
  const sets = markdown.replaceAll(tab, "\0").match(/\0{2,}/g) ?? [];
  return sets.join("").length;
}

/** Runs in the browser, and describes what a reader would have to scroll sideways, also in hidden tabs. */
async function findCutOff(): Promise<string[]> {
  await document.fonts.ready;
  for (const panel of document.querySelectorAll<HTMLElement>("[role=tabpanel]")) panel.hidden = false;
  for (const details of document.querySelectorAll("details")) details.open = true;
  const blocks = [document.documentElement, ...document.querySelectorAll(".vp-doc :is(pre, table)")];
  const scrolling = blocks.filter((block) => block.scrollWidth > block.clientWidth);
  // Wrapping alone would pass the check above, so a line of 100 columns must also fit.
  const narrow = [...document.querySelectorAll(".vp-doc pre code")].filter((code) => {
    const ruler = code.appendChild(document.createElement("div"));
    const room = ruler.offsetWidth;
    ruler.style.width = "100ch";
    const needed = ruler.offsetWidth;
    ruler.remove();
    return room < needed;
  });
  const describe = (block: Element) => `${block.localName} "${block.textContent.trim().slice(0, 50)}"`;
  return [
    ...scrolling.map((block) => `${describe(block)} hides ${block.scrollWidth - block.clientWidth} pixels`),
    ...narrow.map((block) => `${describe(block)} has no room for 100 columns`),
  ];
}

test("no example or table scrolls sideways on a desktop", async ({ page }) => {
  const problems: string[] = [];
  await open(page, pages.at(-1)!);
  for (const path of pages) {
    await page.evaluate(follow, path);
    // The outline is a menu at the first width, and a column at the second.
    for (const width of [1280, 1440]) {
      await page.setViewportSize({ ...desktop, width });
      const found = await page.evaluate(findCutOff);
      problems.push(...found.map((problem) => `${path} at ${width}: ${problem}`));
    }
  }
  expect(problems).toEqual([]);
});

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
    expect.soft(found.tabs, `tabs of ${path}`).toBe(countTabs(sourceOf(path)));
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
  test.describe(name, () => {
    test.use({ viewport });

    test("the sidebar leads to a page", async ({ page }) => {
      await open(page, "/");
      await screenshot(page, `${name}-home`);
      if (viewport === phone) await page.getByRole("button", { name: "Menu" }).click();
      await screenshot(page, `${name}-menu`);
      await page.locator(".VPSidebar").getByRole("link", { name: "Architecture", exact: true }).click();
      await expect(page.locator("h1")).toContainText("Architecture");
      await page.locator(".diagram img").first().scrollIntoViewIfNeeded();
      await page.evaluate(inspect);
      await screenshot(page, `${name}-diagram`);
    });

    test("wide tables and code stay inside the page", async ({ page }) => {
      const samples = { table: "/docs/reference/configuration.html", sdk: `/${reference}/interfaces/Client.html` };
      for (const [subject, path] of Object.entries(samples)) {
        await open(page, path);
        const { width } = await page.evaluate(inspect);
        expect(width).toBeLessThanOrEqual(viewport.width);
        await screenshot(page, `${name}-${subject}`);
      }
    });
  });
}
