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


# Returns the sessions that have the mark.
static func claimants(game: ThrongMatch) -> PackedStringArray:
	var sessions := PackedStringArray()
	for member in game.members:
		if member.status.begins_with(MARK):
			sessions.append(member.session)
	return sessions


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
