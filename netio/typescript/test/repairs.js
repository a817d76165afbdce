// Checks which frames of shared state count as repairs in the report of bots.

import assert from "node:assert/strict";
import { Replica } from "../dist/shared.js";

// Frames of an empty state: the epoch, tick, time and age, then a whole frame's rate and decimals, then the end.
const whole = (tick, epoch = 1) => Uint8Array.of(epoch, tick, 0, 0, 10, 0, 0);
const patch = (tick) => Uint8Array.of(1, tick, 0, 2, 0);

/** Returns how many of the frames repair a copy that has tick 1. They arrive `pause` ms apart. */
function repairs(frames, pause = 100) {
  const replica = new Replica(() => true);
  assert.equal(replica.receive(whole(1), 0), false, "the first frame");
  return frames.filter((frame, i) => replica.receive(frame, (i + 1) * pause)).length;
}

assert.equal(repairs([patch(2), whole(3)]), 0, "the match's last frame");
assert.equal(repairs([patch(3), patch(4), whole(5)]), 1, "a lost frame");
assert.equal(repairs([patch(3), whole(4), patch(5), whole(6)]), 1, "a lost frame, and then the last frame");
assert.equal(repairs([whole(2, 2)]), 1, "a new host");
assert.equal(repairs([whole(2)], 10_000), 1, "a silence");
