// Makes the mistakes that JavaScript allows, against the server in the first argument. Each must be rejected.

import assert from "node:assert/strict";
import { connect } from "../dist/index.js";

const [address] = process.argv.slice(2);
const client = await connect(address, { device: "the-careless-player" });
await client.save("saves", "slot", { level: 3 });

for (const [mistake, message] of [
  [() => client.save("saves", "slot", client.load("saves", "slot")), /await/],
  [() => client.save("saves", "slot", { items: new Map() }), /Map/],
  [() => client.friend.add({ name: "bob" }), /name is unknown/],
  [() => client.friend.add({ users: ["bob"] }), /users\[0\] must be a UUID/],
  [() => client.board.submit({ board: "b", score: 2 ** 53 }), /score must be a safe integer/],
  [() => client.board.submit(), /expected an object/],
  [() => client.joinRoom("lobby", { histroy: 5 }), /histroy is unknown/],
  [() => client.createParty({ maxSize: 2 }), /maxSize is unknown/],
  [() => client.createMatch("name"), /expected an object/],
  [() => client.findMatch({ signal: AbortSignal.timeout(1) }), /signal is unknown/],
  [() => client.follow(client.userId), /array/],
  [() => connect(address, { device: "the-careless-player", apikey: "k" }), /apikey is unknown/],
  [() => connect(undefined, { device: "the-careless-player" }), /address/],
]) {
  await assert.rejects(mistake, { name: "ThrongError", code: "INVALID_ARGUMENT", message }, String(mistake));
}
assert.deepEqual(await client.load("saves", "slot"), { level: 3 });
await client.close();
