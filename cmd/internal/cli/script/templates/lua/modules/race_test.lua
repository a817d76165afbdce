local nk, test = require("nakama"), require("throng.test")
local players, race = require("players"), require("race")

-- This code runs before each case, on an empty server.
local ada, bo = test.player("ada"), test.player("bo")
test.queue(ada)
test.queue(bo)
local match = test.matched(ada).match_id
test.join(match, ada)
test.join(match, bo)

-- Runs ticks until the light has this colour, and will keep it for the next tick.
local function wait_for(light)
  while true do
    local state = test.state(match)
    if state.race.light == light and nk.time() + 200 < state.change_at then return end
    test.tick(match)
  end
end

local function run(player, light, steps)
  for _ = 1, steps do
    wait_for(light)
    test.send(match, player, race.STEP)
    test.tick(match)
  end
end

test.case("the first to reach the goal wins", function()
  run(ada, "green", race.GOAL)
  test.equal(test.shared(match, bo).race.winner, ada)
  local records = nk.leaderboard_records_list(players.LEADERBOARD, {}, 10)
  test.equal({#records, records[1].username, records[1].score}, {1, "ada", 1})
end)

test.case("a player gets one step per tick", function()
  wait_for("green")
  test.send(match, ada, race.STEP)
  test.send(match, ada, race.STEP)
  test.tick(match)
  test.equal(test.shared(match, bo).runners[ada].steps, 1)
end)

test.case("a red light sets a player back once", function()
  run(ada, "green", 2 * race.PENALTY)
  run(ada, "red", 2)
  test.equal(test.shared(match, bo).runners[ada].steps, race.PENALTY)
  assert(test.shared(match, ada).greenAt and not test.shared(match, bo).greenAt)
end)

test.case("others cannot join", function()
  local joined, err = pcall(test.join, match, test.player("cy"))
  assert(not joined and err:find("You are not in this race."))
end)

test.case("an idle race ends", function()
  test.tick(match, 2000)
  assert(test.match(match).ended)
end)
