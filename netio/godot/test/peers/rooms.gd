extends SceneTree
# Tests rooms and handovers. Each test starts with a host and two guests, in a room for four.
# The environment variable SCENARIO selects tests by a part of their name.

const Seat := preload("seat.gd")
const Snapshot := preload("res://addons/throng/internal/snapshot.gd")
const Table := preload("table.gd")
const Thing := preload("thing.gd")

const FOREVER := 1 << 60 # a frame
const SHORT_WAIT := 0.3
const LONG_WAIT := 120.0

var _failed := 0
var _test := ""
var _table: Table
var _code := ""
var _a: Player # the first host
var _b: Player
var _c: Player


# A game in which the host spawns a thing for each player, and each player moves its own.
class Player:
	extends Seat

	var room: ThrongPeer
	var clock := Thing.new(["Clock", 1]) # part of the scene, and synchronized by the host
	var snapshots := []
	var signals: Array[String] = []
	var errors: Array[String] = []
	var present: Dictionary[int, bool] = {} # by Godot's signals
	var locks := false # refuses new connections as soon as it hosts

	func _ready() -> void:
		super()
		add_child(clock)
		api.peer_connected.connect(_on_connected)
		api.peer_disconnected.connect(_on_disconnected)
		api.server_disconnected.connect(signals.append.bind("ended"))
		api.connection_failed.connect(signals.append.bind("failed"))
		client.error_occurred.connect(func(error: ThrongError) -> void: errors.append(error.message))

	func use(created: ThrongPeer) -> ThrongError:
		if not created.error:
			room = created
			peer = created
			room.became_host.connect(_on_became_host)
			room.handover_started.connect(signals.append.bind("handover"))
			api.multiplayer_peer = room
		return created.error

	func spawned() -> Array[Node]:
		return things.get_children()

	func _on_became_host(snapshot: Variant) -> void:
		snapshots.append(snapshot)
		if locks:
			room.refuse_new_connections = true
		things.spawn(["T1", 1])

	func _on_connected(id: int) -> void:
		present[id] = true
		if api.is_server():
			things.spawn(["T%d" % id, id])

	func _on_disconnected(id: int) -> void:
		present.erase(id)
		if api.is_server() and things.has_node("T%d" % id):
			things.get_node("T%d" % id).queue_free()


func _initialize() -> void:
	Engine.max_fps = 60
	await process_frame
	var tests: Dictionary[Callable, ThrongHostOptions] = {
		_cut_player_sends_no_hello: _options(false, LONG_WAIT),
		_errors_and_listing: _options(false, LONG_WAIT),
		_second_match_has_the_same_code: _options(false, LONG_WAIT),
		_room_ends_after_the_wait: _options(false, SHORT_WAIT),
		_refusals_and_kicks_free_the_seat: _options(true, LONG_WAIT),
		_member_without_a_link_loses_its_seat: _options(true, LONG_WAIT),
		_stray_messages_get_few_answers: _options(true, LONG_WAIT),
		_restarted_host_keeps_its_guests: _options(true, LONG_WAIT),
		_host_changes_the_listing: _options(false, LONG_WAIT),
		_bad_changes_are_refused: _options(true, LONG_WAIT),
		_successor_inherits_the_last_changes: _options(true, LONG_WAIT),
		_former_host_changes_nothing: _options(true, SHORT_WAIT),
		_closed_room_lets_its_players_return: _options(true, LONG_WAIT),
		_bad_snapshots_are_refused: _options(true, LONG_WAIT),
		_two_handovers_keep_the_newest_snapshot: _options(true, LONG_WAIT),
		_room_waits_for_its_first_guest: _options(false, LONG_WAIT),
		_restarted_host_meets_its_first_guest: _options(false, LONG_WAIT),
		_closed_room_ends_with_the_session: _options(false, LONG_WAIT),
		_host_returns_in_time: _options(true, LONG_WAIT),
		_host_returns_as_a_guest: _options(true, SHORT_WAIT),
		_host_returns_at_the_last_moment: _options(true, SHORT_WAIT),
		_guest_reconnects_during_the_handover: _options(true, LONG_WAIT),
		_unauthenticated_guest_inherits_nothing: _options(true, LONG_WAIT),
		_lost_host_lets_no_stranger_in: _options(true, LONG_WAIT),
		_successor_frees_the_former_hosts_seat: _options(true, SHORT_WAIT),
		_locked_room_keeps_its_guests: _options(true, LONG_WAIT),
		_end_during_a_handover_disconnects: _options(true, LONG_WAIT),
		_host_ends_the_game: _options(true, LONG_WAIT),
	}
	if OS.get_cmdline_user_args() == PackedStringArray(["cluster"]):
		tests = {_handover_follows_a_killed_node: _options(true, LONG_WAIT)}
	for test in tests:
		_test = test.get_method()
		if not _test.match("*%s*" % OS.get_environment("SCENARIO")):
			continue
		await _gather(tests[test])
		await test.call()
		for player: Player in _table.seats:
			_check(player.errors.is_empty(), "errors: %s" % [player.errors])
		await _clear()
	print("%d failed" % _failed)
	await process_frame
	quit()


# Frees the players, and checks that no reference cycle keeps the addon's objects.
func _clear() -> void:
	var objects := _watch_objects()
	_c.client._session.api.hosted.find(_code) # still unanswered when its client is freed
	_table.clear()
	for _i in 10:
		await process_frame
	for name in objects:
		_check(objects[name].get_ref() == null, name + " has leaked")


func _watch_objects() -> Dictionary[String, WeakRef]:
	var objects: Dictionary[String, WeakRef] = {}
	for player: Player in _table.seats:
		if player.room:
			objects[player.name + "'s peer"] = weakref(player.room)
			objects[player.name + "'s match"] = weakref(player.room.game)
			objects[player.name + "'s session"] = weakref(player.room.game._session)
			objects[player.name + "'s requests"] = weakref(player.room.game._session.connection.requests)
	return objects


func _options(handover: bool, host_wait: float) -> ThrongHostOptions:
	var options := ThrongHostOptions.new()
	options.handover = handover
	options.host_wait = host_wait
	options.public = not handover
	options.label = '{"map": "cave"}'
	return options


func _check(ok: bool, what: String) -> void:
	if not ok:
		_failed += 1
		print("%s failed: %s" % [_test, what])


func _expect(condition: Callable, what: String) -> void:
	_check(await _table.until(condition), what)


func _new_player() -> Player:
	return _table.add_seat(Player.new(), await _table.log_in())


func _join(player: Player) -> Player:
	var error := player.use(await player.client.join_game(_code.to_lower()))
	_check(not error, "joining: %s" % error)
	return player


func _gather(options: ThrongHostOptions) -> void:
	_table = Table.new(false)
	_a = await _new_player()
	_a.use(await _a.client.host_game("", 4, options))
	_code = _a.room.code
	_check(_a.api.is_server() and _code.length() == 6, "hosting " + _code)
	_b = await _join(await _new_player())
	_c = await _join(await _new_player())
	await _play([_a, _b, _c])
	_check(_a.snapshots == [null], "the first host got %s" % [_a.snapshots])


# Checks that exactly these players play, with the first as the host: spawns, synchronizers and RPCs.
func _play(players: Array[Player]) -> void:
	var is_complete := func(player: Player) -> bool:
		var is_right_role := player.api.is_server() == (player == players[0])
		var knows_all := player.present.size() == players.size() - 1
		return is_right_role and knows_all and player.spawned().size() == players.size()
	if not await _table.until(players.all.bind(is_complete)):
		return _check(false, "the players have %s" % [players.map(func(p: Player) -> Array: return p.spawned())])
	var mark := randi_range(1, 1_000_000)
	players[0].clock.level = mark
	for player in players:
		var own: Thing = player.things.get_node("T%d" % player.api.get_unique_id())
		own.position.x = mark
		player.calls.clear()
		player.sure.rpc(mark)
	var has_moved := func(thing: Thing) -> bool: return thing.position.x == mark
	var has_all := func(player: Player) -> bool:
		var has_calls := player.calls.count(mark) == players.size() - 1
		return has_calls and player.clock.level == mark and player.spawned().all(has_moved)
	await _expect(players.all.bind(has_all), "some state or RPCs have not arrived")


func _store(host: Player, snapshot: Variant) -> void:
	_check(host.room.store_snapshot(snapshot), "storing")
	await host.room.game._hosting.finish()


func _cut(player: Player) -> void:
	player.offline_until = FOREVER
	await _expect(func() -> bool: return player.client.state != ThrongClient.State.CONNECTED, "a cut")


func _restore(player: Player) -> void:
	player.offline_until = 0
	player.client.wake()


func _expect_away(observer: Player, absent: Player) -> void:
	var roster := observer.room.game._roster
	await _expect(func() -> bool: return roster.by_session[absent.client.session_id].away, "not away")


func _expect_end(player: Player, reason: String) -> void:
	await _expect(func() -> bool: return "ended" in player.signals, "no server_disconnected")
	_check(player.room.error.reason == reason, "the reason is " + player.room.error.reason)
	player.present.clear()


# The other tests rely on this. A hello would bring the player back for a moment.
func _cut_player_sends_no_hello() -> void:
	var connection := _b.client._session.connection
	var last := connection.link
	await _cut(_b)
	var has_dialled := false
	for _i in 60:
		_b.client.wake()
		await process_frame
		has_dialled = has_dialled or connection.link not in [null, last]
	_check(not has_dialled, "it has reached the server")
	_restore(_b)
	await _play([_a, _b, _c])


func _errors_and_listing() -> void:
	var d := await _new_player()
	var e := await _new_player()
	var peer := await d.client.host_game(_code)
	_check(peer.error.reason == ThrongError.MATCH_CODE_TAKEN, str(peer.error))
	for _i in 2: # the first attempt has created nothing
		peer = await d.client.join_game("no such room")
		_check(peer.error.reason == ThrongError.MATCH_UNKNOWN_CODE, str(peer.error))
	d.api.multiplayer_peer = peer
	await _expect(func() -> bool: return d.signals == ["failed"], "no connection_failed")
	var too_long := ThrongHostOptions.new()
	too_long.label = "x".repeat(2049)
	for options: ThrongHostOptions in [too_long, _options(true, NAN), _options(true, -1), null]:
		peer = await d.client.host_game("", 2 if options else 0, options)
		_check(peer.error.code == ThrongError.Code.INVALID_ARGUMENT, str(peer.error))
	var page := await d.client.list_games("+label.map:cave")
	while page.matches.is_empty() and not page.error:
		page = await d.client.list_games("+label.map:cave")
	_check(page.matches[0].code == _code and page.matches[0].players == 3, "the listing")
	await _join(d)
	peer = await e.client.join_game(_code)
	_check(peer.error.reason == ThrongError.MATCH_FULL, str(peer.error))
	await _play([_a, _b, _c, d])


func _second_match_has_the_same_code() -> void:
	_a.sure.rpc("last words")
	_a.api.multiplayer_peer = null
	_a.present.clear()
	for thing in _a.spawned():
		thing.free()
	var error := _a.use(await _a.client.host_game(_code, 2))
	_check(not error, "hosting again: %s" % error)
	await _expect_end(_b, ThrongError.HOSTED_HOST_LEFT)
	_check("last words" in _b.calls and _b.signals == ["ended"], str(_b.signals))
	await _play([_a, await _join(_b)])


func _room_ends_after_the_wait() -> void:
	await _cut(_a)
	await _expect_end(_b, ThrongError.HOSTED_HOST_LEFT)
	_restore(_a)
	await _expect_end(_a, ThrongError.HOSTED_HOST_LEFT)


# Neither guest leaves by itself: one is offline, and the other has stopped after its hello.
func _refusals_and_kicks_free_the_seat() -> void:
	await _cut(_c)
	_a.room.disconnect_peer(_c.api.get_unique_id())
	await _expect(func() -> bool: return _a.room.game.count == 2, "a kicked guest has its seat")
	_restore(_c)
	await _expect_end(_c, ThrongError.MATCH_KICKED)
	var d := await _new_player()
	var game := await d.client.join_match(_a.room.game.id) # it has a seat before the room closes
	_a.room.refuse_new_connections = true
	game._send_to_peer(_a.client.session_id, ThrongPeer._Link.hello(1))
	await _expect(func() -> bool: return game.is_closed, "a refused guest has its seat")
	var peer := await d.client.join_game(_code)
	_check(peer.error != null, "a guest was not refused")
	await _play([_a, _b])


# One member never greets the host, and another has closed its link. An absent guest keeps its seat.
func _member_without_a_link_loses_its_seat() -> void:
	await _cut(_c)
	await _expect_away(_b, _c)
	var d := await _new_player()
	var silent := await d.client.join_match(_a.room.game.id)
	var notice := ThrongPeer._Link.close(_b.room._role.links[1].token)
	_b.room._role.stop()
	_b.room.game._send_to_peer(_a.client.session_id, notice)
	await _expect(func() -> bool: return silent.is_closed and _b.room.game.is_closed, "seats are kept")
	_restore(_c)
	await _play([_a, _c])


# Each answer counts against the host's rate limit, which all guests depend on.
func _stray_messages_get_few_answers() -> void:
	var d := await _new_player()
	var game := await d.client.join_match(_a.room.game.id)
	var answers: Array[PackedByteArray] = []
	game._peer_data_received.connect(func(_from: String, data: PackedByteArray) -> void: answers.append(data))
	var stray := ThrongPeer._Link.hello(1)
	stray[0] = ThrongPeer._Link.Kind.BATCH
	for _i in 200:
		game._send_to_peer(_a.client.session_id, stray)
	game._send_to_peer(_a.client.session_id, ThrongPeer._Link.hello(2))
	var is_welcomed := func() -> bool: return answers.any(ThrongPeer._Link.is_batch)
	await _expect(is_welcomed, "no welcome")
	_check(answers.size() < 20, "%d answers" % answers.size())


func _restarted_host_keeps_its_guests() -> void:
	var device := "device-%d" % randi()
	var host := _table.add_seat(Player.new(), await _table.log_in(device)) as Player
	host.use(await host.client.host_game("", 4, _options(true, LONG_WAIT)))
	_code = host.room.code
	var d := await _join(await _new_player())
	var e := await _join(await _new_player())
	await _play([host, d, e])
	await _store(host, "stored")
	host.client.free()
	host.client = null
	var restarted := _table.add_seat(Player.new(), await _table.log_in(device)) as Player
	await _join(restarted)
	await _expect(func() -> bool: return not d.signals.is_empty(), "the restart was not noticed")
	_check(d.signals == ["handover"], str(d.signals))
	if d.signals == ["handover"]:
		await _play([restarted, d, e])
	_check(restarted.snapshots == ["stored"], str(restarted.snapshots))


func _expect_refusal(reason: String, player: Player = null) -> void:
	if not player:
		player = await _new_player()
	var peer := await player.client.join_game(_code)
	_check(peer.error != null and peer.error.reason == reason, "a stranger got %s" % peer.error)


# The list follows the room a moment later.
func _expect_listed(query: String, is_listed: bool) -> void:
	var deadline := Time.get_ticks_msec() + Table.PATIENCE_MS
	var is_ours := func(room: ThrongApi.HostedListing) -> bool: return room.code == _code
	while Time.get_ticks_msec() < deadline:
		var page := await _c.client.list_games(query)
		if not page.error and page.matches.any(is_ours) == is_listed:
			return
	_check(false, "listed for '%s': %s" % [query, not is_listed])


func _settings_of(player: Player) -> Array:
	return [player.room.is_open, player.room.is_public, player.room.label, player.room.max_players]


func _host_changes_the_listing() -> void:
	var seen := []
	_b.room.room_changed.connect(func() -> void: seen.append(_settings_of(_b)))
	_check(_settings_of(_b) == [true, true, '{"map": "cave"}', 4], str(_settings_of(_b)))
	await _a.room.set_label('{"map": "lake"}')
	await _expect_listed("+label.map:lake", true)
	await _expect_listed("+label.map:cave", false)
	for change: Callable in [_a.room.set_public, _a.room.set_open]:
		for value: bool in [false, true]:
			await change.call(value)
			await _expect_listed("", value)
	await _a.room.set_max_players(2)
	await _expect_listed("", false)
	await _expect_refusal(ThrongError.MATCH_FULL)
	await _expect(func() -> bool: return [true, true, '{"map": "lake"}', 2] in seen, "no signal")
	_check(_b.room.game.label == '{"map": "lake"}', _b.room.game.label)
	await _a.room.set_max_players(5)
	await _play([_a, _b, _c, await _join(await _new_player()), await _join(await _new_player())])


func _bad_changes_are_refused() -> void:
	var before := _settings_of(_a)
	for result: ThrongResult in [
		await _a.room.set_label("x".repeat(2049)),
		await _a.room.set_max_players(0),
		await _a.room.set_max_players(-1),
		await _a.room.set_max_players(257),
	]:
		_check(result.error and result.error.code == ThrongError.Code.INVALID_ARGUMENT, str(result.error))
	for result: ThrongResult in [
		await _b.room.set_open(false),
		await _b.room.set_label("mine"),
		await _b.client.hosted.update(_b.room.game.id, 1, false),
	]:
		_check(result.error and result.error.reason == ThrongError.HOSTED_NOT_HOST, str(result.error))
	await _a.room.game._hosting.refresh()
	_check(_settings_of(_a) == before, str(_settings_of(_a)))


# The host waits for none of its changes, and leaves in the same frame.
func _successor_inherits_the_last_changes() -> void:
	for i in 100:
		_a.room.set_label("round %d" % i)
	_a.room.set_public(true)
	_a.room.set_max_players(8)
	_a.api.refuse_new_connections = true
	_a.room.close()
	await _play([_b, _c])
	_check(_settings_of(_b) == [false, true, "round 99", 8], str(_settings_of(_b)))
	_check(_b.api.refuse_new_connections, "the successor does not refuse")
	await _expect_refusal(ThrongError.MATCH_KICKED, _a)
	await _expect_listed("", false)
	_b.api.refuse_new_connections = false
	await _expect_listed("", true)
	await _play([_b, _c, await _join(await _new_player())])


func _former_host_changes_nothing() -> void:
	await _a.room.game._hosting.finish()
	await _cut(_a)
	await _play([_b, _c])
	var results: Array[ThrongResult] = []
	var close := func() -> void: results.append(await _a.room.set_open(false))
	close.call()
	_restore(_a)
	await _play([_b, _a, _c])
	await _expect(func() -> bool: return not results.is_empty(), "no result")
	_check(results[0].error and results[0].error.reason == ThrongError.HOSTED_NOT_HOST, str(results[0].error))
	_b.room.close()
	await _play([_a, _c])
	await _play([_a, _c, await _join(await _new_player())])


# A guest's game restarts twice: with its saved session, and then with a new one.
func _closed_room_lets_its_players_return() -> void:
	var device := "device-%d" % randi()
	var d := await _join(_table.add_seat(Player.new(), await _table.log_in(device)) as Player)
	await _play([_a, _b, _c, d])
	await _a.room.set_open(false)
	await _a.room.set_max_players(2)
	for keeps_session: bool in [true, false]:
		await _cut(d)
		await _expect_away(_a, d)
		d.client.free()
		d.client = null
		if not keeps_session:
			DirAccess.remove_absolute("user://" + device)
		d = await _join(_table.add_seat(Player.new(), await _table.log_in(device)) as Player)
		await _play([_a, _b, _c, d])
	d.room.close()
	await _play([_a, _b, _c])
	await _expect_refusal(ThrongError.MATCH_KICKED, d)


func _bad_snapshots_are_refused() -> void:
	var cycle := []
	cycle.append(cycle)
	for bad: Variant in [null, [{"node": _a}], {_a: 1}, _check, cycle, "x".repeat(Snapshot.BYTES_MAX)]:
		_check(not _a.room.store_snapshot(bad), "a bad snapshot was stored")
	cycle.clear()
	_check(not _b.room.store_snapshot(1), "a guest has stored a snapshot")
	_check(_a.errors.size() == 6 and _b.errors.size() == 1, str(_a.errors, _b.errors))
	for bytes: PackedByteArray in [var_to_bytes_with_objects([Resource.new()]), PackedByteArray([255])]:
		_check(Snapshot.decode(bytes) == null, "bad bytes were decoded")
	await _a.client.hosted.store(_a.room.game.id, 1, var_to_bytes([_a]))
	_a.room.close()
	await _play([_b, _c])
	_check(_b.snapshots == [null] and _b.errors.size() == 2, str(_b.snapshots, _b.errors))
	_a.errors.clear()
	_b.errors.clear()


func _two_handovers_keep_the_newest_snapshot() -> void:
	var d := await _join(await _new_player())
	for i in 100:
		_a.room.store_snapshot({"turn": i, "at": Vector2(1, 2)})
	_a.sure.rpc("last words")
	_a.room.close()
	await _expect(func() -> bool: return "handover" in _c.signals, "no handover")
	_check("last words" in _c.calls, "the last RPC was lost")
	await _play([_b, _c, d])
	_check(_b.snapshots == [{"turn": 99, "at": Vector2(1, 2)}], str(_b.snapshots))
	var largest := Crypto.new().generate_random_bytes(Snapshot.BYTES_MAX - 8)
	_b.room.store_snapshot(largest)
	await _b.client.logout()
	await _play([_c, d])
	_check(_c.snapshots == [largest] and d.snapshots.is_empty(), "the second snapshot")
	_check(d.signals == ["handover", "handover"], str(d.signals))


# Opens another room, in which the host is alone.
func _host_alone(device: String) -> Player:
	var host := _table.add_seat(Player.new(), await _table.log_in(device)) as Player
	host.use(await host.client.host_game("", 2, _options(false, SHORT_WAIT)))
	_code = host.room.code
	await _play([host])
	return host


# Ends a player's session while it is offline. Returns a client of the same user without that session.
func _expire(player: Player, device: String) -> ThrongClient:
	await _cut(player)
	DirAccess.remove_absolute("user://" + device)
	var other := await _table.log_in(device)
	var is_away := func(listed: ThrongApi.SessionInfo) -> bool:
		return listed.id == player.client.session_id and not listed.attached
	var page := await other.sessions.list()
	while not page.error and not page.sessions.any(is_away):
		page = await other.sessions.list()
	var result := await other.sessions.end(player.client.session_id)
	_check(not page.error and not result.error, str(page.error, result.error))
	return other


# Returns a friend who has a seat, and waits for the host.
func _send_friend() -> Player:
	var friend := await _new_player()
	_join(friend)
	var is_seated := func() -> bool:
		return friend.client._session.streams.values().any(func(s: ThrongStream) -> bool: return s._opened)
	await _expect(is_seated, "the friend has no seat")
	return friend


# The host's game was in the background, and keeps its peer and its world.
func _room_waits_for_its_first_guest() -> void:
	var device := "device-%d" % randi()
	var host := await _host_alone(device)
	await _expire(host, device)
	host.room.set_label("changed offline")
	host.room.store_snapshot("stored offline")
	var friend := await _send_friend()
	_restore(host)
	await _play([host, friend])
	_check(host.signals.is_empty() and host.snapshots == [null], str(host.signals, host.snapshots))
	_check(host.room.get_member(1).session == host.client.session_id, "the host has its old session")
	await host.room.game._hosting.finish()
	_check(host.room.label == "changed offline", host.room.label)
	var stored := await host.room.game._hosting.load_snapshot()
	_check(str(stored.value) == "stored offline", str(stored.value))
	await _cut(host)
	await _expect_end(friend, ThrongError.HOSTED_HOST_LEFT)


func _restarted_host_meets_its_first_guest() -> void:
	for hosts_again: bool in [true, false]:
		var device := "device-%d" % randi()
		var client := await _expire(await _host_alone(device), device)
		var friend := await _send_friend()
		var restarted := _table.add_seat(Player.new(), client) as Player
		if hosts_again:
			var error := restarted.use(await client.host_game(_code, 2))
			_check(not error and restarted.api.is_server(), "hosting again: %s" % error)
		else:
			await _join(restarted)
		await _play([restarted, friend])
		_check(restarted.snapshots == [null], str(restarted.snapshots))


func _closed_room_ends_with_the_session() -> void:
	var device := "device-%d" % randi()
	var host := await _host_alone(device)
	await host.room.set_open(false)
	await _expire(host, device)
	_restore(host)
	await _expect_end(host, ThrongError.SESSION_EXPIRED)


func _host_returns_in_time() -> void:
	await _cut(_a)
	await _expect_away(_b, _a)
	_restore(_a)
	await _play([_a, _b, _c])
	_check(_a.signals.is_empty() and _b.signals.is_empty(), "a handover")


func _host_returns_as_a_guest() -> void:
	await _store(_a, "stored")
	await _cut(_a)
	_a.room.store_snapshot("too late")
	await _play([_b, _c])
	_restore(_a)
	await _play([_b, _a, _c])
	_b.room.close()
	await _play([_a, _c])
	_check(_a.snapshots == [null, "stored"] and _b.snapshots == ["stored"], str(_a.snapshots))


# Either outcome is right, but all must agree on it.
func _host_returns_at_the_last_moment() -> void:
	var players: Array[Player] = [_a, _b, _c]
	for absence: float in [0.1, 0.2, 0.25, 0.3, 0.35]:
		await _cut(players[0])
		await create_timer(absence).timeout
		_restore(players[0])
		var hosting := players[0].room.game._hosting
		await hosting.refresh()
		for player: Player in players.duplicate():
			if player.client.session_id == hosting.host:
				players.erase(player)
				players.push_front(player)
		await _play(players)


# The guest who would be next is offline, and misses two terms.
func _guest_reconnects_during_the_handover() -> void:
	var d := await _join(await _new_player())
	await _play([_a, _b, _c, d])
	await _cut(_b)
	await _expect_away(_a, _b)
	_a.room.close()
	await _play([_c, d])
	_c.room.close()
	await _play([d])
	_restore(_b)
	await _play([d, _b])
	_check(_b.signals == ["handover"] and _b.snapshots.is_empty(), str(_b.signals))


func _unauthenticated_guest_inherits_nothing() -> void:
	await _store(_a, "secret")
	_b.room.close()
	_c.room.close()
	await _play([_a])
	_a.api.auth_timeout = 0
	_a.api.auth_callback = func(_id: int, _data: PackedByteArray) -> void: pass
	var d := await _join(await _new_player())
	await _table.frames(10)
	_a.room.close()
	await _expect(func() -> bool: return d.room.error != null or not d.snapshots.is_empty(), "no end")
	_check(d.snapshots.is_empty(), "the stranger has got %s" % [d.snapshots])


func _lost_host_lets_no_stranger_in() -> void:
	_b.locks = true
	await _a.room.game._hosting.finish()
	await _cut(_a)
	var d := await _new_player()
	var joined: Array[ThrongPeer] = []
	var join := func() -> void: joined.append(await d.client.join_game(_code))
	join.call()
	await _expect(func() -> bool: return _b.room.game.members.size() == 4, "the stranger has no seat")
	_a.room.close()
	_restore(_a)
	await _expect(func() -> bool: return not joined.is_empty(), "the stranger still waits")
	_check(joined.all(func(peer: ThrongPeer) -> bool: return peer.error != null), "it was admitted")
	await _play([_b, _c])


func _successor_frees_the_former_hosts_seat() -> void:
	await _a.room.game._hosting.finish()
	await _cut(_a)
	await _play([_b, _c])
	for member in _b.room.game.members:
		if member.away:
			_b.room.remove_member(member)
	await _expect(func() -> bool: return _c.room.game.members.size() == 2, "the seat is still taken")


func _locked_room_keeps_its_guests() -> void:
	_b.locks = true
	_a.room.close()
	await _play([_b, _c])
	var peer := await _a.client.join_game(_code)
	_check(peer.error != null, "a newcomer was admitted")


func _end_during_a_handover_disconnects() -> void:
	_b.stalled_until = FOREVER
	_a.room.game._hosting.free_seat(_a.client.session_id)
	await _expect(func() -> bool: return "handover" in _c.signals, "no handover")
	_b.client.hosted.close(_b.room.game.id)
	process_frame.connect(_b.client._tick) # its peer is still not polled
	await _expect_end(_c, ThrongError.MATCH_FINISHED)
	_check(_c.signals == ["handover", "ended"], str(_c.signals))


func _host_ends_the_game() -> void:
	_a.sure.rpc("game over")
	_a.room.end_game()
	var error := _a.use(await _a.client.host_game(_code))
	_check(not error, "hosting again: %s" % error)
	await _expect_end(_b, ThrongError.MATCH_FINISHED)
	_check(_b.signals == ["ended"] and "game over" in _b.calls, str(_b.signals))


# The room's node, to which the players move, is killed between the host's last snapshot and its leave.
func _handover_follows_a_killed_node() -> void:
	var has_moved := func(player: Player) -> bool:
		var link := player.client._session.connection.link
		return link and link.url.ends_with("/moved")
	await _expect(func() -> bool: return _table.seats.filter(has_moved).size() >= 2, "no moves")
	await _store(_a, "stored")
	await _a.room.set_open(false)
	print("kill the node")
	OS.read_string_from_stdin()
	await _play([_a, _b, _c])
	_a.room.close()
	await _play([_b, _c])
	_check(_b.snapshots == ["stored"] and _c.signals == ["handover"], str(_b.snapshots, _c.signals))
	_check(not _b.room.is_open and _b.api.refuse_new_connections, "the room is open again")
	await _expect_refusal(ThrongError.MATCH_KICKED, _a)
