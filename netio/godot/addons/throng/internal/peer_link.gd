extends RefCounted
# Carries packets between the host and one guest, over a server that may drop data.
#
# Records arrive in the order in which they were put. Reliable ones are numbered, and kept until the
# other peer acknowledges them. Unreliable ones are skipped if they would have to wait.
# All numbers are little-endian:
#
#   hello   kind u8, token u32, version u8, 7 zero bytes
#   close   kind u8, token u32, version u8, cause u8, 6 zero bytes
#   batch   kind u8, token u32, reliable records received u32, number of the first one here u32,
#           serial u32, last serial received u32, milliseconds since that arrived u16, records
#   record  type u8, channel u8, size u16, bytes
#
# The token tells this pair of peers from earlier ones with the same sessions. A batch with the
# serial 0 only acknowledges. Any other one is acknowledged in turn, even if it is empty.
#
# Hello and close must keep their kinds and layout, so that different versions can refuse each other.

enum Kind { CLOSE = 3, HELLO, BATCH, BATCH_AFTER_GAP }
enum Cause { DISCONNECTED, REFUSED, VERSION, RESTARTED }
# A PIECE is followed by the rest of its packet. WELCOME, ADD and REMOVE come only from the host.
enum Type { UNRELIABLE, ORDERED, RELIABLE, PIECE, WELCOME, ADD, REMOVE }

const Budget := preload("budget.gd")
const PeerWindow := preload("peer_window.gd")

const VERSION := 1
const NOTICE_BYTES := 13 # a hello or a close
const HEAD_BYTES := 23
const RECORD_HEAD_BYTES := 4
const PACKET_BYTES_MAX := 16 << 20 # as in ENetMultiplayerPeer
const BACKLOG_BYTES_MAX := 32 << 20
# A peer that acknowledges nothing for STALLED_AFTER may have only this backlog.
const STALLED_BYTES_MAX := 4 << 20
const STALLED_AFTER := 10_000.0
# Half of what the server buffers for a client before it drops pushes.
const IN_FLIGHT_BYTES_MAX := 128 << 10
const LOOSE_BYTES_MAX := 128 << 10
# An acknowledgement waits for a little over a frame, so that it can usually travel with packets.
const REPLY_WITHIN := 25.0
const REPLY_AFTER_BYTES := 16 << 10
# After this long without a batch, an empty one finds out whether the last ones were lost.
const PROBE_AFTER := 300.0
# An idle link keeps its round trip current.
const MEASURE_AFTER := 2000.0
# Packets that leave before the frame's other packets: two in each frame, or a burst of broadcasts.
const EARLY_PER_SECOND := 120.0
const EARLY_BURST := 128.0
# The other peer can report a gap in every batch. Resending to it must leave the server's message
# rate to the other links, so each link resends about two full windows a second.
const RESENT_BYTES_PER_SECOND := 2.0 * IN_FLIGHT_BYTES_MAX
const RESENT_BYTES_BURST := 4.0 * IN_FLIGHT_BYTES_MAX

var id: int
var session: String
var token: int
var problem := "" # why the link must be dropped
var backlog := 0 # the bytes of reliable records that are not acknowledged
var window := PeerWindow.new()
var early := Budget.new(EARLY_PER_SECOND, EARLY_BURST)
var intake: Budget # of received records; null if there is no limit
var skips := false # unreliable packets

var _batch_bytes: int
var _queue: Array[PackedByteArray] = [] # the records that are not sent
var _loose_bytes := 0 # of its unreliable records
var _is_blocked := false # the last flush has left records in the queue
var _kept: Array[PackedByteArray] = [] # the reliable records in flight, from the number _acked
var _kept_bytes := 0
var _acked := 0
var _progress_at := 0.0
var _sent_at := -INF
var _must_rewind := false
var _rewound_after := 0 # a serial
var _resends := Budget.new(RESENT_BYTES_PER_SECOND, RESENT_BYTES_BURST)

var _received := 0
var _last_serial := 0
var _last_serial_at := 0.0
var _reply_at := INF
var _unanswered_bytes := 0
var _has_gap := false
var _partial := PackedByteArray()


class Record:
	var type: int
	var channel: int
	var bytes: PackedByteArray


func _init(batch_bytes: int) -> void:
	_batch_bytes = batch_bytes


static func hello(p_token: int) -> PackedByteArray:
	var bytes := _head(Kind.HELLO, p_token, NOTICE_BYTES)
	bytes[5] = VERSION
	return bytes


static func close(p_token: int, cause := Cause.DISCONNECTED) -> PackedByteArray:
	var bytes := _head(Kind.CLOSE, p_token, NOTICE_BYTES)
	bytes[5] = VERSION
	bytes[6] = cause
	return bytes


# Returns -1 if the data is too short for a message.
static func token_of(message: PackedByteArray) -> int:
	return message.decode_u32(1) if message.size() >= NOTICE_BYTES else -1


static func version_of(notice: PackedByteArray) -> int:
	return notice[5]


static func cause_of(notice: PackedByteArray) -> int:
	return notice[6]


static func is_batch(message: PackedByteArray) -> bool:
	return message.size() >= HEAD_BYTES and message[0] in [Kind.BATCH, Kind.BATCH_AFTER_GAP]


func has_unacknowledged() -> bool:
	return backlog > 0 and not problem


# Returns true if an unreliable packet would wait behind earlier data.
func is_congested() -> bool:
	return _is_blocked or window.is_full()


# Returns false if it has skipped the packet. An unreliable packet that does not fit a batch is sent
# reliably.
func put(type: int, packet: PackedByteArray, channel := 0) -> bool:
	var size_max := _batch_bytes - HEAD_BYTES - RECORD_HEAD_BYTES
	if type < Type.RELIABLE and (skips or _loose_bytes >= LOOSE_BYTES_MAX):
		return false
	if type < Type.RELIABLE and packet.size() <= size_max:
		_queue.append(_record(type, channel, packet))
		_loose_bytes += RECORD_HEAD_BYTES + packet.size()
		return true
	var from := 0
	while packet.size() - from > size_max:
		_queue_reliable(_record(Type.PIECE, channel, packet.slice(from, from + size_max)))
		from += size_max
	_queue_reliable(_record(maxi(type, Type.RELIABLE), channel, packet.slice(from)))
	return true


# Sends all kept records again, and asks the other peer to do the same.
func resync(now: float) -> void:
	_drop_loose()
	_must_rewind = true
	window.restart()
	_progress_at = now
	_sent_at = -INF
	_has_gap = true


# Calls send(session, batch), which returns false if it has dropped the batch. Returns the number of
# batches that were sent.
func flush(now: float, send: Callable) -> int:
	if _kept.is_empty():
		_progress_at = now
	if backlog > STALLED_BYTES_MAX and now - _progress_at > STALLED_AFTER:
		problem = "it has stopped acknowledging, with 4 MiB of reliable packets waiting"
	if _must_rewind and _resends.exceeds(0, now):
		_rewind()
	var batches := 0
	while _send_batch(now, send):
		batches += 1
	_drop_loose()
	_is_blocked = not _queue.is_empty()
	return batches


# Returns the packets that the batch completes.
func receive(batch: PackedByteArray, now: float) -> Array[Record]:
	_take_acknowledgement(batch, now)
	var serial := batch.decode_u32(13)
	# After a reconnect, a batch from the earlier connection can arrive late.
	if serial <= _last_serial:
		return []
	_last_serial = serial
	_last_serial_at = now
	_unanswered_bytes += batch.size()
	var delay := REPLY_WITHIN if _unanswered_bytes < REPLY_AFTER_BYTES else 0.0
	_reply_at = minf(_reply_at, now + delay)
	var first := batch.decode_u32(9)
	if first > _received: # nothing may overtake a lost spawn
		_has_gap = true
		return []
	# The batch counts as lost. The next one shows a gap if this one had reliable records.
	if intake and not intake.exceeds(0, now):
		return []
	return _read_records(batch, first)


func _read_records(batch: PackedByteArray, first: int) -> Array[Record]:
	var records: Array[Record] = []
	var number := first
	var at := HEAD_BYTES
	while at < batch.size() and not problem:
		var start := at + RECORD_HEAD_BYTES
		if start > batch.size() or start + batch.decode_u16(at + 2) > batch.size():
			problem = "it has sent a malformed batch"
			break
		var record := Record.new()
		record.type = batch[at]
		record.channel = batch[at + 1]
		at = start + batch.decode_u16(at + 2)
		record.bytes = batch.slice(start, at)
		if intake:
			intake.spend(1)
		if record.type < Type.RELIABLE:
			records.append(record)
			continue
		number += 1
		if number > _received:
			_received = number
			_join_pieces(record, records)
	return records


func _join_pieces(record: Record, records: Array[Record]) -> void:
	if record.type == Type.PIECE or (record.type == Type.RELIABLE and _partial):
		_partial.append_array(record.bytes)
		if _partial.size() > PACKET_BYTES_MAX:
			problem = "it has sent a packet of more than 16 MiB"
		if record.type == Type.PIECE or problem:
			return
		record.bytes = _partial
		_partial = PackedByteArray()
	records.append(record)


static func _head(kind: Kind, p_token: int, size: int) -> PackedByteArray:
	var bytes := PackedByteArray()
	bytes.resize(size)
	bytes[0] = kind
	bytes.encode_u32(1, p_token)
	return bytes


static func _record(type: int, channel: int, bytes: PackedByteArray) -> PackedByteArray:
	return PackedByteArray([type, channel, bytes.size() & 255, bytes.size() >> 8]) + bytes


static func _is_reliable(record: PackedByteArray) -> bool:
	return record[0] >= Type.RELIABLE


func _queue_reliable(record: PackedByteArray) -> void:
	if backlog + record.size() > BACKLOG_BYTES_MAX:
		problem = "it has not acknowledged 32 MiB of reliable packets"
	if not problem:
		_queue.append(record)
		backlog += record.size()


func _drop_loose() -> void:
	if _loose_bytes > 0:
		_queue = _queue.filter(_is_reliable)
		_loose_bytes = 0


func _rewind() -> void:
	_must_rewind = false
	_resends.spend(_kept_bytes)
	_queue = _kept + _queue
	_kept = []
	_kept_bytes = 0
	_rewound_after = window.serial


func _take_acknowledgement(batch: PackedByteArray, now: float) -> void:
	var serial := batch.decode_u32(17)
	window.acknowledge(serial, batch.decode_u16(21), now)
	var count := batch.decode_u32(5) - _acked
	if count > 0:
		_release(count)
		_progress_at = now
	if batch[0] != Kind.BATCH_AFTER_GAP:
		return
	# All batches behind a lost one report the same gap, and one rewind answers them all.
	if serial > _rewound_after:
		_must_rewind = true
	_sent_at = -INF


# Forgets the oldest reliable records, which have arrived.
func _release(count: int) -> void:
	if count > _kept.size(): # a rewind has returned them to the queue
		_drop_loose()
		_dequeue(mini(count - _kept.size(), _queue.size()))
	if count > _kept.size():
		problem = "it has acknowledged packets that were never sent"
		return
	for i in count:
		_kept_bytes -= _kept[i].size()
		backlog -= _kept[i].size()
	_kept = _kept.slice(count)
	_acked += count


# Returns true if it has sent a batch.
func _send_batch(now: float, send: Callable) -> bool:
	var body := PackedByteArray()
	var count := _fill(body)
	var silence_max := MEASURE_AFTER if window.is_empty() else PROBE_AFTER
	var needs_reply := count > 0 or now - _sent_at > silence_max
	if not needs_reply and not _has_gap and now < _reply_at:
		return false

	var batch := _head(Kind.BATCH_AFTER_GAP if _has_gap else Kind.BATCH, token, HEAD_BYTES)
	batch.encode_u32(5, _received)
	batch.encode_u32(9, _acked + _kept.size())
	batch.encode_u32(13, window.serial + 1 if needs_reply else 0)
	batch.encode_u32(17, _last_serial)
	batch.encode_u16(21, mini(roundi(now - _last_serial_at), 0xffff))
	batch.append_array(body)
	if not send.call(session, batch):
		return false
	if needs_reply:
		window.note_sent(batch.size(), now)
		_sent_at = now
	_dequeue(count)
	_reply_at = INF
	_unanswered_bytes = 0
	_has_gap = false
	return true


# Appends the records that the next batch can take, and returns their number.
func _fill(body: PackedByteArray) -> int:
	if _kept_bytes >= IN_FLIGHT_BYTES_MAX:
		return 0
	var count := 0
	for record in _queue:
		if HEAD_BYTES + body.size() + record.size() > _batch_bytes:
			break
		body.append_array(record)
		count += 1
	return count


func _dequeue(count: int) -> void:
	for i in count:
		var record := _queue[i]
		if record[0] >= Type.RELIABLE:
			_kept.append(record)
			_kept_bytes += record.size()
		else:
			_loose_bytes -= record.size()
	if count > 0:
		_queue = _queue.slice(count)
