extends SceneTree
# Plays random games on ENet, and then on Throng with cuts. After each round, every player must have
# the same tree, signals and reliable RPCs on both. The arguments are seeds, which run together.

const Game := preload("game.gd")
const Plan := preload("plan.gd")

var _recording := 0
var _replaying := 0


func _initialize() -> void:
	Engine.max_fps = 100
	await process_frame
	for argument in OS.get_cmdline_user_args():
		_compare(argument.to_int())
	while _recording > 0:
		await process_frame
	print("playing on Throng") # the caller now kills a node
	while _replaying > 0:
		await process_frame
	quit()


func _compare(game_seed: int) -> void:
	_recording += 1
	_replaying += 1
	var plan := Plan.new(game_seed)
	var enet := Game.new(true)
	var throng := Game.new(false)
	var expected: Array[Array] = []
	await enet.start(plan, game_seed)
	for turn in plan.rounds:
		await enet.play(turn)
		expected.append(await enet.settle())
	enet.close_host()
	expected.append(await enet.settle())
	enet.clear()

	await throng.start(plan, game_seed)
	_recording -= 1
	while _recording > 0:
		await process_frame
	print("seed %d: %s" % [game_seed, await _replay(throng, plan, expected)])
	throng.clear()
	_replaying -= 1


func _replay(game: Game, plan: Plan, expected: Array[Array]) -> String:
	for i in expected.size():
		if i < plan.rounds.size():
			await game.play(plan.rounds[i])
		else:
			game.close_host()
		var is_same_now := func() -> bool:
			return Engine.get_process_frames() % 5 == 0 and game.describe() == expected[i]
		if not await game.until(is_same_now):
			return "round %d differs\n%s" % [i, _difference(expected[i], game.describe())]
	if game.unreliable_calls() == 0:
		return "no unreliable RPC has arrived"
	return "same, in %d lines" % expected[-2].size()


static func _difference(enet: Array, throng: Array) -> String:
	var lines := PackedStringArray()
	for line: String in enet:
		if enet.count(line) > throng.count(line):
			lines.append("  only ENet:   " + line)
	for line: String in throng:
		if throng.count(line) > enet.count(line):
			lines.append("  only Throng: " + line)
	return "\n".join(lines)
