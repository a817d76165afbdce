import type { Page } from "@playwright/test";
import { readFile } from "node:fs/promises";
import type { StoredObject } from "../src/api.gen";
import { admin, connect, expect, hostile, hugeNumber, op, player, screenshot, submit, test } from "./harness";

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const row = (page: Page, text: string) => page.getByRole("row").filter({ hasText: text });
const input = (page: Page, label: string) => page.getByRole("dialog").getByLabel(label);

const writeBag = (owner: string, value: string) =>
  op("storage.write", { objects: [{ collection: "inventory", key: "bag", owner, value, read: "all", write: "none" }] });
const readBag = (owner: string) =>
  admin<StoredObject>(`/admin/storage/object?collection=inventory&key=bag&user_id=${owner}`);

async function choose(page: Page, name: string, menu = "More actions") {
  await button(page, menu).click();
  await page.getByRole("menuitem", { name }).click();
}

async function downloaded(page: Page, start: () => Promise<void>) {
  const [file] = await Promise.all([page.waitForEvent("download"), start()]);
  return readFile(await file.path(), "utf8");
}

test("support finds a player and restores an item, and the audit log shows it", async ({ page, open }) => {
  const { id } = await player("Swordless");
  await writeBag(id, `{"items":[],"seed":${hugeNumber}}`);
  await open("/players", "support");
  await page.getByLabel("Name, e-mail address or id").fill("swordl");
  await expect(page.getByRole("row")).toHaveCount(2);
  await page.getByRole("link", { name: "Swordless" }).click();
  await page.getByRole("tab", { name: "Storage" }).click();
  await button(page, "Edit").click();
  await input(page, "Value").fill((await input(page, "Value").inputValue()).replace("[]", '["sword"]'));
  await submit(page);
  expect(await readBag(id)).toMatchObject({
    value: `{"items":["sword"],"seed":${hugeNumber}}`,
    read: "all",
    write: "none",
  });
  await open(`/audit?search=${id}`);
  await expect(row(page, "storage.write")).toContainText("Swordless");
});

test("an edit fails if the object has changed meanwhile", async ({ page, open, allowStatus }) => {
  allowStatus(409);
  const { id } = await player("Busy");
  await writeBag(id, '{"gold":1}');
  await open(`/storage/object?collection=inventory&key=bag&player=${id}`, "support");
  await button(page, "Edit").click();
  await input(page, "Value").fill('{"gold":100}');
  await writeBag(id, '{"gold":2}');
  await button(page, "Save").click();
  await expect(page.getByRole("region", { name: "Value" })).toContainText('"gold": 2');
  // The page behind the dialog has the new version now, but a second attempt must still fail.
  await Promise.all([page.waitForResponse("**/storage/write"), button(page, "Save").click()]);
  await expect(page.getByRole("dialog")).toContainText("has changed since you loaded it");
  await screenshot(page, "storage-conflict");
  expect((await readBag(id)).value).toBe('{"gold":2}');
});

test("the wallet warns of a new currency, and the player's history shows a change", async ({ page, open }) => {
  const { id } = await player("Saver");
  await admin("/admin/wallet/update", { user_id: id, amounts: { gems: "35" }, reason: "outage", request_id: "1" });
  await open(`/players/${id}?tab=wallet`);
  await expect(page.getByRole("region", { name: "Balances" })).toContainText("35");
  await button(page, "Change balance").click();
  await input(page, "Currency").fill("Gems");
  await expect(page.getByRole("dialog")).toContainText("adds a new currency");
  await input(page, "Currency").fill("gems");
  await expect(page.getByRole("dialog")).toContainText("Balance: 35");
  await button(page, "Cancel").click();
  await page.getByRole("link", { name: "History" }).click();
  await expect(row(page, "wallet.update")).toContainText("reason=outage");
});

test("the list of all players is sorted by username, whatever their display names", async ({ page, open }) => {
  await op("account.display_name", { user: (await player("zzz")).id, name: "!" });
  await player("!!first");
  await open("/players", "viewer");
  await expect(page.getByRole("row").nth(1)).toContainText("!!first");
});

test("a wallet change whose reply is lost is applied once", async ({ page, open, allowStatus }) => {
  allowStatus(504);
  await open(`/players/${(await player("Rich")).id}?tab=wallet`, "support");
  await page.route(
    "**/wallet/update",
    async (route) => {
      await expect(await route.fetch()).toBeOK();
      await route.fulfill({ status: 504 });
    },
    { times: 1 },
  );
  for (const entries of [1, 2]) {
    await button(page, "Change balance").click();
    await input(page, "Currency").fill("coins");
    await input(page, "Amount").fill(hugeNumber);
    if (entries === 1) {
      await page.keyboard.press("Enter");
      await expect(page.getByRole("dialog").getByRole("alert")).toBeVisible();
    }
    await submit(page);
    await expect(row(page, "+9,007,199,254,740,993")).toHaveCount(entries);
  }
  await expect(page.getByRole("region", { name: "Balances" })).toContainText("18,014,398,509,481,986");
});

test("support edits, bans, exports and deletes a player", async ({ page, open }) => {
  await open(`/players/${(await player("Griefer")).id}`, "support");
  await button(page, "Edit account").click();
  await input(page, "Display name").fill("Renamed");
  await submit(page);
  await button(page, "Ban").click();
  await input(page, "Reason").fill(hostile.markup);
  await input(page, "Until").fill("2099-01-02T03:04");
  await screenshot(page, "player-ban");
  await submit(page);
  await expect(page.getByRole("note")).toHaveText(`Banned until 2099-01-02 03:04:00${hostile.markup}`);
  await expect(player("Griefer")).rejects.toThrow("banned");
  await choose(page, "Shadow-ban");
  await submit(page);
  await choose(page, "Export data");
  expect(JSON.parse(await downloaded(page, () => submit(page)))).toMatchObject({
    display_name: "Renamed",
    shadowed: true,
  });
  await choose(page, "Delete player");
  await input(page, "to confirm").fill("delete");
  await screenshot(page, "player-delete");
  await submit(page);
  await expect(page).toHaveURL(/\/players$/);
  expect(await admin("/admin/players?q=Griefer")).toEqual({ players: [] });
});

test("hostile names and keys are shown as text, and their links work", async ({ page, open }) => {
  test.slow();
  for (const text of Object.values(hostile)) {
    const name = text.replace("\u202e", "\\u202e");
    for (const list of [`/players?q=${encodeURIComponent(text)}`, "/storage/collection?name=notes"]) {
      await open(list, "support");
      await page.getByRole("link", { name }).click();
      await expect(page.getByRole("heading", { level: 1 })).toHaveText(name);
      await screenshot(page, list.startsWith("/players") ? "player-hostile" : "storage-object");
    }
  }
});

test("lists have pages, and a CSV export has all of them without formulas", async ({ page, open }) => {
  await open("/storage", "viewer");
  await page.getByRole("link", { name: "inventory" }).click();
  await expect(page.getByRole("row")).toHaveCount(51);
  await screenshot(page, "storage-collection");
  const first = page.getByRole("cell").first();
  const owner = (await first.textContent())!;
  await button(page, "Next").click();
  await expect(first).not.toHaveText(owner);
  await button(page, "Previous").click();
  await expect(first).toHaveText(owner);
  const csv = await downloaded(page, () => button(page, "Export CSV").click());
  expect(csv.match(/backpack/g)).toHaveLength(61);
  expect(csv).toContain(`"'${hostile.formula}"`);
  expect(csv).toContain(hugeNumber);
});

test("a viewer sees every tab and can change nothing", async ({ page, open }) => {
  test.slow();
  const amber = await player("AmberFox");
  const socket = await connect(amber);
  await open(`/players/${amber.id}`, "viewer");
  await expect(button(page, "Ban")).toBeDisabled();
  for (const [name, action] of Object.entries({
    Account: "Edit account",
    Logins: "Remove",
    Wallet: "Change balance",
    Storage: "Edit",
    Friends: "Remove",
    Notifications: "Delete",
    Sessions: "Disconnect",
  })) {
    await page.getByRole("tab", { name }).click();
    await expect(
      page.getByRole("tabpanel", { name }).getByRole("button", { name: action, exact: true }).first(),
    ).toBeDisabled();
    await screenshot(page, `player-${name.toLowerCase()}`);
  }
  socket.close();

  const data = { user_id: amber.id, collection: "inventory", key: "bag", value: "{}" };
  expect((await page.request.post("/admin/storage/write", { data })).status()).toBe(403);
  expect((await page.request.get(`/admin/players/export?user_id=${amber.id}`)).status()).toBe(403);
  await expect(readBag(amber.id)).rejects.toThrow("does not exist");
  await expect(async () => {
    await open(`/audit?search=${amber.id}`);
    await expect(row(page, "storage.write")).toContainText(/refused/i, { timeout: 3000 });
  }).toPass();
});

test("support notifies one player and all players", async ({ page, open }) => {
  const reader = await player("Reader");
  await open("/notifications", "support");
  await button(page, "Send notification").click();
  await page.getByRole("combobox", { name: "Recipient" }).fill("read");
  await page.getByRole("option", { name: "Reader" }).click();
  await input(page, "Subject").fill("Your sword is back");
  await screenshot(page, "notification-send");
  await submit(page);
  await button(page, "Send to all players").click();
  await input(page, "Subject").fill("Maintenance tonight");
  await submit(page);
  expect(await reader.call("/v2/notification?limit=9")).toMatchObject({
    notifications: [{ subject: "Your sword is back" }, { subject: "Maintenance tonight" }],
  });
  await row(page, "Maintenance").getByRole("button", { name: "Delete" }).click();
  await expect(page.getByRole("dialog")).toContainText("for all players");
  await submit(page);
  await open(`/notifications?player=${reader.id}`, "support");
  await expect(page.getByRole("combobox", { name: "Player" })).toHaveValue("Reader");
  await expect(page.getByRole("row")).toHaveText([/Subject/, /Your sword is back/]);
  await screenshot(page, "notifications-player");
});

test("support finds a buyer by transaction id and records a refund", async ({ page, open }) => {
  const { id: user } = await player("Buyer");
  const transaction = "GPA.3301-5521";
  await op("purchase.record", {
    purchases: [{ transaction, user, product: "gems_500", store: "google", purchased: Date.now() * 1000 }],
  });
  await open(`/players?q=${transaction}`, "support");
  await page.getByRole("link", { name: "Buyer" }).click();
  await page.getByRole("tab", { name: "Purchases" }).click();
  await choose(page, "Mark as refunded", "Change purchase");
  await submit(page);
  await open(`/purchases?transaction=${transaction}`, "support");
  await expect(row(page, "Buyer")).toContainText("refunded");
  await button(page, "Details").click();
  await screenshot(page, "purchase-details");
});
