import { execFileSync } from "node:child_process";
import type { Checkpoint, Traffic } from "../src/api.gen";
import { admin, expect, nodes, screenshot, submit, test } from "./harness";
import { program, startBots } from "./server";

test("the overview counts the players of all nodes", async ({ page, open }) => {
  const bots = await startBots(60);
  try {
    await open("/");
    await expect(page.getByRole("group", { name: "Players online" })).toContainText(/online[67]\d/);
    await expect(page.getByRole("img", { name: /^All: [1-9]/ })).toBeVisible();
    await expect(page.getByRole("img", { name: /^Median: [1-9]/ })).toBeVisible();
    await screenshot(page, "overview-busy");
  } finally {
    await bots.stop();
  }
  // The history remains for a console that is opened later.
  const { points } = await admin<Traffic>("/admin/traffic");
  expect(points.some((p) => p.players >= 60)).toBe(true);
});

test("the overview works before the first sample", async ({ page, open }) => {
  await page.route("**/admin/traffic*", (route) => route.fulfill({ json: { points: [], missing: [2] } }));
  await open("/");
  await expect(page.locator("canvas")).toHaveCount(3);
  await expect(page.getByRole("alert")).toContainText("did not reply: 2");
});

test("a hidden tab stops polling", async ({ page, open }) => {
  const setVisibility = (value: string) =>
    page.evaluate((value) => {
      Object.defineProperty(document, "visibilityState", { value, configurable: true });
      document.dispatchEvent(new Event("visibilitychange", { bubbles: true }));
    }, value);
  await page.clock.install();
  await open("/");
  await page.waitForResponse(/traffic\?after=/);
  await setVisibility("hidden");
  await page.clock.runFor(1000);
  let requests = 0;
  page.on("request", () => requests++);
  await page.clock.runFor(60_000);
  expect(requests).toBe(0);
  await Promise.all([page.waitForRequest(/traffic/), setVisibility("visible")]);
});

test("a downloaded backup is valid", async ({ page, open }) => {
  await open("/backups");
  await page.getByRole("button", { name: "Download a backup" }).click();
  const [file] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name: "Download", exact: true }).click(),
  ]);
  execFileSync(program, ["backup", "verify", await file.path()]);
  await expect(page.getByRole("dialog")).toContainText(file.suggestedFilename());
});

test("a checkpoint can be taken", async ({ page, open }) => {
  test.skip(nodes === 1, "needs a database");
  const { number } = await admin<Checkpoint>("/admin/checkpoint");
  await open("/backups");
  await page.getByRole("button", { name: "Take a checkpoint" }).click();
  await submit(page);
  await expect(page.getByText(new RegExp(`^Checkpoint (?!${number}\\b)`))).toBeVisible();
});

test("the configuration of any node is shown without secrets", async ({ page, open }) => {
  await open(`/configuration?node=${nodes}`);
  await expect(page.getByRole("row", { name: /^script_env/ })).toContainText("SHOP_PASSWORD");
  if (nodes > 1) await expect(page.getByRole("row", { name: /^data_dir/ })).toContainText(`node-${nodes}`);
  expect(JSON.stringify(await admin("/admin/config"))).not.toContain("swordfish");
});

test("an operator announces a maintenance, and cancels it", async ({ page, open }) => {
  await open("/maintenance");
  await page.getByRole("button", { name: "Close the game" }).click();
  await page.getByLabel("Message").fill("<b>Back soon</b>");
  await page.getByLabel(/^Start/).fill(new Date(Date.now() + 2 * 86_400_000).toISOString().slice(0, 16));
  await page.getByLabel(/^Grace time/).fill("40");
  await submit(page);
  await expect(page.getByText("<b>Back soon</b>")).toBeVisible();
  await page.getByRole("button", { name: "Change the closure" }).click();
  await expect(page.getByLabel(/^Start/)).not.toHaveValue("");
  await submit(page);
  await expect(page.getByText("40 s")).toBeVisible();
  await page.getByRole("button", { name: "Open the game" }).click();
  await submit(page);
  await expect(page.getByText("The game is open")).toBeVisible();
  await open("/modules?tab=versions");
  await expect(page.getByRole("table", { name: "Versions" })).toContainText("active");
});

test("every page says that the game is closed", async ({ page, open }) => {
  await page.route("**/admin/maintenance", (route) =>
    route.fulfill({ json: { state: "closed", ends: "2020-01-01T00:00:00Z", testers: [], behind: [] } }),
  );
  await open("/modules");
  await expect(page.getByText(/Players are refused until.*overdue/)).toBeVisible();
});
