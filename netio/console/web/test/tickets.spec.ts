// The everyday tickets of a support team, each solved with the least role that should be able to.
import { Client } from "@heroiclabs/nakama-js";
import type { Locator, Page } from "@playwright/test";
import { readFile } from "node:fs/promises";
import { admin, connect, expect, op, player, screenshot, submit, test } from "./harness";
import { addresses, nodes, type Player } from "./server";

const button = (within: Page | Locator, name: string) => within.getByRole("button", { name, exact: true });
const row = (page: Page, hasText: string | RegExp) => page.getByRole("row").filter({ hasText });
const input = (page: Page, name: string) => page.getByRole("dialog").getByLabel(new RegExp(`^${name}`));
const tab = (page: Page, name: string) => page.getByRole("tab", { name }).click();
const wallet = async (p: Player) => JSON.parse((await p.call<{ wallet: string }>("/v2/account")).wallet) as unknown;

async function fill(page: Page, values: Record<string, string>) {
  for (const [name, value] of Object.entries(values)) await input(page, name).fill(value);
}

async function saved(page: Page, click: () => Promise<void>) {
  const [file] = await Promise.all([page.waitForEvent("download"), click()]);
  return file.path();
}

async function say(sender: Player, target: string, contents: string[]) {
  const socket = await connect(sender);
  const { channel } = await socket.send<{ channel: { id: string } }>({
    channel_join: { target, type: 1, persistence: true },
  });
  for (const content of contents) await socket.send({ channel_message_send: { channel_id: channel.id, content } });
  socket.close();
}

/** Logs in and joins a room with Nakama's own client. */
async function nakama(name: string, node: number) {
  Object.assign(globalThis, { window: globalThis });
  const [host, port] = addresses(node).client.split(":");
  const client = new Client("defaultkey", host, port);
  const session = await client.authenticateDevice(`device-of-${name}`, true, name);
  const socket = client.createSocket();
  await socket.connect(session, true);
  const room = await socket.joinChat("market", 1, true, false);
  return { client, session, socket, room: room.id };
}

test("ticket: a lost account is found by a part of its name, and gets the new phone", async ({ page, open }) => {
  const [old, empty] = [await player("xX_Zoë_Slayer_Xx"), await player("NewPhone")];
  const { devices } = await empty.call<{ devices: { id: string }[] }>("/v2/account");
  await open("/players?q=ZOE_sl", "observer");
  await page.getByRole("link", { name: old.name }).click();
  await open(`/players/${old.id}?tab=logins`, "support");
  await button(page, "Move login here").click();
  await input(page, "Login id").fill(devices[0]!.id);
  await expect(page.getByRole("dialog")).toContainText("It belongs to NewPhone");
  await screenshot(page, "move-login");
  await submit(page);
  expect((await player("NewPhone")).id).toBe(old.id);
});

test("ticket: a login of the game's own provider is moved, and removed", async ({ page, open }) => {
  const old = await player("Streamer");
  await fetch(`http://${addresses().client}/v2/account/authenticate?username=SecondStreamer`, {
    method: "POST",
    headers: { authorization: `Basic ${btoa("defaultkey:")}` },
    body: JSON.stringify({ provider: "discord", payload: { id: "guild:42" } }),
  });
  await open(`/players/${old.id}?tab=logins`, "support");
  await button(page, "Move login here").click();
  await input(page, "Provider").selectOption("game");
  await input(page, "Login id").fill("Discord:guild:42");
  await expect(page.getByRole("dialog")).toContainText("It belongs to SecondStreamer");
  await submit(page);
  expect(await old.call("/v2/account")).toMatchObject({ providers: [{ provider_user_id: "guild:42" }] });
  await button(row(page, "game-discord"), "Remove").click();
  await submit(page);
  expect(await old.call("/v2/account")).not.toHaveProperty("providers");
});

test("ticket: a forgotten password", async ({ page, open }) => {
  const p = await player("Forgetful");
  await p.call("/v2/account/link/email", { email: "forgetful@example.com", password: "old password" });
  await open(`/players/${p.id}`, "observer");
  await expect(page.getByRole("region", { name: "Account" })).toContainText("Forgetful");
  await expect(page.getByRole("main")).not.toContainText("forgetful@example.com");
  await open(`/players/${p.id}?tab=logins`, "support");
  await button(page, "Set e-mail and password").click();
  await input(page, "New password").fill("new password");
  await submit(page);
  const [host, port] = addresses().client.split(":");
  const session = await new Client("defaultkey", host, port).authenticateEmail("forgetful@example.com", "new password");
  expect(session.user_id).toBe(p.id);
});

test("tickets: a refund, and who did that", async ({ page, open }) => {
  const p = await player("007");
  await open(`/players/${p.id}?tab=wallet`, "support");
  await button(page, "Change balance").click();
  await fill(page, { Currency: "gems ", Amount: "500", Reason: "ticket 4711" });
  await page.keyboard.press("Enter");
  await expect(page.getByRole("dialog")).toContainText("Remove the space");
  await fill(page, { Currency: "gems" });
  await submit(page);
  expect(await wallet(p)).toEqual({ gems: 500 });
  await expect(page.getByRole("region", { name: "Balances" })).toContainText("500");
  const csv = () => saved(page, () => button(page, "Export CSV").click()).then((file) => readFile(file, "utf8"));
  expect(await csv()).toMatch(/"Change","gems".*\r\n.*"gems \+500","500"/);

  await tab(page, "Notes");
  await button(page, "Add note").click();
  await fill(page, { Note: "Second refund this month" });
  await submit(page);
  await expect(row(page, "Second refund")).toContainText("link");
  await expect(async () => {
    await page.reload();
    await expect(row(page, /link.*wallet\.update.*ticket 4711/)).toBeVisible({ timeout: 10_000 });
  }).toPass();
  await screenshot(page, "player-notes");
  await open("/players?q=007", "support");
  expect(await csv()).toContain(`"'007"`);
});

test("ticket: insults are found and removed, and their sender is banned for three days", async ({ page, open }) => {
  const troll = await player("Insulter");
  const insult = String.raw`{"text":"\u0442\u044b \u0434\u0443\u0440\u0430\u043a"}`;
  await say(troll, "plaza", [insult, '{"text":"hello"}', insult, '{"text":"the latest"}']);
  await open(`/players/${troll.id}?tab=messages`, "support");
  await expect(page.getByRole("row").nth(1)).toContainText("the latest");
  await page.getByLabel("Text contains").fill("ДУРАК");
  await expect(row(page, "hello")).toBeHidden();
  await expect(row(page, "ты дурак")).toHaveCount(2);
  await page.getByLabel("Select all on this page").check();
  await screenshot(page, "player-messages-filtered");
  await button(page, "Remove selected").click();
  await submit(page);
  await expect(row(page, "ты дурак")).toHaveCount(0);
  await button(page, "Ban").click();
  await fill(page, { Reason: "Insults" });
  await input(page, "Duration").selectOption("3 days");
  await submit(page);
  const { ban_until } = await admin<{ ban_until: string }>(`/admin/players/account?user_id=${troll.id}`);
  expect((Date.parse(ban_until) - Date.now()) / 86_400_000).toBeCloseTo(3, 1);
});

test("ticket: a report from nakama-js ends in a mute, which expires", async ({ page, open }) => {
  const [troll, victim] = [await nakama("Mocker", nodes), await nakama("Mocked", 1)];
  const speak = () => troll.socket.writeChatMessage(troll.room, { text: "you fool" });
  await victim.socket.writeChatMessage(victim.room, { text: "good game" });
  const { message_id } = await speak();
  await troll.socket.updateChatMessage(troll.room, message_id, { text: "have a nice day" });
  await expect.poll(async () => JSON.stringify(await admin("/admin/messages?channel=room:market"))).toContain("fool");
  const report = { channel: victim.room, message: message_id, reason: "insult", details: "<b>again</b>" };
  await victim.client.rpc(victim.session, "throng.report.create", report);
  await troll.socket.removeChatMessage(troll.room, message_id);

  await open("/reports", "support");
  await screenshot(page, "reports");
  await row(page, "insult").getByRole("link", { name: "Mocker" }).click();
  await expect(row(page, "insult")).toContainText(/<b>again<\/b>.*good game.*have a nice day.*Earlier.*you fool/);
  await screenshot(page, "player-reports");
  await button(page, "Mute and close").click();
  await fill(page, { Reason: "Insults" });
  await input(page, "Duration").selectOption("3 days");
  await submit(page);
  await expect(page.getByRole("note")).toContainText("Muted until");
  await expect(row(page, "insult")).toContainText("Closed");
  await expect(() =>
    expect(speak()).rejects.toMatchObject({ message: expect.stringContaining("muted until") }),
  ).toPass();

  await admin("/admin/players/mute", { user_id: troll.session.user_id, seconds: 2, shorten: true }); // three days are too long
  await expect(speak).toPass();
  await page.reload();
  await expect(button(page, "Mute")).toBeVisible();
  for (const { socket } of [troll, victim]) socket.disconnect(false);
});

test("ticket: a cheater's score is corrected and removed", async ({ page, open, allowStatus }) => {
  allowStatus(400);
  const cheater = await player("WallHacker");
  await op("board.create", { board: "sprint" });
  await cheater.call("/v2/leaderboard/sprint", { score: "2369" });
  await open("/leaderboards/board?id=sprint", "support");
  await button(page, "Correct").click();
  await cheater.call("/v2/leaderboard/sprint", { score: "9000" });
  await admin("/admin/players/ban", { user_id: cheater.id });
  await fill(page, { Score: "2400" });
  await page.keyboard.press("Enter");
  await expect(page.getByRole("dialog")).toContainText("the score has changed");
  await button(page, "Cancel").click();
  await expect(row(page, "WallHacker")).toContainText(/Banned.*9,000/);
  await button(page, "Remove").click();
  await submit(page);
  await expect(page.getByText("No scores in this period")).toBeVisible();
});

test("ticket: a field of a save is fixed, although the login expires", async ({ page, open, allowStatus }) => {
  allowStatus(401);
  const [p, password] = [await player("Saver"), "correct horse battery"];
  const big = JSON.stringify({ level: 1, map: Array.from({ length: 5000 }, (_, x) => ({ x, y: 0 })) });
  await op("storage.write", { objects: [{ collection: "saves", key: "one", owner: p.id, value: big }] });
  await admin("/admin/staff/create", { name: "sally", role: "support", password });
  async function logIn() {
    await page.getByRole("textbox", { name: "Name" }).fill("sally");
    await page.getByRole("textbox", { name: "Password" }).fill(password);
    await button(page, "Log in").click();
  }
  await open("/players");
  await page.context().clearCookies();
  await page.goto(`/console/players/${p.id}?tab=storage`);
  await logIn();
  await button(row(page, "saves"), "Edit").click();
  const text = await input(page, "Value").inputValue();
  expect(text.split("\n")).toHaveLength(4);
  await input(page, "Value").fill(text.replace('"level": 1', '"level": 2'));
  await page.keyboard.press("Escape");
  await expect(page.getByRole("dialog")).toContainText("not saved");
  await page.context().clearCookies();
  await button(page, "Save").click();
  await expect(page.getByText("Your edit was not saved")).toBeVisible();
  await logIn();
  await submit(page);
  const path = `/admin/storage/object?user_id=${p.id}&collection=saves&key=one`;
  expect((await admin<{ value: string }>(path)).value).toBe(big.replace('"level":1', '"level":2'));
});

test("ticket: a gift for everyone, and one for a list", async ({ page, open }) => {
  const [winner, other] = [await player("Winner"), await player("RunnerUp")];
  await open("/gifts", "support");
  await button(page, "Send to a list").click();
  const buffer = Buffer.from(`\ufeffRank;User id\r\n1;${winner.id}\r\n2;12345\r\n`, "utf16le");
  await input(page, "List").setInputFiles({ name: "winners.csv", mimeType: "text/csv", buffer });
  await fill(page, { Name: "winners", Currency: "crowns", Amount: "3", Subject: "Well done" });
  await expect(page.getByRole("dialog")).toContainText(/1 player will receive.*line 3: "12345"/);
  await screenshot(page, "gift-send");
  await input(page, "Send it even").check();
  await submit(page);
  await button(page, "Send to everyone").click();
  await fill(page, { Name: "outage", Currency: "apologies", Amount: "50", Subject: "Sorry" });
  await expect(page.getByRole("dialog")).toContainText("players will receive");
  await submit(page);
  expect([await wallet(winner), await wallet(other)]).toEqual([{ crowns: 3, apologies: 50 }, { apologies: 50 }]);
  await button(row(page, "outage"), "Stop").click();
  await submit(page);
  await expect(row(page, "outage")).toContainText("Stopped");
  await screenshot(page, "gifts");
});

test("ticket: a player's data is exported and deleted, and the deletion undone", async ({
  page,
  open,
  allowStatus,
}) => {
  allowStatus(404);
  const p = await player("Leaver");
  await op("wallet.update", { changes: [{ user: p.id, amounts: { gems: 12 } }] });
  await open(`/players/${p.id}`, "support");
  const menu = async (name: string) => {
    await button(page, "More actions").click();
    await page.getByRole("menuitem", { name }).click();
  };
  await menu("Export data");
  const file = await saved(page, () => submit(page));
  await menu("Delete player");
  await fill(page, { Type: "delete" });
  await submit(page);
  await open(`/players/${p.id}`, "support");
  await expect(page.getByText("There is no such player")).toBeVisible();
  await open("/players", "support");
  await button(page, "Import player").click();
  await input(page, "Exported file").setInputFiles(file);
  await expect(page.getByRole("dialog")).toContainText('change "gems" in the wallet from 0 to 12');
  await button(page, "Import").click();
  await expect(page.getByRole("dialog")).toContainText("is restored.");
  const again = await player("Leaver");
  expect([again.id, await wallet(again)]).toEqual([p.id, { gems: 12 }]);
});

test("ticket: a weekend event is started and corrected", async ({ page, open }) => {
  await open("/tournaments", "support");
  await button(page, "Create tournament").click();
  await fill(page, { Id: "weekend_event", Title: "Weeknd", End: "2099-01-04T23:00" });
  await submit(page);
  await (await player("Entrant")).call("/v2/tournament/weekend_event", { score: "77" });
  await button(page, "Edit").click();
  await fill(page, { Title: "Weekend", End: "2099-01-05T23:00" });
  await submit(page);
  await expect(page.getByRole("main")).toContainText(/Weekend.*until 2099-01-05 23:00:00/);
  await expect(row(page, "Entrant")).toContainText("77");
});

test("storage objects are imported from a file, and a ledger entry is deleted", async ({ page, open }) => {
  const p = await player("Hoarder");
  await op("wallet.update", { changes: [{ user: p.id, amounts: { gems: 12 } }] });
  await open("/storage", "support");
  await button(page, "Import objects").click();
  const table = `collection,key,user_id,value,permission_read,permission_write\nhoard,axe,${p.id},{},1,0\n`;
  await input(page, "JSON or CSV").setInputFiles({ name: "a.csv", mimeType: "text/csv", buffer: Buffer.from(table) });
  await button(page, "Import").click();
  await expect(page.getByRole("dialog")).toContainText("Imported 1 object.");
  await open(`/players/${p.id}`, "support");
  await tab(page, "Storage");
  await expect(row(page, "hoard")).toContainText("axe");
  await tab(page, "Wallet");
  await button(row(page, "gems +12"), "Delete").click();
  await submit(page);
  await expect(page.getByText("The ledger has no entries")).toBeVisible();
  expect(await wallet(p)).toEqual({ gems: 12 });
});

test("a group is exported, and its deleted founder is listed", async ({ page, open }) => {
  const p = await player("Founder");
  const { id } = await p.call<{ id: string }>("/v2/group", { name: "Short-lived" });
  await open(`/groups/${id}`, "support");
  await button(page, "Export").click();
  const file = await readFile(await saved(page, () => submit(page)), "utf8");
  expect(JSON.parse(file)).toMatchObject({ group: { name: "Short-lived" }, members: [{ name: "Founder" }] });
  await admin("/admin/players/delete", { user_id: p.id });
  await open("/players", "support");
  await page.getByRole("link", { name: "Deleted players" }).click();
  await expect(async () => {
    await page.reload(); // the audit entry is completed after the reply
    await expect(row(page, "Founder")).toContainText(p.id, { timeout: 2000 });
  }).toPass();
});

test("a staff account is limited to some rights of its role", async ({ page, open }) => {
  const account = { name: "chat-moderator", password: "correct horse battery" };
  await admin("/admin/staff/create", { ...account, role: "support" });
  const p = await player("Watched");
  await open("/staff");
  await button(row(page, account.name), "More actions").click();
  await page.getByRole("menuitem", { name: "Limit rights" }).click();
  await input(page, "wallets.read").uncheck();
  await submit(page);
  await expect(row(page, account.name)).toContainText("support, limited");
  await expect(await page.request.post("/admin/login", { data: account })).toBeOK();
  await page.goto(`/console/players/${p.id}`);
  await expect(page.getByRole("tab", { name: "Messages" })).toBeVisible();
  await expect(page.getByRole("tab", { name: "Wallet" })).toBeHidden();
  await admin("/admin/staff/remove", { name: account.name });
});
