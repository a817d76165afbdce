extends RefCounted
# One attempt to follow the server's offer to move the session to the node of its match. The nodes
# divide the pushes between the two links, so the client only has to use one link at a time. Until
# the move succeeds, that is the old one. See "Moving" on the manual's page on the protocol.

signal succeeded(next: Link) # the link's frames follow
signal may_have_moved # the move was given up, but its hello may take the session

enum Step { DIALING, DRAINING, GREETING, AWAITING_GOODBYE, OVER }

const Clock := preload("clock.gd")
const Frames := preload("frames.gd")
const Latch := preload("latch.gd")
const Link := preload("link.gd")
const Options := preload("options.gd")
const Requests := preload("requests.gd")

# How long the game's sends may wait for the replies to earlier ones.
const DRAIN_MAX := 1000.0

var over := Latch.new() # opens when the move has succeeded or failed

var _old: Link
var _next: Link
var _hello: PackedByteArray
var _requests: Requests
var _patience: float
var _step: Step
var _deadline: float


# Reports whether a link to the first URL may be replaced by one to the second.
static func may_follow(current: String, offered: String) -> bool:
	var is_plain := current.to_lower().begins_with("ws://")
	var url := offered.to_lower()
	return url.begins_with("wss://") or (url.begins_with("ws://") and is_plain)


func _init(
	old: Link, url: String, hello: PackedByteArray, requests: Requests, options: Options
) -> void:
	_old = old
	_next = Link.new(url, Link.Purpose.MOVE, options)
	_hello = hello
	_requests = requests
	_patience = options.patience_ms
	_begin(Step.DIALING, _patience)


# Takes the steps that have become possible. Call it after the old link's tick.
func tick(activity: Link.Activity) -> void:
	if _step == Step.OVER:
		return
	_next.poll()
	# The number in a close frame does not count, because Godot discards the pushes before that.
	var handed_over := _has_sent_hello() and _old.goodbye and _old.goodbye.goodbye == Frames.MOVED
	if _next.ended.is_open or not (_old.is_open() or handed_over):
		return abandon()

	if _step == Step.DIALING and _next.stage == Link.Stage.OPENED:
		_begin(Step.DRAINING, DRAIN_MAX)
		_requests.pause()
		_old.drain()
	if _step == Step.DRAINING and _old.is_drained() and not _requests.has_calls_in_flight():
		_begin(Step.GREETING, _patience)
		_next.greet(_hello)
	if _step == Step.GREETING and _next.welcome:
		_begin(Step.AWAITING_GOODBYE, _patience)
	if _step == Step.AWAITING_GOODBYE and _old.ended.is_open:
		_succeed(activity)
	elif Clock.now() > _deadline:
		abandon()


# Gives up. The queue goes to the old link, or is dropped if that has ended.
func abandon() -> void:
	if _step == Step.OVER:
		return
	if _has_sent_hello() and not _was_refused():
		may_have_moved.emit()
	var why := ThrongError._unavailable("the connection was lost during a move to another node")
	_next.end(why)
	if _step == Step.AWAITING_GOODBYE:
		_old.end(why) # it no longer has the session
	_conclude()
	_requests.resume()


func _succeed(activity: Link.Activity) -> void:
	var next := _next
	next.inherit(activity, _old.stale, _old.round_trip)
	_conclude()
	succeeded.emit(next)
	next.release()


func _has_sent_hello() -> bool:
	return _step == Step.GREETING or _step == Step.AWAITING_GOODBYE


func _was_refused() -> bool:
	var reason := _next.ended.error
	return _next.stage == Link.Stage.REJECTED and not reason.outcome_unknown and not reason.goodbye


func _begin(step: Step, limit_ms: float) -> void:
	_step = step
	_deadline = Clock.now() + limit_ms


func _conclude() -> void:
	_step = Step.OVER
	_old = null # frees the socket's buffers
	_next = null
	over.open()
