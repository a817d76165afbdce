class_name ThrongPeer
extends MultiplayerPeerExtension
## Runs Godot's own networking over a room or a relayed match.
##
## [annotation @GDScript.@rpc], [MultiplayerSpawner] and [MultiplayerSynchronizer] work unchanged.
## The peer stays connected while a player reconnects, and reliable packets arrive once and in
## order. Closing or freeing it leaves the match, and so does removing it from its
## [MultiplayerAPI]. When the host leaves, all peers disconnect, unless the room has
## [member ThrongHostOptions.handover].
## [codeblock]
## multiplayer.multiplayer_peer = await Throng.host_game("ABCD", 4)
## multiplayer.multiplayer_peer = await Throng.join_game("ABCD") # the other players
## [/codeblock]

## This player now hosts the room, with the id 1 and no guests yet. Build the world from the last
## [method store_snapshot] of any earlier host. The snapshot is null if there is none, as for the
## room's creator, who gets this signal too.
signal became_host(snapshot: Variant)
## The room has lost its host, which may be this player. After this signal, all peers disconnect,
## and the nodes of all [MultiplayerSpawner]s are freed. Then comes [signal became_host], or
## [signal MultiplayerAPI.connected_to_server] with a new peer id.
signal handover_started
## [member is_open], [member is_public], [member label] or [member max_players] has changed. All
## players in the room get this signal.
signal room_changed

signal _connected # after Godot has learnt of a peer, and before any of its packets

const _Clock := preload("internal/clock.gd")
const _Events := preload("internal/peer_events.gd")
const _Guest := preload("internal/peer_guest.gd")
const _Host := preload("internal/peer_host.gd")
const _Ids := preload("internal/ids.gd")
const _Link := preload("internal/peer_link.gd")
const _Role := preload("internal/peer_role.gd")
const _Rooms := preload("internal/rooms.gd")
const _RoomSettings := preload("internal/room_settings.gd")
const _Scene := preload("internal/peer_scene.gd")
const _Snapshot := preload("internal/snapshot.gd")

# Longer than the server keeps the seat of a host who has crashed, by default.
const _CONNECT_WITHIN := 75_000.0

## Why the peer could not connect, or has disconnected. It is null if the game has closed it.
var error: ThrongError
## The match that this peer was created for.
var game: ThrongMatch
## The code with which others join the room, in upper case.
var code: String:
	get:
		return game.code if game else ""
## Whether the server lets new players into the room. See [method set_open].
var is_open: bool:
	get:
		return _room != null and _settings().is_open
## Whether [method ThrongClient.list_games] lists the room while it is open. See [method set_public].
var is_public: bool:
	get:
		return _room != null and _settings().is_public
## The room's label. See [method set_label].
var label: String:
	get:
		return _settings().label if _room else ""
## The room's player limit, including the host. See [method set_max_players].
var max_players: int:
	get:
		return _settings().limit if _room else 0

var _room: ThrongMatch # carries the packets; the same as game, if that is a room
var _role: _Role # null until the peer has a room
var _is_joining := false # the room; the caller of _connect_to is still waiting
var _events := _Events.new() # replaced with the role, which a listener may cause at any signal
var _status := CONNECTION_CONNECTING # as far as the game has polled
var _session := ""
var _ended := false
var _was_attached := false # to a MultiplayerAPI
var _departed: Array[int] = [] # guests to forget once Godot has read the last poll's packets
var _target := 0
var _mode := TRANSFER_MODE_RELIABLE
var _channel := 0
var _refusing := false # on a guest, it applies once that becomes the host
var _term := 0 # of the room's host, to which the role belongs
var _inheritance: ThrongValue # the snapshot for became_host, until the game polls
var _is_rejoining := false # a handover has interrupted the connection


## Returns the player behind a peer id, or null.
func get_member(peer_id: int) -> ThrongMember:
	var member: ThrongMember = _role.members.get(peer_id) if _role else null
	return game._roster.by_session.get(member.session, member) if member else null


## Returns a member's peer id, or 0. Use it with [signal ThrongStream.member_away].
func get_peer_id(member: ThrongMember) -> int:
	var found := 0
	if _role:
		for peer_id in _role.members:
			if _role.members[peer_id].session == member.session:
				found = peer_id # the last one is the newest, if the player has restarted
	return found


## Returns the milliseconds that packets take to a peer and back, or 0 if that is not known yet.
## On a guest it is always the time to the host. On the host, the id 0 gives the slowest guest's.
func get_round_trip(peer_id := 0) -> float:
	var longest := 0.0
	for link in _links_to(peer_id):
		longest = maxf(longest, link.window.round_trip)
	return longest


## Returns the bytes of reliable packets that a peer has not acknowledged. Pause a large transfer
## while it is high. The id works as in [method get_round_trip].
func get_backlog(peer_id := 0) -> int:
	var largest := 0
	for link in _links_to(peer_id):
		largest = maxi(largest, link.backlog)
	return largest


## Stores the state from which the room's next host continues: bytes or any other value without
## objects, up to 60 KiB when encoded. Call it as often as you like. The newest value is sent twice a
## second, and before the peer leaves. Peer ids change in a handover, so identify players by
## [member ThrongMember.user].
## [br]Returns false, and emits [signal ThrongClient.error_occurred], if the value is invalid or this
## player does not host a room.
func store_snapshot(snapshot: Variant) -> bool:
	if not _check_hosts_room("store a snapshot"):
		return false
	var problem := _Snapshot.check(snapshot)
	var bytes := PackedByteArray() if problem else var_to_bytes(snapshot)
	if bytes.size() > _Snapshot.BYTES_MAX:
		problem = "it has %d bytes, but the limit is %d" % [bytes.size(), _Snapshot.BYTES_MAX]
	if problem:
		game._session.report(ThrongError._invalid("cannot store the snapshot: " + problem))
		return false
	if not _has_new_term(): # otherwise the game's next poll starts the handover
		_room._hosting.store(bytes)
	return true


## Like [method MultiplayerPeer.close], but ends the room for all players, without a handover. Only
## the host can do this.
func end_game() -> void:
	if _check_hosts_room("end the game"):
		_room._hosting.ends_with_leave = true
		close()


## Frees the seat of a member who has no peer id, such as a former host who is away. Only the host
## of a room can do this.
func remove_member(member: ThrongMember) -> void:
	if _check_hosts_room("remove a member"):
		_room._free_seat(member.session)


## Opens the room to new players, or closes it. This sets
## [member MultiplayerPeer.refuse_new_connections] to the opposite, and waits for the server.
## [br]A closed room is not listed, but its players can still reconnect or restart their game. Only
## the host can change a room, and a successor inherits all changes.
func set_open(open: bool) -> ThrongResult:
	if _is_server() and not _ended:
		_refusing = not open
		_update_host()
	return await _change(_RoomSettings.Setting.OPEN, open)


## Adds the room to [method ThrongClient.list_games], or hides it. Only the host can do this.
func set_public(public: bool) -> ThrongResult:
	return await _change(_RoomSettings.Setting.PUBLIC, public)


## Replaces the room's label with up to 2,048 bytes of text or JSON. Only the host can do this.
func set_label(text: String) -> ThrongResult:
	return await _change(_RoomSettings.Setting.LABEL, text)


## Changes the player limit to a number from 1 to 256. A lower limit removes nobody. Only the host
## can do this.
func set_max_players(limit: int) -> ThrongResult:
	return await _change(_RoomSettings.Setting.LIMIT, limit)


func _change(setting: _RoomSettings.Setting, value: Variant) -> ThrongResult:
	if _ended or not _is_server():
		return ThrongResult._of(_not_host("change it"))
	return ThrongResult._of(await _settings().change(setting, value, _term))


func _settings() -> _RoomSettings:
	return _room._hosting.settings


func _on_settings_changed(was_open: bool) -> void:
	var host := _role as _Host
	if host and is_open:
		host.forget_former_guests()
	# A backend may have opened or closed the room.
	if host and is_open != was_open and not _settings().is_changing(_RoomSettings.Setting.OPEN):
		_refusing = not is_open
		_update_host()
	_room.label = label
	room_changed.emit()


func _check_hosts_room(action: String) -> bool:
	if _is_server():
		return not _ended
	if game:
		game._session.report(_not_host(action))
	else:
		push_warning("Throng: %s" % _not_host(action))
	return false


static func _not_host(action: String) -> ThrongError:
	var text := "only the host of a room can " + action
	return ThrongError.new(ThrongError.Code.PERMISSION_DENIED, text, ThrongError.HOSTED_NOT_HOST)


func _links_to(peer_id: int) -> Array[_Link]:
	var found: Array[_Link] = []
	if _role:
		for link: _Link in _role.links.values():
			if peer_id == 0 or link.id == peer_id or link.id == _Role.HOST:
				found.append(link)
	return found


func _notification(what: int) -> void:
	if what == NOTIFICATION_PREDELETE and game and not _ended:
		# An object that is being freed cannot call its own methods, such as _close.
		if _role:
			_room._is_leaving = true
			_role.say_farewell()
		_Rooms.leave(game, _room)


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
	_listen()
	if relayed._hosting:
		await _join_room(relayed, cancel)
	else:
		await _join_room_of(relayed, cancel)
		if game == relayed:
			for member in relayed.members:
				_check_addon(member)


# An addon of 0.7.0 knows no room here, and marks the status of the host that it elects. Any member
# can set that status, so it must not end this peer.
func _check_addon(member: ThrongMember) -> void:
	if not member.status.begins_with("[host]"):
		return
	if _room and _room._roster.by_session.has(member.session):
		return
	var text := "%s plays this match apart, with the addon of 0.7.0: that game must be updated"
	var problem := ThrongError.new(ThrongError.Code.FAILED_PRECONDITION, text % member.username)
	game._session.report(problem)


func _listeners() -> Dictionary[Signal, Callable]:
	var listeners: Dictionary[Signal, Callable] = {}
	if _room:
		listeners = {_room._ticked: _tick, _room._leaving: _leave, _room.closed: _on_room_closed}
		listeners[_settings().changed] = _on_settings_changed
	if game and game != _room:
		listeners.merge({game._ticked: _tick, game._leaving: _leave, game.closed: _end})
		listeners.merge({game.member_joined: _check_addon, game.member_updated: _check_addon})
	return listeners


func _listen() -> void:
	var listeners := _listeners()
	for source: Signal in listeners:
		source.connect(listeners[source])


func _stop_listening() -> void:
	var listeners := _listeners()
	for source: Signal in listeners:
		source.disconnect(listeners[source])


func _set_room(room: ThrongMatch) -> void:
	_stop_listening()
	_drop_role()
	_room = room
	_term = 0
	_listen()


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


# If the host leaves before it has admitted this player, the match needs a new room.
func _join_room_of(relayed: ThrongMatch, cancel: ThrongCancel) -> void:
	while game == relayed and not _ended and not _room:
		var room := await _Rooms.join_for(relayed, cancel)
		if game != relayed or _ended: # the game has closed this peer, or the bridge has moved on
			room.leave()
		elif not room.is_closed:
			await _join_room(room, cancel)
		elif not _Rooms.is_race(room._stop.reason):
			_end(room._stop.reason)


# Nothing polls the peer yet, so this follows the changes of the host.
func _join_room(room: ThrongMatch, cancel: ThrongCancel) -> void:
	room._has_peer = true
	_set_room(room)
	_is_joining = true
	while _room == room and not _ended:
		if _has_new_term():
			_follow_term()
		if cancel and cancel.reason:
			_end(cancel.reason)
		elif _role.id or _inheritance:
			_is_joining = false
			return
		else:
			await _Clock.next_frame()


func _on_room_closed(reason: ThrongError) -> void:
	var is_unadmitted := _is_joining and not _ended and not _get_unique_id()
	if is_unadmitted and _room != game and _Rooms.is_race(reason):
		_set_room(null)
	elif reason and _is_session_lost():
		_end(_session_lost()) # the room has not waited
	else:
		_end(reason)


func _is_waiting(guest: _Guest) -> bool:
	if _role != guest or _ended or _room.is_closed:
		return false
	return not guest.id and not guest.is_dismissed


func _has_new_term() -> bool:
	return _room and _room._hosting.term != _term and not _ended


# Takes the role that the server's record gives this player.
func _follow_term() -> void:
	var guest := _become_guest()
	_term = _room._hosting.term
	if _room._hosting.is_host():
		await _inherit(guest)
		return
	var host := _room._hosting.host
	var deadline := _Clock.now() + _CONNECT_WITHIN
	while _is_waiting(guest) and not _has_new_term():
		if _Clock.now() > deadline:
			return _end(ThrongError.new(ThrongError.Code.DEADLINE_EXCEEDED, "the host does not answer"))
		if host:
			guest.greet(host)
		await _Clock.next_frame()


# A successor gets the id 1 only together with became_host. Otherwise its game could overwrite the
# snapshot with a world that it has not restored yet.
func _inherit(guest: _Guest) -> void:
	var hosting := _room._hosting
	var snapshot := await hosting.load_snapshot()
	if snapshot.error:
		await hosting.refresh() # the term may be over already
	if not _is_waiting(guest) or _has_new_term():
		return
	if snapshot.error:
		return _end(snapshot.error)
	# The creator has nothing to restore, and its game expects the id 1 when host_game returns.
	var is_new_game := _term == 1 or (_is_joining and hosting.is_creator)
	if is_new_game and snapshot.value == null:
		_become_host()
	_inheritance = snapshot
	_events.add(_Events.Kind.HOSTING, _Role.HOST)


func _announce_hosting() -> void:
	if _ended or _has_new_term():
		return
	var snapshot: Variant = _inheritance.value
	_inheritance = null
	if not _is_server():
		_become_host()
		for session: String in _room._hosting.approved:
			(_role as _Host).inherited[session] = true
	_is_rejoining = false
	became_host.emit(snapshot)


# Disconnects the game from the last term's peers. Any listener may close or detach this peer.
func _hand_over() -> void:
	var api := _Scene.api_of(self)
	var peer_ids := api.get_peers() if api else _other_ids()
	var was_connected := _status == CONNECTION_CONNECTED
	_role.stop()
	if _role is _Host:
		_refusing = false # the room has it, and the next host may open it
	if was_connected:
		_is_rejoining = true
		_role.id = 0 # so that a former host's listeners do not act as the server
		handover_started.emit()
		for peer_id in peer_ids:
			if not _ended:
				peer_disconnected.emit(peer_id)
	if api != _Scene.api_of(self):
		return _close()
	if _ended:
		return
	_follow_term()
	if api and was_connected:
		_Scene.reset(api)


# The link also ends when the host is replaced, and that news may still be on its way.
func _on_dismissed(reason: ThrongError) -> void:
	if reason.code == ThrongError.Code.FAILED_PRECONDITION:
		return _end(reason) # another version; the removal that follows would hide this cause
	var guest := _role
	var failure := await _room._hosting.refresh()
	if guest != _role or _has_new_term() or _room.is_closed:
		return
	if failure and failure.reason == ThrongError.HOSTED_ENDED:
		_room._check_ending(reason) # closes the room with the server's reason
	else:
		_end(reason)


# A restarted game keeps its session, so the server starts no new term. Its links and nodes are gone
# all the same, so this peer forgets the term, which starts a handover.
func _on_host_restarted() -> void:
	_term = 0


# Starts again in the same match, as a guest who has yet to greet a host.
func _become_guest() -> _Guest:
	_drop_role()
	var guest := _Guest.new(_room, _events)
	guest.ended.connect(_on_dismissed)
	guest.host_restarted.connect(_on_host_restarted)
	_role = guest
	return guest


# Starts again in the same match, as a host without guests.
func _become_host() -> void:
	_drop_role()
	_role = _Host.new(_room, _events)
	_set_refuse_new_connections(_refusing or not is_open)
	_status = CONNECTION_CONNECTED
	_connected.emit()


func _drop_role() -> void:
	if _role:
		_role.stop()
	_role = null
	_events = _Events.new()
	_departed.clear()
	_inheritance = null
	_status = CONNECTION_CONNECTING
	_was_attached = false


# Lets the bridge use one peer for several matches.
func _restart() -> void:
	_stop_listening()
	_drop_role()
	game = null
	_room = null
	error = null
	_ended = false
	_term = 0
	_is_rejoining = false


func _update_host() -> void:
	var host := _role as _Host
	if host:
		host.refuses = _refusing
		host.is_in_use = _was_attached


func _note_attachment() -> void:
	_was_attached = _is_attached()
	_update_host()


func _is_attached() -> bool:
	return _Scene.api_of(self) != null


func _tick() -> void:
	if _ended:
		return
	if _was_attached and not _is_attached():
		return _close() # nothing will poll it again, so the other players would wait for good
	if _is_session_lost():
		return _follow_new_session()
	if not _role:
		return
	if _has_new_term():
		_role.stop() # the handover follows once the game has polled the last packets
	_role.tick()


func _is_session_lost() -> bool:
	return game._session.id() != _session


static func _session_lost() -> ThrongError:
	var text := "the session was lost, so the other players have seen this one leave"
	return ThrongError.new(ThrongError.Code.ABORTED, text, ThrongError.SESSION_EXPIRED)


# A room that has had no guest waits for its host, and gives the role to the new session once the
# match has entered again. No peer has seen a leave, so the game continues without a handover.
func _follow_new_session() -> void:
	var host := _role as _Host
	if not host or host.has_had_guests() or _room != game:
		return _end(_session_lost())
	var hosting := _room._hosting
	if hosting.is_host():
		_session = hosting.host
		_term = hosting.term
		host.note_new_session()
	elif _has_new_term():
		_end(_session_lost())


func _leave() -> void:
	if _role and not _ended:
		_room._is_leaving = true
		_role.say_farewell()
	_end(null)


func _end(reason: ThrongError) -> void:
	if _ended:
		return
	_ended = true
	error = reason
	_events.add(_Events.Kind.ENDED, 0)
	if _role:
		_role.stop()
	if game:
		_Rooms.leave(game, _room)


func _poll() -> void:
	if game and not _ended:
		game._read_socket()
		_approve_guests()
	var events := _events
	if events.packets:
		return
	if _ended and _is_rejoining and _status == CONNECTION_CONNECTING:
		# For one poll, so that Godot emits server_disconnected instead of connection_failed.
		_status = CONNECTION_CONNECTED
		return
	for peer_id in _departed:
		_role.forget(peer_id)
	_departed.clear()
	while events == _events and _status != CONNECTION_DISCONNECTED:
		var event := events.poll()
		if event:
			_emit(event)
			continue
		events.finish_poll()
		if events.packets.is_empty() and _has_new_term():
			_hand_over()
		return


# A MultiplayerAPI lists a guest only once it has passed the game's auth_callback.
func _approve_guests() -> void:
	var host := _role as _Host
	if not host or not host.has_unapproved_guests():
		return
	var api := _Scene.api_of(self)
	var peer_ids := api.get_peers() if api else _other_ids()
	for peer_id in peer_ids:
		host.approve(peer_id)


func _emit(event: _Events.Event) -> void:
	var role := _role
	match event.kind:
		_Events.Kind.CONNECTED:
			if role.admit(event.peer):
				_status = CONNECTION_CONNECTED
				_is_rejoining = false
				peer_connected.emit(event.peer)
				_connected.emit()
			else:
				role.forget(event.peer)
		_Events.Kind.DISCONNECTED:
			if role.members.has(event.peer):
				peer_disconnected.emit(event.peer)
				role.forget(event.peer)
		_Events.Kind.FORGOTTEN:
			_departed.append(event.peer)
		_Events.Kind.HOSTING:
			_announce_hosting()
		_Events.Kind.ENDED:
			# As with ENet, a guest is told only that the host is gone.
			_emit_end(_other_ids() if _is_server() else PackedInt32Array([_Role.HOST]))


func _other_ids() -> PackedInt32Array:
	var ids := PackedInt32Array()
	if _role:
		ids = PackedInt32Array(_role.members.keys())
		ids.erase(_role.id)
	return ids


func _emit_end(peer_ids: PackedInt32Array) -> void:
	var events := _events
	events.packets.clear()
	for peer_id in peer_ids:
		if _status == CONNECTION_CONNECTED and _role.members.erase(peer_id):
			peer_disconnected.emit(peer_id)
		if events != _events:
			return
	_status = CONNECTION_DISCONNECTED


func _close() -> void:
	_leave()
	_status = CONNECTION_DISCONNECTED
	_events.packets.clear()


func _disconnect_peer(peer_id: int, force: bool) -> void:
	var role := _role
	if not role or not role.links.has(peer_id):
		return
	role.kick(role.links[peer_id])
	if force:
		role.forget(peer_id) # so that peer_disconnected is not emitted


func _put_packet_script(packet: PackedByteArray) -> Error:
	if packet.size() > _Link.PACKET_BYTES_MAX:
		push_error("Throng: a packet has %d bytes, but the limit is 16 MiB" % packet.size())
		return ERR_INVALID_PARAMETER
	if _role:
		_role.put(_target, _mode, _channel, packet)
	return OK


func _get_packet_script() -> PackedByteArray:
	var event: _Events.Event = _events.packets.pop_back()
	return event.record.bytes if event else PackedByteArray()


func _get_packet_peer() -> int:
	return _events.packets[-1].peer if _events.packets else 0


func _get_packet_mode() -> TransferMode:
	if _events.packets.is_empty():
		return TRANSFER_MODE_RELIABLE
	return _events.packets[-1].record.type as TransferMode


func _get_packet_channel() -> int:
	return _events.packets[-1].record.channel if _events.packets else 0


func _get_available_packet_count() -> int:
	return _events.packets.size()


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
	_update_host()
	if _is_server() and not _ended:
		_room._hosting.set_open(not refuse, _term)


func _is_refusing_new_connections() -> bool:
	if _is_server() or not _room:
		return _refusing
	return _refusing or not is_open


func _is_server() -> bool:
	return _get_unique_id() == _Role.HOST


func _is_server_relay_supported() -> bool:
	return true


func _get_unique_id() -> int:
	return _role.id if _role else 0


func _get_connection_status() -> ConnectionStatus:
	if not _was_attached: # a MultiplayerAPI asks as soon as it has this peer
		_note_attachment()
	return _status
