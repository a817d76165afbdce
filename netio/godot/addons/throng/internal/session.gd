extends RefCounted
# Holds a client's state on the server, restores it after a reconnect, and routes pushes.

const Clock := preload("clock.gd")
const Connection := preload("connection.gd")
const Departures := preload("departures.gd")
const Frames := preload("frames.gd")
const Json := preload("json.gd")
const Latch := preload("latch.gd")
const Link := preload("link.gd")
const Mailbox := preload("mailbox.gd")
const Matchmaker := preload("matchmaker.gd")
const Options := preload("options.gd")
const Reader := preload("reader.gd")
const SavedSession := preload("saved_session.gd")
const Sender := preload("sender.gd")
const Statuses := preload("statuses.gd")

const MAINTENANCE_CODE := -102
# The longest time for which the game's requests wait for streams to be entered again.
const HOLD_MAX := 5000.0
# How long a logout waits for unanswered writes and for the end of the session.
const CLOSE_WITHIN := 5000.0

var client: ThrongClient # emits the signals; null once the session has closed
var connection: Connection
var api: ThrongApi.Operations # sends the game's requests
var internal: ThrongApi.Operations # sends the addon's own requests
var streams: Dictionary[String, ThrongStream] = {}
var departures: Departures
var matchmaker: Matchmaker
var statuses: Statuses
var opened := Latch.new() # the result of the login
var epoch := 0 # counts the connections
var set_back_at := 0 # the time of the server's last rollback
var maintenance: ThrongMaintenance
var saved: SavedSession
var closing := false # the game has begun to log out

var _notifications: Mailbox
var _matches: Mailbox
var _refusal := ""
var _hold_until := 0.0


func _init(owner: ThrongClient, identity: ThrongIdentity, options: Options) -> void:
	client = owner
	saved = SavedSession.new(options.session_file)
	_notifications = Mailbox.new(client.notification_received)
	_matches = Mailbox.new(client.matched)
	connection = Connection.new(identity, options, saved)
	api = ThrongApi.Operations.new(Sender.new(connection.requests))
	internal = ThrongApi.Operations.new(Sender.new(connection.requests, true))
	departures = Departures.new(api, streams)
	connection.departures = departures
	matchmaker = Matchmaker.new(connection, api, internal)
	statuses = Statuses.new(connection, internal)

	connection.connected.connect(_on_connected)
	connection.moved.connect(statuses.reconnected)
	connection.interrupted.connect(_on_interrupted)
	connection.refused.connect(_on_refused)
	connection.ended.connect(_on_ended)
	connection.pushed.connect(_on_pushed)
	connection.requests.failed.connect(report)
	departures.changed.connect(save)
	matchmaker.changed.connect(save)
	matchmaker.unexpected.connect(_on_unexpected_match)
	statuses.changed.connect(client.status_changed.emit)


func id() -> String:
	return connection.welcome.session if connection.welcome else ""


func tick() -> void:
	connection.tick(_activity())
	if not client:
		return
	departures.tick()
	for stream: ThrongStream in streams.values():
		stream._tick()
	flush()
	if client:
		_notifications.flush()
		_matches.flush()


# Sends the requests that need not wait.
func flush() -> void:
	var held := false
	if Clock.now() < _hold_until:
		for stream: ThrongStream in streams.values():
			held = held or stream._is_rejoining()
	connection.requests.held = held
	connection.requests.flush()


# Reports an error that no call returns.
func report(error: ThrongError) -> void:
	if not client or closing:
		return
	if client.error_occurred.has_connections():
		client.error_occurred.emit(error)
	else:
		push_warning("Throng: %s" % error)


func save() -> void:
	if not saved.is_enabled() or not connection.welcome or not client:
		return
	var joined := PackedStringArray()
	for name: String in streams.keys() + departures.unclaimed.keys():
		if name not in joined:
			joined.append(name)
	var leaving := PackedStringArray(departures.pending.keys())
	# The next run withdraws a request to join a party, instead of waiting for the leader's answer.
	for name in streams:
		var is_asking := streams[name] is ThrongParty and not streams[name]._opened
		if is_asking and name not in departures.unclaimed:
			leaving.append(name)
		# It also stops watching, because joining a restored match would take a seat.
		var game := streams[name] as ThrongMatch
		if game and game.is_spectator:
			joined.remove_at(joined.find(name))
			leaving.append(name)
	var tickets := PackedStringArray(matchmaker.searches.keys())
	saved.write(id(), connection.welcome.resume, [joined, leaving, tickets, _match_rooms()])


func _match_rooms() -> PackedStringArray:
	var names := PackedStringArray()
	for name in saved.match_rooms:
		if departures.unclaimed.has(name):
			names.append(name)
	for name in streams:
		var game := streams[name] as ThrongMatch
		if game and Departures.Ids.is_room_of_match(game.code):
			names.append(name)
	return names


# Waits briefly for unanswered writes, and ends the session.
func close() -> void:
	var deadline := Clock.now() + CLOSE_WITHIN
	closing = true
	connection.logout = ThrongError.new(ThrongError.Code.CANCELLED, "the player has logged out")
	for stream: ThrongStream in streams.values():
		if _has_peer(stream):
			stream.leave() # lets the peer send its last packets
	while _has_unsent_data() and Clock.now() < deadline:
		await Clock.next_frame()
	if connection.is_online:
		deadline = maxf(deadline, Clock.now() + 1000)
		internal.sessions.end() # if this fails, the session expires by itself
		while connection.requests.has_unanswered_writes() and Clock.now() < deadline:
			await Clock.next_frame()
	connection.close(connection.logout)


# Closes at once, because the game quits. The session ends, unless the next run may continue it.
func abandon() -> void:
	closing = true
	if connection.is_online and not saved.is_enabled():
		# The body is an empty request id. Nothing waits, or Godot would report it as a leak.
		connection.link.send(Frames.frame(Frames.SESSION_END, 0, 0, [0x92, 0, 0]))
	saved = SavedSession.new("")
	connection.close(ThrongError.new(ThrongError.Code.CANCELLED, "the client was freed"))
	connection.unwind()
	_keep_alive.call_deferred(self)


# The failed calls resume later in the frame. Godot leaks a chain of coroutines if the object of one
# of them is freed before that, so the argument keeps this session and its operations alive.
static func _keep_alive(_session: RefCounted) -> void:
	pass


func _has_unsent_data() -> bool:
	return connection.requests.has_unanswered_writes() or streams.values().any(_has_peer)


static func _has_peer(stream: ThrongStream) -> bool:
	return stream is ThrongMatch and (stream as ThrongMatch)._has_peer


func _activity() -> Link.Activity:
	var activity := Link.Activity.WAITING if matchmaker.searches else Link.Activity.IDLE
	for stream: ThrongStream in streams.values():
		if stream is ThrongMatch:
			return Link.Activity.PLAYING
		if stream is ThrongParty:
			activity = Link.Activity.WAITING
	return activity


func _on_connected(welcome: Frames.Welcome) -> void:
	client._on_logged_in(self)
	if not client:
		return # a listener has logged out
	epoch += 1
	var rolled_back := epoch > 1 and welcome.set_back_at not in [0, set_back_at]
	if welcome.set_back_at:
		set_back_at = welcome.set_back_at
	if epoch == 1:
		departures.restore(saved, welcome)
		for ticket in saved.tickets:
			matchmaker.remove(ticket)
	else:
		_resume(welcome, rolled_back)
	save()
	opened.open()

	# A listener may log out, which unsets client.
	var owner := client
	_refusal = ""
	_announce(null)
	owner._set_state(self, ThrongClient.State.CONNECTED, null)
	if rolled_back:
		owner.rolled_back.emit()
	if epoch > 1 and not welcome.resumed:
		owner.session_lost.emit()
	if epoch > 1:
		owner.missed.emit()


func _resume(welcome: Frames.Welcome, rolled_back: bool) -> void:
	var resumed := welcome.resumed and not rolled_back
	_hold_until = Clock.now() + HOLD_MAX
	for stream: ThrongStream in streams.values():
		stream._reconnected(resumed and stream.stream in welcome.streams, resumed)
	flush() # sets the hold before anything is sent
	for name in welcome.streams:
		if rolled_back and not streams.has(name):
			internal.presence.untrack(name)
	statuses.reconnected()
	matchmaker.check()
	departures.reconnected(welcome)


func _on_interrupted(reason: ThrongError) -> void:
	client._set_state(self, ThrongClient.State.RECONNECTING, reason)


func _on_ended(reason: ThrongError) -> void:
	var owner := client
	client = null
	if connection.welcome:
		saved.erase() # a login that has failed leaves the earlier session for the next attempt
	for stream: ThrongStream in streams.values():
		stream._end(reason, closing)
	matchmaker.check()
	opened.open(reason)
	owner._on_session_ended(self, null if closing else reason)


func _on_pushed(kind: int, r: Reader) -> void:
	if kind == Frames.MISSED:
		return _on_missed()
	var body := ThrongApi._read_push(kind, r)
	if r.problem:
		report(r.error())
		return _on_missed()
	if not body:
		return # from a newer server
	var name := ThrongApi._stream_of(kind, body)
	var target: ThrongStream = streams.get(name)
	departures.receive(name, kind, body)
	if target and target._begun:
		target._receive(kind, body)
	if kind == ThrongApi.Push.PRESENCE_CHANGED:
		statuses.receive(body as ThrongApi.PresenceChangedEvent)
	elif kind == ThrongApi.Push.MATCHMAKER_MATCHED:
		matchmaker.receive(body as ThrongApi.MatchmakerMatched)
	elif kind == ThrongApi.Push.NOTIFICATION_NOTIFIED:
		for n in (body as ThrongApi.NotificationNotified).all:
			_notify(n)
	if client:
		client.pushed.emit(kind, body)


func _on_unexpected_match(matched: ThrongApi.MatchmakerMatched) -> void:
	_matches.deliver([matched])


func _notify(n: ThrongApi.PlayerNotification) -> void:
	if n.code != MAINTENANCE_CODE:
		return _notifications.deliver([n])
	var decoded: Variant = Json.new().decode(n.content)
	var times: Dictionary = decoded if decoded is Dictionary else {}
	if times.get("starts") is not int or not times["starts"]:
		return _announce(null)
	var notice := ThrongMaintenance.new()
	notice.message = n.subject
	notice.starts = times["starts"]
	notice.ends = times["ends"] if times.get("ends") is int else 0
	_announce(notice)


# Notes the message with which the closed game has refused the client.
func _on_refused(message: String) -> void:
	if message != _refusal and (_refusal or not maintenance):
		var notice := ThrongMaintenance.new()
		notice.message = message
		notice.starts = maintenance.starts if maintenance else 0
		_announce(notice)
	_refusal = message


func _announce(notice: ThrongMaintenance) -> void:
	if notice != maintenance and client:
		maintenance = notice
		client.maintenance_changed.emit(notice)


func _on_missed() -> void:
	for stream: ThrongStream in streams.values():
		stream._missed()
	statuses.reconnected()
	if client:
		client.missed.emit()
