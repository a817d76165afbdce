import test from "throng/test";
import { heroes, saveKeys, strongest } from "./storage";
import { findPlayers, metadataOf, setTitle } from "./users";
import { friendNames, friendState } from "./friends";
import { findGroups, groupsOf } from "./groups";
import { entrants, standing, topTen } from "./scores";

const nk = test.nk, ada = test.player("ada"), bo = test.player("bo"), cy = test.player("cy");

test.case("storage", () => {
  [ada, bo, cy].forEach((userId, level) => {
    nk.storageWrite([{ collection: "saves", key: "hero", userId, value: { level } }]);
  });
  for (let i = 0; i < 100; i++) {
    nk.storageWrite([{ collection: "saves", key: "slot" + i, userId: ada, value: {} }]);
  }
  test.equal(heroes(nk, [bo]), [{ level: 1 }]);
  test.equal(saveKeys(nk, ada).length, 101);
  test.equal(strongest(nk, 1), [cy, bo]);
});
test.case("users", () => {
  nk.accountUpdateId(ada, null, null, null, null, null, null, { age: 36 });
  setTitle(nk, ada, "Countess");
  test.equal(metadataOf(nk, [ada]), [{ age: 36, title: "Countess" }]);
  test.equal(findPlayers(nk, "DA"), ["ada"]);
});
test.case("user_edge", () => {
  nk.friendsAdd(ada, "ada", [bo, cy]);
  nk.friendsAdd(bo, "bo", [ada]);
  test.equal(friendNames(nk, ada), ["bo"]);
  test.equal(friendState(nk, ada, bo), 0);
  test.equal(friendState(nk, ada, cy), 1);
  test.equal(friendState(nk, bo, cy), null);
});
test.case("groups", () => {
  nk.groupCreate(ada, "Knights");
  nk.groupUserJoin(nk.groupCreate(bo, "Rooks", null, null, null, null, false).id, ada, "ada");
  test.equal(findGroups(nk, "kni"), ["Knights"]);
  test.equal(groupsOf(nk, ada), ["Knights"]);
});
test.case("leaderboard_record", () => {
  nk.leaderboardCreate("arena", true, "desc", "best", null, null, true);
  nk.leaderboardRecordWrite("arena", ada, "ada", 10);
  nk.leaderboardRecordWrite("arena", bo, "bo", 20);
  test.equal(topTen(nk, "arena"), [bo, ada]);
  test.equal(standing(nk, "arena", ada), { score: 10, rank: 2 });
  test.equal(standing(nk, "arena", cy), null);
  test.equal(entrants(nk, "arena"), 2);
});
