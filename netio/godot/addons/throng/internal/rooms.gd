extends RefCounted
# Creates and joins rooms, which the protocol calls hosted matches.

const Ids := preload("ids.gd")
const Seats := preload("seats.gd")
const Session := preload("session.gd")

const HOST_WAIT_MAX := 600.0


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
		limit, code, options.label, options.public, options.handover, wait_ms, "", cancel
	)
	var game := await _enter(session, room, cancel)
	if game.error and not room.error:
		session.api.hosted.close(room.id) # or its code would stay taken until the seat expires
	return game


static func join(session: Session, code: String, cancel: ThrongCancel) -> ThrongMatch:
	if not session:
		return Seats.failure(Session.Sender.not_logged_in())
	await _finish_leaves(session)
	var room := await session.api.hosted.find(code, cancel)
	return await _enter(session, room, cancel)


static func _enter(
	session: Session, room: ThrongApi.HostedListing, cancel: ThrongCancel
) -> ThrongMatch:
	if room.error:
		return Seats.failure(room.error)
	var game := ThrongMatch.new()
	game.code = room.code
	game.label = room.label
	return await Seats.open(game, session, room.id, cancel)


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
