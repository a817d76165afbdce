extends RefCounted
# Takes the session off the streams for which the game has no object.

signal changed

const Clock := preload("clock.gd")
const Frames := preload("frames.gd")
const Ids := preload("ids.gd")
const Latch := preload("latch.gd")
const Mailbox := preload("mailbox.gd")
const SavedSession := preload("saved_session.gd")

# How long the streams of an earlier run wait for the game to join them again.
const CLAIM_WITHIN := 15_000.0
# Leaving an authoritative match can forfeit a game, so it waits as long as the server would.
const CLAIM_SEAT_WITHIN := 70_000.0
# How long a server may still work on a join from a connection that was lost.
const LATE_JOIN_MAX := 30_000.0

var pending: Dictionary[String, Latch] = {} # the leaves that are still unanswered
var unclaimed: Dictionary[String, Unclaimed] = {}
var recent: Dictionary[String, float] = {} # the streams that were left, and when to forget them

var _api: ThrongApi.Operations
var _joined: Dictionary # the session's streams
var _reconnected_at := -INF
var _restored_at := 0.0


# A stream that the earlier run of the game had joined.
class Unclaimed:
	var session: String
	var present: bool # the resumed session is still on the stream
	var data: Array[ThrongResult] = []


func _init(api: ThrongApi.Operations, joined: Dictionary) -> void:
	_api = api
	_joined = joined


# The latch in pending has the result.
func leave(stream: String) -> void:
	var earlier: Latch = pending.get(stream)
	var done := Latch.new()
	pending[stream] = done
	recent[stream] = INF
	unclaimed.erase(stream)
	var result: ThrongResult
	if stream.begins_with("party:"):
		result = await _api.parties.leave(stream.trim_prefix("party:"))
	else:
		result = await _api.presence.untrack(stream)
	if earlier:
		await earlier.wait()
	if pending.get(stream) == done:
		pending.erase(stream)
		# A leave that has timed out is repeated after the next reconnect.
		if not result.error or not result.error.is_transient():
			recent[stream] = Clock.now() + LATE_JOIN_MAX
		changed.emit()
	done.open(result.error)


# Returns true if the session has kept its place on the stream from an earlier run.
func was_present(stream: String) -> bool:
	return unclaimed.has(stream) and unclaimed[stream].present


# Returns true if the earlier run was in an authoritative match, and the game has not begun to join
# one. The argument has that run's streams, unless restore has taken them over.
func rejoins(saved_streams: PackedStringArray) -> bool:
	var earlier: Array = Array(saved_streams) + unclaimed.keys()
	return earlier.any(_is_seat) and not _joined.keys().any(_is_seat)


func restore(saved: SavedSession, welcome: Frames.Welcome) -> void:
	_restored_at = Clock.now()
	for stream in saved.streams:
		if welcome.resumed or not stream.begins_with("party:"):
			var place := Unclaimed.new()
			place.session = saved.session
			place.present = stream in welcome.streams
			unclaimed[stream] = place
	for stream in saved.leaving:
		leave(stream)


func reconnected(welcome: Frames.Welcome) -> void:
	_reconnected_at = Clock.now()
	for stream in welcome.streams:
		if not pending.has(stream):
			_leave_if_stray(stream)


# Handles a push for any stream.
func receive(stream: String, kind: int, body: ThrongResult) -> void:
	if kind == ThrongApi.Push.PRESENCE_ENTERED:
		_leave_if_stray(stream)
	elif kind == ThrongApi.Push.MATCH_DATA and unclaimed.has(stream):
		var data := unclaimed[stream].data
		data.append(body)
		if data.size() > Mailbox.WAITING_MAX:
			data.pop_front()


func tick() -> void:
	if not recent and not unclaimed:
		return
	for stream: String in recent.keys():
		if Clock.now() > recent[stream]:
			recent.erase(stream)
	for stream: String in unclaimed.keys():
		var until := _restored_at + (CLAIM_SEAT_WITHIN if _is_seat(stream) else CLAIM_WITHIN)
		if Clock.now() > until and not _joined.has(stream):
			leave(stream)


func _is_seat(stream: String) -> bool:
	return stream.begins_with("match:") and Ids.is_authoritative(stream.trim_prefix("match:"))


func _leave_if_stray(stream: String) -> void:
	var late := Clock.now() < _reconnected_at + LATE_JOIN_MAX
	if late and recent.has(stream) and not _joined.has(stream):
		leave(stream)
