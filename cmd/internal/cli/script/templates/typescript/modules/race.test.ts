import test from "throng/test";
import { GOAL, LEADERBOARD, Op } from "./race";

// This code runs before each case, on an empty server.
const ada = test.player("ada");
const bo = test.player("bo");
test.queue(ada);
test.queue(bo);
const match = test.matched(ada)!.matchId;
test.join(match, ada);
test.join(match, bo);

test.case("the first to reach the goal wins", () => {
  for (let i = 0; i < GOAL; i++) {
    test.send(match, ada, Op.Step);
    test.tick(match);
  }
  const last = test.messages(match, bo).pop();
  test.equal(last, { opCode: Op.Finish, data: JSON.stringify({ winner: ada }) });
  const { records } = test.nk.leaderboardRecordsList(LEADERBOARD, [], 10);
  test.equal(records.map((record) => [record.username, record.score]), [["ada", 1]]);
});

test.case("a player gets one step per tick", () => {
  test.send(match, ada, Op.Step);
  test.send(match, ada, Op.Step);
  test.tick(match);
  test.equal(test.state(match).steps[ada], 1);
});

test.case("others cannot join", () => {
  const error = test.throws(() => test.join(match, test.player("cy")));
  test.equal(error.message, "You are not in this race.");
});

test.case("an idle race ends", () => {
  test.tick(match, 1000);
  test.ok(test.match(match).ended);
});
