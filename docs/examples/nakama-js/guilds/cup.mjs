// What the page and the bots both do with Nakama's client.

const guildCups = 1; // their category, as modules/cup.lua has it

/** Returns the cup with an id, as it stands; undefined while there is none. */
export async function findCup(client, session, id) {
  const { tournaments } = await client.listTournaments(session, guildCups, guildCups);
  return tournaments.find((t) => t.id === id);
}

/** Returns a player's coins. */
export async function coinsOf(client, session) {
  return JSON.parse((await client.getAccount(session)).wallet).coins ?? 0;
}

/** Returns what a player was told of the rounds that are over: {cup, rank, coins} of each. */
export async function resultsOf(client, session) {
  const { notifications } = await client.listNotifications(session, 100);
  return notifications.filter((n) => n.code === 1).map((n) => n.content);
}

/** Returns what an error of the client says: it throws the server's answer. */
export async function reason(error) {
  return error.json ? (await error.json()).message : error.message ?? String(error);
}
