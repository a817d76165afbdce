class_name ThrongMultiplayerBridge
extends RefCounted
## Replaces NakamaMultiplayerBridge in a game that keeps nakama-godot for everything else.
##
## It has the same methods and signals, but its match survives a lost connection or server. It opens
## its own session with the token of the game's login, and needs neither the plugin nor the
## autoload. All players of a match must use it.
## [codeblock]
## bridge = ThrongMultiplayerBridge.new(nakama_client, nakama_session, nakama_socket)
## multiplayer.multiplayer_peer = bridge.multiplayer_peer
## bridge.join_named_match("ABCD")
## [/codeblock]

## The argument is a NakamaException.
signal match_join_error(exception: Object)
signal match_joined

enum MatchState { DISCONNECTED, JOINING, CONNECTED, SOCKET_CLOSED }

const _Clock := preload("internal/clock.gd")
const _Ids := preload("internal/ids.gd")
const _Settings := preload("internal/settings.gd")

var match_state := MatchState.DISCONNECTED
## The match's id in Nakama's form, or empty.
var match_id := ""
var multiplayer_peer := ThrongPeer.new()
## The bridge's own connection. Its addresses are the project setting throng/addresses, or else the
## address of the NakamaClient. List all nodes there, or use a load balancer.
var client := ThrongClient.new()

var _nakama_session: Object
var _nakama_socket: Object
var _ticket := ""
var _cancel := ThrongCancel.new() # ends the current join


## The arguments are a NakamaClient, a NakamaSession and, for [method start_matchmaking], a
## NakamaSocket.
func _init(nakama_client: Object, nakama_session: Object, nakama_socket: Object = null) -> void:
	_nakama_session = nakama_session
	_nakama_socket = nakama_socket
	client.name = "ThrongMultiplayerBridge"
	client.keeps_login = false
	client.api_key = nakama_client.get(&"server_key")
	if not _Settings.is_set("addresses"):
		var parts := [&"scheme", &"host", &"port"].map(nakama_client.get)
		client.addresses = "%s://%s:%d" % parts
	multiplayer_peer._connected.connect(_on_connected)
	if nakama_socket:
		nakama_socket.connect(&"received_matchmaker_matched", _on_matched)
	(Engine.get_main_loop() as SceneTree).root.add_child.call_deferred(client, true)


func _notification(what: int) -> void:
	if what == NOTIFICATION_PREDELETE and is_instance_valid(client):
		multiplayer_peer.close()
		client.queue_free()


func create_match() -> void:
	if _begin():
		await _join(client.create_match.bind(_cancel))


func join_match(id: String) -> void:
	if _begin():
		await _join(client.join_match.bind(id, {}, _cancel))


func join_named_match(match_name: String) -> void:
	if _begin():
		await _join(client.join_named_match.bind(match_name, _cancel))


## Joins the match for the result of NakamaSocket.add_matchmaker_async, once there is one.
func start_matchmaking(ticket: Object) -> void:
	if not _nakama_socket or ticket.call(&"is_exception"):
		push_error("Throng: start_matchmaking needs a valid ticket, and a bridge with a socket")
	elif _begin():
		_ticket = ticket.get(&"ticket")


func leave() -> void:
	if match_state == MatchState.DISCONNECTED:
		return
	if _ticket:
		_nakama_socket.call(&"remove_matchmaker_async", _ticket)
	_cancel.cancel()
	_reset()
	multiplayer_peer._leave()
	multiplayer_peer._emit_end(multiplayer_peer._other_ids()) # as Nakama's bridge does


## Returns a NakamaRTAPI.UserPresence, or null.
func get_user_presence_for_peer(peer_id: int) -> Object:
	var member := multiplayer_peer.get_member(peer_id)
	if not member:
		return null
	var presence_class: GDScript = _nakama_class("NakamaRTAPI").get(&"UserPresence")
	var presence: Object = presence_class.new()
	presence.set(&"user_id", member.user)
	presence.set(&"session_id", _Ids.SESSION_PREFIX + member.session.insert(4, "-"))
	presence.set(&"username", member.username)
	presence.set(&"status", member.status)
	return presence


func _begin() -> bool:
	if match_state == MatchState.CONNECTED and multiplayer_peer._ended:
		_reset() # the match is over, although its last packets may still be on their way
	if match_state != MatchState.DISCONNECTED:
		push_error("Throng: the bridge is already in a match: call leave first")
		return false
	match_state = MatchState.JOINING
	_cancel = ThrongCancel.new()
	multiplayer_peer._restart()
	return true


func _reset() -> void:
	match_state = MatchState.DISCONNECTED
	match_id = ""
	_ticket = ""


func _on_matched(matched: Object) -> void:
	if not _ticket or matched.get(&"ticket") != _ticket:
		return
	_ticket = ""
	var result := ThrongApi.MatchmakerMatched.new()
	var claims := _Ids.claims_of(str(matched.get(&"token")))
	result.match_id = str(claims.get("mid", matched.get(&"match_id")))
	await _join(client.join_matched.bind(result, _cancel))


func _join(enter: Callable) -> void:
	var cancel := _cancel
	var failure := await _log_in()
	if not failure:
		var game: ThrongMatch = await enter.call()
		failure = await _connect_peer(game, cancel)
	if cancel.reason or match_state != MatchState.JOINING:
		return
	if not failure and not multiplayer_peer._ended:
		return _on_connected() # the game assigns the peer only after match_joined
	leave()
	if failure:
		var exception := _nakama_class("NakamaException")
		match_join_error.emit(exception.new(failure.message, -1, failure.code))


func _connect_peer(game: ThrongMatch, cancel: ThrongCancel) -> ThrongError:
	if game.error or cancel.reason:
		game.leave()
		return game.error
	match_id = game.id + "."
	game.closed.connect(_on_closed.bind(cancel))
	await multiplayer_peer._connect_to(game, cancel)
	await _Clock.next_frame() # a peer that is in use is polled before then
	return multiplayer_peer.error


func _on_connected() -> void:
	if match_state == MatchState.JOINING:
		match_state = MatchState.CONNECTED
		match_joined.emit()


func _log_in() -> ThrongError:
	if not client.is_inside_tree():
		await client.ready
	if client.state != ThrongClient.State.CLOSED:
		return null
	var token: String = _nakama_session.get(&"token")
	var refresh_token: String = _nakama_session.get(&"refresh_token")
	return (await client.login_token(token, refresh_token)).error


func _on_closed(_reason: ThrongError, join: ThrongCancel) -> void:
	if join == _cancel and match_state == MatchState.CONNECTED:
		_reset()


# The addon must also load in a project without nakama-godot, so it cannot name these classes.
static func _nakama_class(name: String) -> GDScript:
	for entry in ProjectSettings.get_global_class_list():
		if entry["class"] == name:
			return load(str(entry["path"]))
	return null
