local nk = require("nakama")

nk.register_matchmaker_matched(function(context, entries)
  assert(context.execution_mode == "matchmaker" and #entries >= 2)
  assert(entries[1].presence.user_id ~= entries[2].presence.user_id)
  if entries[1].properties.mode == "broken" and not nk.localcache_get("has failed") then
    nk.localcache_put("has failed", true)
    return "no id"
  end
  return entries[1].properties.match
end)

nk.register_matchmaker_override(function(_, groups)
  local chosen = {}
  for _, g in ipairs(groups) do
    local a, b = g[1].properties, g[2].properties
    if a.mode ~= "close" or math.abs(a.skill - b.skill) < 10 then table.insert(chosen, g) end
  end
  return chosen
end)

nk.register_rt_before(function(_, envelope)
  local add = envelope.matchmaker_add
  local numbers = add.numeric_properties
  if numbers and numbers.claimed then
    numbers.real, numbers.claimed = numbers.claimed + numbers["throng.patience"], nil
    add.string_properties.widens = add.string_properties["throng.wider.3600"]
    add.min_count, add.max_count = 2, 2
  end
  return envelope
end, "MatchmakerAdd")
