extends "table.gd"
# Plays a plan on ENet or on Throng.

const Plan := preload("plan.gd")
const Recorder := preload("recorder.gd")
const Thing := preload("thing.gd")

# ENet's round is over when nothing has changed for longer than the slowest exchange takes.
const QUIET_FRAMES := 45

var _plan: Plan
var _players: Dictionary[String, Recorder] = {}
var _names: Dictionary[String, String] = {} # by peer id
var _audience: Array[String] = []
var _idle_clients: Array[ThrongClient] = [] # a newcomer may have the session of an earlier player
var _problems: Array[String] = []


func start(plan: Plan, host_period: int) -> void:
	_plan = plan
	for _i in Plan.PLAYERS_MAX:
		_idle_clients.append(await log_in())
	await _join(Plan.HOST, host_period)


func play(turn: Plan.Round) -> void:
	_audience.assign(turn.audience)
	for step in turn.steps:
		await frames(step.delay)
		_perform(step)


func close_host() -> void:
	_players[Plan.HOST].peer.close()


# Waits until the game has come to rest, and describes it.
func settle() -> Array[String]:
	var lines := describe()
	var quiet := 0
	while quiet < QUIET_FRAMES:
		await frames(5)
		var latest := describe()
		quiet = quiet + 5 if latest == lines and not _players.values().any(_is_busy) else 0
		lines = latest
	return lines


func describe() -> Array[String]:
	var lines: Array[String] = _problems.duplicate()
	for player: Recorder in _players.values():
		lines.append_array(player.problems)
		for line in player.describe():
			lines.append("%s: %s" % [player.name, line.format(_names)])
	lines.sort()
	return lines


func unreliable_calls() -> int:
	var count := 0
	for player: Recorder in _players.values():
		count += player.unreliable_calls
	return count


func _is_busy(player: Recorder) -> bool:
	var is_connecting := player.peer.get_connection_status() == MultiplayerPeer.CONNECTION_CONNECTING
	var is_stalled := Engine.get_process_frames() < player.stalled_until
	return is_connecting or is_stalled or not player.awaited.is_empty()


func _perform(step: Plan.Step) -> void:
	var player: Recorder = _players.get(step.player)
	match step.do:
		Plan.Do.JOIN:
			_join(step.player, step.number)
		Plan.Do.CLOSE, Plan.Do.DETACH, Plan.Do.KICK:
			_leave(player, step.do)
		Plan.Do.SPAWN:
			player.announce_if_owned(player.things.spawn([step.label, _id_of(step.other)]) as Thing)
		Plan.Do.SPAWN_PART, Plan.Do.MOVE:
			_change_thing(player, step)
		Plan.Do.DESPAWN:
			player.things.get_node(step.thing).queue_free()
		Plan.Do.CALL:
			_call(player, step)
		Plan.Do.ASK:
			player.ask.rpc(_audience, step.label)
		Plan.Do.STALL:
			player.stalled_until = Engine.get_process_frames() + step.number % 20
		Plan.Do.CUT when step.number % 3 == 0:
			player.offline_until = Engine.get_process_frames() + 2 + step.number % 20


func _id_of(player: String) -> int:
	return _players[player].peer.get_unique_id() if player else 0


func _join(player_name: String, number: int) -> void:
	var player := Recorder.new()
	player.name = player_name
	player.audience = _audience
	player.period = 1 + number % 5
	player.api.server_relay = _plan.relays
	if _plan.authenticates:
		player.require_authentication()
	_players[player_name] = player
	var client: ThrongClient = _idle_clients.pop_back()
	add_seat(player, client)
	var error := await create_peer(player)
	if error:
		_problems.append("%s cannot join: %s" % [player_name, error])
		return
	_names[str(player.peer.get_unique_id())] = player_name
	player.api.multiplayer_peer = player.peer


func _leave(player: Recorder, how: Plan.Do) -> void:
	if how == Plan.Do.KICK:
		var host := _players[Plan.HOST]
		var id := player.peer.get_unique_id()
		host.api.disconnect_peer(id)
		host.free_things_of(id) # Godot emits no signal for it
		await until(func() -> bool: return not player.is_in_match())
	elif how == Plan.Do.CLOSE:
		player.peer.close()
	else:
		player.api.multiplayer_peer = null
		if is_enet:
			player.peer.close() # instead of waiting for ENet's timeout
	if player.client:
		player.client.set_process(true)
	_idle_clients.append(player.client)
	player.client = null


func _change_thing(player: Recorder, step: Plan.Step) -> void:
	var thing: Thing = player.things.get_node(step.thing)
	if step.do == Plan.Do.SPAWN_PART:
		thing.parts.spawn([step.label, step.number])
	else:
		thing.position.x = step.number
		thing.level += 1


func _call(player: Recorder, step: Plan.Step) -> void:
	var is_reliable := step.method in [&"reliable", &"on_channel"]
	var is_large := is_reliable and step.number % 10 == 0 # several batches
	for listener in _audience:
		var is_target := step.other in ["", listener] and listener != step.player
		var can_reach := _plan.relays or Plan.HOST in [listener, step.player]
		if is_reliable and is_target and can_reach:
			_players[listener].awaited[step.label] = true
	player.send(step.method, _id_of(step.other), step.label, step.number * (40 if is_large else 1))
