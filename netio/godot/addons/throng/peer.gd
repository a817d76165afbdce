class_name ThrongPeer
extends MultiplayerPeerExtension
## Runs Godot's own networking over a relayed match.
##
## [annotation @GDScript.@rpc], [MultiplayerSpawner] and [MultiplayerSynchronizer] work unchanged.
## The peer stays connected while a player reconnects, and reliable packets arrive once and in
## order. Closing or freeing it leaves the match. When the host leaves, all peers disconnect.
## [codeblock]
## var game := await Throng.join_named_match("ABCD")
## multiplayer.multiplayer_peer = await game.create_peer()
## [/codeblock]

signal _connected # after Godot has learnt of a peer, and before any of its packets

const _Clock := preload("internal/clock.gd")
const _Election := preload("internal/election.gd")
const _Ids := preload("internal/ids.gd")
const _Link := preload("internal/peer_link.gd")

const _HOST := 1
const _PEERS_MAX := 256
const _BATCH_BYTES_MAX := 16 << 10
# Packets that the game has not polled. Beyond this, batches are dropped, and so are sent again.
const _UNREAD_BYTES_MAX := 8 << 20
const _PACKET_OVERHEAD := 64
# Longer than the server keeps the seat of a host who has crashed, by default.
const _CONNECT_WITHIN := 75_000.0
# A player who has joined by id cannot become the host, and waits only this long for one.
const _FIND_HOST_WITHIN := 10_000.0
const _HELLO_EVERY := 250.0
const _READMIT_AFTER := 2000.0
# The default rate limit allows 1,000 messages a second, and the game needs some for itself.
const _BATCHES_PER_SECOND := 920.0
const _FLUSHES_PER_SECOND := 62.0

## Why the peer could not connect, or has disconnected. It is null if the game has closed it.
var error: ThrongError
## The match that carries the packets.
var game: ThrongMatch

var _status := CONNECTION_CONNECTING # as far as the game has polled
var _id := 0
var _next_id := _HOST + 1
var _nonce := _new_nonce()
var _session := ""
var _links: Dictionary[String, _Link] = {} # by session
var _members: Dictionary[int, ThrongMember] = {} # by peer id
var _admitted_at: Dictionary[String, float] = {} # by session
var _run := 0 # counts the restarts, which a listener may cause at any signal
var _ended := false
var _through_host := false
var _flush_at := 0.0
var _epoch := 0 # the connection on which the links were last flushed
var _events: Array[_Event] = [] # not yet polled
var _inbox: Array[_Event] = [] # polled packets, in reverse order
var _unread_bytes := 0
var _target := 0
var _mode := TRANSFER_MODE_RELIABLE
var _channel := 0
var _refusing := false


class _Event:
	enum Kind { PACKET, CONNECTED, DISCONNECTED, ENDED }
	var kind := Kind.PACKET
	var peer := 0
	var mode := 0
	var bytes: PackedByteArray


## Returns the player behind a peer id, or null.
func get_member(peer_id: int) -> ThrongMember:
	var member: ThrongMember = _members.get(peer_id)
	return game._roster.by_session.get(member.session, member) if member else null


## Returns a member's peer id, or 0. Use it with [signal ThrongStream.member_away].
func get_peer_id(member: ThrongMember) -> int:
	for peer_id in _members:
		if _members[peer_id].session == member.session:
			return peer_id
	return 0


func _notification(what: int) -> void:
	if what == NOTIFICATION_PREDELETE and game and not _ended:
		# An object that is being freed cannot call its own methods, such as _close.
		game._is_leaving = true
		for link: _Link in _links.values():
			game._farewells.add(link, game)
		game.leave()


# Returns when this peer has its id, or has ended.
func _connect_to(relayed: ThrongMatch, cancel: ThrongCancel) -> void:
	var failure := _check(relayed)
	if failure:
		return _end(failure)
	if _ended:
		await relayed.leave()
		return
	game = relayed
	game._has_peer = true
	_session = game._session.id()
	_epoch = game._session.epoch
	var listeners := _listeners()
	for source: Signal in listeners:
		source.connect(listeners[source])
	await _find_role(cancel)


func _listeners() -> Dictionary[Signal, Callable]:
	return {
		game._peer_data_received: _receive,
		game._ticked: _tick,
		game._leaving: _leave,
		game.member_left: _on_member_left,
		game.member_back: _on_member_back,
		game.closed: _end,
	}


func _find_role(cancel: ThrongCancel) -> void:
	var run := _run
	var started := _Clock.now()
	var hello_at := 0.0
	while not _id and not _ended and run == _run:
		var hosts := _Election.claimants(game)
		var waited := _Clock.now() - started
		if cancel and cancel.reason:
			_end(cancel.reason)
		elif waited > (_CONNECT_WITHIN if hosts or game._may_host else _FIND_HOST_WITHIN):
			_end(_explain_timeout(hosts))
		elif game._may_host and (hosts.is_empty() or _session in hosts):
			if await _Election.claim(game) and not _ended and run == _run:
				_become_host()
		elif hosts.size() == 1 and _Clock.now() >= hello_at:
			hello_at = _Clock.now() + _HELLO_EVERY
			_greet(hosts[0])
		if not _id:
			await _Clock.next_frame()


static func _check(relayed: ThrongMatch) -> ThrongError:
	if relayed.is_closed:
		return relayed._stop.reason
	if relayed._is_leaving:
		return ThrongError.new(ThrongError.Code.FAILED_PRECONDITION, "the player has left the match")
	if _Ids.is_authoritative(relayed.id):
		return ThrongError._invalid("an authoritative match has no peers: use send and shared")
	if relayed._has_peer:
		return ThrongError.new(ThrongError.Code.ALREADY_EXISTS, "the match already has a peer")
	return null


static func _explain_timeout(hosts: PackedStringArray) -> ThrongError:
	if hosts.is_empty():
		return ThrongError.new(ThrongError.Code.NOT_FOUND, "the match has no host")
	var text := "the host does not answer" if hosts.size() == 1 else "two players claim to be the host"
	return ThrongError.new(ThrongError.Code.DEADLINE_EXCEEDED, text)


func _become_host() -> void:
	_links.clear()
	_nonce = 0
	_take_id(_HOST)
	_status = CONNECTION_CONNECTED
	_connected.emit()


func _take_id(peer_id: int) -> void:
	_id = peer_id
	_members[peer_id] = _member_of(_session)


func _member_of(session: String) -> ThrongMember:
	var unlisted := ThrongMember.new()
	unlisted.session = session
	return game._roster.by_session.get(session, unlisted)


func _greet(host: String) -> void:
	if not _links.has(host):
		_links.clear()
		_new_link(_HOST, host, 0)
	game._send_to_peer(host, _Link.head(_Link.Kind.HELLO, _nonce))


func _new_link(peer_id: int, session: String, nonce: int) -> _Link:
	var frame_bytes := game._session.connection.requests.limits.frame_bytes_max
	var link := _Link.new(mini(_BATCH_BYTES_MAX, frame_bytes - 128))
	link.id = peer_id
	link.session = session
	link.nonce = nonce
	link.token = nonce ^ _nonce
	_links[session] = link
	return link


func _announce(link: _Link) -> void:
	_members[link.id] = _member_of(link.session)
	_add_event(_Event.Kind.CONNECTED, link.id)


func _add_event(kind: _Event.Kind, peer_id: int) -> _Event:
	var event := _Event.new()
	event.kind = kind
	event.peer = peer_id
	_events.append(event)
	_unread_bytes += _PACKET_OVERHEAD
	return event


# The server has reported the sender's session, which decides the peer that a batch comes from.
func _receive(session: String, batch: PackedByteArray) -> void:
	var token := _Link.token_of(batch)
	if _ended or token < 0 or _unread_bytes > _UNREAD_BYTES_MAX:
		return
	var link: _Link = _links.get(session)
	var kind := batch[0]
	if link and link.token == token:
		_receive_on(link, kind, batch)
	elif _id != _HOST or kind == _Link.Kind.CLOSE:
		return # a guest may hear from another guest before the host has introduced it
	elif kind == _Link.Kind.HELLO and not _refusing and _links.size() < _PEERS_MAX:
		var is_due: bool = _Clock.now() > _admitted_at.get(session, -INF) + _READMIT_AFTER
		if is_due and game._roster.by_session.has(session):
			_admit(session, token)
	else:
		game._send_to_peer(session, _Link.head(_Link.Kind.CLOSE, token))


func _receive_on(link: _Link, kind: int, batch: PackedByteArray) -> void:
	if kind == _Link.Kind.CLOSE:
		return _drop(link, "has refused or disconnected this player")
	if kind == _Link.Kind.HELLO:
		return
	for record in link.receive(batch, _Clock.now()):
		if record.type <= _Link.Type.RELIABLE and _id and record.bytes:
			var event := _add_event(_Event.Kind.PACKET, link.id)
			event.mode = record.type
			event.bytes = record.bytes
			_unread_bytes += record.bytes.size()
		elif link.id == _HOST and record.bytes.size() == 16:
			_obey(link, record)


func _admit(session: String, nonce: int) -> void:
	if _links.has(session):
		_drop(_links[session], "has restarted")
	_admitted_at[session] = _Clock.now()
	var others := _links.values()
	var link := _new_link(_next_id, session, nonce)
	_next_id += 1
	link.put(_Link.Type.WELCOME, _describe(link))
	for other: _Link in others:
		link.put(_Link.Type.ADD, _describe(other))
		other.put(_Link.Type.ADD, _describe(link))
	_announce(link)


# Encodes a guest's id, nonce and session.
static func _describe(link: _Link) -> PackedByteArray:
	return PackedInt32Array([link.id, link.nonce]).to_byte_array() + link.session.hex_decode()


func _obey(host: _Link, record: _Link.Record) -> void:
	var peer_id := record.bytes.decode_s32(0)
	var session := record.bytes.slice(8).hex_encode()
	var known: _Link = _links.get(session)
	if peer_id <= _HOST or known == host:
		return
	if record.type == _Link.Type.WELCOME and not _id:
		_take_id(peer_id)
		_announce(host)
	elif record.type == _Link.Type.REMOVE and known:
		_drop(known, "has left")
	elif record.type == _Link.Type.ADD and _id and not known and not _members.has(peer_id):
		if _links.size() < _PEERS_MAX:
			_announce(_new_link(peer_id, session, record.bytes.decode_u32(4)))


func _drop(link: _Link, why: String) -> void:
	game._send_to_peer(link.session, _Link.head(_Link.Kind.CLOSE, link.token))
	_remove(link, why)


func _remove(link: _Link, why: String) -> void:
	_links.erase(link.session)
	if link.id == _HOST:
		return _end(ThrongError.new(ThrongError.Code.ABORTED, "the host " + why))
	_add_event(_Event.Kind.DISCONNECTED, link.id)
	if _id == _HOST:
		for other: _Link in _links.values():
			other.put(_Link.Type.REMOVE, _describe(link))


func _on_member_left(member: ThrongMember) -> void:
	_admitted_at.erase(member.session)
	if _id and _links.has(member.session):
		_drop(_links[member.session], "has left")


func _on_member_back(member: ThrongMember) -> void:
	if _links.has(member.session):
		_links[member.session].resync()


func _tick() -> void:
	if _ended or not game._is_online():
		return
	if game._session.id() != _session:
		var text := "the session was lost, so the other players have seen this one leave"
		return _end(ThrongError.new(ThrongError.Code.ABORTED, text, ThrongError.SESSION_EXPIRED))
	var now := _Clock.now()
	if not _id or now < _flush_at:
		return
	var interval := 1000 * maxf(1 / _FLUSHES_PER_SECOND, _links.size() / _BATCHES_PER_SECOND)
	_flush_at = maxf(_flush_at, now - interval) + interval
	_flush(now)


func _flush(now: float) -> void:
	for link: _Link in _links.values():
		if link.problem:
			push_warning("Throng: peer %d is disconnected, because %s" % [link.id, link.problem])
			_drop(link, "is disconnected, because " + link.problem)
		elif _epoch != game._session.epoch:
			link.resync()
		else:
			link.flush(now, game._send_to_peer)
	_epoch = game._session.epoch


# Lets the bridge use one peer for several matches.
func _restart() -> void:
	if game:
		var listeners := _listeners()
		for source: Signal in listeners:
			source.disconnect(listeners[source])
	_run += 1
	game = null
	error = null
	_status = CONNECTION_CONNECTING
	_ended = false
	_id = 0
	_next_id = _HOST + 1
	_nonce = _new_nonce()
	_members.clear()
	_admitted_at.clear()
	_events = []
	_unread_bytes = 0


static func _new_nonce() -> int:
	return _Ids.random_bytes(4).decode_u32(0) | 1 # the host's is 0


func _end(reason: ThrongError) -> void:
	if _ended:
		return
	_ended = true
	error = reason
	_links.clear()
	_add_event(_Event.Kind.ENDED, 0)
	if game:
		game.leave()


# Emits the events up to the first disconnect that follows a packet, because Godot would discard the
# packets of a peer who is gone.
func _poll() -> void:
	if _inbox:
		return
	var run := _run
	var packets: Array[_Event] = []
	var done := 0
	while done < _events.size() and _status != CONNECTION_DISCONNECTED:
		var event := _events[done]
		if packets and event.kind >= _Event.Kind.DISCONNECTED:
			break
		done += 1
		_unread_bytes -= _PACKET_OVERHEAD + event.bytes.size()
		if event.kind != _Event.Kind.PACKET:
			_emit(event)
		elif _is_direct(event.peer):
			packets.append(event)
		if run != _run:
			return
	if _status != CONNECTION_DISCONNECTED:
		_events = _events.slice(done)
		packets.reverse()
		_inbox = packets


func _emit(event: _Event) -> void:
	if event.kind == _Event.Kind.ENDED:
		_emit_end()
	elif event.kind == _Event.Kind.DISCONNECTED:
		if _is_direct(event.peer):
			peer_disconnected.emit(event.peer)
		_members.erase(event.peer)
	elif _is_direct(event.peer):
		_through_host = _authenticates()
		_status = CONNECTION_CONNECTED
		peer_connected.emit(event.peer)
		_connected.emit()


func _emit_end() -> void:
	var run := _run
	_inbox.clear()
	for peer_id: int in _members.keys():
		if peer_id != _id and _status == CONNECTION_CONNECTED and _members.erase(peer_id):
			if _is_direct(peer_id):
				peer_disconnected.emit(peer_id)
		if run != _run:
			return
	_status = CONNECTION_DISCONNECTED


# With an auth_callback, only the host may decide who plays. Godot then introduces the guests to each
# other and forwards their packets through the host, as it does with ENet.
func _authenticates() -> bool:
	for connection: Dictionary in peer_connected.get_connections():
		var listener: Callable = connection["callable"]
		var api := listener.get_object() as SceneMultiplayer
		if api and api.auth_callback.is_valid():
			return true
	return false


func _is_direct(peer_id: int) -> bool:
	return not _through_host or _id == _HOST or peer_id == _HOST


func _leave() -> void:
	if _id and not _ended:
		game._is_leaving = true
		for link: _Link in _links.values():
			game._farewells.add(link, game)
	_end(null)


func _close() -> void:
	_leave()
	_status = CONNECTION_DISCONNECTED
	_inbox.clear()


func _disconnect_peer(peer_id: int, _force: bool) -> void:
	for link: _Link in _links.values():
		if link.id == peer_id:
			game._farewells.add(link, game)
			_remove(link, "was disconnected by the game")


func _put_packet_script(packet: PackedByteArray) -> Error:
	if packet.size() > _Link.PACKET_BYTES_MAX:
		push_error("Throng: a packet has %d bytes, but the limit is 1 MiB" % packet.size())
		return ERR_INVALID_PARAMETER
	for link: _Link in _links.values():
		if link.id == _target or (_target <= 0 and link.id != -_target):
			link.put(int(_mode) as _Link.Type, packet)
	return OK


func _get_packet_script() -> PackedByteArray:
	var event: _Event = _inbox.pop_back()
	return event.bytes if event else PackedByteArray()


func _get_packet_peer() -> int:
	return _inbox[-1].peer if _inbox else 0


func _get_packet_mode() -> TransferMode:
	return _inbox[-1].mode as TransferMode if _inbox else TRANSFER_MODE_RELIABLE


# All channels share one order.
func _get_packet_channel() -> int:
	return 0


func _get_available_packet_count() -> int:
	return _inbox.size()


func _get_max_packet_size() -> int:
	return _Link.PACKET_BYTES_MAX


func _set_transfer_channel(channel: int) -> void:
	_channel = channel


func _get_transfer_channel() -> int:
	return _channel


func _set_transfer_mode(mode: TransferMode) -> void:
	_mode = mode


func _get_transfer_mode() -> TransferMode:
	return _mode


func _set_target_peer(peer_id: int) -> void:
	_target = peer_id


func _set_refuse_new_connections(refuse: bool) -> void:
	_refusing = refuse


func _is_refusing_new_connections() -> bool:
	return _refusing


func _is_server() -> bool:
	return _id == _HOST


func _is_server_relay_supported() -> bool:
	return _through_host


func _get_unique_id() -> int:
	return _id


func _get_connection_status() -> ConnectionStatus:
	return _status
