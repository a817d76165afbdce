// The game that every test finds on the server. A test that changes data creates its own.
import { randomUUID } from "node:crypto";
import { op, player, type Player } from "./server";
import { connect } from "./socket";

/** Text that must stay harmless. Each is used as a username, a storage key and a chat message. */
export const hostile = {
  markup: `<img/src=x/onerror=alert(1)>"'</td>`,
  formula: "=SUM(1,2)+cmd|'/c'!A1",
  bidi: "admin\u202egnp.exe",
  path: "../%2F?a=1&b#c",
  long: "W".repeat(128),
};

/** An integer that a JavaScript number cannot hold. */
export const hugeNumber = "9007199254740993";

const names = ["Amber", "Frost", "Iron", "Lunar", "Nova", "Pixel", "Storm", "Wild"].flatMap((first) =>
  ["Fox", "Knight", "Mage", "Otter", "Raven", "Rider", "Wolf"].map((last) => first + last),
);

async function addProgress({ id, name }: Player, i: number) {
  const value = `{"level":${(i * 7) % 60},"items":["iron sword","lantern"],"seed":${hugeNumber}}`;
  const score = 1000 + ((i * 7919) % 48_000);
  await op("storage.write", { objects: [{ collection: "inventory", key: "backpack", owner: id, value }] });
  await op("wallet.update", {
    changes: [{ user: id, amounts: { coins: 250 + i * 35, gems: 5 + (i % 9) }, metadata: '{"reason":"quest"}' }],
  });
  await op("board.write", { board: "weekly_arena", owner: id, username: name, score });
  if (i % 4 === 0) await op("tournament.write", { board: "dragon_cup", owner: id, username: name, score });
}

async function addGroup(name: string, [founder, ...members]: Player[]) {
  const group = randomUUID();
  await op("group.create", { id: group, user: founder?.id, name, description: "Raids every evening", open: true });
  for (const { id } of members) await op("group.join", { group, user: id });
}

async function say(sender: Player, text: string) {
  const socket = await connect(sender);
  const { channel } = await socket.send<{ channel: { id: string } }>({
    channel_join: { target: "tavern", type: 1, persistence: true },
  });
  await socket.send({ channel_message_send: { channel_id: channel.id, content: JSON.stringify({ text }) } });
  socket.close();
}

export async function seed() {
  await op("board.create", { board: "weekly_arena", schedule: "0 0 * * 1" });
  await op("board.create", { board: "dragon_cup", tournament: { title: "Dragon Cup", duration: 86_400 } });
  const regulars = await Promise.all(names.map(player));
  const trolls = await Promise.all(Object.values(hostile).map(player));
  for (const [i, p] of [...regulars, ...trolls].entries()) await addProgress(p, i);

  const amber = regulars[0]!;
  await amber.call("/v2/account/link/email", { email: "amber@example.com", password: "correct horse" });
  await op("profile.update", { user: amber.id, location: "Tromsø", language: "nb" });
  await op("notification.send", {
    users: [amber.id],
    notification: { subject: "Your weekly reward", content: '{"gems":5}', code: 1, persistent: true },
  });
  await addGroup("Night Watch", regulars.slice(0, 9));
  await addGroup("Dragon Tamers", regulars.slice(9, 14));
  await addGroup(hostile.markup, [...trolls, amber]);
  for (const [i, text] of ["Anyone up for the raid?", "Give me five minutes", "I lost my sword"].entries()) {
    const friend = regulars[9 * (i + 1)]!;
    await op("friend.add", { user: amber.id, users: [friend.id] });
    await op("friend.add", { user: friend.id, users: [amber.id] });
    await say(friend, text);
  }
  for (const troll of trolls) {
    await op("friend.add", { user: troll.id, users: [amber.id] });
    await op("storage.write", {
      objects: [{ collection: "notes", key: troll.name, owner: amber.id, value: JSON.stringify(hostile) }],
    });
    await say(troll, troll.name);
  }
  await op("match.create", { module: "arena", params: '{"map":"Frozen Keep"}' });
  await op("function.call", { name: "daily_reward", payload: "{}" });
}
