extends RefCounted
# Keeps a player's copy of a match's shared state, and asks for the whole state whenever that copy
# may be wrong.

const Patch := preload("patch.gd")
const Pieces := preload("pieces.gd")
const Timeline := preload("timeline.gd")

# The server answers one request a second, and sends at least one frame a second.
const ASK_EVERY := 1000.0
const SILENCE_MAX := 2500.0
# For this long after a report, a tick without a frame was probably skipped, and not uneventful.
const BUSY_FOR := 1000.0
const ASK_WHOLE := 0

var timeline := Timeline.new()
var copy: Patch.Copy
var paced := false # the server expects reports

var _send: Callable
var _pieces := Pieces.new()
var _trust_until := -INF
var _busy_until := -INF
var _ask_at := -INF


# The function sends bytes to the match, and returns whether it could.
func _init(send: Callable) -> void:
	_send = send


# Returns false if the frame is malformed.
func receive(data: PackedByteArray, now: float) -> bool:
	var result := _pieces.add(data)
	var well_formed := result != Pieces.Result.MALFORMED
	var usable := result == Pieces.Result.UNFINISHED
	if result == Pieces.Result.COMPLETE:
		var patch := Patch.new(_pieces.frame)
		var next := patch.apply(copy)
		well_formed = not patch.bad
		usable = next != null
		if usable:
			timeline.add(next, copy, now, now < _busy_until)
			copy = next
	_trust_until = now + SILENCE_MAX if usable else -INF
	check(now)
	return well_formed


# Asks at once, because the session or the match's node has changed.
func renew(now: float) -> void:
	_trust_until = -INF
	_ask_at = -INF
	check(now)


# True while frames or pieces arrive as they should.
func is_current(now: float) -> bool:
	return now <= _trust_until


# Sends the request or the report that is due.
func check(now: float) -> void:
	if is_current(now):
		if paced and _pieces.unreported >= Pieces.REPORT_BYTES and _report():
			_busy_until = now + BUSY_FOR
	elif now >= _ask_at and _ask():
		_ask_at = now + ASK_EVERY


# Asks for frames. After a mere silence, the copy is still good, so a report is enough.
func _ask() -> bool:
	if not paced:
		return _send.call(PackedByteArray())
	if _trust_until == -INF:
		return _send.call(PackedByteArray([ASK_WHOLE]))
	return _report()


func _report() -> bool:
	var sent: bool = _send.call(_pieces.report())
	if sent:
		_pieces.unreported = 0
	return sent
