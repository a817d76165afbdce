// Everything that a browser test imports.
import { test as base, expect, type BrowserContext, type Page } from "@playwright/test";
import { basename, join } from "node:path";
import type { Role } from "../src/api.gen";
import { addresses, admin } from "./server";

export { expect };
export { hostile, hugeNumber } from "./seed";
export { admin, nodes, op, player } from "./server";
export { connect } from "./socket";

/** Collects errors, policy violations, alerts and requests to other hosts, which all fail a test. */
async function watch(context: BrowserContext, origin: string) {
  const problems: string[] = [];
  context.on("weberror", (e) => problems.push(e.error().stack ?? e.error().message));
  context.on("dialog", (dialog) => {
    problems.push(`a script opened a dialog: ${dialog.message()}`);
    void dialog.dismiss();
  });
  context.on("console", (message) => {
    if (message.type() === "error") problems.push(`${message.text()} ${message.location().url}`);
  });
  context.on("request", (request) => {
    if (new URL(request.url()).origin !== origin) problems.push(`foreign request: ${request.url()}`);
  });
  await context.addInitScript(() => {
    addEventListener("securitypolicyviolation", (e) => console.error(`violates ${e.violatedDirective}`));
  });
  return problems;
}

interface Fixtures {
  /** Logs in, as an admin by default, and opens a view such as "/players?q=Amber". */
  open: (path: string, role?: Role) => Promise<void>;
  /** Lets requests fail with these HTTP statuses. Any other failed request fails the test. */
  allowStatus: (...statuses: number[]) => void;
}

export const test = base.extend<Fixtures>({
  baseURL: `http://${addresses().admin}`,
  allowStatus: [
    async ({ context, baseURL }, use) => {
      const build = process.env.CONSOLE_BUILD; // replaces the files that are embedded in the server
      if (build) {
        await context.route("**/console/assets/*", (route) =>
          route.fulfill({ path: join(build, "assets", basename(route.request().url())) }),
        );
      }
      const problems = await watch(context, baseURL!);
      const allowed: number[] = [];
      await use((...statuses) => allowed.push(...statuses));
      expect(problems.filter((p) => !allowed.some((s) => p.includes(`a status of ${s}`)))).toEqual([]);
    },
    { auto: true },
  ],
  open: async ({ page }, use) => {
    let current: Role | undefined;
    await use(async (path, role = "admin") => {
      if (role !== current) {
        const { url } = await admin<{ url: string }>("/admin/login/links", { role });
        await expect(await page.request.post("/admin/login/link", { data: { link: url.split("#link=")[1] } })).toBeOK();
        current = role;
      }
      await page.goto(`/console${path}`);
      await expect(page.getByRole("navigation", { name: "Pages" })).toBeVisible();
    });
  },
});

/** Submits the open dialog, and waits until it has closed. */
export async function submit(page: Page) {
  await page.getByRole("dialog").locator("[type=submit]").click();
  await expect(page.getByRole("dialog")).toBeHidden();
}

/**
 * Checks that the view has loaded and fits the window's width. If CONSOLE_SCREENSHOTS is set, it
 * also saves the view in both themes to build/screenshots.
 */
export async function screenshot(page: Page, name: string) {
  await expect(page.locator("[aria-busy=true]")).toHaveCount(0);
  if (process.env.CONSOLE_SCREENSHOTS) {
    for (const colorScheme of ["dark", "light"] as const) {
      await page.emulateMedia({ colorScheme });
      await expect(page.locator("html")).toHaveAttribute("data-mantine-color-scheme", colorScheme);
      await page.screenshot({ path: `build/screenshots/${name}-${colorScheme}.png`, caret: "initial" });
    }
  }
  const excess = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  expect(excess, `${name} is wider than the window`).toBeLessThanOrEqual(0);
}
