extends RefCounted
# Follows the statuses of other users.

signal changed(user: String, online: bool, status: String)

const Alarm := preload("alarm.gd")
const Connection := preload("connection.gd")
const Frames := preload("frames.gd")
const Ids := preload("ids.gd")
const Sender := preload("sender.gd")
const Writer := preload("writer.gd")

# The most users in one request.
const USERS_MAX := 100

var users: Dictionary[String, Followed] = {}

var _connection: Connection
var _internal: ThrongApi.Operations
var _stale: Dictionary[String, bool] = {}
var _retry := Alarm.new()
var _running := false
var _tracks := false # a hook of the game rules out presence.follow, so each status is a stream


class Followed:
	var online := false
	var status := ""
	var version := 0 # counts the pushes, to detect a read that one has overtaken


func _init(connection: Connection, internal: ThrongApi.Operations) -> void:
	_connection = connection
	_internal = internal


func follow(ids: PackedStringArray) -> ThrongError:
	var wanted := PackedStringArray()
	for id in ids:
		if not Ids.parse(id):
			return ThrongError._invalid("%s is not a user id" % var_to_str(id))
		wanted.append(Ids.parse(id))
	var added := PackedStringArray()
	for user in wanted:
		if not users.has(user):
			users[user] = Followed.new()
			added.append(user)
	for from in range(0, wanted.size(), USERS_MAX):
		var error := await _subscribe(wanted.slice(from, from + USERS_MAX))
		if error:
			for user in added:
				users.erase(user)
			return error
	return null


func unfollow(ids: PackedStringArray) -> ThrongError:
	for id in ids:
		users.erase(Ids.parse(id))
	if _tracks:
		return await _untrack(ids)
	for from in range(0, ids.size(), USERS_MAX):
		var error := await _send("presence.unfollow", Frames.UNFOLLOW, ids.slice(from, from + USERS_MAX))
		if error:
			return error
	return null


func receive(e: ThrongApi.PresenceChangedEvent) -> void:
	var user := e.stream.trim_prefix("status:")
	if not users.has(user):
		return
	users[user].version += 1
	var latest := e.joined + e.updated
	if e.count == 0:
		_set_status(user, [])
	elif latest:
		_set_status(user, latest)
	else:
		_stale[user] = true # one of several sessions has left
		_catch_up()


# Follows all users again, because follows end with the connection.
func reconnected() -> void:
	for user in users:
		_stale[user] = true
	_retry.ring()
	_catch_up()


func _send(name: String, kind: int, ids: PackedStringArray) -> ThrongError:
	var w := Writer.new()
	w.array(1)
	w.field("users").array(ids.size())
	for id in ids:
		w.id(id)
	var reply := ThrongResult.new()
	var sender := Sender.new(_connection.requests, true)
	await sender.send(name, kind, Sender.Mode.READ, w, reply, "", null)
	return reply.error


func _start_following(ids: PackedStringArray) -> ThrongError:
	if not _tracks:
		var error := await _send("presence.follow", Frames.FOLLOW, ids)
		if not error or error.code != ThrongError.Code.UNIMPLEMENTED:
			return error
		_tracks = true
	for user in ids:
		var reply := await _internal.presence.track("status:" + user, "", true)
		if reply.error:
			return reply.error
	return null


func _untrack(ids: PackedStringArray) -> ThrongError:
	for user in ids:
		var reply := await _internal.presence.untrack("status:" + user)
		if reply.error:
			return reply.error
	return null


func _subscribe(ids: PackedStringArray) -> ThrongError:
	var error := await _start_following(ids)
	if error:
		return error
	var versions: Dictionary[String, int] = {}
	for user in ids:
		versions[user] = users[user].version if users.has(user) else -1
	var online := await _internal.sessions.online(ids)
	if online.error:
		return online.error
	for user in ids:
		var page := ThrongApi.PresenceListReply.new()
		if user in online.users:
			page = await _internal.presence.list("status:" + user)
		if page.error:
			return page.error
		if users.has(user) and users[user].version == versions[user]:
			_set_status(user, page.members)
	return null


# The last of the user's sessions decides.
func _set_status(user: String, sessions: Array) -> void:
	var followed := users[user]
	var online := not sessions.is_empty()
	var latest: ThrongApi.PresenceMember = sessions.back() if online else null
	var status := latest.status if online else ""
	if online != followed.online or status != followed.status:
		followed.online = online
		followed.status = status
		changed.emit(user, online, status)


func _catch_up() -> void:
	if _running:
		return
	_running = true
	while _stale and not _connection.closed.reason:
		var ids := PackedStringArray()
		for user: String in _stale.keys().slice(0, USERS_MAX):
			_stale.erase(user)
			if users.has(user):
				ids.append(user)
		var error: ThrongError = await _subscribe(ids) if ids else null
		if error and error.is_transient():
			for user in ids:
				_stale[user] = true
			await _retry.wait(1000)
		elif error:
			_connection.requests.failed.emit(error)
	_running = false
