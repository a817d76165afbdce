local nk, test = require("nakama"), require("throng.test")
local ada = test.player("ada")

local function coins() return nk.account_get_id(ada).wallet.coins end

test.case("ten coins a day", function()
  test.rpc("daily_reward", "", ada)
  assert(not pcall(test.rpc, "daily_reward", "", ada))
  test.equal(coins(), 10)
end)

test.case("words are filtered", function()
  local said = test.before("ChannelMessageSend", {channel_message_send = {content = '{"text":"a Noob!"}'}}, ada)
  test.equal(said.channel_message_send.content, '{"text":"a ****!"}')
end)

test.case("the winner is paid for one race", function()
  nk.leaderboard_record_submit("race", ada, "ada", 42)
  test.advance(3 * 60)
  test.equal(coins(), 300)
end)
