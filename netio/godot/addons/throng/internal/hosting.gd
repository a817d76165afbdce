extends RefCounted
# Mirrors the server's record of who hosts a room, and sends the host's requests.

const Clock := preload("clock.gd")
const RoomSettings := preload("room_settings.gd")
const Session := preload("session.gd")
const Snapshot := preload("snapshot.gd")

# The server's limit. Keeping to it saves the server's burst for the last snapshot before a leave.
const STORE_EVERY := 500.0
const FINISH_WITHIN := 10_000.0

var host := "" # a session; empty while the host has left and all guests are away
var term := 0 # rises with each change of the host
var approved: Array = [] # the sessions of the guests that this host has inherited
var is_creator := false # the room comes from host_game
var ends_with_leave := false # the room, for all players
var settings: RoomSettings

var _session: Session
var _id: String
var _stop: ThrongCancel
var _unsent := PackedByteArray() # the newest snapshot
var _is_storing := false
var _store_at := 0.0
var _approvals := 0 # under way


func _init(session: Session, id: String, stop: ThrongCancel) -> void:
	_session = session
	_id = id
	_stop = stop
	settings = RoomSettings.new(session, id, stop)


func is_host() -> bool:
	return host == _session.id()


# Pushes and replies can overtake each other, so the highest term wins.
func note(record: ThrongApi.HostedHost) -> void:
	if record.term > term:
		# A host who has only changed its session still has the newest world.
		var has_no_other_host := record.term == term + 1 and record.session == _session.id()
		if not has_no_other_host:
			_unsent = PackedByteArray()
		term = record.term
		host = record.session
	settings.note(record)


func refresh() -> ThrongError:
	var record := await _session.internal.hosted.fetch(_id, _stop)
	if not record.error:
		note(record)
	return record.error


# Replaces a snapshot that is still waiting for its turn.
func store(snapshot: PackedByteArray) -> void:
	_unsent = snapshot
	tick()


func tick() -> void:
	if Clock.now() >= _store_at:
		_send_snapshot()


# A snapshot that cannot be decoded is reported, and counts as none.
func load_snapshot() -> ThrongValue:
	var reply := await _session.internal.hosted.load(_id, _stop)
	var result := ThrongValue.new()
	result.error = reply.error
	approved = Array(reply.approved)
	if reply.error or reply.data.is_empty():
		return result
	result.value = Snapshot.decode(reply.data)
	if result.value == null:
		_session.report(ThrongError._invalid("the room's snapshot is malformed or has an object"))
	return result


# Lets a guest succeed this host.
func approve(session: String) -> void:
	_approvals += 1
	var is_settled := false
	while not is_settled and not _stop.reason:
		var reply := await _session.internal.hosted.approve(_id, session, _stop)
		# Requests retry all other transient errors by themselves.
		is_settled = not reply.error or reply.error.code != ThrongError.Code.DEADLINE_EXCEEDED
		_report(reply.error)
	_approvals -= 1


# Opens or closes the room for a caller that cannot wait for the result.
func set_open(open: bool, in_term: int) -> void:
	var error := await settings.change(RoomSettings.Setting.OPEN, open, in_term)
	# Until the server's upgrade is finalised, the host's own peer still refuses newcomers.
	if error and error.code != ThrongError.Code.UNIMPLEMENTED:
		_report(error)


# Removes a player whom the host has refused or disconnected, and who may never leave by itself.
func free_seat(session: String) -> void:
	if is_host():
		var reply := await _session.internal.hosted.remove(_id, session, _stop)
		_report(reply.error)


# Sends what must reach the server before this player leaves.
func finish() -> void:
	if ends_with_leave:
		ends_with_leave = false
		var reply := await _session.internal.hosted.close(_id, _stop)
		return _report(reply.error)
	var deadline := Clock.now() + FINISH_WITHIN
	while _has_unanswered_changes() and not _stop.reason and Clock.now() < deadline:
		_send_snapshot()
		await Clock.next_frame()


func _has_unanswered_changes() -> bool:
	return _unsent or _is_storing or _approvals or not settings.is_settled()


func _send_snapshot() -> void:
	if _is_storing or _unsent.is_empty() or not _session.connection.is_online:
		return
	if not is_host():
		return # the session is new, and has yet to get the role back
	var snapshot := _unsent
	var sent_in := term
	_unsent = PackedByteArray()
	_is_storing = true
	_store_at = Clock.now() + STORE_EVERY
	var reply := await _session.internal.hosted.store(_id, sent_in, snapshot, _stop)
	_is_storing = false
	_report(reply.error)
	var is_newest := _unsent.is_empty() and sent_in == term
	if reply.error and reply.error.is_transient() and is_newest:
		_unsent = snapshot


# The game learns of a handover and of the room's end in other ways.
func _report(error: ThrongError) -> void:
	if not error or _stop.reason:
		return
	if error.reason not in [ThrongError.HOSTED_NOT_HOST, ThrongError.HOSTED_ENDED]:
		_session.report(error)
