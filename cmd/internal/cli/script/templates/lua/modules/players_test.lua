local nk, test = require("nakama"), require("throng.test")
local players = require("players")

local ada = test.player("ada")

test.case("visits are counted", function()
  test.equal(nk.json_decode(test.rpc("greet", "", ada)).visits, 1)
  test.equal(nk.json_decode(test.rpc("greet", "", ada)).visits, 2)
end)

test.case("reserved names are rejected", function()
  test.equal(test.before("UpdateAccount", {display_name = "Ada"}, ada), {display_name = "Ada"})
  local _, err = pcall(test.before, "UpdateAccount", {display_name = "Admin"}, ada)
  test.equal(err, {"That name is reserved.", 3})
end)

test.case("trophies add up", function()
  players.reward(ada)
  players.reward(ada)
  test.equal(nk.account_get_id(ada).wallet, {trophies = 2})
end)
