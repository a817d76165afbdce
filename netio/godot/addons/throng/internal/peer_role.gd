extends RefCounted
# What the host and a guest have in common: they keep links, and turn their records into events.
#
# The host has a link to each guest, and a guest has one to the host. Godot relays packets between
# guests through the host, so none can overtake the packet that caused it.
#
# A role holds all state of one connection between peers. To start again, the peer takes a new one.

@warning_ignore("unused_signal") # a guest emits it
signal ended(reason: ThrongError)

const Clock := preload("clock.gd")
const Events := preload("peer_events.gd")
const Link := preload("peer_link.gd")
const Pacer := preload("peer_pacer.gd")

const HOST := 1
const PEERS_MAX := 256
const BATCH_BYTES_MAX := 16 << 10
# What a message of match data adds to a batch.
const ENVELOPE_BYTES := 128
# The first byte of SceneMultiplayer's packets, and the head that it adds to relay one. They only
# decide how soon a packet leaves.
const COMMAND_MASK := 7
const COMMAND_SYNC := 6
const COMMAND_SYSTEM := 7
const RELAY_BYTES := 6

var id := 0 # until a guest is admitted
var members: Dictionary[int, ThrongMember] = {} # by peer id, including this peer
var links: Dictionary[int, Link] = {} # by peer id

var _game: ThrongMatch
var _events: Events
var _pacer: Pacer
var _by_session: Dictionary[String, Link] = {}
var _epoch: int # the connection on which the links have last sent
var _frame := -1
var _has_round := false # a deferred call is waiting


func _init(game: ThrongMatch, events: Events) -> void:
	_game = game
	_events = events
	_pacer = Pacer.new(game._send_to_peer)
	_epoch = game._session.epoch
	game._peer_data_received.connect(_receive)
	game.member_left.connect(_on_member_left)
	game.member_back.connect(_on_member_back)


# Drops the links without telling the other peers.
func stop() -> void:
	if not is_stopped():
		_game._peer_data_received.disconnect(_receive)
		_game.member_left.disconnect(_on_member_left)
		_game.member_back.disconnect(_on_member_back)
	links.clear()
	_by_session.clear()


func is_stopped() -> bool:
	return not _game._peer_data_received.is_connected(_receive)


# Stops, but lets the match deliver the last packets.
func say_farewell() -> void:
	for link: Link in links.values():
		_game._farewells.add(link, _game)
	stop()


# Call it after the socket was read.
func tick() -> void:
	var is_online := _game._is_online()
	if is_online and _epoch != _game._session.epoch:
		_epoch = _game._session.epoch
		for link: Link in links.values():
			link.resync(Clock.now())
	# Whole frames are skipped. Otherwise the packets at a frame's end would never get through.
	if _frame != Engine.get_process_frames():
		_frame = Engine.get_process_frames()
		for link: Link in links.values():
			link.skips = not is_online or link.is_congested()
	_plan_round()


# The target is a peer id, 0 for all peers, or a negative id for all except that peer.
func put(target: int, type: int, channel: int, packet: PackedByteArray) -> void:
	if links.has(target):
		_put_on(links[target], type, channel, packet)
	elif target <= 0:
		for link: Link in links.values():
			if link.id != -target:
				_put_on(link, type, channel, packet)


# Disconnects a peer, once it has the last packets.
func kick(link: Link) -> void:
	_game._farewells.add(link, _game)
	_events.discard(link.id)
	_remove(link, "was disconnected by the game")


# Called before the game learns of a peer. Returns false if it must not.
func admit(_peer_id: int) -> bool:
	return true


# Called after the game has learnt that a peer is gone.
func forget(peer_id: int) -> void:
	members.erase(peer_id)


func _put_on(link: Link, type: int, channel: int, packet: PackedByteArray) -> void:
	if not link.put(type, packet, channel):
		return
	if not _is_routine(type, packet):
		_pacer.send_early(link, type, Clock.now())
	_plan_round()


# Returns true for the synchronizers' state, and for unreliable packets that the host relays. There
# are many of them in each poll, so they leave together right after it.
func _is_routine(type: int, packet: PackedByteArray) -> bool:
	var command := packet[0] & COMMAND_MASK if packet else 0
	if command == COMMAND_SYSTEM and packet.size() > RELAY_BYTES:
		if id == HOST and type != Link.Type.RELIABLE:
			return true
		command = packet[RELAY_BYTES] & COMMAND_MASK
	return command == COMMAND_SYNC


func _plan_round() -> void:
	if not _has_round:
		_has_round = true
		_send_round.call_deferred()


func _send_round() -> void:
	_has_round = false
	for link: Link in links.values():
		if link.problem:
			push_warning("Throng: peer %d is disconnected, because %s" % [link.id, link.problem])
			_drop(link, "is disconnected, because " + link.problem)
			_game._free_seat(link.session)
	if _game._is_online():
		_pacer.send_round(links.values(), Clock.now())


func _member_of(session: String) -> ThrongMember:
	var unlisted := ThrongMember.new()
	unlisted.session = session
	return _game._roster.by_session.get(session, unlisted)


func _add_link(peer_id: int, session: String, token: int) -> Link:
	var frame_bytes := _game._session.connection.requests.limits.frame_bytes_max
	var link := Link.new(mini(BATCH_BYTES_MAX, frame_bytes - ENVELOPE_BYTES))
	link.id = peer_id
	link.session = session
	link.token = token
	links[peer_id] = link
	_by_session[session] = link
	members[peer_id] = _member_of(session)
	return link


func _drop(link: Link, why: String) -> void:
	_game._send_to_peer(link.session, Link.close(link.token))
	_remove(link, why)


func _remove(link: Link, _why: String) -> void:
	links.erase(link.id)
	_by_session.erase(link.session)


# The server has reported the sender's session, which decides the peer that a message comes from.
func _receive(session: String, message: PackedByteArray) -> void:
	var token := Link.token_of(message)
	if token < 0 or _events.is_full():
		return
	var link: Link = _by_session.get(session)
	if not link or link.token != token:
		_receive_unlinked(session, message)
	elif message[0] == Link.Kind.CLOSE:
		_receive_close(link, Link.cause_of(message))
	elif Link.is_batch(message):
		_receive_batch(link, message)


func _receive_close(link: Link, cause: int) -> void:
	var is_refused := cause == Link.Cause.REFUSED
	_remove(link, "has refused this player" if is_refused else "has disconnected this player")


func _receive_batch(link: Link, batch: PackedByteArray) -> void:
	for record in link.receive(batch, Clock.now()):
		if record.type > Link.Type.RELIABLE:
			_receive_control(record)
		elif id and record.bytes:
			_events.add(Events.Kind.PACKET, link.id, record)


func _receive_unlinked(_session: String, _message: PackedByteArray) -> void:
	pass


func _receive_control(_record: Link.Record) -> void:
	pass


func _on_member_left(member: ThrongMember) -> void:
	if id and _by_session.has(member.session):
		_drop(_by_session[member.session], "has left")


func _on_member_back(member: ThrongMember) -> void:
	if _by_session.has(member.session):
		_by_session[member.session].resync(Clock.now())
