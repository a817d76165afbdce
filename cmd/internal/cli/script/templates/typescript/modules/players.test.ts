import test from "throng/test";
import { reward } from "./players";

const ada = test.player("ada");

test.case("visits are counted", () => {
  test.equal(JSON.parse(test.rpc("greet", "", ada)).visits, 1);
  test.equal(JSON.parse(test.rpc("greet", "", ada)).visits, 2);
});

test.case("reserved names are rejected", () => {
  test.equal(test.before("UpdateAccount", { displayName: "Ada" }, ada), { displayName: "Ada" });
  const error = test.throws(() => test.before("UpdateAccount", { displayName: "Admin" }, ada));
  test.equal(error.message, "That name is reserved.");
});

test.case("trophies add up", () => {
  reward(test.nk, ada);
  reward(test.nk, ada);
  test.equal(test.nk.accountGetId(ada).wallet, { trophies: 2 });
});
