// Draws a steadily moving number whose updates arrive with jitter, on a simulated clock.

import assert from "node:assert/strict";
import { Timeline } from "../dist/timeline.js";

/** Returns the share of drawn frames in which the number stood still, and how far it was behind at the end. */
function draw(rate, jitter) {
  const timeline = new Timeline();
  let seed = 1;
  const random = () => (seed = (seed * 48271) % 2147483647) / 2147483647;
  let [tick, arrives, before, drawn, frozen, frames] = [0, 0, undefined, -1, 0, 0];
  for (let now = 0; now < 20_000; now += 1000 / 60) {
    for (; arrives <= now; arrives = Math.max(arrives, (++tick * 1000) / rate + jitter * random())) {
      const time = (tick * 1000) / rate;
      const copy = { epoch: 0, tick, time, rate, state: { x: time } };
      timeline.add(copy, before, arrives, false);
      before = copy;
    }
    const x = timeline.blend((state) => state.x, {}, now);
    if (now > 3000) frames++;
    if (now > 3000 && x <= drawn) frozen++;
    drawn = x;
  }
  return { frozen: frozen / frames, behind: 20_000 - drawn };
}

for (const rate of [20, 60]) {
  for (const jitter of [0, 50, 200]) {
    const { frozen, behind } = draw(rate, jitter);
    const text = `at ${rate} Hz with ${jitter} ms of jitter, ${frozen} of the frames froze, ${behind} ms behind`;
    assert.ok(frozen < 0.01 && behind < 2000 / rate + jitter + 40, text);
  }
}
