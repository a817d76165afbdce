// A bot that plays one race. To run 20 of them: node bots/throng-bots.mjs bots/racer.mjs --count 20
import { setTimeout as sleep } from "node:timers/promises";

export default async function racer(client, n, signal) {
  await client.account.displayName({ name: `Bot ${n}` });
  await client.call("greet", {}, { idempotent: true }); // counting a visit twice does no harm
  const match = await client.play("race");
  while (!match.closed && !signal.aborted) {
    if (match.shared.race.light === "green") match.send("step");
    await sleep(80 + 80 * Math.random());
  }
}
