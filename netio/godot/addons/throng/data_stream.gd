class_name ThrongDataStream
extends ThrongStream
## A match or party, whose members exchange game data.

## Data arrives at most once, in order for each sender. Up to 1,024 messages wait until this signal
## is connected.
signal data_received(event: ThrongApi.MatchDataEvent)

const _Frames := preload("internal/frames.gd")
const _Ids := preload("internal/ids.gd")
const _Json := preload("internal/json.gd")
const _Mailbox := preload("internal/mailbox.gd")
const _Writer := preload("internal/writer.gd")

const _EVERYONE: PackedStringArray = ["everyone"]

## The id by which others join.
var id: String:
	get:
		return stream.get_slice(":", 1)

var _data := _Mailbox.new(data_received)


## Sends bytes, text, or another value as JSON to the other members, or to the listed sessions. An
## empty list reaches nobody. In an authoritative match, it goes to the handler.
## [br]Old game data is useless, so none is queued or resent. The result is false if the data was
## dropped, because the client is offline, the connection is congested or the data is invalid.
func send_data(op_code: int, data: Variant = "", to: PackedStringArray = _EVERYONE) -> bool:
	var refusal := _check_player("send")
	if refusal:
		_session.report(refusal)
		return false
	return _post(op_code, data, to)


# Like send_data, for the addon's own data, which a spectator sends too.
func _post(op_code: int, data: Variant, to: PackedStringArray) -> bool:
	if not _present:
		return false
	# In the protocol, an empty list means everyone.
	if to.is_empty() and not _Ids.is_authoritative(id):
		return true
	var sessions := PackedStringArray() if to == _EVERYONE else to
	var w := _Writer.new()
	w.array(5)
	w.stream(stream)
	w.number(op_code)
	w.field("data").payload(data)
	w.field("to").array(sessions.size())
	for session in sessions:
		w.session(session)
	w.boolean(true) # reliable, as far as Nakama's clients are concerned
	return _session.connection.requests.post(_Frames.MATCH_SEND, w)


func _tick() -> void:
	_data.flush()


func _receive(kind: int, body: ThrongResult) -> void:
	if kind == ThrongApi.Push.MATCH_DATA:
		_receive_data(body as ThrongApi.MatchDataEvent)
	else:
		super(kind, body)


func _receive_data(event: ThrongApi.MatchDataEvent) -> void:
	_data.deliver([event], event.data.size())
