local nk, test = require("nakama"), require("throng.test")
local players = require("players")

local GOAL, PENALTY = 50, 5

-- This code runs before each case, on an empty server.
local ada, bo = test.player("ada"), test.player("bo")
local match = test.play("race", ada)
test.play("race", bo)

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
    test.send(match, player, "step")
    test.tick(match)
  end
end

test.case("the first to reach the goal wins", function()
  run(ada, "green", GOAL)
  test.equal(test.shared(match, bo).race.winner, ada)
  local records = nk.leaderboard_records_list(players.LEADERBOARD, {}, 10)
  test.equal({#records, records[1].username, records[1].score}, {1, "ada", 1})
end)

test.case("a player gets one step per tick", function()
  wait_for("green")
  test.send(match, ada, "step")
  test.send(match, ada, "step")
  test.tick(match)
  test.equal(test.shared(match, bo).runners[ada].steps, 1)
end)

test.case("a red light sets a player back once", function()
  run(ada, "green", 2 * PENALTY)
  run(ada, "red", 2)
  test.equal(test.shared(match, bo).runners[ada].steps, PENALTY)
  assert(test.shared(match, ada).greenAt and not test.shared(match, bo).greenAt)
end)

test.case("others get another race", function()
  test.leave(match, bo)
  assert(test.play("race", test.player("cy")) ~= match)
end)

test.case("an idle race ends", function()
  test.tick(match, 2000)
  assert(test.match(match).ended)
end)
