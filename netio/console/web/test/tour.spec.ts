import { expect, screenshot, test } from "./harness";

for (const role of ["admin", "viewer"] as const) {
  test(`every page and tab in the sidebar loads for the ${role} role`, async ({ page, open }) => {
    test.slow();
    async function check(name: string) {
      await expect(page.locator("[aria-busy=true]")).toHaveCount(0);
      await expect(page.getByRole("heading", { level: 1 })).toBeVisible();
      if (role === "admin") await screenshot(page, name.toLowerCase().replaceAll(/\W+/g, "-"));
    }
    await open("/", role);
    const links = await page.getByRole("navigation", { name: "Pages" }).getByRole("link").all();
    expect(links.length).toBeGreaterThan(1);
    for (const link of links) {
      const title = await link.innerText();
      await link.click();
      await expect(page).toHaveTitle(`${title} · Throng`);
      await check(title);
      for (const tab of (await page.getByRole("tab").all()).slice(1)) {
        await tab.click();
        await check(`${title} ${await tab.innerText()}`);
      }
    }
  });
}
