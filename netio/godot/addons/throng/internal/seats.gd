extends RefCounted
# Joins matches, directly or through a seat that "match.play" has reserved.

const Ids := preload("ids.gd")
const Session := preload("session.gd")

# How often play asks for a seat, because a match can end, fill up or refuse the player.
const TRIES_MAX := 5


class Request:
	var name: String
	var code: String
	var options: Dictionary
	var party := ""
	var existing := false
	var new_code := false
	var cancel: ThrongCancel

	func _init(p_name: String, p_code: String, p_options: Dictionary, p_cancel: ThrongCancel) -> void:
		name = p_name
		code = p_code
		options = p_options
		cancel = p_cancel


# Joins as a player who may become the host of a relayed match.
static func enter(session: Session, id: String, cancel: ThrongCancel) -> ThrongMatch:
	var game := ThrongMatch.new()
	game._may_host = true
	return await open(game, session, id, cancel)


static func join(
	session: Session, id: String, metadata: Dictionary, cancel: ThrongCancel
) -> ThrongMatch:
	var game := ThrongMatch.new()
	game._metadata = metadata
	return await open(game, session, id, cancel)


static func open(
	game: ThrongMatch, session: Session, id: String, cancel: ThrongCancel
) -> ThrongMatch:
	await open_quietly(game, session, id, cancel)
	return announce(game, session)


# Like open, but does not make it the client's current match.
static func open_quietly(
	game: ThrongMatch, session: Session, id: String, cancel: ThrongCancel
) -> void:
	var stream := "match:" + Ids.parse(id)
	if not Ids.parse(id):
		game.error = ThrongError._invalid("%s is not a match's id" % var_to_str(id))
	elif Ids.is_turn_based(id):
		game.error = ThrongError._invalid("this match is turn-based: use join_turn_match")
	var earlier: ThrongMatch = session.streams.get(stream) if session and not game.error else null
	if earlier and earlier._has_begun_to_leave():
		await earlier.leave()
	await game._open(session, stream, cancel)


static func announce(game: ThrongMatch, session: Session) -> ThrongMatch:
	if not game.error and session.client:
		session.client._on_match_joined(game)
	return game


# Returns a match that only has the error.
static func failure(error: ThrongError) -> ThrongMatch:
	var game := ThrongMatch.new()
	game.error = error
	game._stop._stop(error)
	return game


static func play(api: ThrongApi.Operations, session: Session, r: Request) -> ThrongMatch:
	# A missing input, such as an empty text field, must not lead into a match with strangers.
	if r.code.is_empty() and not r.existing and not _follows_party(session, r.name):
		return failure(ThrongError._invalid("the code is empty: omit it for a public match"))
	var code := "" if r.code == ThrongMatch.NO_CODE else r.code
	var game: ThrongMatch = null
	var params: Variant = ""
	if r.options:
		params = r.options
	for _i in TRIES_MAX:
		var seat := await api.matches.play(
			r.name, code, params, [], r.party, "", r.cancel, r.existing, r.new_code
		)
		if seat.error:
			return failure(seat.error)
		game = session.streams.get("match:" + seat.id)
		if game and game.is_spectator:
			game.leave() # the join waits for it
			game = null
		if game:
			game.code = seat.code
			game.error = await game._opening.wait()
			announce(game, session)
		else:
			game = ThrongMatch.new()
			game.code = seat.code
			game._metadata = r.options
			game._movable = true
			await open(game, session, seat.id, r.cancel)
		if not _has_lost_seat(game.error):
			break
	return game


# The target is a match's id, or the name of a handler.
static func watch(
	api: ThrongApi.Operations, session: Session, target: String, code: String, cancel: ThrongCancel
) -> ThrongMatch:
	var game := ThrongMatch.new()
	var id := Ids.parse(target)
	if not id and not code:
		return failure(ThrongError._invalid("watch needs a match's id, or a handler and a code"))
	if not id:
		var found := await api.matches.find_code(target, code, cancel)
		if found.error:
			return failure(found.error)
		id = found.id
		code = found.code
	if not Ids.is_authoritative(id):
		return failure(ThrongError._invalid("only an authoritative match has spectators"))
	# After the server's refusal, the client would leave, and lose its seat from before a restart.
	if session and session.departures.was_present("match:" + id):
		var text := "the player has a seat in this match"
		return failure(
			ThrongError.new(ThrongError.Code.FAILED_PRECONDITION, text, ThrongError.MATCH_HAS_SEAT)
		)
	game._spectating = true
	game._hidden = true
	game._watch_code = code
	return await open(game, session, id, cancel)


# Reports, once, whether a party has got seats in a public match. Its signal has an empty code.
static func _follows_party(session: Session, name: String) -> bool:
	if not session:
		return false
	for stream: ThrongStream in session.streams.values():
		var party := stream as ThrongParty
		if party and party._seated_in_public == name:
			party._seated_in_public = ""
			return true
	return false


static func _has_lost_seat(error: ThrongError) -> bool:
	if not error:
		return false
	var reasons := [ThrongError.MATCH_NO_SEAT, ThrongError.MATCH_FINISHED]
	return error.code == ThrongError.Code.NOT_FOUND or error.reason in reasons
