import type { Page } from "@playwright/test";
import { readFileSync } from "node:fs";
import { admin, expect, nodes, screenshot, submit, test } from "./harness";
import { addresses, dataFile, keyFile, start, startBots } from "./server";

const heading = (page: Page, node: number) => page.getByRole("columnheader", { name: `Node ${node}` });

async function choose(page: Page, subject: string, action: string) {
  await page.getByRole("button", { name: `Actions for ${subject}` }).click();
  await page.getByRole("menuitem", { name: action, exact: true }).click();
}

test("add a shard and watch slots move", async ({ page, open }) => {
  const bots = await startBots(90);
  try {
    await admin("/admin/moves?rate=1024", {}); // slow enough to watch
    await open("/cluster");
    await page.getByRole("button", { name: "Add shards" }).click();
    await expect(page.getByRole("row", { name: "Shard 3 New" })).toContainText("0 → 1,024");
    await screenshot(page, "cluster-plan");
    await submit(page);
    await expect(page.getByText(/Moving: \d{3} of 1,024 slots/)).toBeVisible();
    await expect(page.locator("[data-moving=true]").first()).toContainText("moving to shard 3");
    await screenshot(page, "readme");
  } finally {
    await bots.stop();
  }
  await page.getByRole("button", { name: "Set speed" }).click();
  await page.getByLabel("KiB per second").fill("0");
  await submit(page);
  await expect(page.getByRole("rowheader", { name: "Shard 3" })).toContainText("1,024 slots");
  await expect(page.getByText("No slots are moving")).toBeVisible();

  await open("/audit?search=reshard.start");
  await expect(page.getByRole("row", { name: "reshard.start" })).toHaveCount(1);
});

test("pause and resume the removal of a shard", async ({ page, open }) => {
  await admin("/admin/moves?rate=1024", {});
  await open("/cluster");
  await choose(page, "shard 0", "Remove shard");
  await submit(page);
  await page.getByRole("button", { name: "Pause" }).click();
  await submit(page);
  await expect(page.getByText(/^Paused:/)).toBeVisible();
  await admin("/admin/moves?rate=0", {});
  await page.getByRole("button", { name: "Resume" }).click();
  await submit(page);
  await expect(page.getByRole("rowheader", { name: "Shard 0" })).toBeHidden();
});

test("stop moving slots, rebalance and change a leader", async ({ page, open }) => {
  await admin("/admin/moves?rate=1024", {});
  await open("/cluster");
  for (const name of ["Add shards", "Stop moving"]) {
    await page.getByRole("button", { name }).click();
    await submit(page);
  }
  await admin("/admin/moves?rate=0", {});
  await expect(page.getByText("No slots are moving")).toBeVisible();
  await expect(page.getByText("no leader")).toHaveCount(0);
  await page.getByRole("button", { name: "Rebalance" }).click();
  await expect(page.getByRole("dialog")).toContainText("will move");
  await submit(page);
  await expect(page.getByRole("rowheader", { name: "1,024 slots" })).toHaveCount(4);
  if (nodes === 1) return;
  await choose(page, "shard 1", "Change leader");
  await submit(page);
});

test("preview a drain and watch it finish", async ({ page, open, allowStatus }) => {
  test.skip(nodes !== 3, "needs three nodes");
  allowStatus(400);
  await open("/cluster");
  await choose(page, "node 2", "Drain");
  await expect(page.getByRole("dialog")).toContainText("start another node first");
  await expect(page.getByRole("button", { name: "Drain" })).toBeDisabled();
  await page.keyboard.press("Escape");

  const at = addresses(4);
  const keys = ["server.key", "token.keys", "admin.token", "cluster.secret"].map(
    (name) => `--${name.replace(".", "-")}-file=${keyFile(name)}`,
  );
  const spare = await start([
    "serve",
    "--shards=0",
    `--data-dir=${dataFile("spare")}`,
    `--join=${addresses().peer}`,
    `--database-url=${process.env.CONSOLE_DATABASE}`,
    `--client-addr=${at.client}`,
    `--http-addr=${at.admin}`,
    `--peer-addr=${at.peer}`,
    ...keys,
  ]);
  try {
    // Wait until the new node's column has a replica.
    await expect(
      page.locator(".node-map td:last-child[data-down=false]:nth-child(5)", { hasText: /Follower|Leader/ }),
    ).not.toHaveCount(0);
    await choose(page, "node 4", "Drain");
    await expect(page.getByRole("table", { name: "Plan" })).toContainText(/Node [123]/);
    await screenshot(page, "cluster-drain");
    await submit(page);
    await expect(heading(page, 4)).toContainText("Drained");
  } finally {
    await spare.stop();
  }
  await expect(heading(page, 4)).toContainText("Dead");
  await choose(page, "node 4", "Forget");
  await submit(page);
  await expect(heading(page, 4)).toBeHidden();
});

test("kill a node and see it on the map", async ({ page, open, allowStatus }) => {
  test.skip(nodes < 3, "needs three nodes");
  allowStatus(503); // during elections
  await open("/cluster");
  await expect(heading(page, 3)).toContainText("Live");
  process.kill(Number(readFileSync(dataFile("node-3.pid"), "utf8")), "SIGKILL");
  await expect(heading(page, 3)).toContainText("Dead");
  for (const row of await page.locator(".node-map tbody tr").all()) await expect(row).toContainText("Leader");
  await expect(page.getByText("Degraded")).toBeVisible();
  await screenshot(page, "cluster-dead-node");
  await open("/");
  await expect(page.getByRole("group", { name: "Nodes up" })).toContainText(`${nodes - 1} of ${nodes}`);

  await expect(async () => {
    await open("/audit?search=node.dead");
    await expect(page.getByRole("row", { name: /node\.dead\D*3/ })).toBeVisible({ timeout: 5000 });
  }).toPass();
});
