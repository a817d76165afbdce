import { expect } from "@playwright/test";
import { reference } from "../src/paths";
import { desktop, open, phone, screenshot, test } from "./harness";

/** Queries that have one clearly right page. Neighbours have different pages, so that an old result cannot pass. */
const firstResults = {
  "room code": "docs/howto/realtime",
  rollback: "docs/operate/bad-deploy",
  "pay the winner": "docs/howto/realtime",
  "roll back": "docs/operate/bad-deploy",
  matchmaking: "docs/howto/matchmaker",
  leaderbord: "docs/howto/leaderboards",
  "how do I ban a cheater": "docs/howto/support",
  "validating receipts": "docs/howto/purchases",
  "steam login": "docs/howto/login",
  "delete account": "docs/howto/deletion",
  "push notifications": "docs/howto/notifications",
  "turn based": "docs/howto/turns",
  webhooks: "docs/howto/events",
  "show each player only their own cards": "docs/howto/shared-state",
  godot: "docs/start/godot",
  "restore a backup": "docs/operate/backup",
  "shrink the cluster": "docs/operate/reshard",
  "add a node": "docs/operate/reshard",
  "migrate from nakama": "docs/operate/migrate",
  tls: "docs/operate/proxy",
  upgrade: "docs/operate/upgrade",
  changelog: "CHANGELOG",
  "rotating secrets": "docs/operate/secrets",
  kubernetes: "docs/deploy/kubernetes",
  "error codes": "docs/reference/errors",
  deviceId: `${reference}/functions/deviceId`,
};

test("search finds the right page first", async ({ page }) => {
  await open(page, "/");
  await page.getByRole("button", { name: "Search" }).click();
  for (const [query, path] of Object.entries(firstResults)) {
    await page.locator("#localsearch-input").fill(query);
    const first = page.locator(".results a.result").first();
    await expect.soft(first, query).toHaveAttribute("href", new RegExp(`^/${path}\\.html`));
  }
});

for (const [name, viewport] of Object.entries({ desktop, phone })) {
  test(`a search result leads to its section on a ${name}`, async ({ page }) => {
    await page.setViewportSize(viewport);
    await open(page, "/");
    await page.getByRole("button", { name: "Search" }).click();
    await page.locator("#localsearch-input").fill("room code");
    const result = page.locator(".results a.result[href$='realtime.html#room-codes']");
    await expect(result.locator("mark").first()).toBeVisible();
    await screenshot(page, `${name}-search`);
    await result.click();
    await expect(page.getByRole("heading", { name: "Room codes" })).toBeInViewport();
  });
}
