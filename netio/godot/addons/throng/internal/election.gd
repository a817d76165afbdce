extends RefCounted
# Finds the host of a relayed match.
#
# The host marks its status. The server keeps that status, also while the host is away, so nobody
# can pose as a host who is in the match: a newcomer who sees two marks trusts neither. Two players
# who set the mark at once both remove it, and try again after a random pause.

const Alarm := preload("alarm.gd")
const Clock := preload("clock.gd")

const MARK := "[host]"
const CONFIRM_WITHIN := 5000.0
# Longer than the server keeps the seat of a host who has crashed, by default.
const CONNECT_WITHIN := 75_000.0
# A player who has joined by id cannot become the host, and waits only this long for one.
const FIND_HOST_WITHIN := 10_000.0


# Returns the sessions that have the mark.
static func claimants(game: ThrongMatch) -> PackedStringArray:
	var sessions := PackedStringArray()
	for member in game.members:
		if member.status.begins_with(MARK):
			sessions.append(member.session)
	return sessions


# Returns an error if a player without a role has waited for too long.
static func check_wait(game: ThrongMatch, waited: float) -> ThrongError:
	var hosts := claimants(game)
	if waited <= (CONNECT_WITHIN if hosts or game._may_host else FIND_HOST_WITHIN):
		return null
	if hosts.is_empty():
		return ThrongError.new(ThrongError.Code.NOT_FOUND, "the match has no host")
	var text := "the host does not answer" if hosts.size() == 1 else "two players claim to be the host"
	return ThrongError.new(ThrongError.Code.DEADLINE_EXCEEDED, text)


static func may_claim(game: ThrongMatch) -> bool:
	var hosts := claimants(game)
	return game._may_host and (hosts.is_empty() or game._session.id() in hosts)


# Returns true if this player has become the host.
static func claim(game: ThrongMatch) -> bool:
	var own := game._session.id()
	await game._set_host_mark(MARK)
	# The list shows changes in the server's order, so once it has this mark, it has all earlier ones.
	var deadline := Clock.now() + CONFIRM_WITHIN
	while own not in claimants(game) and Clock.now() < deadline and not game.is_closed:
		await Clock.next_frame()
	if claimants(game) == PackedStringArray([own]):
		return true
	await game._set_host_mark("")
	var pause := Alarm.new()
	await pause.wait(Clock.jitter(100) * Clock.jitter(2))
	return false
