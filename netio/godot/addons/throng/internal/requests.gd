extends RefCounted
# Queues requests, sends them within the server's limits, and retries them until they are answered
# or time out.

signal failed(error: ThrongError) # a request that nobody waits for

# Decides how a request is sent, and whether it is resent when its reply is lost.
enum Mode {
	READ, # has no effect
	NUMBERED, # a write with a request id, which the server applies once
	UNNUMBERED, # an idempotent write, whose request id is zero
	REPEATABLE, # has an effect that is safe to repeat
	ONCE, # has an effect that a retry would repeat, so it is not resent
}

const Clock := preload("clock.gd")
const Frames := preload("frames.gd")
const Latch := preload("latch.gd")
const Link := preload("link.gd")
const Reader := preload("reader.gd")
const Writer := preload("writer.gd")

# Limits on the game's unanswered requests, which pile up while the client is offline.
const CALLS_MAX := 4096
const CALLS_BYTES_MAX := 16 << 20
# The widest range of write numbers that the server accepts.
const WINDOW_MAX := 64
# The most bytes that a request id adds to a body.
const ID_BYTES := 20

var held := false # the game's requests wait, because streams are being entered again
var timeout: float # in milliseconds
var limits := Frames.Welcome.new()

var _calls: Dictionary[Call, bool] = {} # in the order of the calls
var _writes: Array[Call] = [] # the admitted numbered writes, by seq
var _sent: Dictionary[int, Call] = {}
var _others := 0 # admitted calls that are not numbered
var _bytes := 0
var _last_seq := 0
var _last_id := 0
var _throttled_until := 0.0
var _link: Link
var _paused := false # during a move
var _posts: Array[PackedByteArray] = [] # the frames without a reply that wait meanwhile
var _posts_bytes := 0
var _closed: ThrongError


class Call:
	var name: String
	var kind: int
	var mode: Mode
	var body: PackedByteArray
	var reply: ThrongResult
	var lane: String
	var internal: bool
	var cancel: ThrongCancel

	var done := Latch.new()
	var deadline := 0.0
	var admitted := false # it has a place in its window, which it keeps for a retry
	var seq := 0
	var id := 0 # the frame id while a reply is awaited
	var retries := 0
	var not_before := 0.0
	var maybe_done := false # an earlier attempt may have taken effect
	var last_error: ThrongError

	func is_cancelled() -> bool:
		return cancel != null and cancel.reason != null


func _init(timeout_ms: float) -> void:
	timeout = timeout_ms


func has_calls_in_flight() -> bool:
	return not _sent.is_empty()


func has_unanswered_writes() -> bool:
	for c: Call in _calls:
		if c.mode != Mode.READ and not c.done.is_open:
			return true
	return false


func perform(c: Call) -> ThrongError:
	var refusal := _check(c)
	if refusal:
		return refusal
	c.deadline = Clock.now() + timeout
	_calls[c] = true
	_bytes += c.body.size()
	if _can_send():
		flush()
	return await c.done.wait()


# Sends a request that gets no reply. Returns false if it was dropped instead.
func post(kind: int, body: Writer) -> bool:
	var size := Frames.HEADER_BYTES + body.get_size()
	var error := ThrongError._invalid(body.problem) if body.problem else _check_size("the data", size)
	if error:
		failed.emit(error)
		return false
	if not _has_room_to_post() or Clock.now() < _throttled_until:
		return false
	var frame := Frames.frame(kind, Frames.NO_REPLY, 0, body.data_array)
	if _paused:
		_posts.append(frame)
		_posts_bytes += size
	else:
		_link.send(frame)
	return true


# Queues everything until resume(), even the requests that get no reply.
func pause() -> void:
	_paused = true


# Sends the queue. Match data goes first, so that a request to leave does not overtake it.
func resume() -> void:
	_paused = false
	for frame in _posts:
		if _can_send():
			_link.send(frame)
	_posts.clear()
	_posts_bytes = 0
	flush()


func attach(link: Link, welcome: Frames.Welcome) -> void:
	_link = link
	limits = welcome


# Prepares the unanswered requests for the next connection.
func detach() -> void:
	_link = null
	_sent.clear()
	_others = 0
	for c: Call in _calls.keys():
		c.maybe_done = c.maybe_done or c.id != 0
		c.admitted = c.admitted and c.mode == Mode.NUMBERED
		c.id = 0
		c.not_before = 0.0
		if c.done.is_open or (c.mode == Mode.ONCE and c.maybe_done):
			_give_up(c, ThrongError._unavailable("the connection was lost before the reply"))


func close(reason: ThrongError) -> void:
	_closed = reason
	for c: Call in _calls.keys():
		_give_up(c, reason)
	detach()


# Fails the calls that are cancelled or too old, and sends those that the windows have room for.
func flush() -> void:
	if _calls.is_empty():
		return
	var now := Clock.now()
	var lanes := {}
	for c: Call in _calls.keys():
		# This precedes sending, because after a long sleep the server may have forgotten the id.
		if now > c.deadline:
			var why := "no reply in" if _link else "the client is offline, and has waited for"
			var text := "%s %s s" % [why, timeout / 1000]
			_give_up(c, ThrongError.new(ThrongError.Code.DEADLINE_EXCEEDED, text))
		elif c.is_cancelled():
			_give_up(c, c.cancel.reason)
		if c.done.is_open and not c.id:
			continue
		var behind := c.lane != "" and lanes.has(c.lane)
		lanes[c.lane] = true
		if c.id or now < c.not_before or (not c.internal and (held or behind)):
			continue
		if _can_send() and _admit(c):
			_transmit(c)


func answer(kind: int, flags: int, id: int, body: Reader) -> void:
	var error: ThrongError = null
	if flags & Frames.ERROR:
		error = Frames.read_error(body)
		if body.problem:
			return _link.end(error)
		error.trace = "%s-%d" % [limits.trace, id]
	var c: Call = _sent.get(id)
	if not c or c.kind != kind:
		return _report(error)
	_sent.erase(id)
	c.id = 0
	if not error:
		_complete(c, body)
	elif _may_retry(c, error):
		var delay := maxf(error.retry_after * 1000, minf(20 * 2.0 ** c.retries, 2000))
		c.retries += 1
		c.maybe_done = c.maybe_done or error.outcome_unknown
		c.last_error = error
		c.not_before = Clock.now() + delay + Clock.jitter(delay / 4)
	else:
		# A hook can reject the retry of an applied write, so an error does not cover earlier attempts.
		error.outcome_unknown = c.mode != Mode.READ and (error.outcome_unknown or c.maybe_done)
		_finish(c, error)


func _can_send() -> bool:
	return _link != null and _link.is_open() and not _paused


func _has_room_to_post() -> bool:
	if _paused:
		return _posts_bytes <= Link.BACKLOG_BYTES_MAX
	return _can_send() and not _link.is_congested()


func _check(c: Call) -> ThrongError:
	if _closed:
		return _closed
	if not c.internal and (_calls.size() >= CALLS_MAX or _bytes + c.body.size() > CALLS_BYTES_MAX):
		var text := "too many requests are waiting for the server"
		var error := ThrongError.new(ThrongError.Code.RESOURCE_EXHAUSTED, text)
		error.retry_after = 1.0
		return error
	return _check_size(c.name, Frames.HEADER_BYTES + ID_BYTES + c.body.size())


func _check_size(name: String, size: int) -> ThrongError:
	if size <= limits.frame_bytes_max:
		return null
	var text := "%s has %d bytes, but the server's frame_bytes_max is %d"
	return ThrongError._invalid(text % [name, size, limits.frame_bytes_max])


func _report(error: ThrongError) -> void:
	if not error or error.reason == ThrongError.GAME_CLOSED: # maintenance has its own signal
		return
	# Data was under way when the player was removed, which the stream's own signal reports.
	if error.reason == ThrongError.STREAM_NOT_MEMBER:
		return
	if error.code == ThrongError.Code.RESOURCE_EXHAUSTED:
		_throttled_until = Clock.now() + error.retry_after * 1000
	failed.emit(error)


# The number of the oldest unanswered write.
func _low() -> int:
	return _writes[0].seq if _writes else _last_seq + 1


func _admit(c: Call) -> bool:
	if c.admitted:
		return true
	if c.mode == Mode.NUMBERED:
		if _last_seq + 1 >= _low() + mini(limits.requests_max, WINDOW_MAX):
			return false
		_last_seq += 1
		c.seq = _last_seq
		_writes.append(c)
	else:
		if _others >= limits.requests_max:
			return false
		_others += 1
	c.admitted = true
	return true


func _transmit(c: Call) -> void:
	_last_id = _last_id % 0x7fffffff + 1
	c.id = _last_id
	_sent[c.id] = c
	var body := c.body
	if c.mode == Mode.NUMBERED or c.mode == Mode.UNNUMBERED:
		var fields := Reader.new(body)
		var w := Writer.new()
		w.array(fields.array() + 2)
		w.number(c.seq)
		w.number(_low() if c.seq else 0)
		body = w.data_array + body.slice(fields.at)
	_link.send(Frames.frame(c.kind, 0, c.id, body))


func _complete(c: Call, body: Reader) -> void:
	if not c.done.is_open:
		c.reply._read(body)
	var error := body.error()
	if error:
		error.outcome_unknown = c.mode != Mode.READ
	_finish(c, error)


func _may_retry(c: Call, error: ThrongError) -> bool:
	if c.done.is_open or error.from_script or Clock.now() + error.retry_after * 1000 > c.deadline:
		return false
	if error.outcome_unknown and c.mode == Mode.ONCE:
		return false
	# A late hello may have taken the session. This error can overtake the goodbye that says so.
	if error.reason == ThrongError.SESSION_NOT_BOUND and c.mode == Mode.UNNUMBERED:
		return c.retries < 6
	if error.retry_after > 0:
		return true
	return error.outcome_unknown and c.mode == Mode.NUMBERED and error.code != ThrongError.Code.ABORTED


func _give_up(c: Call, why: ThrongError) -> void:
	var error := why._copy()
	error.message = "%s: %s" % [c.name, why.message]
	if c.last_error:
		error.message += "; the last reply was %s" % c.last_error
	error.outcome_unknown = c.mode != Mode.READ and (c.maybe_done or c.id != 0)
	_finish(c, error)


func _finish(c: Call, error: ThrongError) -> void:
	c.done.open(error)
	# A call in flight keeps its place until it is answered, because the server counts it.
	if c.id or not _calls.erase(c):
		return
	_bytes -= c.body.size()
	if c.admitted and c.mode == Mode.NUMBERED:
		_writes.erase(c)
	elif c.admitted:
		_others -= 1
