// Makes the mistakes that JavaScript allows, against the server in the first argument. Each must be rejected.

import assert from "node:assert/strict";
import { connect, parseSessionId } from "../dist/index.js";

const [address] = process.argv.slice(2);
const client = await connect(address, { device: "the-careless-player" });
await client.save("saves", "slot", { level: 3 });

// An address may be relative to the page, if there is one.
await assert.rejects(connect("/", { device: "the-relative-player" }), /is not a server's address/);
globalThis.location = new URL(`http://${address}/game/index.html`);
await (await connect("/", { device: "the-relative-player" })).close();

const unnamed = await client.createMatch();
for (const [mistake, message] of [
  [() => client.play("race", { cod: "KJ4Q" }), /cod is unknown/],
  [() => client.play("race", { code: null }), /code is empty/],
  [() => client.match.play({ module: "race", code: "" }), /code must not be empty/],
  [() => client.match.send({ stream: unnamed.stream, opCode: 1, data: new Uint8Array(1), to: [] }), /to must not be/],
  [() => client.friend.list({ users: [] }), /users must not be empty/],
  [async () => unnamed.send("move", new Uint8Array(1)), /cannot hold binary data/],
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

// A listener that is added late is no mistake: each op code waits for its own.
const [match, other] = [await client.createMatch(), await connect(address, { device: "the-other-player" })];
const sender = await other.joinMatch(match.id);
for (const op of [1, 2, 3]) sender.send(op, { op });
match.onJson(2, () => assert.fail("the listener was removed"))();
for (const op of [3, 1, 2]) assert.deepEqual(await new Promise((resolve) => match.onJson(op, resolve)), { op });

const id = client.sessionId;
for (const form of [id, `00000000-0000-0000-${id.slice(0, 4)}-${id.slice(4)}`, String(BigInt(`0x${id}`))]) {
  assert.equal(parseSessionId(form), id);
}
await Promise.all([client.close(), other.close()]);
