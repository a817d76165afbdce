extends SceneTree
# Tests the rules of ThrongPeer that the differential test cannot see, such as timing.

const Pacer := preload("res://addons/throng/internal/peer_pacer.gd")
const Link := preload("res://addons/throng/internal/peer_link.gd")
const Seat := preload("seat.gd")
const Table := preload("table.gd")

var _failed := 0


func _initialize() -> void:
	Engine.max_fps = 60
	await process_frame
	_sixteen_players_fit_the_rate_limit()
	var tests: Array[Callable] = [
		_answer_takes_two_frames,
		_packets_leave_before_a_long_frame,
		_frame_keeps_its_order,
		_refusal_holds_within_a_frame,
		_detached_peer_can_join_again_at_once,
		_large_transfer_arrives,
		_forced_disconnect_emits_no_signal,
		_guests_know_each_others_members,
		_match_hides_its_room,
		_member_cannot_take_the_host_role,
		_host_of_an_older_addon_is_reported,
		_player_by_id_waits_for_a_host,
		_waiting_player_replaces_a_leaving_host,
		_leave_waits_for_the_last_packets,
	]
	for test in tests:
		var table := Table.new(false)
		await table.gather(3)
		await test.call(table, table.seats[0], table.seats[1])
		table.clear()
	print("%d failed" % _failed)
	await process_frame
	quit()


func _check(ok: bool, what: String) -> void:
	if not ok:
		_failed += 1
		print("failed: ", what)


# A host whose every frame has reliable and unreliable packets for fifteen guests.
func _sixteen_players_fit_the_rate_limit() -> void:
	for fps: int in [60, 240]:
		var sent: Dictionary[String, int] = {"messages": 0, "frames": 0}
		var send := func(_session: String, _batch: PackedByteArray) -> bool:
			sent["messages"] += 1
			return true
		var pacer := Pacer.new(send)
		var links := range(15).map(func(_i: int) -> Link: return Link.new(16 << 10))
		for frame in 20 * fps:
			var now := frame * 1000.0 / fps
			for link: Link in links:
				for type: int in [Link.Type.RELIABLE, Link.Type.ORDERED, Link.Type.ORDERED]:
					link.put(type, [1])
					pacer.send_early(link, type, now)
				link.put(Link.Type.UNRELIABLE, [1])
			var before := sent["messages"]
			pacer.send_round(links, now)
			sent["frames"] += int(sent["messages"] > before)
		_check(sent["messages"] <= 20 * 950 + 1000 and sent["frames"] >= 20 * 60, "%d fps: %s" % [fps, sent])


func _answer_takes_two_frames(table: Table, host: Seat, guest: Seat) -> void:
	host.got.connect(func(value: int) -> void: host.sure.rpc(value))
	Engine.max_fps = 10 # so that only frames count
	var counts: Array[int] = []
	for i in 9:
		await create_timer(0).timeout # after this frame's polls
		var began := Engine.get_process_frames()
		guest.sure.rpc_id(1, i)
		await table.until(func() -> bool: return guest.calls.has(i))
		counts.append(Engine.get_process_frames() - began)
	Engine.max_fps = 60
	counts.sort()
	_check(counts[4] <= 2, "frames for an RPC and its answer: %s" % [counts])
	var peer: ThrongPeer = guest.peer
	_check(peer.get_round_trip() > 0, "no round trip")


# The frame does not end, and only the guest runs.
func _packets_leave_before_a_long_frame(_table: Table, host: Seat, guest: Seat) -> void:
	host.sure.rpc("seed")
	host.sure.rpc("load")
	host.loose.rpc("wait")
	var deadline := Time.get_ticks_msec() + 10_000
	while guest.calls.size() < 3 and Time.get_ticks_msec() < deadline:
		guest.api.poll()
		OS.delay_msec(5)
	_check(guest.calls == ["seed", "load", "wait"], "during a long frame: %s" % [guest.calls])


func _frame_keeps_its_order(table: Table, _host: Seat, guest: Seat) -> void:
	var other := table.seats[2]
	for i in 100: # more than can leave early
		guest.loose.rpc(2 * i)
		guest.sure.rpc(2 * i + 1)
	await table.until(func() -> bool: return other.calls.has(199))
	var sorted := other.calls.duplicate()
	sorted.sort()
	_check(other.calls == sorted and sorted.size() > 100, "the order: %s" % [other.calls])


func _refusal_holds_within_a_frame(table: Table, host: Seat, _guest: Seat) -> void:
	host.api.peer_connected.connect(func(_id: int) -> void: host.api.refuse_new_connections = true)
	var errors: Array[ThrongError] = []
	var enter := func(seat: Seat) -> void: errors.append(await table.enter(seat))
	for _i in 3:
		table.add_seat(Seat.new(), await table.log_in())
	host.stalled_until = Engine.get_process_frames() + 60
	for seat: Seat in table.seats.slice(3):
		enter.call(seat)
	await table.until(func() -> bool: return errors.size() == 3)
	_check(errors.count(null) == 1, str(errors))
	_check(host.api.get_peers().size() == 3, "the peers are %s" % host.api.get_peers())


func _detached_peer_can_join_again_at_once(table: Table, host: Seat, guest: Seat) -> void:
	var kept := guest.peer
	guest.api.multiplayer_peer = null
	var error := await table.enter(guest)
	_check(not error, "joining again: %s" % error)
	_check(kept.get_connection_status() == kept.CONNECTION_DISCONNECTED, "still connected")
	var is_replaced := await table.until(func() -> bool: return Array(host.api.get_peers()) == [3, 4])
	_check(is_replaced, "the peers are %s" % host.api.get_peers())


func _large_transfer_arrives(table: Table, host: Seat, guest: Seat) -> void:
	var peer: ThrongPeer = host.peer
	var bytes := PackedByteArray()
	bytes.resize(2 << 20)
	for _i in 3:
		host.sure.rpc_id(2, bytes)
	_check(peer.get_backlog(2) > 6 << 20 and peer.get_backlog(3) < 1000, "the backlog")
	var has_drained := await table.until(func() -> bool: return peer.get_backlog() == 0)
	await table.frames(2)
	_check(has_drained and guest.calls == [bytes, bytes, bytes], "a transfer of 6 MiB")


func _forced_disconnect_emits_no_signal(table: Table, host: Seat, guest: Seat) -> void:
	var gone: Array[int] = []
	host.peer.peer_disconnected.connect(func(id: int) -> void: gone.append(id))
	host.peer.disconnect_peer(2, true)
	host.peer.disconnect_peer(3)
	await guest.api.server_disconnected
	await table.frames(2)
	_check(gone == [3], "the signals are for %s" % [gone])


func _guests_know_each_others_members(table: Table, _host: Seat, guest: Seat) -> void:
	var peer: ThrongPeer = guest.peer
	var other := table.seats[2]
	other.peer.close()
	var id: int = await guest.api.peer_disconnected
	var member := peer.get_member(id)
	_check(member and member.user == other.client.user_id, "the member who is leaving")
	var is_gone := await table.until(func() -> bool: return peer.get_member(id) == null)
	_check(is_gone, "the member who has left")


func _match_hides_its_room(table: Table, _host: Seat, _guest: Seat) -> void:
	var device := "device-%d" % randi()
	var seat := table.add_seat(Seat.new(), await table.log_in(device))
	await table.enter(seat)
	var peer: ThrongPeer = seat.peer
	var id := peer.game.id
	_check(seat.client.current_match == peer.game and id == ThrongClient._Ids.of_named_match(table.match_name), id)
	seat.client.free()
	seat.client = null
	var restarted := table.add_seat(Seat.new(), await table.log_in(device))
	var restored := restarted.client.restored_matches()
	_check(restored == PackedStringArray([id]), "the restored matches are %s" % restored)
	var error := await table.enter(restarted)
	_check(not error, "joining after a restart: %s" % error)


func _member_cannot_take_the_host_role(table: Table, host: Seat, guest: Seat) -> void:
	var peer: ThrongPeer = guest.peer
	await peer.game.set_status("[host]")
	var second := await guest.client.hosted.create(4, peer._room.code)
	_check(second.error and second.error.reason == ThrongError.MATCH_CODE_TAKEN, str(second.error))
	var error := await table.enter(table.add_seat(Seat.new(), await table.log_in()))
	_check(not error and await table.until(func() -> bool: return host.api.get_peers().size() == 3), str(error))


func _host_of_an_older_addon_is_reported(table: Table, _host: Seat, _guest: Seat) -> void:
	var errors: Array[ThrongError] = []
	for seat in table.seats:
		seat.client.error_occurred.connect(errors.append)
	var old := table.add_seat(Seat.new(), await table.log_in())
	var game := await old.client.join_named_match(table.match_name)
	await game.set_status("[host]")
	var is_reported := await table.until(func() -> bool: return not errors.is_empty())
	_check(is_reported and errors[0].message.contains("0.7.0"), "the errors are %s" % [errors])


func _player_by_id_waits_for_a_host(table: Table, host: Seat, guest: Seat) -> void:
	var created := await host.client.create_match()
	var joined := await guest.client.join_match(created.id)
	var peers: Array[ThrongPeer] = []
	var connect_guest := func() -> void: peers.append(await joined.create_peer())
	connect_guest.call()
	await guest.client.hosted.find("a later request")
	var first := await created.create_peer()
	await table.until(func() -> bool: return not peers.is_empty())
	_check(first.get_unique_id() == 1 and peers[0].get_unique_id() == 2, str(first.error, peers[0].error))


func _waiting_player_replaces_a_leaving_host(table: Table, host: Seat, _guest: Seat) -> void:
	var peer: ThrongPeer = host.peer
	peer._role.stop() # it answers nobody
	var seat := table.add_seat(Seat.new(), await table.log_in())
	table.enter(seat)
	await table.until(func() -> bool: return peer._room.count == 4)
	peer.close()
	_check(await table.until(func() -> bool: return seat.peer != null), "the player still waits")
	_check(seat.peer.get_unique_id() == 1, "its id is %d" % seat.peer.get_unique_id())


func _leave_waits_for_the_last_packets(table: Table, host: Seat, guest: Seat) -> void:
	var peer: ThrongPeer = guest.peer
	var bytes := PackedByteArray()
	bytes.resize(1 << 20)
	guest.sure.rpc_id(1, bytes)
	await peer.game.leave()
	guest.client.free()
	guest.client = null
	_check(await table.until(func() -> bool: return host.calls == [bytes]), "the packet was lost")
