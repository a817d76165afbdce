extends "peer_role.gd"
# A guest greets the host until it is admitted, and learns from it which player has which id.

signal host_restarted # and it continues the room from its snapshot

const Ids := preload("ids.gd")

const HELLO_EVERY := 250.0
const DESCRIPTION_BYTES := 12 # a peer id and a session
# Guests who have left stay members until the game has polled.
const MEMBERS_MAX := 4 * PEERS_MAX

var is_dismissed := false # the host has refused it, or their link has ended

var _token := Ids.random_bytes(4).decode_u32(0)
var _greeted := "" # a session
var _hello_at := 0.0


# Asks the host for admission. Call it in each frame until this guest has an id.
func greet(host: String) -> void:
	if host != _greeted:
		_greeted = host
		_hello_at = 0.0
		links.clear()
		_by_session.clear()
	if Clock.now() >= _hello_at:
		_hello_at = Clock.now() + HELLO_EVERY
		_game._send_to_peer(host, Link.hello(_token))


# The link starts with the host's first batch. Before then, the host would close it.
func _receive_unlinked(session: String, message: PackedByteArray) -> void:
	if id or is_dismissed or session != _greeted or Link.token_of(message) != _token:
		return
	if message[0] == Link.Kind.CLOSE:
		is_dismissed = true
		ended.emit(_explain_refusal(message))
	elif Link.is_batch(message):
		_receive_batch(_add_link(HOST, session, _token), message)


static func _explain_refusal(notice: PackedByteArray) -> ThrongError:
	var version := Link.version_of(notice)
	if version == Link.VERSION:
		return ThrongError.new(ThrongError.Code.ABORTED, "the host has refused this player")
	var age := "an older" if version < Link.VERSION else "a newer"
	var text := "the host's game has %s Throng addon: all players need the same version of the game"
	return ThrongError.new(ThrongError.Code.FAILED_PRECONDITION, text % age)


func _receive_close(link: Link, cause: int) -> void:
	if cause == Link.Cause.RESTARTED:
		host_restarted.emit()
	else:
		super(link, cause)


func _receive_control(record: Link.Record) -> void:
	if record.bytes.size() != DESCRIPTION_BYTES:
		return
	var peer_id := record.bytes.decode_s32(0)
	if peer_id <= HOST or peer_id == id:
		return
	if record.type == Link.Type.WELCOME and not id:
		id = peer_id
		members[id] = _member_of(_game._session.id())
		_events.add(Events.Kind.CONNECTED, HOST)
	elif record.type == Link.Type.ADD and members.size() < MEMBERS_MAX:
		members[peer_id] = _member_of(record.bytes.slice(4).hex_encode())
	elif record.type == Link.Type.REMOVE:
		_events.add(Events.Kind.FORGOTTEN, peer_id)


func _remove(link: Link, why: String) -> void:
	super(link, why)
	is_dismissed = true
	ended.emit(ThrongError.new(ThrongError.Code.ABORTED, "the host " + why))
