extends RefCounted
# Keeps the links of a closed peer, or to a kicked one, until their last packets have arrived.

const Clock := preload("clock.gd")
const Link := preload("peer_link.gd")

const LINGER_MAX := 10_000.0

var room: ThrongMatch # that has the links in place of this match, and is being left

var _deadlines: Dictionary[Link, float] = {}


func is_empty() -> bool:
	return _deadlines.is_empty() and (not room or room.is_closed)


# The link's receiver is told to disconnect once it has everything, unless the player is leaving.
func add(link: Link, game: ThrongMatch) -> void:
	_deadlines[link] = Clock.now() + LINGER_MAX
	link.flush(Clock.now(), game._send_to_peer) # also its last unreliable packets
	tick(game)


# Returns true if the batch belongs to one of the links.
func receive(session: String, batch: PackedByteArray) -> bool:
	for link in _deadlines:
		if link.session == session and Link.token_of(batch) == link.token:
			if batch[0] == Link.Kind.CLOSE:
				_deadlines[link] = 0.0
			elif Link.is_batch(batch):
				link.receive(batch, Clock.now())
			return true
	return false


func tick(game: ThrongMatch) -> void:
	for link: Link in _deadlines.keys():
		var is_member := game._roster.by_session.has(link.session)
		if is_member and link.has_unacknowledged() and Clock.now() < _deadlines[link]:
			link.flush(Clock.now(), game._send_to_peer)
			continue
		_deadlines.erase(link)
		if not game._is_leaving:
			game._send_to_peer(link.session, Link.close(link.token))
			game._free_seat(link.session)
