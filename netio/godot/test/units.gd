extends SceneTree
# Tests the parts of the addon that need no server.

@warning_ignore_start("untyped_declaration", "unsafe_call_argument", "unsafe_method_access")
@warning_ignore_start("unsafe_property_access")

const Calls := preload("res://addons/throng/internal/calls.gd")
const Clock := preload("res://addons/throng/internal/clock.gd")
const Departures := preload("res://addons/throng/internal/departures.gd")
const Frames := preload("res://addons/throng/internal/frames.gd")
const Json := preload("res://addons/throng/internal/json.gd")
const Link := preload("res://addons/throng/internal/peer_link.gd")
const Reader := preload("res://addons/throng/internal/reader.gd")
const Requests := preload("res://addons/throng/internal/requests.gd")
const SavedSession := preload("res://addons/throng/internal/saved_session.gd")
const Writer := preload("res://addons/throng/internal/writer.gd")

var _random := RandomNumberGenerator.new()
var _checks := 0
var _failed := 0


func _initialize():
	_random.seed = 1
	_values_survive()
	_bad_values_are_errors()
	for _i in 20:
		_link_survives_loss()
	for rate in [10_000, 40_000, 1_000_000]:
		for delay in [10, 200]:
			_link_skips_what_would_queue(rate, delay, 1000)
			_link_skips_what_would_queue(rate, delay, 6000)
	_link_limits_resends()
	_link_limits_what_it_decodes()
	_link_delivers_a_burst_above_its_intake()
	_fuzz_decoders()
	await _calls_fail_before_a_login()
	_slow_restart_keeps_the_seat()
	await _match_calls_are_numbered_and_resent()
	print("%d checks, %d failed" % [_checks, _failed])
	quit()


func _check(ok, what):
	_checks += 1
	if not ok:
		_failed += 1
		print("failed: ", what)


func _values_survive():
	var value := {
		"integers": [0, -1, 200, -40_000, (1 << 53) + 1, 9223372036854775807, -9223372036854775807],
		"floats": [5.0, 0.1 + 0.2, -1e300, 1.5e-7],
		"text": "\ufeff🎮 12 \"34\" \\\\\" 5\v\u0001\n",
		"7": [null, true, {}],
	}
	var decoded = Json.new().decode(Json.new().encode(value))
	_check(decoded == value, decoded)
	var w := Writer.new()
	w.any(value)
	_check(Reader.new(w.data_array).any(5) == value, "MessagePack")
	_check(Json.new().decode("[9223372036854775808, 1e3]") == [9223372036854775808.0, 1e3], "floats")
	_check(Json.new().encode({1: Vector2i(2, 3)}) == '{"1":{"x":2,"y":3}}', "a vector")
	_check(Reader.new([0xa3, 97, 0, 98]).string() == "a\ufffdb", "a zero byte")


func _bad_values_are_errors():
	var cycle := []
	cycle.append(cycle)
	for value in [self, NAN, Color.RED, cycle, {1: 0, "1": 0}, {Vector2.ONE: 1}]:
		var json := Json.new()
		json.encode(value)
		_check(json.problem, type_string(typeof(value)))
	cycle.clear()
	var r := Reader.new([0xcf, 255, 0, 0, 0, 0, 0, 0, 0])
	r.number()
	_check(r.problem, "an integer above 2^63")


func _bytes(size):
	var bytes := PackedByteArray()
	for _i in size:
		bytes.append(_random.randi() >> _random.randi_range(24, 31))
	return bytes


# Reliable packets arrive once and in order, and an unreliable one keeps its place among them.
func _link_survives_loss():
	var sender := Link.new(200)
	var receiver := Link.new(200)
	var sent := []
	var got := []
	for step in 3000:
		var now := step * 16.0
		var loss := 0.3 if step < 300 else 0.0
		if step < 300:
			sent.append(_bytes(_random.randi_range(1, 500) >> _random.randi_range(0, 5)))
			sender.put(Link.Type.RELIABLE, sent[-1])
			sender.put(Link.Type.UNRELIABLE, var_to_bytes(sent.size()))
		var carry := func(_session, batch, to):
			if _random.randf() >= loss:
				for record in to.receive(batch, now):
					if record.type == Link.Type.RELIABLE:
						got.append(record.bytes)
					else:
						_check(bytes_to_var(record.bytes) == got.size(), "overtaken")
			return true
		if step < 300 and _random.randf() < 0.02:
			[sender, receiver][step % 2].resync(now)
		sender.flush(now, carry.bind(receiver))
		receiver.flush(now, carry.bind(sender))
	_check(got == sent and not sender.problem and not receiver.problem, "a lossy link")


# Sends state at 60 frames a second over a path with this many bytes a second, and this delay in
# each direction. After the first seconds, the state is fresh and the path is well used.
func _link_skips_what_would_queue(rate, delay, frame_bytes):
	var sender := Link.new(16 << 10)
	var receiver := Link.new(16 << 10)
	var forth := []
	var back := []
	var path := {"free_at": 0.0}
	var ages := []
	for step in 1800:
		var now := step * 1000.0 / 60
		while forth and forth[0][0] <= now:
			for record in receiver.receive(forth.pop_front()[1], now):
				if now > 10_000:
					ages.append(now - record.bytes.decode_double(0) - delay)
		while back and back[0][0] <= now:
			sender.receive(back.pop_front()[1], now)
		var state := PackedByteArray()
		state.resize(frame_bytes)
		state.encode_double(0, now)
		sender.skips = sender.is_congested()
		sender.put(Link.Type.ORDERED, state)
		var send := func(_session, batch):
			path.free_at = maxf(path.free_at, now) + batch.size() * 1000.0 / rate
			forth.append([path.free_at + delay, batch])
			return true
		sender.flush(now, send)
		var reply := func(_session, batch):
			back.append([now + delay, batch])
			return true
		receiver.flush(now, reply)
	var possible := minf(1200, 20.0 * rate / frame_bytes)
	var age_max: float = 300 + 1000.0 * (4096 + 2 * frame_bytes) / rate
	var what := "%d B/s, %d ms, %d B: %d updates, up to %d ms late"
	var result := what % [rate, delay, frame_bytes, ages.size(), ages.max()]
	_check(ages.max() < age_max and ages.size() > 0.7 * possible, result)


# For ten seconds, the other peer acknowledges nothing, and reports a gap or reconnects in each frame.
func _link_limits_resends():
	var link := Link.new(16 << 10)
	link.put(Link.Type.RELIABLE, _bytes(1 << 20))
	var gap := Link._head(Link.Kind.BATCH_AFTER_GAP, 0, Link.HEAD_BYTES)
	gap.encode_u32(17, 0xffffffff) # the last serial that it claims to have received
	var sent := {"bytes": 0}
	var count := func(_session, batch):
		sent.bytes += batch.size()
		return true
	for frame in 600:
		var now := frame * 1000.0 / 60
		if frame % 2 == 0:
			link.receive(gap, now)
		else:
			link.resync(now)
		link.flush(now, count)
	_check(sent.bytes > 1 << 20 and sent.bytes < 4 << 20, "%d bytes were resent" % sent.bytes)


# For a second, the other peer sends the most batches that the server allows, full of empty records.
func _link_limits_what_it_decodes():
	var link := Link.new(16 << 10)
	link.intake = Link.Budget.new(20_000, 40_000)
	var batch := Link._head(Link.Kind.BATCH, 0, Link.HEAD_BYTES + 4000 * Link.RECORD_HEAD_BYTES)
	var decoded := 0
	for ms in 1000:
		batch.encode_u32(13, ms + 1) # the serial
		decoded += link.receive(batch, ms).size()
	_check(decoded >= 56_000 and decoded <= 64_000, "%d records were decoded" % decoded)


func _link_delivers_a_burst_above_its_intake():
	var sender := Link.new(200)
	var receiver := Link.new(200)
	receiver.intake = Link.Budget.new(200, 400)
	for i in 2000:
		sender.put(Link.Type.RELIABLE, var_to_bytes(i))
	var got := []
	for frame in 1200:
		var now := frame * 1000.0 / 60
		var carry := func(_session, batch, to):
			for record in to.receive(batch, now):
				got.append(bytes_to_var(record.bytes))
			return true
		sender.flush(now, carry.bind(receiver))
		receiver.flush(now, carry.bind(sender))
	_check(got == range(2000), "%d of a burst's records have arrived" % got.size())


# The decoders must return without a script error.
func _fuzz_decoders():
	for _i in 3000:
		var bytes = _bytes(_random.randi_range(0, 60))
		Reader.new(PackedByteArray([0xdc, 0, 3]) + bytes).any(10)
		Reader.new(bytes).skip(5)
		var head := Link._head(Link.Kind.BATCH, 0, Link.HEAD_BYTES)
		head.encode_u32(13, 1) # the serial
		Link.new(200).receive(head + bytes, 0)
		Link.new(200).receive(head.slice(0, 5) + _bytes(18) + bytes, 0)


func _slow_restart_keeps_the_seat():
	var client := ThrongClient.new()
	var seat := "match:00000000-0000-8a7c-b001-000000000000"
	var saved := SavedSession.new("")
	saved.streams = PackedStringArray(["room:lobby", seat])
	var departures := Departures.new(ThrongApi.Operations.new(client._sender), {})
	departures.restore(saved, Frames.Welcome.new())
	Clock.wall_offset += 20.0
	departures.tick()
	_check(departures.unclaimed.keys() == [seat], "only the seat is kept after 20 s")
	Clock.wall_offset += 60.0
	departures.tick()
	_check(departures.unclaimed.is_empty(), "the seat is given up after 80 s")
	client.free()


func _match_calls_are_numbered_and_resent():
	var sent := []
	var results := []
	var calls := Calls.new(
		func(_op_code, data):
			sent.append(Reader.new(data).any(2).slice(1, 3)) # the number and the oldest
			return true
	)
	var requests := Requests.new(60_000)
	requests.limits.frame_bytes_max = 4096
	var reply := ThrongApi.AuthoritativeJoinReply.new()
	reply.calls = true
	calls.joined(requests, reply)
	var add := func(data):
		var result := await calls.perform("a", ThrongMatch._encode("a", data).data_array, null)
		results.append(result.error.code if result.error else result.value)
	var answer := func(number):
		var w := Writer.new()
		w.any([calls._caller, number, "yes"])
		var event := ThrongApi.MatchDataEvent.new()
		event.op_code = Calls.OP_CALL
		event.data = w.data_array
		calls.take(event)

	for data in [1, "x".repeat(4000), 2]:
		add.call(data)
	Clock.wall_offset += 6.0
	calls.flush()
	_check(sent == [[1, 1], [2, 1], [1, 1], [2, 1]], "a large call takes no number, and overdue ones are resent")
	for number in range(2, 33):
		answer.call(number)
		add.call(number)
	_check(sent[-1] == [32, 1], "numbers stay within 32 of the oldest")
	answer.call(1)
	calls.flush()
	_check(sent[-1] == [33, 33], "the oldest call makes room")

	calls.note_frame(false)
	answer.call(33)
	await Clock.next_frame()
	await Clock.next_frame()
	_check(results.count("yes") == 32, "an answer waits for the shared state")
	calls.end(ThrongError.new())
	await Clock.next_frame()
	_check(results.count("yes") == 33 and results[0] == ThrongError.Code.INVALID_ARGUMENT, results)


func _calls_fail_before_a_login():
	var client := ThrongClient.new()
	var room := await client.join_room("lobby")
	var game := await client.find_match()
	var party := await client.create_party()
	var results := [
		room, game, party,
		await room.send("hello"),
		await game.create_peer(),
		await game.call_match("move"),
		await party.play("race"),
		await party.matchmake(),
		await client.play("race"),
		await client.boards.page("weekly"),
		await client.follow([]),
		await client.set_status("idle"),
		await client.purchases.subscriptions(),
	]
	for result in results:
		_check(result.error.code == ThrongError.Code.FAILED_PRECONDITION, result.error)
	_check(not game.send("move") and game.shared.is_empty() and game.smooth(["x"]) == 0, "no match")
	_check((await client.login(ThrongIdentity.custom("player"))).error, "outside the tree")
	client.free()
