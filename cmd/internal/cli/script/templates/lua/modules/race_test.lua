local nk, test = require("nakama"), require("throng.test")
local race = require("race")

-- This code runs before each case, on an empty server.
local ada, bo = test.player("ada"), test.player("bo")
test.queue(ada)
test.queue(bo)
local match = test.matched(ada).match_id
test.join(match, ada)
test.join(match, bo)

test.case("the first to reach the goal wins", function()
  for _ = 1, race.GOAL do
    test.send(match, ada, race.STEP)
    test.tick(match)
  end
  local last = table.remove(test.messages(match, bo))
  test.equal(last, {op_code = race.FINISH, data = nk.json_encode({winner = ada})})
  local records = nk.leaderboard_records_list(race.LEADERBOARD, {}, 10)
  test.equal({#records, records[1].username, records[1].score}, {1, "ada", 1})
end)

test.case("a player gets one step per tick", function()
  test.send(match, ada, race.STEP)
  test.send(match, ada, race.STEP)
  test.tick(match)
  test.equal(test.state(match).steps[ada], 1)
end)

test.case("others cannot join", function()
  local joined, err = pcall(test.join, match, test.player("cy"))
  assert(not joined and err:find("You are not in this race."))
end)

test.case("an idle race ends", function()
  test.tick(match, 1000)
  assert(test.match(match).ended)
end)
