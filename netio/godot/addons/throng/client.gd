class_name ThrongClient
extends ThrongOperations
## A player's connection to Throng. The plugin adds one as the autoload [code]Throng[/code].
##
## After a login, the client reconnects by itself, and retries requests so that they apply once.
## Properties such as [code]boards[/code] and [code]storage[/code] have a method for each of the
## server's operations. Await each call, and check its [member ThrongResult.error].
## [codeblock]
## var login := await Throng.login_device()
## if login.error:
##     print(login.error.message)
## var page := await Throng.boards.page("weekly")
## [/codeblock]

@warning_ignore_start("unused_signal") # the session emits them
## The reason is null for CONNECTED, and if the game has logged out.
signal state_changed(new_state: State, reason: ThrongError)
## A maintenance was announced or changed. The notice is null when it is over. While the game is
## closed, the client keeps reconnecting.
signal maintenance_changed(notice: ThrongMaintenance)
## The session could not be resumed, so a new one was opened. Rooms and matches are joined again.
## Parties and a [ThrongPeer] close.
signal session_lost
## The server was restored to an earlier state, and has lost later writes.
signal rolled_back
## Notifications or match data may have been lost. [code]notifications.list[/code] has the stored
## notifications.
signal missed
## Up to 1,024 notifications wait until this signal is connected.
signal notification_received(message: ThrongApi.PlayerNotification)
## The matchmaker has found a match that no call is waiting for, as when a party's leader searched.
signal matched(result: ThrongApi.MatchmakerMatched)
## The player has joined a real-time match, which is now [member current_match].
signal match_joined(game: ThrongMatch)
## A user whom the player follows has a new status. It is empty if the user is offline.
signal status_changed(user: String, online: bool, status: String)
## The HTTP API has issued a new [member token].
signal tokens_changed
## Any push from the server, as it has arrived.
signal pushed(kind: ThrongApi.Push, body: ThrongResult)
## Something has failed that no call reports, such as sending match data. Without a connection to
## this signal, the error is a warning in the debugger.
signal error_occurred(error: ThrongError)

enum State {
	## The player is not logged in.
	CLOSED,
	CONNECTED,
	## Requests wait until the client is connected again.
	RECONNECTING,
}

const _Ids := preload("internal/ids.gd")
const _Json := preload("internal/json.gd")
const _Options := preload("internal/options.gd")
const _Rooms := preload("internal/rooms.gd")
const _Seats := preload("internal/seats.gd")
const _Session := preload("internal/session.gd")
const _Settings := preload("internal/settings.gd")
const _Vault := preload("internal/vault.gd")

# The server keeps the result of a write for twice this long.
const _TIMEOUT_MAX := 300.0

## The addresses of the cluster's nodes, separated by commas. This property and the next three
## start with the project settings under throng/. All settings apply from the next login.
var addresses: String = _Settings.value_of("addresses")
## The server's api_key. Without it, logins other than by device, custom id or JWT work only with a
## server on a loopback address, and so do links and purchases.
var api_key: String = _Settings.value_of("api_key")
## The version of the game's build, such as "1.4.2". An operator can refuse older builds.
var game_version: String = _Settings.value_of("game_version")
## The largest message from the server. Godot reserves about three times as much memory.
var message_bytes_max: int = _Settings.value_of("message_bytes_max")
## The seconds for which a request is retried, up to 300.
var timeout := 60.0
## The seconds of silence before a ping, and the time limit for its reply or a login.
var patience := 10.0
## Whether to store the tokens in user:// for [method restore_login].
var keeps_login := true
## A file in which to keep the session, so that a restarted game continues it, and finds its
## matches in [method restored_matches]. If it is empty, quitting ends the session.
var session_file := ""
## Replaces the system's certificates, for a server whose certificate is your own.
var tls_options: TLSOptions

var state := State.CLOSED
## The player's id. It is empty while the state is CLOSED.
var user_id: String:
	get:
		return _session.connection.welcome.user if state != State.CLOSED and session_id else ""
## The session's id. It changes when a session is lost.
var session_id: String:
	get:
		return _session.id() if _session else ""
## The latest token, if the login has used the HTTP API.
var token: String:
	get:
		return _session.connection.login.token if _session else ""
var refresh_token: String:
	get:
		return _session.connection.login.refresh_token if _session else ""
## True if a login over the HTTP API has created the account.
var created: bool:
	get:
		return _session != null and _session.connection.login.created
## The announced or current maintenance, or null.
var maintenance: ThrongMaintenance:
	get:
		return _session.maintenance if _session else null
## The real-time match that the player has joined last, or null.
var current_match: ThrongMatch
var purchases := ThrongPurchases.new(_post)

var _sender := ThrongApi.Sender.new()
var _session: _Session
var _next_session: _Session # logs in, and then replaces _session
var _sessions: Array[_Session] = [] # also the earlier ones that still finish their writes
var _own_status: ThrongStream
var _is_ticking := false


func _init() -> void:
	super(_sender)
	process_mode = Node.PROCESS_MODE_ALWAYS


func _process(_delta: float) -> void:
	_tick()


func _notification(what: int) -> void:
	if what == NOTIFICATION_APPLICATION_RESUMED:
		wake()
	elif what == NOTIFICATION_PREDELETE:
		_session = null # the game's listeners may be gone already
		for session in _sessions:
			session.abandon()


## Logs in with an id that the addon makes and keeps in user://. In a debug build on a desktop
## computer, each running copy of the game has its own id, and so is another player.
func login_device() -> ThrongResult:
	return await login(ThrongIdentity.device(_Vault.device_id()))


## Logs in with a token from an earlier login, also from one through nakama-godot.
func login_token(session_token: String, p_refresh_token := "") -> ThrongResult:
	return await login(ThrongIdentity.tokens(session_token, p_refresh_token))


## Logs in with the tokens of the last run, so that the player need not type a password again. It
## fails with NOT_FOUND if there are none, and with UNAUTHENTICATED if they are no longer valid.
func restore_login() -> ThrongResult:
	var kept := _Vault.read("tokens").split("\n")
	if kept.size() != 2:
		return ThrongResult._of(ThrongError.new(ThrongError.Code.NOT_FOUND, "no login was kept"))
	return await login_token(kept[0], kept[1])


## Logs a player in, trying the addresses in random order. From then on, the client reconnects by
## itself until [method logout]. An earlier session goes on until the login has succeeded.
func login(identity: ThrongIdentity, cancel: ThrongCancel = null) -> ThrongResult:
	var options := _read_options()
	var problem := _check(identity, options)
	if problem:
		return ThrongResult._of(ThrongError._invalid(problem))
	_cancel_next_session()
	var session := _Session.new(self, identity, options)
	_sessions = _sessions.filter(func(other: _Session) -> bool: return other.client != null)
	_sessions.append(session)
	if state != State.CLOSED and not _session.closing:
		_next_session = session # see _on_logged_in
		session.saved.resumes = false # the file describes the session that is still running
		session.connection.run()
	else:
		_switch_to(session)
		session.connection.run()
		_set_state(session, State.CLOSED, null) # last, because a listener may log in again
	while not session.opened.is_open:
		if cancel and cancel.reason:
			session.connection.close(cancel.reason)
		await _Session.Clock.next_frame()
	if not session.opened.error:
		_keep_tokens()
	return ThrongResult._of(session.opened.error)


## Waits briefly for unanswered writes, ends the session, and forgets the kept tokens.
func logout() -> void:
	if keeps_login:
		_Vault.write("tokens", "")
	_cancel_next_session()
	await _end_session()


## Checks the connection now. The client does this by itself when the app is resumed.
func wake() -> void:
	if _session:
		_session.connection.wake()


## Adds another way to log in to this account. It needs [member api_key].
func link(identity: ThrongIdentity, cancel: ThrongCancel = null) -> ThrongResult:
	var body := {"account": identity._body} if identity._provider == "steam" else identity._body
	return await _post(identity._path_of("account/link"), body, cancel)


## Removes a way to log in. It needs [member api_key].
func unlink(identity: ThrongIdentity, cancel: ThrongCancel = null) -> ThrongResult:
	return await _post(identity._path_of("account/unlink"), identity._body, cancel)


## Adds the player's friends on Facebook or Steam. It needs [member api_key].
func import_friends(identity: ThrongIdentity, cancel: ThrongCancel = null) -> ThrongResult:
	return await _post("friend/" + identity._provider, identity._body, cancel)


## Calls a function of the game's server code, with JSON in both directions. If the reply is lost,
## the function is called again only if it is [param idempotent]. Otherwise the error has
## [member ThrongError.outcome_unknown].
func call_function(
	function: String, input: Variant = null, idempotent := false, cancel: ThrongCancel = null
) -> ThrongValue:
	var result := ThrongValue.new()
	var json := _Json.new()
	var payload := "" if input == null else json.encode(input)
	if json.problem:
		result.error = ThrongError._invalid("the input cannot be converted to JSON: " + json.problem)
		return result
	var reply := await functions.invoke(function, payload, "", idempotent, cancel)
	result.error = reply.error
	if reply.payload and not reply.error:
		result.value = json.decode(reply.payload)
	if json.problem:
		var text := "the result of %s is not JSON: use functions.invoke for plain text" % function
		result.error = ThrongError._internal(text)
		result.error.outcome_unknown = true
	return result


## Stores one of the player's objects as JSON, and returns its new version. With a [param version],
## it fails unless the stored object has that version, and with "*" unless there is no object yet.
func save_object(
	collection: String, key: String, value: Dictionary, version := "", cancel: ThrongCancel = null
) -> ThrongValue:
	var object := ThrongApi.StorageWritten.new(collection, key, value, version)
	var reply := await storage.write([object], cancel)
	var result := ThrongValue.new()
	result.error = reply.error
	result.value = value
	if reply.acks:
		result.version = reply.acks[0].version
	return result


## Reads a stored object of this player, or of another [param user]. The value is null if there is
## no such object.
func load_object(
	collection: String, key: String, user := "", cancel: ThrongCancel = null
) -> ThrongValue:
	var id := ThrongApi.StorageObjectId.new(collection, key)
	id.owner = user if user else user_id
	var reply := await storage.read([id], cancel)
	var result := ThrongValue.new()
	result.error = reply.error
	if reply.objects and not reply.error:
		var json := _Json.new()
		result.value = json.decode(reply.objects[0].value)
		result.version = reply.objects[0].version
		if json.problem:
			result.error = ThrongError._internal("Godot cannot read the object: " + json.problem)
	return result


## Joins a chat room, which anyone can who knows its name. It starts with up to [param history]
## earlier messages.
func join_room(room_name: String, history := 0, cancel: ThrongCancel = null) -> ThrongRoom:
	return await _join_chat("room:" + room_name, history, cancel)


## Joins the chat with one other player.
func join_direct(user: String, history := 0, cancel: ThrongCancel = null) -> ThrongRoom:
	var pair: PackedStringArray = [user_id, user.to_lower()]
	pair.sort()
	return await _join_chat("direct:" + ":".join(pair), history, cancel)


## Joins the chat of one of the player's groups.
func join_group_chat(group: String, history := 0, cancel: ThrongCancel = null) -> ThrongRoom:
	return await _join_chat("group:" + group.to_lower(), history, cancel)


## Joins a custom stream, which has members but no chat. A [param hidden] player gets its signals
## without appearing as a member.
func join_stream(
	stream_name: String, status := "", hidden := false, cancel: ThrongCancel = null
) -> ThrongStream:
	var stream := ThrongStream.new()
	stream._status = status
	stream._hidden = hidden
	await stream._open(_session, "custom:" + stream_name, cancel)
	return stream


## Joins an open match of one of the game's handlers, or creates one. A player who has a seat gets
## that match again.
## [br]Players who give the same [param code] get the same match, which nobody else can join. The
## [param options] are Strings for the handler's join, and for its state if the match is created.
## [br]An empty code is an error. To pass options to a public match, give
## [constant ThrongMatch.NO_CODE].
func play(
	handler: String, code := ThrongMatch.NO_CODE, options := {}, cancel: ThrongCancel = null
) -> ThrongMatch:
	return await _play(_Seats.Request.new(handler, code, options, cancel))


## Like [method play], but fails with [constant ThrongError.MATCH_UNKNOWN_CODE] unless a match has
## the code.
func play_existing(
	handler: String, code: String, options := {}, cancel: ThrongCancel = null
) -> ThrongMatch:
	var request := _Seats.Request.new(handler, code, options, cancel)
	request.existing = true
	return await _play(request)


## Like [method play], but creates a match with an unused code: see [member ThrongMatch.code].
func play_new_code(handler: String, options := {}, cancel: ThrongCancel = null) -> ThrongMatch:
	var request := _Seats.Request.new(handler, ThrongMatch.NO_CODE, options, cancel)
	request.new_code = true
	return await _play(request)


## Watches an authoritative match whose definition admits spectators. A spectator gets the parts and
## the messages that are for everyone, and the players do not see it.
## [br]Give the match's id, or a handler's name and a [param code]. A match that has a code requires
## it, also with the id.
func watch(id_or_handler: String, code := "", cancel: ThrongCancel = null) -> ThrongMatch:
	var api := ThrongApi.Operations.new(_sender)
	return await _Seats.watch(api, _session, id_or_handler, code, cancel)


## Creates a room, and returns its host's peer for [member MultiplayerAPI.multiplayer_peer]. An
## empty [param code] gets an unused one: see [member ThrongPeer.code]. [param max_players] includes
## the host.
## [br]If the code is in use, the reason of [member ThrongPeer.error] is
## [constant ThrongError.MATCH_CODE_TAKEN].
func host_game(
	code := "", max_players := 16, options: ThrongHostOptions = null, cancel: ThrongCancel = null
) -> ThrongPeer:
	if not options:
		options = ThrongHostOptions.new()
	var game := await _Rooms.host(_session, code, max_players, options, cancel)
	return await game.create_peer(cancel)


## Joins the room with this code, and returns a peer for [member MultiplayerAPI.multiplayer_peer].
## It never creates a room.
## [br]The reason of [member ThrongPeer.error] may be [constant ThrongError.MATCH_UNKNOWN_CODE],
## [constant ThrongError.MATCH_FULL], or [constant ThrongError.MATCH_KICKED] if the room is closed.
func join_game(code: String, cancel: ThrongCancel = null) -> ThrongPeer:
	var game := await _Rooms.join(_session, code, cancel)
	return await game.create_peer(cancel)


## Lists up to 100 public rooms that are open and have a free seat. The [param query] searches their
## labels, as in [code]+label.map:cave[/code]. For more, pass the page's [code]next[/code] as the
## cursor.
func list_games(
	query := "", cursor := PackedByteArray(), cancel: ThrongCancel = null
) -> ThrongApi.HostedPage:
	return await hosted.list(query, true, 0, cursor, cancel)


## Creates a relayed match, in which the server only forwards data.
func create_match(cancel: ThrongCancel = null) -> ThrongMatch:
	return await _Seats.enter(_session, _Ids.new_id(), cancel)


## Joins the relayed match with this name, or creates it.
func join_named_match(match_name: String, cancel: ThrongCancel = null) -> ThrongMatch:
	return await _Seats.enter(_session, _Ids.of_named_match(match_name), cancel)


## Joins a relayed or authoritative match. The [param metadata] are Strings for the handler.
func join_match(id: String, metadata := {}, cancel: ThrongCancel = null) -> ThrongMatch:
	return await _Seats.join(_session, id, metadata, cancel)


## Joins the match that the matchmaker has found.
func join_matched(result: ThrongApi.MatchmakerMatched, cancel: ThrongCancel = null) -> ThrongMatch:
	if result.error:
		return _Seats.failure(result.error)
	return await _Seats.enter(_session, result.match_id, cancel)


## Waits until the matchmaker finds other players. Cancelling removes the ticket.
func matchmake(
	ticket: ThrongTicket = null, cancel: ThrongCancel = null
) -> ThrongApi.MatchmakerMatched:
	if session_id:
		return await _session.matchmaker.find(ticket, cancel)
	var failure := ThrongApi.MatchmakerMatched.new()
	failure.error = _sender.refusal
	return failure


## Waits for the matchmaker, and joins the match.
func find_match(ticket: ThrongTicket = null, cancel: ThrongCancel = null) -> ThrongMatch:
	return await join_matched(await matchmake(ticket, cancel), cancel)


## Watches one of the player's turn-based matches.
func join_turn_match(id: String, cancel: ThrongCancel = null) -> ThrongTurnMatch:
	var game := ThrongTurnMatch.new()
	await game._open(_session, "match:" + _Ids.parse(id), cancel)
	return game


## Creates a party that this player leads. Unless it is [param open], the leader accepts each member.
func create_party(
	size := 4, open := false, hidden := false, label := "", cancel: ThrongCancel = null
) -> ThrongParty:
	var party := ThrongParty.new()
	party._creates = true
	party._apply_settings(open, hidden, size, label)
	await party._open(_session, "party:" + _Ids.new_id(), cancel)
	return party


## Joins a party. If it is not open, this waits for the leader's answer.
func join_party(id: String, cancel: ThrongCancel = null) -> ThrongParty:
	var party := ThrongParty.new()
	await party._open(_session, "party:" + _Ids.parse(id), cancel)
	return party


## Returns the real-time matches of the last run; see [member session_file]. Join them again within
## 15 seconds, or 70 for an authoritative match. Otherwise the client leaves them.
func restored_matches() -> PackedStringArray:
	var ids := Array(_restored("match:"))
	return ids.filter(func(id: String) -> bool: return not _Ids.is_turn_based(id))


## Like [method restored_matches], for parties.
func restored_parties() -> PackedStringArray:
	return _restored("party:")


## Sets the status that followers see. Until then, the player appears offline.
func set_status(status: String) -> ThrongResult:
	var stream := _own_status
	if stream and not stream.is_closed:
		await stream._opening.wait()
		return await stream.set_status(status)
	stream = ThrongStream.new()
	stream._status = status
	_own_status = stream
	await stream._open(_session, "status:" + user_id, null)
	return ThrongResult._of(stream.error)


## Makes the player appear offline again.
func clear_status() -> ThrongResult:
	return await _own_status.leave() if _own_status else ThrongResult.new()


## Follows up to 1,000 other users. [signal status_changed] reports those who are online, and later
## changes.
func follow(users: PackedStringArray) -> ThrongResult:
	return ThrongResult._of(await _session.statuses.follow(users) if _session else _sender.refusal)


func unfollow(users: PackedStringArray) -> ThrongResult:
	return ThrongResult._of(await _session.statuses.unfollow(users) if _session else null)


# A ThrongPeer also calls this when it is polled, which a game may do from one of the signals.
func _tick() -> void:
	if _is_ticking:
		return
	_is_ticking = true
	for session: _Session in _sessions:
		if session.client:
			session.tick()
	_is_ticking = false


func _read_options() -> _Options:
	var options := _Options.new()
	for entry in addresses.split(",", false):
		var address := entry.strip_edges()
		if not address.contains("://"):
			address = "ws://" + address
		elif address.begins_with("http"):
			address = "ws" + address.trim_prefix("http")
		options.addresses.append(address)
	options.api_key = api_key
	options.game_version = game_version
	options.timeout_ms = timeout * 1000
	options.patience_ms = patience * 1000
	options.message_bytes_max = message_bytes_max
	options.session_file = session_file
	options.tls = tls_options
	return options


# Returns what prevents a login, or "".
func _check(identity: ThrongIdentity, options: _Options) -> String:
	if not is_inside_tree():
		return "the client must be in the scene tree: log in from _ready or later"
	if not identity or not identity._provider:
		return "the login needs an identity, such as ThrongIdentity.custom(id)"
	if not (timeout > 0 and timeout <= _TIMEOUT_MAX and patience > 0):
		return "timeout and patience must be positive, and timeout at most %d" % _TIMEOUT_MAX
	var url := RegEx.create_from_string("^wss?://[^/\\s#?]+(/[^\\s#?]*)?$")
	for address in options.addresses:
		if not url.search(address):
			return '"%s" is not a server\'s address, such as "ws://127.0.0.1:7400"' % address
	return "" if options.addresses else "the setting throng/addresses is empty"


func _switch_to(session: _Session) -> void:
	_end_session()
	_session = session
	_sender.requests = session.connection.requests
	session.connection.login.renewed.connect(_on_tokens_renewed)


# Ends the earlier session, now that the server has accepted its successor.
func _on_logged_in(session: _Session) -> void:
	if session != _next_session:
		return
	_next_session = null
	_session.saved = _Session.SavedSession.new("") # the file belongs to the new session
	_switch_to(session)
	_set_state(session, State.CLOSED, null)
	if token:
		tokens_changed.emit()


func _cancel_next_session() -> void:
	if _next_session:
		var text := "another login or a logout has replaced this login"
		_next_session.connection.close(ThrongError.new(ThrongError.Code.CANCELLED, text))


func _on_session_ended(session: _Session, reason: ThrongError) -> void:
	if session == _next_session:
		_next_session = null
	# If the server allows a player only one session, the new login itself may have ended this one.
	_set_state(session, State.CLOSED, null if _next_session else reason)


func _end_session() -> void:
	if _session and _session.client:
		await _session.close()


func _set_state(session: _Session, next: State, reason: ThrongError) -> void:
	if session == _session and next != state:
		state = next
		if next == State.CLOSED:
			current_match = null
		state_changed.emit(next, reason)


func _on_match_joined(game: ThrongMatch) -> void:
	if game != current_match:
		current_match = game
		match_joined.emit(game)


func _on_tokens_renewed() -> void:
	if state != State.CLOSED and not _session.closing:
		_keep_tokens()
	tokens_changed.emit()


func _keep_tokens() -> void:
	if keeps_login:
		_Vault.write("tokens", token + "\n" + refresh_token if token else "")


func _post(path: String, body: Dictionary, cancel: ThrongCancel) -> ThrongValue:
	if _session:
		return await _session.connection.login.post(_session.connection.address(), path, body, cancel)
	var result := ThrongValue.new()
	result.error = _sender.refusal
	return result


func _join_chat(stream: String, history: int, cancel: ThrongCancel) -> ThrongRoom:
	var room := ThrongRoom.new()
	room._earlier = history
	await room._open(_session, stream, cancel)
	return room


func _play(request: _Seats.Request) -> ThrongMatch:
	return await _Seats.play(ThrongApi.Operations.new(_sender), _session, request)


func _restored(kind: String) -> PackedStringArray:
	var ids := PackedStringArray()
	if _session:
		for stream in _session.departures.unclaimed:
			# A match's own room is not the game's concern. The match's next peer joins it again.
			if stream.begins_with(kind) and stream not in _session.saved.match_rooms:
				ids.append(stream.trim_prefix(kind))
	return ids
