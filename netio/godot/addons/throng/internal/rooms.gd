extends RefCounted
# Creates and joins rooms, which the protocol calls hosted matches.
#
# The peers of a relayed match play in a room too, whose code follows from the match's id. The server
# gives a code to only one room, so all members find the same host.

const Clock := preload("clock.gd")
const Ids := preload("ids.gd")
const Seats := preload("seats.gd")
const Session := preload("session.gd")

const HOST_WAIT_MAX := 600.0
const PLAYERS_MAX := 256
# A player who has joined by id cannot become the host, and waits only this long for one.
const FIND_HOST_WITHIN := 10_000.0
# The pause doubles, because the server limits how often a player may ask for an unused code.
const FIRST_PAUSE := 100.0
# Another member has just opened the match's room, or its host has just left.
const RACES: Array[String] = [
	ThrongError.MATCH_CODE_TAKEN,
	ThrongError.MATCH_UNKNOWN_CODE,
	ThrongError.MATCH_FINISHED,
	ThrongError.HOSTED_HOST_LEFT,
	ThrongError.HOSTED_ENDED,
]


static func host(
	session: Session, code: String, limit: int, options: ThrongHostOptions, cancel: ThrongCancel
) -> ThrongMatch:
	if not session:
		return Seats.failure(Session.Sender.not_logged_in())
	if not (options.host_wait >= 0 and options.host_wait <= HOST_WAIT_MAX):
		return Seats.failure(ThrongError._invalid("host_wait must be from 0 to 600 seconds"))
	var wait_ms := maxi(1, roundi(options.host_wait * 1000)) # 0 would select the server's default
	await _finish_leaves(session)
	var room := await session.api.hosted.create(
		limit, code, options.label, options.public, options.handover, wait_ms, "", cancel, true
	)
	var game := await _enter(session, room, options.public, cancel)
	if not game.error:
		game._hosting.is_creator = true
	if game.error and not room.error:
		session.api.hosted.close(room.id) # or its code would stay taken until the seat expires
	return _announce(game)


static func join(session: Session, code: String, cancel: ThrongCancel) -> ThrongMatch:
	if not session:
		return Seats.failure(Session.Sender.not_logged_in())
	await _finish_leaves(session)
	var room := await session.api.hosted.find(code, cancel)
	return _announce(await _enter(session, room, false, cancel))


# Joins the room of a relayed match, or creates it. The game does not learn of it as a match.
static func join_for(game: ThrongMatch, cancel: ThrongCancel) -> ThrongMatch:
	await _finish_leaves(game._session)
	var deadline := Clock.now() + FIND_HOST_WITHIN
	var pause := FIRST_PAUSE
	var room := await _try_to_join_for(game, cancel)
	while is_race(room.error) and Clock.now() < deadline:
		var retry_at := minf(Clock.now() + pause, deadline)
		pause *= 2
		while Clock.now() < retry_at and not _reason_to_stop(game, cancel):
			await Clock.next_frame()
		if _reason_to_stop(game, cancel):
			return Seats.failure(_reason_to_stop(game, cancel))
		room = await _try_to_join_for(game, cancel)
	if is_race(room.error):
		return Seats.failure(ThrongError.new(ThrongError.Code.NOT_FOUND, "the match has no host"))
	return room


# Leaves a peer's room once the others have its last packets, and then its match, if that is another.
static func leave(game: ThrongMatch, room: ThrongMatch) -> void:
	game._is_leaving = true # so that the peer, which may be half freed, gets no signal
	if room and room != game:
		room._is_leaving = true
		game._farewells.room = room
		room.leave()
	game.leave()


static func is_race(error: ThrongError) -> bool:
	return error != null and error.reason in RACES


static func _reason_to_stop(game: ThrongMatch, cancel: ThrongCancel) -> ThrongError:
	return cancel.reason if cancel and cancel.reason else game._stop.reason


static func _try_to_join_for(game: ThrongMatch, cancel: ThrongCancel) -> ThrongMatch:
	var session := game._session
	var code := Ids.room_code_of(game.id)
	# A failed search counts against the player's limit, and is likely for the match's only member.
	var is_first := game._may_host and game.count == 1
	var listing: ThrongApi.HostedListing = null
	if not is_first:
		listing = await session.api.hosted.find(code, cancel)
	var is_missing := is_first or _has_reason(listing, ThrongError.MATCH_UNKNOWN_CODE)
	if not is_missing or not game._may_host:
		return await _enter(session, listing, false, cancel)
	# Nobody can take over, so the room waits for its host as long as possible.
	var wait_ms := roundi(HOST_WAIT_MAX * 1000)
	listing = await session.api.hosted.create(PLAYERS_MAX, code, "", false, false, wait_ms, "", cancel)
	if _has_reason(listing, ThrongError.MATCH_CODE_TAKEN):
		return await _enter(session, await session.api.hosted.find(code, cancel), false, cancel)
	var room := await _enter(session, listing, false, cancel)
	if room.error and not listing.error:
		session.api.hosted.close(listing.id) # or the others would wait until the seat expires
	return room


static func _has_reason(result: ThrongResult, reason: String) -> bool:
	return result.error != null and result.error.reason == reason


static func _enter(
	session: Session, listing: ThrongApi.HostedListing, public: bool, cancel: ThrongCancel
) -> ThrongMatch:
	if listing.error:
		return Seats.failure(listing.error)
	var room := ThrongMatch.new()
	room.code = listing.code
	room.label = listing.label
	await Seats.open_quietly(room, session, listing.id, cancel)
	if not room.error:
		room._hosting.settings.note_listing(listing, public)
	return room


static func _announce(room: ThrongMatch) -> ThrongMatch:
	return Seats.announce(room, room._session)


# A room that the game has just left may still hold the code or the seat that it now asks for.
static func _finish_leaves(session: Session) -> void:
	for stream: ThrongStream in session.streams.values():
		var game := stream as ThrongMatch
		if game and game._hosting and game._has_begun_to_leave():
			await game.leave()
	var pending := session.departures.pending
	for name: String in pending.keys():
		if pending.has(name) and Ids.is_hosted(name.trim_prefix("match:")):
			await pending[name].wait()
