import { expect, hostile, hugeNumber, nodes, op, player, screenshot, submit, test } from "./harness";

const call = (name: string, payload = "") => op("function.call", { name, payload });

test("modules reload on every node, and count calls and errors", async ({ page, open }) => {
  await open("/modules?tab=nodes", "developer");
  const version = page.getByText(/^Version \d+$/);
  const before = await version.textContent();
  await page.getByRole("button", { name: "Reload" }).click();
  await submit(page);
  await expect(version).not.toHaveText(before!);
  await expect(page.getByText("Up to date").nth(nodes - 1)).toBeVisible();
  await screenshot(page, "modules-nodes");
  await page.getByRole("tab", { name: "Files" }).click();
  await expect(page.getByRole("cell", { name: "shop.lua" })).toBeVisible();

  await call("daily_reward");
  await expect(call("buy_item", hostile.markup)).rejects.toThrow("unknown item");
  await page.getByRole("tab", { name: "Functions" }).click();
  await expect(page.getByRole("row", { name: /GetAccount Before hook/ })).toBeVisible();
  const failed = page.getByRole("row", { name: /buy_item RPC Lua 1 1 / });
  await expect(failed).toBeVisible();
  await screenshot(page, "modules-calls");
  await failed.getByRole("button").click();
  await expect(page.getByRole("dialog")).toContainText(hostile.markup);
  await page.getByRole("dialog").getByRole("link").click();
  await expect(page.getByRole("dialog")).toBeHidden();
  await expect(page.getByRole("row", { name: /function=buy_item/ })).toBeVisible();
});

test("logs show hostile text as text", async ({ page, open }) => {
  await open("/logs", "developer");
  for (const text of [hostile.long.repeat(100), hostile.markup, hostile.bidi, "\u001b[31mred\nERROR forged line"]) {
    await call("report", text);
  }
  for (const text of ["WWW…", hostile.markup, "admin\\u202egnp.exe", "\\u001b[31mred"]) {
    await expect(page.getByRole("table")).toContainText(text);
  }
  await screenshot(page, "logs-hostile");
  await page.getByRole("combobox", { name: "Level" }).selectOption("error");
  await expect(page.getByRole("table")).not.toContainText("forged");
});

test("logs pause, and show a gap for dropped lines", async ({ page, open }) => {
  await open("/logs?q=shelf", "developer");
  await expect(page.getByText("No matching lines yet")).toBeVisible();
  await page.getByRole("button", { name: "Pause" }).click();
  await call("count_stock");
  await page.waitForTimeout(2500); // longer than the polling interval
  await expect(page.getByText("No matching lines yet")).toBeVisible();
  await page.getByRole("button", { name: "Resume" }).click();
  await expect(page.getByText("counted shelf 300")).toBeVisible();
  await page.getByText("50 lines are missing here").scrollIntoViewIfNeeded();
  await screenshot(page, "logs-gap");
});

test("jobs show their schedule, runs and last error", async ({ page, open }) => {
  await open("/jobs", "developer");
  const job = page.getByRole("row", { name: /sync_prices/ });
  await expect(job).toContainText("the price list is missing");
  await expect(job.locator("time")).toHaveCount(2);
  await expect(
    page
      .getByRole("row", { name: /rotate_shop/ })
      .locator("time")
      .last(),
  ).toHaveAttribute("datetime", /T04:00:00/);
  await screenshot(page, "jobs");
});

test("the explorer calls as a player, with hooks and exact numbers", async ({ page, open }) => {
  const tester = await player("ApiTester");
  await op("board.create", { board: "explorer" });
  await open(`/explorer?player=${tester.id}`, "developer");
  const send = page.getByRole("button", { name: "Send" });
  const response = page.getByRole("region", { name: "Response" });
  await send.click();
  await expect(response).toContainText("ApiTester");
  await page.getByLabel("Session variables").fill('{"build": "old"}');
  await send.click();
  await expect(response).toContainText("update the game");

  await page.getByRole("combobox", { name: "Endpoint" }).fill("WriteLead");
  await page.getByRole("option", { name: "WriteLeaderboardRecord" }).click();
  const fields = page.getByLabel("Fields");
  await expect(fields).toHaveValue(/"score": 0/);
  await fields.fill((await fields.inputValue()).replace('""', '"explorer"').replace(": 0", `: ${hugeNumber}`));
  await send.click();
  await submit(page);
  await expect(response).toContainText(`"score": "${hugeNumber}"`);
  await screenshot(page, "explorer-call");

  await open("/explorer?endpoint=rpc/report", "developer");
  await page.getByLabel("Payload").fill(`{"n":${hugeNumber}}`);
  await send.click();
  await expect(page.getByRole("dialog")).toContainText("as the backend");
  await submit(page);
  await expect(response).toContainText(`"n": ${hugeNumber}`);
  await open(`/audit?search=${tester.id}`);
  await expect(page.getByRole("row", { name: /explorer.call/ })).toHaveCount(3);
});
