import test from "throng/test";
import { TURN_SECONDS } from "./stones";

const DAY = 86400;
const { nk } = test;
const ada = test.player("ada");
const bo = test.player("bo");
test.queue(ada);
test.queue(bo);
const match = test.matched(ada)!.matchId;

test.case("the last stone wins", () => {
  [ada, bo, ada, bo, ada].forEach((player, i) => nk.turnMatchPlay(match, player, i + 1, "3"));
  test.equal(nk.turnMatchGet(match)?.state, { stones: 0, winner: ada });
});

test.case("an invalid move is rejected", () => {
  const error = test.throws(() => nk.turnMatchPlay(match, ada, 1, "4"));
  test.equal(error.code, nkruntime.Codes.INVALID_ARGUMENT);
});

test.case("a player who does not move loses", () => {
  test.advance(TURN_SECONDS + 1);
  test.equal(nk.turnMatchGet(match, bo)?.view.winner, bo);
});

test.case("the week's winner is paid once", () => {
  nk.turnMatchLeave(match, bo);
  test.advance(21 * DAY);
  test.equal(nk.accountGetId(ada).wallet, { coins: 300 });
});

test.case("the leader is featured each day", () => {
  nk.turnMatchLeave(match, bo);
  test.advance(DAY);
  test.equal(nk.storageRead([{ collection: "news", key: "leader" }])[0].value, { userId: ada });
});
