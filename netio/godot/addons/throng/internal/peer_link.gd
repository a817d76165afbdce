extends RefCounted
# Carries packets between two peers of a relayed match, over a server that may drop data.
#
# Reliable records are numbered, and kept until the other peer acknowledges them. Records travel in
# batches. All numbers are little-endian:
#
#   batch   kind u8, token u32, records received u32, number of the first record u32, records
#   record  type u8, size u16, bytes
#
# The token tells this pair of peers from earlier ones with the same sessions.

enum Kind { HELLO, BATCH, BATCH_AFTER_GAP, CLOSE }
# A PIECE is followed by the rest of its packet. WELCOME, ADD and REMOVE come only from the host.
enum Type { UNRELIABLE, ORDERED, RELIABLE, PIECE, WELCOME, ADD, REMOVE }

const HEAD_BYTES := 13
const RECORD_HEAD_BYTES := 3
const PACKET_BYTES_MAX := 1 << 20
const KEPT_BYTES_MAX := 4 << 20
const IN_FLIGHT_BYTES_MAX := 128 << 10
const BATCHES_PER_FLUSH_MAX := 4
const RESEND_AFTER_MIN := 500.0
const RESEND_AFTER_MAX := 4000.0

var id: int
var session: String
var nonce: int
var token: int
var problem := "" # why the link must be dropped

var _batch_bytes: int
var _kept: Array[PackedByteArray] = [] # starts with the record whose number is _acked
var _kept_bytes := 0
var _acked := 0
var _sent := 0 # how many of the kept records are in flight
var _in_flight_bytes := 0
var _loose: Array[PackedByteArray] = [] # unreliable records
var _loose_bytes := 0
var _progress_at := 0.0
var _resend_after := RESEND_AFTER_MIN
var _rewound_at := -INF

var _received := 0
var _owes_reply := true
var _has_gap := true # a new link may have missed the other peer's first batches
var _partial := PackedByteArray()


class Record:
	var type: int
	var bytes: PackedByteArray


func _init(batch_bytes: int) -> void:
	_batch_bytes = batch_bytes


static func head(kind: Kind, p_token: int) -> PackedByteArray:
	var bytes := PackedByteArray()
	bytes.resize(HEAD_BYTES)
	bytes[0] = kind
	bytes.encode_u32(1, p_token)
	return bytes


# Returns -1 if the data is too short for a batch.
static func token_of(batch: PackedByteArray) -> int:
	return batch.decode_u32(1) if batch.size() >= HEAD_BYTES else -1


func has_unacknowledged() -> bool:
	return not _kept.is_empty() and not problem


# An unreliable packet that does not fit a batch is sent reliably.
func put(type: Type, packet: PackedByteArray) -> void:
	var size_max := _batch_bytes - HEAD_BYTES - RECORD_HEAD_BYTES
	if type < Type.RELIABLE and packet.size() <= size_max:
		if _loose_bytes < _batch_bytes * BATCHES_PER_FLUSH_MAX:
			_loose.append(_record(type, packet))
			_loose_bytes += _loose[-1].size()
		return
	var from := 0
	while packet.size() - from > size_max:
		_keep(_record(Type.PIECE, packet.slice(from, from + size_max)))
		from += size_max
	_keep(_record(maxi(type, Type.RELIABLE), packet.slice(from)))


# Sends all kept records again, and asks the other peer to do the same.
func resync() -> void:
	_drop_loose()
	_rewind()
	_resend_after = RESEND_AFTER_MIN
	_has_gap = true
	_owes_reply = true


# Calls send(session, batch), which returns false if it has dropped the batch.
func flush(now: float, send: Callable) -> void:
	if _sent > 0 and now - _progress_at > _resend_after:
		_resend_after = minf(2 * _resend_after, RESEND_AFTER_MAX)
		_rewind()
	if _sent == 0:
		_progress_at = now
	for _i in BATCHES_PER_FLUSH_MAX:
		if not _send_batch(send):
			break
	_drop_loose()


# Returns the packets that the batch completes.
func receive(batch: PackedByteArray, now: float) -> Array[Record]:
	var records: Array[Record] = []
	_acknowledge(batch.decode_u32(5), now)
	if batch[0] == Kind.BATCH_AFTER_GAP and now - _rewound_at > RESEND_AFTER_MIN:
		_rewound_at = now
		_rewind()
	var number := batch.decode_u32(9)
	if number > _received: # nothing may overtake a lost spawn
		_has_gap = true
		_owes_reply = true
		return records
	var at := HEAD_BYTES
	while at < batch.size() and not problem:
		var start := at + RECORD_HEAD_BYTES
		if start > batch.size() or start + batch.decode_u16(at + 1) > batch.size():
			problem = "it has sent a malformed batch"
			break
		var type := batch[at]
		at = start + batch.decode_u16(at + 1)
		if type >= Type.RELIABLE:
			number += 1
			_owes_reply = true
			if number <= _received:
				continue
			_received = number
		_accept(type, batch.slice(start, at), records)
	return records


func _accept(type: int, bytes: PackedByteArray, records: Array[Record]) -> void:
	if type == Type.PIECE or (type == Type.RELIABLE and _partial):
		_partial.append_array(bytes)
		if _partial.size() > PACKET_BYTES_MAX:
			problem = "it has sent a packet of more than 1 MiB"
		if type == Type.PIECE or problem:
			return
		bytes = _partial
		_partial = PackedByteArray()
	var record := Record.new()
	record.type = type
	record.bytes = bytes
	records.append(record)


static func _record(type: int, bytes: PackedByteArray) -> PackedByteArray:
	return PackedByteArray([type, bytes.size() & 255, bytes.size() >> 8]) + bytes


func _keep(record: PackedByteArray) -> void:
	if _kept_bytes + record.size() > KEPT_BYTES_MAX:
		problem = "it has not acknowledged 4 MiB of reliable packets"
	if not problem:
		_kept.append(record)
		_kept_bytes += record.size()


func _drop_loose() -> void:
	_loose.clear()
	_loose_bytes = 0


func _rewind() -> void:
	_sent = 0
	_in_flight_bytes = 0


func _acknowledge(received: int, now: float) -> void:
	var count := received - _acked
	if count > _kept.size():
		problem = "it has acknowledged packets that were never sent"
	if count <= 0 or problem:
		return
	for i in count:
		_kept_bytes -= _kept[i].size()
		if i < _sent:
			_in_flight_bytes -= _kept[i].size()
	_kept = _kept.slice(count)
	_sent = maxi(_sent - count, 0)
	_acked = received
	_progress_at = now
	_resend_after = RESEND_AFTER_MIN


# Returns true if there may be more to send.
func _send_batch(send: Callable) -> bool:
	var body := PackedByteArray()
	var room := _batch_bytes - HEAD_BYTES
	var next := _sent
	if _in_flight_bytes < IN_FLIGHT_BYTES_MAX:
		while next < _kept.size() and body.size() + _kept[next].size() <= room:
			body.append_array(_kept[next])
			next += 1
	var reliable_bytes := body.size()
	while next == _kept.size() and _loose and body.size() + _loose[0].size() <= room:
		body.append_array(_loose[0])
		_loose.pop_front()
	if body.is_empty() and not _owes_reply:
		return false

	var batch := head(Kind.BATCH_AFTER_GAP if _has_gap else Kind.BATCH, token)
	batch.encode_u32(5, _received)
	batch.encode_u32(9, _acked + _sent)
	if not send.call(session, batch + body):
		return false
	_sent = next
	_in_flight_bytes += reliable_bytes
	_owes_reply = false
	_has_gap = false
	return _sent < _kept.size() or not _loose.is_empty()
