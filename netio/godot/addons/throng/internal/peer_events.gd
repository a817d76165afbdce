extends RefCounted
# Holds what has arrived for a peer until the game polls it.

enum Kind { PACKET, CONNECTED, DISCONNECTED, FORGOTTEN, HOSTING, ENDED }

const Link := preload("peer_link.gd")

# Beyond this, batches are dropped, and so are sent again.
const UNREAD_BYTES_MAX := 8 << 20
const EVENT_BYTES := 64

var packets: Array[Event] = [] # polled, and in reverse order once the poll has finished

var _queue: Array[Event] = []
var _polled := 0 # how many events at the queue's start
var _unread_bytes := 0


class Event:
	var kind: Kind
	var peer: int
	var record: Link.Record # of a packet


func is_full() -> bool:
	return _unread_bytes > UNREAD_BYTES_MAX


func add(kind: Kind, peer_id: int, record: Link.Record = null) -> void:
	var event := Event.new()
	event.kind = kind
	event.peer = peer_id
	event.record = record
	_queue.append(event)
	_unread_bytes += _size_of(event)


# Moves packets to `packets`, and returns the next other event, or null. A peer's disconnect waits
# for the next poll if it follows packets from that peer, which Godot would otherwise discard.
func poll() -> Event:
	while _polled < _queue.size():
		var event := _queue[_polled]
		if _must_wait(event):
			break
		_polled += 1
		_unread_bytes -= _size_of(event)
		if event.kind != Kind.PACKET:
			return event
		packets.append(event)
	return null


func finish_poll() -> void:
	_queue = _queue.slice(_polled)
	_polled = 0
	packets.reverse()


# Drops the packets of a peer whom the game has disconnected.
func discard(peer_id: int) -> void:
	packets = packets.filter(func(event: Event) -> bool: return event.peer != peer_id)
	var unread := _queue.slice(_polled)
	_queue.resize(_polled)
	for event: Event in unread:
		if event.kind == Kind.PACKET and event.peer == peer_id:
			_unread_bytes -= _size_of(event)
		else:
			_queue.append(event)


func _must_wait(event: Event) -> bool:
	if event.kind == Kind.DISCONNECTED:
		return packets.any(func(packet: Event) -> bool: return packet.peer == event.peer)
	return event.kind == Kind.ENDED and not packets.is_empty()


static func _size_of(event: Event) -> int:
	return EVENT_BYTES + (event.record.bytes.size() if event.record else 0)
