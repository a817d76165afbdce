extends RefCounted
# Keeps a session connected to one of a cluster's nodes.

signal connected(welcome: Frames.Welcome)
signal moved # to another node, without losing a push
signal interrupted(reason: ThrongError)
signal refused(message: String) # the game is closed for maintenance
signal ended(reason: ThrongError)
signal pushed(kind: int, body: Reader)

const Alarm := preload("alarm.gd")
const Clock := preload("clock.gd")
const Departures := preload("departures.gd")
const Dialer := preload("dialer.gd")
const Frames := preload("frames.gd")
const Ids := preload("ids.gd")
const Link := preload("link.gd")
const Login := preload("login.gd")
const Move := preload("move.gd")
const Options := preload("options.gd")
const Reader := preload("reader.gd")
const Requests := preload("requests.gd")
const SavedSession := preload("saved_session.gd")

const BACKOFF_MIN := 100.0
const BACKOFF_MAX := 5000.0
# A connection that lasts this long resets the backoff.
const STABLE_AFTER := 2000.0
const WAKE_PATIENCE := 3000.0
const LATE_HELLOS_MAX := 8
# After a login that took longer, the client dials again, as a node waits only briefly for hello.
const LOGIN_TIME_MAX := 3000.0

var requests: Requests
var login: Login
var dialer: Dialer
var link: Link
var welcome: Frames.Welcome # the latest one
var is_online := false
var closed := ThrongCancel.new()
var logout: ThrongError # replaces the goodbye with which the server confirms a logout
var departures: Departures

var _options: Options
var _saved: SavedSession
var _nonce := Ids.random_bytes(16)
var _backoff := Alarm.new()
var _resume := PackedByteArray()
var _late_hellos := 0
var _late_resume := PackedByteArray()
var _welcomed_at := 0.0
var _move: Move # the latest attempt
var _ticking := false


func _init(identity: ThrongIdentity, options: Options, saved: SavedSession) -> void:
	_options = options
	_saved = saved
	dialer = Dialer.new(options)
	requests = Requests.new(options.timeout_ms)
	login = Login.new(identity, options, closed)
	login.http.unanswered.connect(dialer.unanswered)


func address() -> String:
	return dialer.addresses[0]


# Connects, and reconnects until the connection is closed. At first it tries each address only once.
func run() -> void:
	var attempts := 0
	while not closed.reason:
		var error := await _round()
		if closed.reason:
			return
		if not is_online:
			attempts += dialer.addresses.size() - 1
		elif Clock.now() - _welcomed_at > STABLE_AFTER:
			attempts = 0
		dialer.end_round()
		requests.detach()
		if welcome and (error.is_transient() or _was_replaced_by_late_hello(error)):
			await _pause(error, attempts)
		else:
			close(error)
		attempts += 1


# Fails all requests with the reason.
func close(reason: ThrongError) -> void:
	if closed.reason:
		return
	if logout:
		reason = logout
	closed._stop(reason)
	is_online = false
	requests.close(reason)
	if _move:
		_move.abandon()
	dialer.finish(reason)
	if link:
		link.end(reason)
	_backoff.ring()
	ended.emit(reason)


# Checks the connection now, or ends the wait for the next attempt.
func wake() -> void:
	if is_online:
		link.ping(minf(WAKE_PATIENCE, _options.patience_ms))
	else:
		_backoff.ring()


# Lets run() return now, after close(), because no frame may follow.
func unwind() -> void:
	dialer.over.resume_waiters()
	if link:
		link.ended.resume_waiters()
	if _move:
		_move.over.resume_waiters()


func tick(activity: Link.Activity) -> void:
	if _ticking:
		return # a signal's listener has called this, and later frames must not overtake its own
	_ticking = true
	if link:
		link.tick(activity)
	if _move:
		_move.tick(activity)
	dialer.tick(activity)
	_ticking = false
	if is_online and login.take_due_renewal():
		_renew()


func _renew() -> void:
	var error := await login.renew(address())
	if error:
		requests.failed.emit(error)


func _pause(error: ThrongError, attempts: int) -> void:
	if is_online:
		is_online = false
		interrupted.emit(error)
	var in_maintenance := error.reason == ThrongError.GAME_CLOSED
	if in_maintenance:
		refused.emit(error.message)
	var rounds := floorf(float(attempts) / dialer.addresses.size())
	var delay := Clock.jitter(minf(BACKOFF_MIN * 2.0 ** rounds, BACKOFF_MAX))
	# A node's delay concerns only that node, so it applies once no untried address is left.
	if in_maintenance or attempts + 1 >= dialer.addresses.size():
		delay += error.retry_after * 1000
	await _backoff.wait(delay)


# Runs one connection to the first node that lets the client in, and returns the reason for its end.
func _round() -> ThrongError:
	var renewed := false
	while not closed.reason:
		link = null
		dialer.start()
		var error := await dialer.over.wait()
		if error or closed.reason:
			return error
		var chosen := dialer.take_winner()
		link = chosen
		var began := Clock.now()
		error = await login.prepare(address())
		if not error and Clock.now() - began <= LOGIN_TIME_MAX:
			error = await _greet()
		chosen.end(ThrongError._unavailable("the link was not used"))
		if _needs_renewal(chosen, error) and not renewed:
			error = await login.renew(address())
			renewed = error == null
		if not error:
			continue
		if chosen.stage == Link.Stage.WELCOMED or Dialer.is_final(error):
			return error
		dialer.fail(chosen, error)
	return closed.reason


func _needs_renewal(chosen: Link, error: ThrongError) -> bool:
	var rejected := error != null and chosen.stage == Link.Stage.REJECTED
	return rejected and error.code == ThrongError.Code.UNAUTHENTICATED and login.can_renew()


# Sends the hello, and returns the reason for the connection's end.
func _greet() -> ThrongError:
	if link.ended.is_open:
		return link.ended.error
	var hello := _new_hello()
	hello.provider = login.provider
	hello.credential = login.credential
	hello.resume = _resume if _resume else _saved.read(login.credential)
	hello.rejoins = departures.rejoins(PackedStringArray() if welcome else _saved.streams)
	link.welcomed.connect(_on_welcomed)
	link.received.connect(_on_received)
	link.greet(hello.encode())
	var error := await _end_of_links()
	if link.stage == Link.Stage.SENT_HELLO and hello.resume:
		_expect_late_hello(hello.resume)
	return error


func _new_hello() -> Frames.Hello:
	var hello := Frames.Hello.new()
	hello.nonce = _nonce
	hello.reconnects = welcome != null
	hello.game_version = _options.game_version
	return hello


# Waits for the end of the link, and of the links to which the session moves from it.
func _end_of_links() -> ThrongError:
	var last: Link = null
	while last != link:
		last = link
		await last.ended.wait()
		var move := _move # a later offer must not free it during the wait
		if move:
			await move.over.wait()
	return last.ended.error


func _follow(offer: Reader) -> void:
	var busy := (_move != null and not _move.over.is_open) or requests.held
	offer.array(1)
	var url := offer.string()
	if offer.problem:
		return link.end(offer.error())
	if busy or not link.is_open() or not Move.may_follow(link.url, url):
		return
	var hello := _new_hello()
	hello.resume = _resume
	hello.moves = true
	_move = Move.new(link, url, hello.encode(), requests, _options)
	_move.succeeded.connect(_on_moved)
	_move.may_have_moved.connect(_expect_late_hello.bind(_resume))


func _on_moved(next: Link) -> void:
	link = next
	dialer.moved(link.url)
	link.received.connect(_on_received)
	requests.attach(link, link.welcome)
	link.ping() # tells the new node how closely to watch this client
	requests.resume()
	moved.emit()


func _expect_late_hello(resume: PackedByteArray) -> void:
	_late_hellos = mini(_late_hellos + 1, LATE_HELLOS_MAX)
	_late_resume = resume


# A slow node can process a hello after the client has given up on it, which takes the session from
# the live connection. The client takes it back once for each such hello, so two clients cannot take
# it in turn forever.
func _was_replaced_by_late_hello(error: ThrongError) -> bool:
	if error.goodbye != Frames.SESSION_REPLACED or _late_hellos == 0:
		return false
	_late_hellos -= 1
	_resume = _late_resume
	return true


func _on_welcomed(next: Frames.Welcome) -> void:
	if welcome and welcome.user != next.user:
		var text := "the new credential belongs to another player"
		return link.end(ThrongError.new(ThrongError.Code.PERMISSION_DENIED, text))
	welcome = next
	is_online = true
	_welcomed_at = Clock.now()
	_resume = next.resume
	requests.attach(link, next)
	link.ping() # confirms that the new resume token has arrived
	connected.emit(next)


func _on_received(kind: int, flags: int, id: int, body: Reader) -> void:
	if flags & Frames.REPLY:
		requests.answer(kind, flags, id, body)
	elif kind == Frames.MOVE:
		_follow(body)
	elif kind != Frames.GOODBYE:
		pushed.emit(kind, body)
	if link.goodbye and not requests.has_calls_in_flight():
		link.end(link.goodbye)
