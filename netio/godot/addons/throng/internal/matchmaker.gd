extends RefCounted
# Waits for the matchmaker's results, and delivers each of them once.

signal changed # the tickets
signal unexpected(matched: ThrongApi.MatchmakerMatched) # no search waits for it

const Alarm := preload("alarm.gd")
const Clock := preload("clock.gd")
const Connection := preload("connection.gd")
const Ids := preload("ids.gd")
const Latch := preload("latch.gd")

# The server does not report a lost ticket, so its tickets are read at this interval.
const CHECK_EVERY := 5000.0
# A ticket that has returned to the pool rests for at least half a second, and is removed by then.
const FOLLOW_EVERY := 250.0

var searches: Dictionary[String, Search] = {} # by ticket

var _connection: Connection
var _api: ThrongApi.Operations
var _internal: ThrongApi.Operations
var _last_time := 0
var _confirmed: Latch


class Search:
	var id := Ids.new_id()
	var ticket: ThrongTicket
	var party: String
	var cancel: ThrongCancel
	var alarm := Alarm.new()
	var result: ThrongApi.MatchmakerMatched
	var error: ThrongError

	func is_over() -> bool:
		return result != null or error != null or cancel.reason != null


func _init(connection: Connection, api: ThrongApi.Operations, internal: ThrongApi.Operations) -> void:
	_connection = connection
	_api = api
	_internal = internal


# Adds a ticket, and waits until any ticket of this player is matched.
func find(ticket: ThrongTicket, cancel: ThrongCancel, party := "") -> ThrongApi.MatchmakerMatched:
	var search := Search.new()
	search.ticket = ticket if ticket else ThrongTicket.new()
	search.party = party
	search.cancel = cancel if cancel else ThrongCancel.new()
	var on_cancel := func() -> void:
		remove(search.id) # now, so that it precedes the next search
		search.alarm.ring()
	search.cancel.cancelled.connect(on_cancel)
	searches[search.id] = search
	changed.emit()
	await _run(search)
	search.cancel.cancelled.disconnect(on_cancel)
	searches.erase(search.id)
	if search.result:
		return search.result
	var failure := ThrongApi.MatchmakerMatched.new()
	failure.error = search.error if search.error else search.cancel.reason
	return failure


# The request fails if the ticket was never added, or was matched. A match then arrives as a push.
func remove(ticket: String) -> void:
	var result := await _api.matchmaker.remove(ticket)
	if not result.error or result.error.reason != ThrongError.MATCHMAKER_NO_TICKET:
		return
	# A matched ticket returns to the pool if the game's callback fails.
	var status := await _internal.matchmaker.fetch()
	while not status.error and status.deciding:
		await Alarm.new().wait(FOLLOW_EVERY)
		status = await _internal.matchmaker.fetch()
	if not status.error and ticket in status.tickets:
		remove(ticket)


# Makes the searches check their tickets now.
func check() -> void:
	for search: Search in searches.values():
		search.alarm.ring()


func receive(matched: ThrongApi.MatchmakerMatched) -> void:
	_confirm(matched.ticket)
	if matched.time <= _last_time:
		return
	_last_time = matched.time
	if searches.is_empty():
		unexpected.emit(matched)
	for search: Search in searches.values():
		if not search.result:
			search.result = matched
	check()


func _run(search: Search) -> void:
	var added_in := "" # the session that has added the ticket
	while not search.is_over():
		var session := _connection.welcome.session
		if not added_in or await _is_lost(search):
			if added_in and (search.party or added_in == session):
				var text := "the ticket was removed, or its party's members have changed"
				search.error = ThrongError.new(ThrongError.Code.ABORTED, text)
			else:
				search.error = await _add(search)
				added_in = _connection.welcome.session
		if not search.is_over():
			await search.alarm.wait(Clock.jitter(CHECK_EVERY))
	if search.result or search.cancel.reason:
		return
	remove(search.id)
	# A cancelled search was matched just before its ticket was removed.
	if search.error.reason == ThrongError.MATCHMAKER_UNCONFIRMED:
		await _is_lost(search)


func _add(search: Search) -> ThrongError:
	if _confirmed:
		await _confirmed.wait() # until then, the server rejects new tickets
	var t := search.ticket
	var most := t.maximum if t.maximum else t.minimum
	var result: ThrongResult
	if search.party:
		result = await _api.matchmaker.add_party(
			search.id, search.party, t.query, t.properties, t.minimum, most,
			t.multiple, t.patience, t.wider, false, search.cancel
		)
	else:
		result = await _api.matchmaker.add(
			search.id, t.query, t.properties, t.minimum, most,
			t.multiple, t.patience, t.wider, search.cancel
		)
	return result.error


func _is_lost(search: Search) -> bool:
	var status := await _internal.matchmaker.fetch(search.cancel)
	if status.error:
		if _connection.closed.reason or not status.error.is_transient():
			search.error = status.error
		return false
	if status.matched:
		receive(status.matched)
	return not (search.id in status.tickets or status.deciding or status.matched)


# If this fails, the server pushes the match again.
func _confirm(ticket: String) -> void:
	var done := Latch.new()
	_confirmed = done
	await _internal.matchmaker.confirm(ticket)
	done.open()
