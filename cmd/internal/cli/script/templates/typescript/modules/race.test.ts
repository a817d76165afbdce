import test from "throng/test";
import { LEADERBOARD } from "./players";
import { GOAL, PENALTY } from "./race";

// This code runs before each case, on an empty server.
const ada = test.player("ada");
const bo = test.player("bo");
const match = test.play("race", ada);
test.play("race", bo);

// Runs ticks until the light has this colour, and will keep it for the next tick.
function waitFor(light: string) {
  for (;;) {
    const state = test.state(match);
    if (state.race.light === light && Date.now() + 200 < state.changeAt) return;
    test.tick(match);
  }
}

function run(player: string, light: string, steps: number) {
  for (let i = 0; i < steps; i++) {
    waitFor(light);
    test.send(match, player, "step");
    test.tick(match);
  }
}

test.case("the first to reach the goal wins", () => {
  run(ada, "green", GOAL);
  test.equal(test.shared(match, bo).race.winner, ada);
  const { records } = test.nk.leaderboardRecordsList(LEADERBOARD, [], 10);
  test.equal(records.map((record) => [record.username, record.score]), [["ada", 1]]);
});

test.case("a player gets one step per tick", () => {
  waitFor("green");
  test.send(match, ada, "step");
  test.send(match, ada, "step");
  test.tick(match);
  test.equal(test.shared(match, bo).runners[ada].steps, 1);
});

test.case("a red light sets a player back once", () => {
  run(ada, "green", 2 * PENALTY);
  run(ada, "red", 2);
  test.equal(test.shared(match, bo).runners[ada].steps, PENALTY);
  test.ok(test.shared(match, ada).greenAt && !test.shared(match, bo).greenAt);
});

test.case("others get another race", () => {
  test.leave(match, bo);
  test.ok(test.play("race", test.player("cy")) !== match);
});

test.case("an idle race ends", () => {
  test.tick(match, 2000);
  test.ok(test.match(match).ended);
});
