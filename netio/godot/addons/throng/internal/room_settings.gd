extends RefCounted
# Mirrors the settings of a room, and sends its host's changes.

signal changed(was_open: bool)

enum Setting { OPEN, PUBLIC, LABEL, LIMIT }

const Clock := preload("clock.gd")
const Latch := preload("latch.gd")
const Session := preload("session.gd")

var is_open := true
var is_public := false
var label := ""
var limit := 0

var _session: Session
var _id: String
var _stop: ThrongCancel
var _revision := 0
var _host := "" # a session
var _term := 0
# Each setting has one request at a time, so that a retry cannot undo a later change. Settings do
# not share requests, or an invalid label would keep the room from closing.
var _sending: Dictionary[Setting, bool] = {}
var _waiting: Dictionary[Setting, Change] = {}


class Change:
	var value: Variant
	var term: int
	var done := Latch.new()


func _init(session: Session, id: String, stop: ThrongCancel) -> void:
	_session = session
	_id = id
	_stop = stop


# Pushes and replies can overtake each other, so the highest term and revision win.
func note(record: ThrongApi.HostedHost) -> void:
	if record.term > _term:
		_term = record.term
		_host = record.session
	if record.revision <= _revision:
		return
	var was_open := is_open
	_revision = record.revision
	is_open = record.open
	is_public = record.public
	label = record.label
	limit = record.limit
	changed.emit(was_open)


# The server reports no settings for a room from before its upgrade, until they change.
func note_listing(listing: ThrongApi.HostedListing, public: bool) -> void:
	if _revision == 0:
		is_public = public
		label = listing.label
		limit = listing.limit


func is_changing(setting: Setting) -> bool:
	return _sending.has(setting)


func is_settled() -> bool:
	return _sending.is_empty()


# Replaces a change that is still waiting for its turn. Both callers then get the same result.
func change(setting: Setting, value: Variant, term: int) -> ThrongError:
	if not is_changing(setting) and value == _value_of(setting):
		return null
	var next: Change = _waiting.get_or_add(setting, Change.new())
	next.value = value
	next.term = term
	if not is_changing(setting):
		_send_changes(setting)
	return await next.done.wait()


func _value_of(setting: Setting) -> Variant:
	if setting == Setting.PUBLIC and _revision == 0:
		return null # only the room's creator knows it
	return [is_open, is_public, label, limit][setting]


func _send_changes(setting: Setting) -> void:
	_sending[setting] = true
	while _waiting.has(setting):
		var next := _waiting[setting]
		_waiting.erase(setting)
		next.done.open(await _send(setting, next))
	_sending.erase(setting)


func _send(setting: Setting, next: Change) -> ThrongError:
	var values := [null, null, null, null]
	values[setting] = next.value
	var reply: ThrongApi.HostedHost = null
	# Requests retry all other transient errors by themselves.
	while not reply or _has_timed_out(reply):
		reply = await _session.internal.hosted.update(
			_id, next.term, values[0], values[1], values[2], values[3], _stop
		)
	if not reply.error:
		note(reply)
	elif reply.error.reason == ThrongError.HOSTED_NOT_HOST and await _has_role_back(next.term):
		next.term += 1
		return await _send(setting, next)
	return reply.error


# Reports whether this player's new session has directly succeeded its lost one, which hosted in the
# given term. A change can reach the server before the new session has entered the room.
func _has_role_back(term: int) -> bool:
	while _term == term and _host != _session.id() and not _stop.reason:
		await Clock.next_frame()
	return _term == term + 1 and _host == _session.id()


func _has_timed_out(reply: ThrongResult) -> bool:
	if _stop.reason or not reply.error:
		return false
	return reply.error.code == ThrongError.Code.DEADLINE_EXCEEDED
