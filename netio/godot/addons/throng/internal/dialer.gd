extends RefCounted
# Finds a node that answers. Attempts race only until a node answers a ping. The winner alone gets
# the credential, so a race has no effect on the server. In one round, each address may fail once.
# See "Choosing a node" on the manual's page on the protocol.

const Clock := preload("clock.gd")
const Frames := preload("frames.gd")
const Latch := preload("latch.gd")
const Link := preload("link.gd")
const Options := preload("options.gd")

# How long an attempt may be silent before the next one starts beside it. In a match, it is half.
const STAGGER := 1000.0
# Limits the attempts at a single address, which may be a load balancer.
const SINGLE_ATTEMPTS_MAX := 3
const HINT := (
	" (is the server running, is this its client port, and is wss:// used if and only if it has TLS?)"
)

var addresses: Array[String] # in the order of dialling
var over := Latch.new() # opens when the latest race has a winner, or with an error

var _options: Options
var _failures: Dictionary[String, ThrongError] # in this round
var _refused := false # the latest failure came from a server
var _current := "" # the address of the node in use, if that is in the list
var _queue: Array[String]
var _attempts: Array[Link]
var _winner: Link
var _due := 0.0 # when to start the next attempt
var _opening_time := 1500.0 # of the latest winner


# Reports whether every other node would give the same error.
static func is_final(error: ThrongError) -> bool:
	return not error.is_transient() or error.reason == ThrongError.GAME_CLOSED


func _init(options: Options) -> void:
	_options = options
	over.open()
	# Every copy of a game has the same list. The game may have seeded the global generator.
	var random := RandomNumberGenerator.new()
	for address in options.addresses:
		if address not in addresses:
			addresses.insert(random.randi_range(0, addresses.size()), address)


# Dials the addresses that have not failed in this round. Await over, and call take_winner().
func start() -> void:
	over = Latch.new()
	_queue.assign(addresses.filter(func(address: String) -> bool: return address not in _failures))
	while addresses.size() == 1 and _queue.size() < SINGLE_ATTEMPTS_MAX:
		_queue.append(addresses[0])
	_due = 0.0


# Returns the link, which awaits its hello.
func take_winner() -> Link:
	var link := _winner
	_winner = null
	return link


func tick(activity: Link.Activity) -> void:
	if over.is_open:
		return
	for link: Link in _attempts.duplicate():
		link.tick(Link.Activity.IDLE)
		if link.ended.is_open:
			_drop(link)
		elif link.stage == Link.Stage.OPENED:
			_choose(link)
		if over.is_open:
			return
	var stagger := STAGGER / 2 if activity == Link.Activity.PLAYING else STAGGER
	if _failures.size() == addresses.size():
		finish(_failure())
	elif _queue and Clock.now() >= _due:
		var address: String = _queue.pop_front()
		_attempts.append(Link.new(address, Link.Purpose.PROBE, _options))
		_due = Clock.now() + stagger
	elif OS.has_feature("web"):
		_make_way(stagger)


# Ends the race, and closes the attempts that are left.
func finish(error: ThrongError) -> void:
	if error and _winner:
		_attempts.append(take_winner())
	for link in _attempts:
		link.end(ThrongError._unavailable("the attempt was abandoned"))
	_attempts.clear()
	over.open(error)


# Notes that a link's node has not let the client in.
func fail(link: Link, error: ThrongError) -> void:
	_failures[link.url] = error
	_refused = link.stage == Link.Stage.REJECTED
	_put_last(link.url)


# Ends a round. The node that was in use has failed, so the next round tries it last.
func end_round() -> void:
	if _current:
		_put_last(_current)
	_current = ""
	_failures.clear()


# Notes that the session has moved to a node's public URL, which may not be in the list.
func moved(url: String) -> void:
	_current = ""
	for wanted: String in [url.trim_suffix("/"), "/".join(url.split("/").slice(0, 3))]:
		for address in addresses:
			if not _current and address.trim_suffix("/").nocasecmp_to(wanted) == 0:
				_current = address
	if _current:
		addresses.erase(_current)
		addresses.push_front(_current)


# Notes an HTTP call without an answer. After a move, nothing else would notice that its node has
# failed.
func unanswered(address: String) -> void:
	if address != _current:
		_put_last(address)


func _drop(link: Link) -> void:
	var error := link.ended.error
	_attempts.erase(link)
	if error.goodbye == Frames.HELLO_EXPECTED and link.purpose == Link.Purpose.PROBE:
		# A node of 0.7.0 refuses the ping, so it is running too.
		_attempts.append(Link.new(link.url, Link.Purpose.HELLO, _options))
	elif is_final(error):
		finish(error)
	elif addresses.size() > 1 or _attempts.is_empty():
		fail(link, error)
		_due = 0.0


func _choose(winner: Link) -> void:
	_attempts.erase(winner)
	while addresses[0] != winner.url:
		_put_last(addresses[0])
	_current = winner.url
	_opening_time = Clock.now() - winner.began
	_winner = winner
	finish(null)


# A browser opens one WebSocket to a host at a time, so there a silent attempt must make way.
func _make_way(stagger: float) -> void:
	var opening: Array[Link]
	opening.assign(_attempts.filter(func(a: Link) -> bool: return a.stage == Link.Stage.OPENING))
	if opening.size() < 2 or _host_of(opening[0].url) != _host_of(opening[1].url):
		return
	if Clock.now() - opening[0].began >= maxf(stagger, 2 * _opening_time):
		opening[0].end(ThrongError._unavailable("the server does not answer"))
		opening[1].began = Clock.now()


static func _host_of(url: String) -> String:
	return url.get_slice("/", 2).rsplit(":", true, 1)[0]


func _failure() -> ThrongError:
	var all := PackedStringArray()
	var error: ThrongError
	for address in _failures:
		all.append("%s: %s" % [address, _failures[address].message])
		error = _failures[address]._copy()
	error.message = "cannot connect to " + "; ".join(all) + ("" if _refused else HINT)
	error.outcome_unknown = false
	return error


func _put_last(address: String) -> void:
	addresses.erase(address)
	addresses.append(address)
