class_name ThrongStream
extends ThrongResult
## A set of sessions that this player has joined.
##
## It stays joined across reconnects, and keeps its member list. Rooms, matches and parties extend
## it. After a join, check [member ThrongResult.error].

@warning_ignore_start("unused_signal") # the roster emits them
signal member_joined(member: ThrongMember)
signal member_left(member: ThrongMember)
## A member's status or name has changed.
signal member_updated(member: ThrongMember)
## Another member of a match or party has lost its connection. [signal member_back] or
## [signal member_left] follows.
signal member_away(member: ThrongMember)
signal member_back(member: ThrongMember)
## This player is no longer a member. The reason is null if the game has left or logged out.
signal closed(reason: ThrongError)

const _Alarm := preload("internal/alarm.gd")
const _Clock := preload("internal/clock.gd")
const _Latch := preload("internal/latch.gd")
const _Roster := preload("internal/roster.gd")
const _Session := preload("internal/session.gd")

# The server does not report lost presence changes, so the list is also read at this interval for
# each of its pages.
const _REFRESH_EVERY := 120_000.0
const _RETRY_EVERY := 1000.0

## The stream's name in the protocol, such as [code]room:lobby[/code].
var stream := ""
## The members, including this player. The list is empty while there are more than 1,000.
var members: Array[ThrongMember]:
	get:
		return _roster.list()
## The number of members.
var count: int:
	get:
		return _roster.count
## True once this player has left or was removed, or if the join has failed.
var is_closed: bool:
	get:
		return _stop.reason != null

var _session: _Session
var _roster := _Roster.new(self)
var _status := ""
var _hidden := false
var _begun := false # the join is being sent; earlier pushes concern an earlier join
var _present := false
var _opened := false # the game has the object
var _opening := _Latch.new()
var _stop := ThrongCancel.new() # ends the stream's own requests
var _alarm := _Alarm.new()
var _joined_in := "" # the session that entered last
var _in_doubt := false # that session may have been removed; see _check_ending
var _ending_if_unknown: ThrongError
var _stale := true
var _read_at := 0.0 # the earliest time for the next read of the list
var _refresh_every := 0.0
var _checks := 0 # how often to read the list again if it lacks this player


## Changes the status that the other members see.
func set_status(status: String, cancel: ThrongCancel = null) -> ThrongResult:
	var refusal := _check_player("set a status")
	if refusal:
		return ThrongResult._of(refusal)
	var result := await _api().presence.enter(stream, status, _hidden, cancel)
	if not result.error:
		_status = status
	return result


## Leaves the stream, after the messages that are still being sent.
func leave() -> ThrongResult:
	if is_closed:
		return ThrongResult.new()
	var departures := _session.departures
	departures.leave(stream)
	var sent: _Latch = departures.pending.get(stream)
	_end(ThrongError.new(ThrongError.Code.CANCELLED, "the player has left " + stream), true)
	return ThrongResult._of(await sent.wait() if sent else null)


# Joins the stream, and returns when the member list is complete or error is set.
func _open(session: _Session, name: String, cancel: ThrongCancel) -> void:
	_session = session
	stream = name
	if not error:
		error = _check_join(cancel)
	if error:
		_stop._stop(error)
		return
	session.streams[name] = self
	session.save()
	var on_cancel := _cancel_join.bind(cancel)
	if cancel:
		cancel.cancelled.connect(on_cancel)
	_maintain()
	error = await _opening.wait()
	if cancel:
		cancel.cancelled.disconnect(on_cancel)


func _check_join(cancel: ThrongCancel) -> ThrongError:
	if not _session or not _session.connection.welcome:
		return _Session.Sender.not_logged_in()
	if _session.streams.has(stream):
		return ThrongError.new(ThrongError.Code.ALREADY_EXISTS, "the player is already in " + stream)
	if cancel and cancel.reason:
		return cancel.reason
	return _session.connection.closed.reason


# Returns an error if this session only watches a match.
func _check_player(_action: String) -> ThrongError:
	return null


func _cancel_join(cancel: ThrongCancel) -> void:
	if _opened:
		return
	# Cancelling must not give up the place that the session had before a restart.
	if not _begun or _session.departures.was_present(stream):
		_end(cancel.reason)
	else:
		_abandon(cancel.reason)


# Returns the operations for the game's calls. Once the stream is closed, they all fail.
func _api() -> ThrongApi.Operations:
	if not is_closed:
		return _session.api
	var sender := _Session.Sender.new()
	sender.refusal = ThrongError.new(ThrongError.Code.FAILED_PRECONDITION, _stop.reason.message)
	return ThrongApi.Operations.new(sender)


# Enters the stream whenever the session is not on it, and reads its state whenever that may be out
# of date.
func _maintain() -> void:
	await _begin()
	while not is_closed:
		var epoch := _session.epoch
		var failure := await _step()
		if not failure or is_closed:
			continue
		_stale = true
		if epoch != _session.epoch:
			continue # the session may have changed under the request
		if _opened and failure.is_transient():
			await _alarm.wait(_RETRY_EVERY)
		else:
			_abandon(await _explain(failure))


func _begin() -> void:
	var departures := _session.departures
	if departures.pending.has(stream):
		await departures.pending[stream].wait() # or the earlier leave could overtake this join
	_begun = true
	# The confirmation of a cancelled join can arrive late, so the list must confirm this one.
	if departures.recent.has(stream) and not _hidden:
		_checks = 10
	if departures.unclaimed.has(stream):
		_joined_in = departures.unclaimed[stream].session
		_check_ending()
		for data in departures.unclaimed[stream].data:
			_receive(ThrongApi.Push.MATCH_DATA, data)


func _step() -> ThrongError:
	if _in_doubt:
		return await _resolve_doubt()
	if not _present:
		var failure := await _enter()
		if not failure and not _present:
			await _alarm.wait(_RETRY_EVERY) # the confirming push may be lost
		return failure
	if not _stale:
		var interval := _refresh_every if _refresh_every else _REFRESH_EVERY * _roster.pages()
		if not await _alarm.wait(_Clock.jitter(interval)):
			_stale = true
	elif _Clock.now() < _read_at:
		await _alarm.wait(_read_at - _Clock.now())
	else:
		return await _update()
	return null


func _update() -> ThrongError:
	_stale = false
	var failure := await _refresh()
	if failure or is_closed:
		return failure
	_read_at = _Clock.now() + _Clock.jitter(500 * _roster.pages() - 400)
	if _checks > 0 and not _roster.may_have(_session.id()):
		_checks -= 1
		_stale = true
		return null
	_checks = 0
	if not _opened:
		_opened = true
		_session.departures.unclaimed.erase(stream)
		_session.save()
		_opening.open()
	return null


func _has_seats() -> bool:
	return stream.begins_with("match:") or stream.begins_with("party:")


# Ends the stream with the server's reason if the session was removed. If it was not, the stream
# ends with the given error, or else is entered again.
func _check_ending(otherwise: ThrongError = null) -> void:
	if not _has_seats() or not _joined_in:
		if otherwise:
			_end(otherwise)
		return
	_in_doubt = true
	_present = false
	if not _ending_if_unknown:
		_ending_if_unknown = otherwise
	if _opened:
		_alarm.ring()


func _resolve_doubt() -> ThrongError:
	var reply := await _session.internal.presence.ending(stream, _joined_in, _stop)
	if reply.error and reply.error.is_transient():
		return reply.error
	var ending := _ending_if_unknown if reply.error else _refusal(reply)
	_in_doubt = false
	_ending_if_unknown = null
	if ending:
		_abandon(ending)
	return null


# Adds the cause to the error of a join or a read.
func _explain(failure: ThrongError) -> ThrongError:
	var gone := failure.code == ThrongError.Code.NOT_FOUND and stream.begins_with("match:")
	if not _has_seats() or not (_opened or gone):
		return failure
	var reply := await _session.internal.presence.ending(stream, _joined_in, _stop)
	if not reply.error:
		var ending := _refusal(reply)
		if not _opened:
			ending.code = failure.code
		return ending
	if _opened and _joined_in != _session.id() and not failure.reason:
		failure.reason = ThrongError.SESSION_EXPIRED
	return failure


static func _refusal(e: ThrongApi.SessionRefused) -> ThrongError:
	var refusal := ThrongError.new(ThrongError._code_of(e.code), e.message, e.reason)
	refusal.result = e.result
	return refusal


func _enter() -> ThrongError:
	var presence := _session.internal.presence
	if stream.get_slice(":", 0) in ["room", "custom", "status"]:
		return (await presence.track(stream, _status, _hidden, _stop)).error
	return (await presence.enter(stream, _status, _hidden, _stop)).error


func _refresh() -> ThrongError:
	_roster.begin_read()
	var listing := await _read_members()
	if not _roster.finish_read(listing, _session.id()):
		_stale = true
	return listing.error


func _read_members() -> _Roster.Listing:
	var listing := _Roster.Listing.new()
	var after := ""
	while listing.count <= _Roster.MEMBERS_MAX:
		var page := await _session.internal.presence.list(stream, after, 100, _stop)
		listing.error = page.error
		for member in page.members:
			listing.members.append(ThrongMember._from(member))
		listing.count = maxi(page.count, listing.members.size())
		after = page.next
		if page.error or not after or page.members.is_empty():
			break
	return listing


func _outdate() -> void:
	_stale = true
	_alarm.ring()


func _entered() -> void:
	if _in_doubt:
		return
	_present = true
	_joined_in = _session.id()
	_outdate()


func _is_rejoining() -> bool:
	return _opened and not _present


# Runs in each frame.
func _tick() -> void:
	pass


func _receive(kind: int, body: ThrongResult) -> void:
	if kind == ThrongApi.Push.PRESENCE_ENTERED:
		_entered()
	elif kind == ThrongApi.Push.PRESENCE_CHANGED:
		if not _roster.apply(body as ThrongApi.PresenceChangedEvent, _session.id()):
			_outdate()
	elif kind == ThrongApi.Push.PRESENCE_REFUSED:
		var refusal := _refusal(body as ThrongApi.SessionRefused)
		if refusal.reason or not _opened:
			_end(refusal)
		else:
			_check_ending(refusal) # the gateway may have missed the push that had the reason


func _reconnected(present: bool, resumed: bool) -> void:
	if resumed and _opened and _present and not present:
		var text := "the player was removed from %s while offline" % stream
		_check_ending(ThrongError.new(ThrongError.Code.PERMISSION_DENIED, text))
	elif not resumed:
		_check_ending()
	_present = _present and present
	# A failed node's players all return at once.
	_read_at = _Clock.now() + _Clock.jitter(500 * (_roster.pages() - 1))
	_missed()


func _missed() -> void:
	_outdate()


func _end(reason: ThrongError, requested := false) -> void:
	if is_closed:
		return
	_present = false
	_stop._stop(reason)
	_alarm.ring()
	_opening.open(reason)
	if _opened:
		# This lets a game that has only just joined connect its signals.
		_announce_end.call_deferred(self, null if requested else reason)
	_session.streams.erase(stream)
	_session.save()


# The first argument keeps the object alive until then.
func _announce_end(_kept: ThrongStream, reason: ThrongError) -> void:
	_tick()
	closed.emit(reason)


# Ends the stream, and leaves it in case the server has the session on it.
func _abandon(reason: ThrongError) -> void:
	if not is_closed:
		_session.departures.leave(stream)
		_end(reason)
