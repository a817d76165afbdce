extends RefCounted
# One WebSocket, from its hello to its end.

signal welcomed(welcome: Frames.Welcome)
signal received(kind: int, flags: int, id: int, body: Reader)

enum Stage { OPENING, PROBING, OPENED, SENT_HELLO, REJECTED, WELCOMED }
# A PROBE counts as opened only once the node has answered a ping. A link for a MOVE emits only
# after release().
enum Purpose { PROBE, HELLO, MOVE }
# Other players depend on a player who is PLAYING a match, or WAITING in a party or a search.
enum Activity { IDLE, WAITING, PLAYING }

const Clock := preload("clock.gd")
const Frames := preload("frames.gd")
const Latch := preload("latch.gd")
const Options := preload("options.gd")
const Reader := preload("reader.gd")

# The unsent bytes above which match data is dropped, because it would arrive too late to be of use.
const BACKLOG_BYTES_MAX := 256 << 10
const MEASURE_EVERY := 2000.0
const CLOSE_TOO_BIG := 1009
# The frame ids of the pings that follow a pause, measure the round trip, and precede a move.
const WAKE_PING := 0xffffffff
const TIMED_PING := WAKE_PING - 1
const DRAIN_PING := WAKE_PING - 2

var ended := Latch.new() # its error is the reason
var url: String
var purpose: Purpose
var began := Clock.now()
var stage := Stage.OPENING
var welcome: Frames.Welcome
var goodbye: ThrongError # the server still answers requests, but reads no more
var stale := false # from a long pause in a match until the server has answered a ping
var round_trip := 0.0

var _socket := WebSocketPeer.new()
var _patience: float
var _activity := Activity.IDLE
var _ran_at := Clock.now()
var _received_at := Clock.now()
var _measure_at := 0.0
var _timed_at := 0.0 # when the unanswered TIMED_PING was sent
var _deadline: float # when to give up unless data arrives
var _late_since := -1 # the first frame after the deadline
var _drains := 0 # unanswered DRAIN_PINGs
var _keeps: bool # the frames after a move's welcome wait for release()
var _kept := PackedByteArray() # the rest of the welcome's message; later ones stay in the socket


func _init(address: String, use: Purpose, options: Options) -> void:
	url = address
	purpose = use
	_keeps = use == Purpose.MOVE
	_patience = options.patience_ms
	_deadline = Clock.now() + _patience
	_socket.supported_protocols = ["throng.v1"]
	_socket.inbound_buffer_size = options.message_bytes_max
	_socket.outbound_buffer_size = 32 << 20 # only a limit, which the requests' own limits precede
	_socket.max_queued_packets = 16384
	if _socket.connect_to_url(url, options.tls) != OK:
		end(ThrongError._unavailable("the connection failed"))


# True while requests can be sent.
func is_open() -> bool:
	return stage == Stage.WELCOMED and not ended.is_open and not goodbye


func is_congested() -> bool:
	return _socket.get_current_outbound_buffered_amount() > BACKLOG_BYTES_MAX


func greet(hello: PackedByteArray) -> void:
	stage = Stage.SENT_HELLO
	_deadline = Clock.now() + _patience
	if _socket.get_ready_state() == WebSocketPeer.STATE_OPEN:
		_socket.send(Frames.frame(Frames.HELLO, 0, 1, hello))


# Sends a ping, whose reply shows that the server has read all earlier frames.
func drain() -> void:
	_drains += 1
	_send_ping(DRAIN_PING)


func is_drained() -> bool:
	return _drains == 0


# Continues the state of the link from which the session has moved.
func inherit(activity: Activity, was_stale: bool, last_round_trip: float) -> void:
	_activity = activity
	stale = was_stale
	round_trip = last_round_trip
	_ran_at = Clock.now()
	_received_at = _ran_at


# Handles the frames that have followed a move's welcome.
func release() -> void:
	_keeps = false
	_split(_kept)
	_kept = PackedByteArray()
	poll()


func send(frame: PackedByteArray) -> void:
	var can_send := is_open() and _socket.get_ready_state() == WebSocketPeer.STATE_OPEN
	if can_send and _socket.send(frame) != OK:
		end(ThrongError._unavailable("the connection failed"))


# Sends a ping, and gives up if nothing arrives within the time limit. It tells the server how
# closely to watch this client.
func ping(limit_ms := _silence_max()) -> void:
	if not is_open():
		return
	var id := 0
	if stale:
		id = WAKE_PING
	elif not _timed_at:
		id = TIMED_PING
		_timed_at = Clock.now()
	_send_ping(id)
	_measure_at = Clock.now() + MEASURE_EVERY
	_deadline = minf(_deadline, Clock.now() + limit_ms)


# Keeps the round-trip time current.
func measure() -> void:
	if Clock.now() > _measure_at:
		ping(2 * _silence_max())


# Reads the socket, and detects a dead connection. Call it at least once in each frame.
func tick(activity: Activity) -> void:
	if ended.is_open:
		return
	var now := Clock.now()
	_note_pause(now)
	poll()
	if is_open() and activity != _activity:
		_activity = activity
		ping()
	# After a long frame, the answer may be just about to arrive. So one late frame proves nothing.
	if now <= _deadline:
		_late_since = -1
	elif _late_since < 0:
		_late_since = Engine.get_process_frames()
	if _late_since >= 0 and Engine.get_process_frames() - _late_since >= 2:
		end(ThrongError._unavailable("the server does not answer"))
	elif now - _received_at >= _silence_max() and _deadline > Clock.now() + _silence_max():
		ping() # an earlier ping with a longer limit must not delay the detection


# Only reads the socket.
func poll() -> void:
	if ended.is_open or _is_keeping():
		return
	_socket.poll()
	var state := _socket.get_ready_state()
	if state == WebSocketPeer.STATE_OPEN and stage == Stage.OPENING:
		if purpose == Purpose.PROBE:
			stage = Stage.PROBING
			_socket.send(Frames.frame(Frames.PING, 0, 0, [0x90]))
		else:
			_note_opened()
	while not ended.is_open and not _is_keeping() and _socket.get_available_packet_count() > 0:
		_received_at = _ran_at
		_split(_socket.get_packet())
	if state == WebSocketPeer.STATE_CLOSED:
		end(_close_reason())


func end(reason: ThrongError) -> void:
	if ended.is_open:
		return
	ended.open(goodbye if goodbye else reason)
	_socket.close()
	_socket.poll()


# The silence before a ping, and the ping's time limit. In a match, other players are waiting.
func _silence_max() -> float:
	if _activity == Activity.PLAYING:
		return maxf(_patience / 5, minf(_patience, 2000))
	return _patience


func _note_opened() -> void:
	stage = Stage.OPENED
	_deadline = INF


func _note_pause(now: float) -> void:
	var idle := now - _ran_at
	_ran_at = now
	# After this long, the server has reported the player as away, so the handler knows of the loss.
	if _activity == Activity.PLAYING and idle >= 2 * (_silence_max() + 1000):
		stale = true
		ping()


func _is_keeping() -> bool:
	return _keeps and welcome != null


func _send_ping(id: int) -> void:
	var seconds := 0 if _activity == Activity.IDLE else mini(ceili(_silence_max() / 1000), 60)
	send(Frames.frame(Frames.PING, 0, id, [0x91, seconds]))


# Godot discards a goodbye that arrives with the close frame, whose text then gives its number.
func _close_reason() -> ThrongError:
	var text := _socket.get_close_reason()
	var number := text.get_slice(": ", 0)
	if number.length() == 4 and number.is_valid_int():
		if stage != Stage.WELCOMED:
			stage = Stage.REJECTED
		return Frames.goodbye(number.to_int(), text.substr(6))
	if _socket.get_close_code() == CLOSE_TOO_BIG:
		text = "a message was larger than the setting throng/message_bytes_max"
		push_error("Throng: " + text)
		return ThrongError._unavailable(text)
	return ThrongError._unavailable("the connection was closed")


func _split(message: PackedByteArray) -> void:
	var at := 0
	while at < message.size() and not ended.is_open:
		if _is_keeping():
			_kept = message.slice(at)
			return
		var next := at + 4 + Reader.new(message, at).uint(4)
		if next <= at + Frames.HEADER_BYTES or next > message.size():
			return end(ThrongError._internal("the server sent a frame with a wrong length"))
		var r := Reader.new(message, at + 4, next)
		var kind := r.uint(2)
		var flags := r.uint(2)
		var id := r.uint(4)
		if stage == Stage.WELCOMED:
			_dispatch(kind, flags, id, r)
		else:
			_read_greeting(kind, flags, r)
		at = next


func _read_greeting(kind: int, flags: int, body: Reader) -> void:
	if stage == Stage.PROBING and kind == Frames.PING and flags == Frames.REPLY:
		return _note_opened()
	var answers_hello := kind == Frames.HELLO and stage == Stage.SENT_HELLO
	if not answers_hello and kind != Frames.GOODBYE:
		return
	stage = Stage.REJECTED
	if kind == Frames.GOODBYE:
		return end(Frames.read_goodbye(body))
	if flags & Frames.ERROR:
		return end(Frames.read_error(body))
	var reply := Frames.Welcome.new()
	reply.read(body)
	if body.problem:
		return end(body.error())
	stage = Stage.WELCOMED
	welcome = reply
	_deadline = INF
	if not _keeps:
		welcomed.emit(welcome)


func _dispatch(kind: int, flags: int, id: int, body: Reader) -> void:
	if kind == Frames.GOODBYE:
		goodbye = Frames.read_goodbye(body)
		_deadline = Clock.now() + _patience
	elif not goodbye:
		_deadline = INF
	if kind != Frames.PING:
		received.emit(kind, flags, id, body)
	elif not flags & Frames.REPLY:
		ping()
	elif id == DRAIN_PING:
		_drains -= 1
	elif id == TIMED_PING and _timed_at:
		if not stale:
			round_trip = Clock.now() - _timed_at
		_timed_at = 0.0
	elif id == WAKE_PING and stale:
		stale = false
		received.emit(Frames.MISSED, 0, 0, body)
