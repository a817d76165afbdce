extends RefCounted
# Numbers a match's calls, and repeats them until they are answered or time out. The protocol's page
# specifies them.

const Clock := preload("clock.gd")
const Ids := preload("ids.gd")
const Latch := preload("latch.gd")
const Reader := preload("reader.gd")
const Requests := preload("requests.gd")
const Writer := preload("writer.gd")

const OP_CALL := -6
# The levels of nesting in the data of a call or a named message.
const DEPTH_MAX := 30
# The most calls that may wait, and the widest range of numbers that the match accepts.
const CALLS_MAX := 32
# Every server accepts this much. Its refusal of more would not name the call, which would then
# block later ones.
const MESSAGE_BYTES_MAX := 16_000
# The most bytes that a call's frame adds to its message.
const EXTRA_BYTES := 128
const OVERDUE_MIN := 1000.0
const OVERDUE_MAX := 5000.0

var _send: Callable
var _requests: Requests # has the limits
var _caller := Ids.new_id()
var _waiting: Array[Call] = [] # in the order of the calls
var _last_number := 0
var _offered := false
var _shares := false
var _behind := false # the shared state may be missing a call's effect, so answers wait for a frame


class Call:
	var name: String
	var message: PackedByteArray # the array of the name and the data
	var cancel: ThrongCancel
	var deadline: float

	var done := Latch.new()
	var number := 0 # set when the call is first sent, so that one which fails earlier leaves no gap
	var sends := 0
	var overdue_at := INF # INF while the call has to be sent
	var answer: ThrongValue


# The function sends an op code and bytes to the match, and returns whether it could.
func _init(send: Callable) -> void:
	_send = send


func joined(requests: Requests, reply: ThrongApi.AuthoritativeJoinReply) -> void:
	_requests = requests
	_offered = reply.calls
	_shares = reply.shares


func perform(name: String, message: PackedByteArray, cancel: ThrongCancel) -> ThrongValue:
	if not _offered:
		var why := "this match does not answer calls: it needs a handler from defineMatch"
		return failure(ThrongError.new(ThrongError.Code.FAILED_PRECONDITION, why))
	if _waiting.size() >= CALLS_MAX:
		var text := "%d calls are waiting for the match" % CALLS_MAX
		var refusal := ThrongError.new(ThrongError.Code.RESOURCE_EXHAUSTED, text)
		refusal.retry_after = 1.0
		return failure(refusal)
	var c := Call.new()
	c.name = name
	c.message = message
	c.cancel = cancel
	c.deadline = Clock.now() + _requests.timeout
	_waiting.append(c)
	flush()
	var error := await c.done.wait()
	return c.answer if c.answer else failure(error)


static func failure(error: ThrongError) -> ThrongValue:
	var result := ThrongValue.new()
	result.error = error
	return result


# Fails the calls that cannot go on, and sends those that are due, in order.
func flush() -> void:
	if _waiting.is_empty():
		return
	var now := Clock.now()
	# This precedes sending, because after a long sleep the match may have forgotten the caller.
	for c: Call in _waiting.duplicate():
		var problem := _check(c, now)
		if problem:
			_give_up(c, problem)
		elif not c.answer and now > c.overdue_at:
			_mark_lost()
	for c: Call in _waiting.duplicate():
		if c.answer or c.overdue_at != INF:
			continue
		if not _transmit(c, now):
			return


# Sends all unanswered calls again, because they or their answers may have been lost.
func resend() -> void:
	_mark_lost()
	flush()


# Handles match data, if it is an answer. In a match without calls, a game may use the op code for
# its own data.
func take(event: ThrongApi.MatchDataEvent) -> bool:
	if not _offered or event.op_code != OP_CALL or event.sender:
		return false
	var r := Reader.new(event.data)
	var fields := r.array(3)
	var caller := r.string()
	var number := r.number()
	var answer := ThrongValue.new()
	answer.value = r.any(DEPTH_MAX)
	if fields >= 5:
		answer.error = ThrongError._invalid(r.string())
		answer.error.outcome_unknown = r.boolean()
		if answer.error.outcome_unknown:
			answer.error.code = ThrongError.Code.UNKNOWN
	if r.problem or caller != _caller: # after a malformed answer, the call is repeated and times out
		return true
	for c in _waiting:
		if c.sends > 0 and c.number == number and not c.answer:
			c.answer = answer
	_release()
	return true


# Notes a frame of shared state, and whether it has brought the copy up to date.
func note_frame(applied: bool) -> void:
	_behind = not applied
	_release()


func end(reason: ThrongError) -> void:
	for c: Call in _waiting.duplicate():
		_give_up(c, reason)


func _mark_lost() -> void:
	_behind = _shares # frames may have been lost too
	for c in _waiting:
		c.overdue_at = INF


func _check(c: Call, now: float) -> ThrongError:
	var most := mini(MESSAGE_BYTES_MAX, _requests.limits.frame_bytes_max - EXTRA_BYTES)
	if c.message.size() > most:
		return ThrongError._invalid("it has %d bytes, but the limit is %d" % [c.message.size(), most])
	if now > c.deadline:
		var text := "no answer in %s s" % (_requests.timeout / 1000)
		return ThrongError.new(ThrongError.Code.DEADLINE_EXCEEDED, text)
	return c.cancel.reason if c.cancel else null


func _transmit(c: Call, now: float) -> bool:
	var number := c.number if c.number else _last_number + 1
	var oldest := _waiting[0].number if _waiting[0].number else number
	if number >= oldest + CALLS_MAX:
		return false
	var w := Writer.new()
	w.array(5)
	w.string(_caller)
	w.number(number)
	w.number(oldest)
	if not _send.call(OP_CALL, w.data_array + c.message.slice(1)):
		return false
	c.number = number
	_last_number = maxi(_last_number, number)
	c.overdue_at = now + minf(OVERDUE_MIN * 2.0 ** c.sends, OVERDUE_MAX)
	c.sends += 1
	return true


func _release() -> void:
	if _behind:
		return
	for c: Call in _waiting.duplicate():
		if c.answer:
			_finish(c, null)


func _give_up(c: Call, why: ThrongError) -> void:
	var error := why._copy()
	error.message = 'the call "%s" has failed: %s' % [c.name, why.message]
	error.outcome_unknown = c.sends > 0
	_finish(c, error)


# The error counts only if no answer has arrived.
func _finish(c: Call, error: ThrongError) -> void:
	_waiting.erase(c)
	c.done.open(error)
