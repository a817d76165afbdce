// Checks when a reloaded page leaves the streams that the game has not joined again, on a simulated clock.

import assert from "node:assert/strict";
import { Departures } from "../dist/departures.js";

const [room, match] = ["room:lobby", "match:00000000-0000-8a7c-b001-000000000000"];
const left = [];
const departures = new Departures({
  api: { presence: { untrack: async ({ stream }) => left.push(stream) } },
  saver: { loaded: { streams: [room, match], leaving: [], tickets: [] }, save() {} },
  streams: new Map(),
});
departures.connected({ streams: [room, match], resumed: true }, true);

const start = Date.now();
function leftAfter(seconds) {
  Date.now = () => start + seconds * 1000;
  departures.tick();
  return left;
}

assert.deepEqual(leftAfter(20), [room]);
assert.deepEqual(leftAfter(80), [room, match]);
