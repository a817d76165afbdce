class_name ThrongParty
extends ThrongDataStream
## A group of players who stay together between matches. It closes if the session is lost.

## Another member has become the leader.
signal leader_changed(session: String)
## A player asks to join. Only the leader gets this signal, and answers with [method accept] or
## [method remove].
signal join_requested(player: ThrongApi.PartyMember)
signal settings_changed
## The leader has entered the party into matchmaking. The result is [signal ThrongClient.matched].
signal queued(ticket: String)
## A member has called [method play], so all members have seats for 15 seconds. Take yours by
## passing the name and the code to [method ThrongClient.play]. The options are that member's.
signal seated(name: String, code: String, options: Dictionary)

const _Seats := preload("internal/seats.gd")

## The leader's session.
var leader := ""
## True if this player leads the party.
var is_leading: bool:
	get:
		return not is_closed and leader == _session.id()
## Whether players join without the leader's approval.
var open := false
## Whether the party is left out of lists.
var hidden := false
## The most members.
var size := 0
## JSON by which players can search for the party.
var label := ""
## The players who wait for the leader's answer. Only the leader sees them.
var requests: Array[ThrongApi.PartyMember] = []

var _creates := false
var _asked := false
var _seated_in_public := "" # the handler, if the last "seated" signal had an empty code
var _wanted := {} # the settings of the last unanswered update
var _unpushed := PackedStringArray() # the requests that a read has found before their pushes
var _version := 0 # counts the pushes that make a running read out of date
var _requested := _Mailbox.new(join_requested)


## Accepts a join request. Only the leader may call this method and the following ones.
func accept(session: String, cancel: ThrongCancel = null) -> ThrongResult:
	return _answered(session, await _api().parties.accept(id, session, cancel))


## Removes a member, or declines a join request.
func remove(session: String, cancel: ThrongCancel = null) -> ThrongResult:
	return _answered(session, await _api().parties.remove(id, session, cancel))


## Makes another member the leader.
func promote(session: String, cancel: ThrongCancel = null) -> ThrongResult:
	return await _api().parties.promote(id, session, cancel)


## Changes some of the settings "open", "hidden" and "label", as in
## [code]update({"open": true})[/code].
func update(changes: Dictionary, cancel: ThrongCancel = null) -> ThrongResult:
	var settings := changes.merged(_wanted).merged({"open": open, "hidden": hidden, "label": label})
	if settings.size() > 3 or settings["open"] is not bool or settings["hidden"] is not bool:
		var problem := "a party's settings are open and hidden, of type bool, and label"
		return ThrongResult._of(ThrongError._invalid(problem))
	_wanted = settings
	var is_open: bool = settings["open"]
	var is_hidden: bool = settings["hidden"]
	var text := _Writer.new().to_json(settings["label"])
	var result := await _api().parties.update(id, is_open, is_hidden, size, text, cancel)
	if is_same(_wanted, settings):
		_wanted = {}
	if not result.error:
		_apply_settings(is_open, is_hidden, size, text)
	return result


## Ends the party for all members.
func disband(cancel: ThrongCancel = null) -> ThrongResult:
	return await _api().parties.close(id, cancel)


## Finds a match for the whole party. The other members get [signal ThrongClient.matched].
func matchmake(
	ticket: ThrongTicket = null, cancel: ThrongCancel = null
) -> ThrongApi.MatchmakerMatched:
	if not is_closed:
		return await _session.matchmaker.find(ticket, cancel, id)
	var failure := ThrongApi.MatchmakerMatched.new()
	failure.error = _stop.reason
	return failure


## Gets seats for all members in one match, and joins it as [method ThrongClient.play] does. The
## members get [signal seated].
func play(
	name: String, code := ThrongMatch.NO_CODE, options := {}, cancel: ThrongCancel = null
) -> ThrongMatch:
	return await _play(_Seats.Request.new(name, code, options, cancel))


## Like [method ThrongClient.play_existing], for all members.
func play_existing(
	name: String, code: String, options := {}, cancel: ThrongCancel = null
) -> ThrongMatch:
	var request := _Seats.Request.new(name, code, options, cancel)
	request.existing = true
	return await _play(request)


## Like [method ThrongClient.play_new_code], for all members.
func play_new_code(name: String, options := {}, cancel: ThrongCancel = null) -> ThrongMatch:
	var request := _Seats.Request.new(name, ThrongMatch.NO_CODE, options, cancel)
	request.new_code = true
	return await _play(request)


func _play(request: _Seats.Request) -> ThrongMatch:
	request.party = id
	return await _Seats.play(_api(), _session, request)


func _answered(session: String, result: ThrongResult) -> ThrongResult:
	if not result.error:
		_forget_request(session)
		_unpushed.erase(session)
		_version += 1
	return result


func _forget_request(session: String) -> void:
	requests = requests.filter(
		func(player: ThrongApi.PartyMember) -> bool: return player.session != session
	)


func _enter() -> ThrongError:
	var parties := _session.internal.parties
	if _asked:
		var state := await parties.fetch(id, _stop) # succeeds only for a member
		if not state.error:
			_entered()
		return _unless(ThrongError.Code.PERMISSION_DENIED, state.error)
	var result: ThrongResult
	if _creates:
		result = await parties.create(id, open, hidden, size, label, _stop)
	else:
		result = await parties.join(id, _stop)
	if not result.error and _session.departures.was_present(stream):
		_entered() # a member gets no push
	var failure := _unless(ThrongError.Code.ALREADY_EXISTS, result.error)
	_asked = failure == null
	return failure


# Drops the error with which the server says that the leader has yet to answer.
static func _unless(waiting: ThrongError.Code, failure: ThrongError) -> ThrongError:
	return failure if failure and failure.code != waiting else null


func _read_members() -> _Roster.Listing:
	var version := _version
	var state := await _session.internal.parties.fetch(id, _stop)
	var listing := _Roster.Listing.new()
	listing.error = state.error
	if version != _version:
		_outdate()
	if not state.error and (version == _version or not _opened):
		_apply_state(state)
	for entry in state.members:
		var member := ThrongMember._from(entry)
		member.away = member.session in state.away
		listing.members.append(member)
	listing.count = listing.members.size()
	return listing


func _apply_state(state: ThrongApi.PartyState) -> void:
	var known := requests.map(func(player: ThrongApi.PartyMember) -> String: return player.session)
	requests = state.requests
	_unpushed.clear()
	# The server does not report a request that is withdrawn.
	_refresh_every = 3000.0 if requests else 0.0
	_apply_settings(state.open, state.hidden, state.size, state.label)
	_apply_leader(state.leader)
	for player in state.requests:
		if player.session not in known:
			_unpushed.append(player.session)
			_requested.deliver([player])


func _apply_settings(is_open: bool, is_hidden: bool, most: int, text: String) -> void:
	if [is_open, is_hidden, most, text] == [open, hidden, size, label]:
		return
	open = is_open
	hidden = is_hidden
	size = most
	label = text
	settings_changed.emit()


func _apply_leader(session: String) -> void:
	if session != leader:
		leader = session
		leader_changed.emit(session)


func _add_request(player: ThrongApi.PartyMember) -> void:
	if _unpushed.erase(player.session):
		return
	_forget_request(player.session)
	requests.append(player)
	_requested.deliver([player])


func _tick() -> void:
	super()
	_requested.flush()


func _receive(kind: int, body: ThrongResult) -> void:
	match kind:
		ThrongApi.Push.PRESENCE_ENTERED:
			pass # it may concern a cancelled join
		ThrongApi.Push.PARTY_JOINED:
			_entered()
		ThrongApi.Push.PARTY_ENDED:
			_end(_ending((body as ThrongApi.PartyEndedEvent).why))
		ThrongApi.Push.MATCHMAKER_QUEUED:
			queued.emit((body as ThrongApi.MatchmakerQueued).ticket)
		ThrongApi.Push.MATCH_SEATED:
			var seats := body as ThrongApi.AuthoritativeSeatedEvent
			var options: Variant = _Json.new().decode(seats.params)
			_seated_in_public = "" if seats.code else seats.module
			seated.emit(seats.module, seats.code, options if options is Dictionary else {})
		ThrongApi.Push.PARTY_UPDATED, ThrongApi.Push.PARTY_LED, ThrongApi.Push.PARTY_ASKED:
			_receive_change(kind, body)
		_:
			super(kind, body)


func _receive_change(kind: int, body: ThrongResult) -> void:
	_version += 1
	_outdate() # pushes may be reordered, and a new leader needs the join requests
	if kind == ThrongApi.Push.PARTY_UPDATED:
		var settings := body as ThrongApi.PartyUpdatedEvent
		_apply_settings(settings.open, settings.hidden, settings.size, settings.label)
	elif kind == ThrongApi.Push.PARTY_LED:
		_apply_leader((body as ThrongApi.PartyMemberEvent).member.session)
	else:
		_add_request((body as ThrongApi.PartyMemberEvent).member)


static func _ending(why: ThrongApi.PartyEnding) -> ThrongError:
	const DENIED := ThrongError.Code.PERMISSION_DENIED
	match why:
		ThrongApi.PartyEnding.ENDED:
			return ThrongError.new(ThrongError.Code.NOT_FOUND, "the party has ended", "party.ended")
		ThrongApi.PartyEnding.REMOVED:
			return ThrongError.new(DENIED, "the leader has removed this player", "party.removed")
		ThrongApi.PartyEnding.DECLINED:
			return ThrongError.new(DENIED, "the leader has declined the request", "party.declined")
	return ThrongError.new(ThrongError.Code.UNKNOWN, "this player is no longer in the party")


func _missed() -> void:
	# The server cannot tell a declined request from a pending one, so a request is repeated if its
	# answer may be lost.
	_asked = _asked and _present
	super()


func _reconnected(_still_present: bool, resumed: bool) -> void:
	if resumed:
		_missed()
	elif _asked or _present:
		var text := "the session was lost, which took this player out of the party"
		_check_ending(ThrongError.new(ThrongError.Code.ABORTED, text, ThrongError.SESSION_EXPIRED))
