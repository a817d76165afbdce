// Checks the numbering and the resends of a match's calls, without a server.

import assert from "node:assert/strict";
import { Calls } from "../dist/calls.js";
import { encodeNamed } from "../dist/named.js";
import { Reader } from "../dist/reader.js";
import { Writer } from "../dist/writer.js";

const wallClock = Date.now;
let clockOffset = 0;
Date.now = () => wallClock() + clockOffset;

let online = true;
let caller;
const sent = [];
const results = [];
const calls = new Calls({ timeout: 300_000, frameBytesMax: 4096 }, (data) => {
  const fields = new Reader(data).any(5);
  caller = fields[0];
  if (online) sent.push(fields.slice(1, 4).join(" "));
  return online;
});

function add(name, data, signal) {
  const note = (result) => results.push(result);
  calls.add(name, encodeNamed(name, data), signal).then(note, (e) => note(`${e.code} ${e.outcomeUnknown}`));
}

function answer(number, to = caller) {
  assert(calls.take({ opCode: -6, data: new Writer().array(3).string(to).number(number).number(number).result }));
}

/** Checks the calls that were sent, as "number oldest name", and the results since the last check. */
async function check(what, wantSent, wantResults) {
  calls.flush();
  await new Promise(setImmediate);
  assert.deepEqual([sent.splice(0), results.splice(0)], [wantSent, wantResults], what);
}

calls.joined({ calls: true, shares: false });
online = false;
const stop = new AbortController();
add("a");
add("cancelled", null, stop.signal);
add("large", "x".repeat(4000));
stop.abort();
online = true;
add("b");
await check("failed calls take no number", ["1 1 a", "2 1 b"], ["INVALID_ARGUMENT false", "CANCELLED false"]);

answer(1, "another caller");
clockOffset += 6000;
await check("overdue calls are sent again", ["1 1 a", "2 1 b"], []);

for (let number = 2; number <= 32; number++) {
  answer(number);
  add("c");
}
await new Promise(setImmediate);
assert.equal(results.splice(0).length, 31);
assert.equal(sent.splice(0).at(-1), "32 1 c", "numbers stay within 32 of the oldest");
answer(1);
await check("the oldest call makes room", ["33 33 c"], [1]);

calls.joined({ calls: true, shares: true });
calls.resend();
answer(33);
calls.noteFrame(false);
await check("after a loss, an answer waits for a frame", ["33 33 c"], []);
calls.noteFrame(true);
await check("the frame releases it", [], [33]);

add("d");
add("e");
calls.noteFrame(false);
answer(34);
calls.end({ code: "CANCELLED", message: "closed" });
await check("an answer wins over the end", ["34 34 d", "35 34 e"], [34, "CANCELLED true"]);
assert(!calls.take({ opCode: -6, sender: "a player", data: new Uint8Array() }), "a player's data is not an answer");
