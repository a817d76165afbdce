import type { Locator, Page } from "@playwright/test";
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { admin, connect, expect, hostile, hugeNumber, op, player, screenshot, submit, test } from "./harness";

const button = (within: Page | Locator, name: string) => within.getByRole("button", { name, exact: true });
const row = (page: Page, hasText: string | RegExp) => page.getByRole("row").filter({ hasText });
const input = (page: Page, name: string) => page.getByRole("dialog").getByLabel(new RegExp(`^${name}`));
const tab = (page: Page, name: string) => page.getByRole("tab", { name }).click();

async function pick(page: Page, box: Locator, name: string) {
  await box.fill(name);
  await page.getByRole("option", { name }).click();
}

test("a cheater is banned and loses the score, and the audit log shows both", async ({ page, open }) => {
  const cheater = await player("SpeedHacker");
  await cheater.call("/v2/leaderboard/weekly_arena", { score: hugeNumber });
  await open("/leaderboards?q=weekly", "viewer");
  await page.getByRole("link", { name: "weekly_arena" }).click();
  await expect(button(row(page, cheater.name), "Remove")).toBeDisabled();
  const data = { board: "weekly_arena", owner_id: cheater.id };
  expect((await page.request.post("/admin/scores/remove", { data })).status()).toBe(403);

  await open("/leaderboards/board?id=weekly_arena", "support");
  await expect(row(page, cheater.name)).toContainText("9,007,199,254,740,993");
  await screenshot(page, "leaderboard");
  await page.getByRole("link", { name: cheater.name }).click();
  await button(page, "Ban").click();
  await input(page, "Reason").fill("Impossible score");
  await submit(page);
  await tab(page, "Scores");
  await expect(row(page, "weekly_arena")).toBeVisible();
  await screenshot(page, "player-scores");
  await button(page, "Remove").click();
  await expect(page.getByRole("dialog")).toContainText("permanently removes the score of 9,007,199,254,740,993");
  await screenshot(page, "score-remove");
  await submit(page);
  await expect(page.getByText("This player has no scores")).toBeVisible();
  await expect(player(cheater.name)).rejects.toThrow("banned");

  await expect(async () => {
    await open(`/audit?search=${cheater.id}`);
    for (const text of [
      /player\.ban.*Impossible/,
      new RegExp(`score.remove.*${hugeNumber}`),
      /score\.remove.*refused/i,
    ]) {
      await expect(row(page, text)).toBeVisible({ timeout: 10_000 });
    }
  }).toPass();
});

test("a ranking is paged, exported and searched", async ({ page, open }) => {
  await open("/leaderboards/board?id=weekly_arena");
  const firstRank = page.getByRole("cell").first();
  await button(page, "Next").click();
  await expect(firstRank).toHaveText("51");
  await button(page, "Previous").click();
  await expect(firstRank).toHaveText("1");
  const [file] = await Promise.all([page.waitForEvent("download"), button(page, "Export CSV").click()]);
  const csv = await readFile(await file.path(), "utf8");
  expect(csv).toContain(`'${hostile.formula}`);
  expect(csv).toContain("AmberFox"); // the last rank
  await pick(page, page.getByPlaceholder("Filter by player"), hostile.markup);
  await expect(page.getByRole("row")).toHaveCount(2);
  await expect(row(page, hostile.markup)).toBeVisible();
});

test("a tournament is created, corrected and deleted", async ({ page, open }) => {
  await open("/tournaments", "developer");
  await button(page, "Create tournament").click();
  await input(page, "Id").fill(hostile.path);
  await input(page, "Title").fill(hostile.markup);
  await input(page, "Attempts").fill("1");
  await input(page, "Round length").fill("1440");
  await screenshot(page, "tournament-create");
  await submit(page);
  await expect(page.getByRole("heading", { name: hostile.markup })).toBeVisible();
  await button(page, "Add score").click();
  await pick(page, input(page, "Player"), "IronWolf");
  await input(page, "Score").fill("9223372036854775807");
  await submit(page);
  await button(row(page, "9,223,372,036,854,775,807"), "Correct").click();
  await input(page, "Score").fill(hugeNumber);
  await screenshot(page, "score-correct");
  await submit(page);
  await expect(row(page, "IronWolf")).toContainText("9,007,199,254,740,993");
  await tab(page, "Settings");
  await expect(page.getByRole("region", { name: "Tournament" })).toContainText("Attempts per player1");
  await screenshot(page, "tournament-settings");
  await button(page, "Delete").click();
  await expect(page.getByRole("dialog")).toContainText("its 1 current score");
  await submit(page);
  await expect(row(page, "Dragon Cup")).toBeVisible();
  await expect(row(page, hostile.markup)).toBeHidden();
});

test("a tournament without a round length is open from its start to its end", async ({ page, open, allowStatus }) => {
  allowStatus(400);
  await open("/tournaments", "developer");
  await button(page, "Create tournament").click();
  await input(page, "Id").fill("weekend_cup");
  await page.keyboard.press("Enter");
  await expect(page.getByRole("dialog")).toContainText("needs a round length");
  await input(page, "Start").fill("2099-01-02T18:00");
  await input(page, "End").fill("2099-01-04T23:00");
  await submit(page);
  await expect(page.getByRole("main")).toContainText("Round from 2099-01-02 18:00:00 until 2099-01-04 23:00:00");
});

test("a score in a past period is removed", async ({ page, open }) => {
  const sprinter = await player("Sprinter");
  await open("/leaderboards");
  await button(page, "Create leaderboard").click();
  await input(page, "Id").fill("sprint");
  await input(page, "Reset schedule").fill("* * * * * * *"); // every second
  await screenshot(page, "leaderboard-create");
  await submit(page);
  await op("board.write", { board: "sprint", owner: sprinter.id, score: 77 });
  await expect.poll(() => admin("/admin/boards/get?board=sprint")).toMatchObject({ past: [{ scores: 1 }] });
  await page.reload();
  await expect(page.getByText("No scores in this period")).toBeVisible();
  await page.getByLabel("Period").selectOption({ index: 1 });
  await expect(row(page, "Sprinter")).toContainText("77");
  await screenshot(page, "leaderboard-past");
  await button(page, "Remove").click();
  await submit(page);
  await expect(page.getByText("No scores in this period")).toBeVisible();
  await op("board.delete", { board: "sprint" });
});

test("messages are removed from a room and from the sender's page", async ({ page, open }) => {
  const spammer = await player("Spammer");
  const socket = await connect(spammer);
  const { channel } = await socket.send<{ channel: { id: string } }>({
    channel_join: { target: hostile.path, type: 1, persistence: true },
  });
  for (const text of [...Object.values(hostile), "buy gold ".repeat(60)]) {
    await socket.send({ channel_message_send: { channel_id: channel.id, content: JSON.stringify({ text }) } });
  }
  socket.close();
  await expect.poll(() => admin("/admin/channels?kind=room&prefix=..")).toMatchObject({ channels: [{}] });
  await open("/chat", "support");
  await page.getByRole("link", { name: hostile.path }).click();
  await button(row(page, "onerror"), "Remove").click();
  await screenshot(page, "message-remove");
  await submit(page);
  await expect(row(page, "Removed")).toHaveCount(1);
  await screenshot(page, "channel");
  await open(`/players/${spammer.id}?tab=messages`, "support");
  await button(row(page, "buy gold"), "Remove").click();
  await submit(page);
  await expect(row(page, "Removed")).toHaveCount(2);
  await screenshot(page, "player-messages");
  const history = JSON.stringify(await op("chat.history", { stream: `room:${hostile.path}` }));
  expect(history).toContain("SUM");
  expect(history).not.toMatch(/onerror|buy gold/);
});

test("a group and its members are edited", async ({ page, open, allowStatus }) => {
  allowStatus(400);
  const [founder, heir] = await Promise.all([player("Founder"), player("Heir")]);
  await op("group.create", { id: randomUUID(), user: founder.id, name: hostile.formula });
  await open(`/players/${heir.id}?tab=groups`, "support");
  await button(page, "Add to group").click();
  await input(page, "Group").fill(hostile.formula);
  await submit(page);
  await expect(row(page, hostile.formula)).toContainText("Member");
  await screenshot(page, "player-groups");
  await open("/groups?q=%3Dsum", "support");
  await page.getByRole("link", { name: hostile.formula }).click();
  await button(row(page, "Founder"), "Remove").click();
  await button(page.getByRole("dialog"), "Remove").click();
  await expect(page.getByRole("dialog")).toContainText("only superadmin");
  await button(page, "Cancel").click();
  await button(row(page, "Heir"), "Change role").click();
  await input(page, "Role").selectOption("superadmin");
  await submit(page);
  await expect(row(page, "Heir")).toContainText("Superadmin");
  await button(page, "Edit").click();
  await input(page, "Name").fill("Polite Company");
  await screenshot(page, "group-edit");
  await submit(page);
  await expect(page.getByRole("heading", { name: "Polite Company" })).toBeVisible();
  await screenshot(page, "group");
  await tab(page, "Chat");
  await expect(row(page, "added")).toBeVisible();
  await tab(page, "Details");
  await screenshot(page, "group-details");
  await button(page, "Delete").click();
  await expect(page.getByRole("dialog")).toContainText("its 2 members");
  await submit(page);
  await expect(row(page, "Night Watch")).toBeVisible();
  await expect(row(page, "Polite Company")).toBeHidden();
});

test("live matches, hidden parties and tickets are shown", async ({ page, open }) => {
  const socket = await connect(await player(hostile.markup));
  const { id } = await op<{ id: string }>("match.create", { module: "arena", params: '{"map":"Volcano"}' });
  await socket.send({ match_join: { match_id: `${id}.nakama1` } });
  await socket.send({ match_create: {} });
  await socket.send({ party_create: { max_size: 4, hidden: true } });
  for (const mode of ["duel", "raid"]) {
    await socket.send({
      matchmaker_add: { query: `+properties.mode:${mode}`, min_count: 2, max_count: 4, string_properties: { mode } },
    });
  }
  await open("/matches", "support");
  await expect(row(page, "Relayed")).toBeVisible();
  await screenshot(page, "matches-live");
  await row(page, "Volcano").getByRole("link").click();
  await expect(row(page, hostile.markup)).toBeVisible();
  await expect(page.getByRole("region", { name: "State" })).toContainText('"round": 1');
  await expect(row(page, "<b>round</b>")).toContainText("Everyone");
  await screenshot(page, "match");
  await button(page, "Send signal").click();
  await button(page.getByRole("dialog"), "Send signal").click();
  await expect(page.getByRole("dialog")).toContainText("Volcano");

  await open("/matchmaker", "support");
  await expect(row(page, hostile.markup)).toHaveCount(2);
  await screenshot(page, "matchmaker-live");
  const { cursor } = await admin<{ cursor: string }>("/admin/matchmaker/tickets?limit=1");
  expect(await admin(`/admin/matchmaker/tickets?cursor=${cursor}`)).toMatchObject({
    tickets: [{ query: "+properties.mode:raid" }],
  });
  await open("/parties", "support");
  await expect(row(page, hostile.markup)).toContainText("hidden");
  await screenshot(page, "parties-live");
  await button(row(page, hostile.markup), "Close").click();
  await submit(page);
  await expect(row(page, hostile.markup)).toBeHidden();
  socket.close();
});
