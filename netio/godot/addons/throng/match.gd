class_name ThrongMatch
extends ThrongDataStream
## A relayed or authoritative match.
##
## In a relayed match, [method create_peer] gives you Godot's own networking. In an authoritative
## one, use [method send], [method call_match], [signal message_received] and [member shared], or a
## [ThrongSpawner].

## The handler has sent a named message. Up to 1,024 messages wait until this signal is connected.
signal message_received(name: String, data: Variant)
## A tick has changed [member shared].
signal shared_changed

signal _peer_data_received(session: String, data: PackedByteArray)
signal _ticked
signal _leaving

## The code of a public match, for [method ThrongClient.play].
const NO_CODE := "(no code)"

const _Calls := preload("internal/calls.gd")
const _Farewells := preload("internal/farewells.gd")
const _Hosting := preload("internal/hosting.gd")
const _Reader := preload("internal/reader.gd")
const _Replica := preload("internal/replica.gd")
const _Timeline := preload("internal/timeline.gd")

const _OP_RESUMED := -1
const _OP_JSON := -2
const _OP_BINARY := -3
const _OP_NAMED := -4
const _OP_PEER := -5
const _DEPTH_MAX := _Calls.DEPTH_MAX
const _FIRST_FRAME_WITHIN := 30_000.0

## An authoritative match's label when this player joined, or the label of a room joined by its code.
var label := ""
## The code with which others join, in upper case, if the match was joined or watched with one.
var code := ""
## The parts that the match shares with this player. They are read-only, and a tick replaces the
## branches that it changes. All numbers are floats.
var shared: Dictionary:
	get:
		return _replica.copy.state if _replica.copy else {}
## The milliseconds that a recent ping of the server took. Once the game has read it, it is measured
## every two seconds. See also [method ThrongPeer.get_round_trip].
var round_trip: float:
	get:
		_measures = true
		return _session.connection.link.round_trip if _is_online() else 0.0
## True if the match comes from [method ThrongClient.watch]. Sending, calls and statuses then fail
## with FAILED_PRECONDITION.
var is_spectator: bool:
	get:
		return _spectating

var _metadata := {}
var _spectating := false
var _watch_code := "" # a spectator needs it again whenever its session has to enter the match
var _movable := false # joined through play, so the server may move a player who waits alone
@warning_ignore_start("unused_private_class_variable") # ThrongPeer uses them
var _may_host := false
var _has_peer := false
@warning_ignore_restore("unused_private_class_variable")
var _hosting: _Hosting # null unless the match is a room
var _farewells := _Farewells.new()
var _is_leaving := false
var _shares := false
var _measures := false # the game reads round_trip
var _joining := false # frames and answers can arrive before the reply that announces them
var _early: Array[ThrongApi.MatchDataEvent] = []
var _replica := _Replica.new(_ask_for_frames)
var _calls := _Calls.new(send_data)
var _messages := _Mailbox.new(message_received)


## Sends a named message to the handler. A Vector2 or Vector3 arrives as an object with x, y and z.
## [br]Like [method ThrongDataStream.send_data], it returns false if the message was dropped. If the
## handler rejects it, the client emits [signal ThrongClient.error_occurred].
func send(name: String, data: Variant = null) -> bool:
	var message := _encode(name, data)
	if message.problem and not is_closed:
		_session.report(ThrongError._invalid(message.problem))
		return false
	return send_data(_OP_NAMED, message.data_array)


## Sends a named message to a handler from defineMatch, and returns the result of the message's
## function. [member shared] then shows the call's effect. Calls apply once and in order, also
## across reconnects and failovers, and wait while the client is offline.
## [br]If the handler rejects the call, the error is INVALID_ARGUMENT with the handler's text. The
## call also fails after [member ThrongClient.timeout] and when the match closes, with
## [member ThrongError.outcome_unknown] if it was sent.
func call_match(name: String, data: Variant = null, cancel: ThrongCancel = null) -> ThrongValue:
	if is_closed:
		return _Calls.failure(ThrongError.new(ThrongError.Code.FAILED_PRECONDITION, _stop.reason.message))
	var refusal := _check_player("make calls")
	if refusal:
		return _Calls.failure(refusal)
	var message := _encode(name, data)
	if message.problem:
		return _Calls.failure(ThrongError._invalid(message.problem))
	return await _calls.perform(name, message.data_array, cancel)


## Connects to the other players of a relayed match, and returns a peer for
## [member MultiplayerAPI.multiplayer_peer]. Check its [member ThrongPeer.error].
## [br]If the match has no host yet, this player becomes the host, unless it has joined by id. In a
## room, the server names the host: see [method ThrongClient.host_game]. As with other
## peers, a guest must wait for [signal MultiplayerAPI.connected_to_server] before an RPC.
func create_peer(cancel: ThrongCancel = null) -> ThrongPeer:
	var peer := ThrongPeer.new()
	await peer._connect_to(self, cancel)
	return peer


## Leaves the match. It first waits up to ten seconds for the other peers to acknowledge the last
## packets of this player's [ThrongPeer].
func leave() -> ThrongResult:
	if not _is_leaving:
		_is_leaving = true
		_leaving.emit()
	while not _farewells.is_empty() and not is_closed:
		await _Clock.next_frame()
	if _hosting and not is_closed:
		await _hosting.finish()
	return await super()


## Returns the server's clock, in milliseconds since 1970. It is 0 if the match shares no state.
func time() -> float:
	if not _replica.copy:
		return 0.0
	return _replica.timeline.arriving(_Clock.now()) + round_trip / 2


## Returns a shared number for drawing, as it was two updates ago, or more with jitter. Call it for
## each drawn frame, as in [code]smooth(["ships", id, "x"])[/code]. A missing number is 0.
## [br]For an angle, [param turn] is the size of a full turn, such as TAU. A change larger than
## [param snap] is a jump, which is not blended.
func smooth(path: Array, turn := 0.0, snap := INF) -> float:
	var blend := _replica.timeline.blend(_Clock.now())
	var from: Variant = _Timeline.find(blend.from, path)
	var to: Variant = _Timeline.find(blend.to, path)
	var value: Variant = blend.mix(from, to, _Timeline.find(shared, path), turn, snap)
	return value if value is float else 0.0


static func _encode(name: String, data: Variant) -> _Writer:
	var converter := _Json.new()
	var value: Variant = converter.plain(data, _DEPTH_MAX)
	var w := _Writer.new()
	if converter.problem:
		w.problem = "cannot send %s: %s" % [name, converter.problem]
	else:
		w.any([name, value])
	return w


func _check_player(action: String) -> ThrongError:
	if not _spectating:
		return null
	return ThrongError.new(ThrongError.Code.FAILED_PRECONDITION, "a spectator cannot " + action)


func _is_online() -> bool:
	return not is_closed and _session.connection.is_online


# Reads the socket now, instead of later in the frame.
func _read_socket() -> void:
	if _session.client:
		_session.client._tick()


# Also notices a peer that the game has detached earlier in this frame.
func _has_begun_to_leave() -> bool:
	_ticked.emit()
	return _is_leaving


func _send_to_peer(session: String, batch: PackedByteArray) -> bool:
	return send_data(_OP_PEER, batch, [session])


func _free_seat(session: String) -> void:
	if _roster.by_session.has(session):
		_hosting.free_seat(session)


func _ask_for_frames(data: PackedByteArray) -> bool:
	return _shares and _post(_OP_BINARY, data, _EVERYONE)


func _begin() -> void:
	if _Ids.is_hosted(id):
		_hosting = _Hosting.new(_session, id, _stop)
	_joining = _Ids.is_authoritative(id) # data from before a restart waits for the reply too
	await super()


func _enter() -> ThrongError:
	if not _Ids.is_authoritative(id):
		return await super()
	_joining = true
	var reply: ThrongApi.AuthoritativeJoinReply
	if _spectating:
		reply = await _session.internal.matches.watch(id, _watch_code, true, _stop)
	else:
		reply = await _session.internal.matches.join(id, _metadata, true, _stop, _movable)
	_joining = false
	if not reply.error:
		label = reply.label
		if _spectating:
			code = reply.code
		_shares = reply.shares
		_replica.paced = reply.paced
		_calls.joined(_session.connection.requests, reply)
		_replica.renew(_Clock.now())
	var early := _early
	_early = []
	for event in early:
		_receive_data(event)
	return reply.error


func _refresh() -> ThrongError:
	_replica.check(_Clock.now())
	var failure := await super()
	if _hosting and not failure:
		failure = await _hosting.refresh() # the push may have been lost
	var deadline := _Clock.now() + _FIRST_FRAME_WITHIN
	while not failure and _shares and not _replica.copy:
		if _replica.is_current(_Clock.now()): # a download is in progress
			deadline = _Clock.now() + _FIRST_FRAME_WITHIN
		if not _present or _Clock.now() > deadline:
			failure = ThrongError._unavailable("the match has not sent its state")
			failure.outcome_unknown = true # its join may have run
			return failure
		await _Clock.next_frame()
	return failure


func _entered() -> void:
	super()
	if _opened:
		_calls.resend()


func _missed() -> void:
	super()
	_calls.resend()


func _end(reason: ThrongError, requested := false) -> void:
	_calls.end(reason)
	super(reason, requested)


func _tick() -> void:
	super()
	_calls.flush()
	_messages.flush()
	if _shares and _is_online():
		_replica.check(_Clock.now())
	if (_shares or _measures) and _is_online():
		_session.connection.link.measure()
	if not _farewells.is_empty():
		_farewells.tick(self)
	if _hosting and not is_closed:
		_hosting.tick()
	_ticked.emit()


func _receive(kind: int, body: ThrongResult) -> void:
	if kind == ThrongApi.Push.HOSTED_CHANGED and _hosting:
		_hosting.note(body as ThrongApi.HostedHost)
	else:
		super(kind, body)


func _receive_data(event: ThrongApi.MatchDataEvent) -> void:
	if _calls.take(event):
		return
	if event.op_code == _OP_RESUMED:
		_calls.resend()
	if _joining and _early.size() < _Mailbox.WAITING_MAX:
		_early.append(event)
	elif event.op_code == _OP_PEER and event.session and not _Ids.is_authoritative(id):
		if not _farewells.receive(event.session, event.data):
			_peer_data_received.emit(event.session, event.data)
	elif event.op_code == _OP_BINARY and _shares:
		_receive_frame(event.data)
	elif event.op_code == _OP_JSON and _shares:
		_replica.renew(_Clock.now())
		_calls.note_frame(false)
	elif _is_online() and _session.connection.link.stale:
		return
	elif event.op_code != _OP_NAMED or event.sender or not _receive_named(event.data):
		super(event)


func _receive_frame(data: PackedByteArray) -> void:
	var before := shared
	var copy := _replica.copy
	if not _replica.receive(data, _Clock.now()):
		_session.report(ThrongError._internal("the server sent a malformed frame of shared state"))
	_calls.note_frame(_replica.copy != copy)
	if shared != before:
		shared_changed.emit()


# Returns false for other data, because a game may use the op code for its own.
func _receive_named(data: PackedByteArray) -> bool:
	var r := _Reader.new(data)
	var decoded: Variant = r.any(_DEPTH_MAX + 1)
	if r.problem or decoded is not Array:
		return false
	var fields: Array = decoded
	fields.resize(3) # the name, the data and an error
	if fields[0] is not String:
		return false
	if fields[2] is String:
		var text := 'the match has rejected the message "%s": %s' % [fields[0], fields[2]]
		_session.report(ThrongError._invalid(text))
	else:
		_messages.deliver(fields.slice(0, 2), data.size())
	return true
