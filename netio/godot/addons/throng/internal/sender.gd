extends RefCounted
# Connects the generated operations to a session's requests.

const Requests := preload("requests.gd")
const Writer := preload("writer.gd")
const Mode := Requests.Mode

var requests: Requests
var refusal := not_logged_in() # the error of all calls while requests is null

var _internal: bool


# The addon's internal requests are not limited, and wait neither for their lane nor for streams.
func _init(p_requests: Requests = null, internal := false) -> void:
	requests = p_requests
	_internal = internal


# Fills in the reply. Requests in the same lane are applied in the order of the calls.
func send(
	name: String,
	kind: int,
	mode: Mode,
	body: Writer,
	reply: ThrongResult,
	lane: String,
	cancel: ThrongCancel,
) -> void:
	if body.problem:
		reply.error = ThrongError._invalid("%s: %s" % [name, body.problem])
		return
	if not requests:
		reply.error = refusal
		return
	var pending := Requests.Call.new()
	pending.name = name
	pending.kind = kind
	pending.mode = mode
	pending.body = body.data_array
	pending.reply = reply
	pending.lane = lane
	pending.internal = _internal
	pending.cancel = cancel
	reply.error = await requests.perform(pending)


static func not_logged_in() -> ThrongError:
	var text := "the player is not logged in: await a login first, such as Throng.login_device()"
	return ThrongError.new(ThrongError.Code.FAILED_PRECONDITION, text)
