import { expect, type Page } from "@playwright/test";
import { readFileSync } from "node:fs";
import { htmlDir } from "../src/paths";
import { desktop, follow, open, pages, phone, screenshot, test } from "./harness";

const pagesWithTab = (language: string) =>
  pages.filter((path) => readFileSync(htmlDir + path, "utf8").includes(`role="tab" data-language="${language}"`));

/** Locates the page's sets that offer the language. */
const setsWith = (page: Page, language: string) =>
  page.locator(".vp-doc .tab-set", { has: page.getByRole("tab", { name: language, exact: true }) });

async function expectShown(page: Page, language: string) {
  const sets = await setsWith(page, language).all();
  expect(sets).not.toEqual([]);
  for (const set of sets) {
    await expect(set.getByRole("tab", { selected: true })).toHaveText(language);
    await expect(set.getByRole("tabpanel")).toHaveAccessibleName(language); // fails if several are visible
  }
}

for (const [name, viewport] of Object.entries({ desktop, phone })) {
  test(`a chosen language stays for other examples, pages and visits on a ${name}`, async ({ page }) => {
    await page.setViewportSize(viewport);
    const language = ["GDScript", "C#", "Lua"].find((language) => pagesWithTab(language).length > 1) ?? "";
    expect(language, "a language with tabs on two pages").not.toBe("");
    const [first = "", second = ""] = pagesWithTab(language);
    await open(page, first);
    await setsWith(page, language).last().getByRole("tab", { name: language }).click();
    await expectShown(page, language);
    await screenshot(page, `${name}-tabs`);
    await page.evaluate(follow, second);
    await expectShown(page, language);
    await open(page, second);
    await expectShown(page, language);
  });
}

test("tabs work by keyboard", async ({ page }) => {
  await open(page, pagesWithTab("GDScript")[0]!);
  const tabs = setsWith(page, "GDScript").first().getByRole("tab");
  await tabs.first().focus();
  for (const [key, index] of [
    ["ArrowRight", 1],
    ["Home", 0],
    ["ArrowLeft", -1],
    ["ArrowRight", 0],
    ["End", -1],
  ] as const) {
    await page.keyboard.press(key);
    await expect(tabs.nth(index)).toBeFocused();
    await expectShown(page, await tabs.nth(index).innerText());
  }
});

test("a hidden GDScript tab is highlighted, and search finds its text", async ({ page }) => {
  const path = pagesWithTab("GDScript")[0]!;
  await open(page, path);
  const code = page.locator("[role=tabpanel][data-language=GDScript][hidden] code").first();
  const colours = await code.locator(".line span").evaluateAll((all) => all.map((span) => span.getAttribute("style")));
  expect(new Set(colours).size).toBeGreaterThan(2);

  const words = (await code.textContent())?.match(/[a-z]{3,}/gi) ?? [];
  await page.getByRole("button", { name: "Search" }).click();
  await page.locator("#localsearch-input").fill([...new Set(words)].join(" "));
  const result = page.locator(`.results a[href^="${path.replace(/index\.html$/, "")}#"]`).first();
  await expect(result.locator("[data-language=GDScript] code").first()).toBeVisible();
});
