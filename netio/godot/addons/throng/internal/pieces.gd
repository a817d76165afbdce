extends RefCounted
# Joins the pieces of large frames of shared state, and keeps track of what has arrived.

enum Result { COMPLETE, UNFINISHED, GAP, MALFORMED }

const Varints := preload("varints.gd")

const FRAME_BYTES_MAX := 4 << 20
# The server waits for a report once it has sent a few times this much.
const REPORT_BYTES := 4 << 10
const ASK_MORE := 1

var frame := PackedByteArray() # the latest frame, as far as it has arrived
var unreported := 0

var _tick := 0
var _total := 0 # the size of the unfinished frame


func add(data: PackedByteArray) -> Result:
	var header := Varints.new(data)
	header.uint() # the epoch
	var tick := header.uint()
	header.uint() # the time
	var is_piece := header.uint() == 0 and header.uint() == 0
	var offset := header.uint() if is_piece else 0
	var total := header.uint() if is_piece else data.size()
	var piece := header.take(header.remaining()) if is_piece else data
	if header.bad or offset + piece.size() > total or total > FRAME_BYTES_MAX:
		return Result.MALFORMED
	if offset == 0:
		frame = piece
	elif tick == _tick and offset == frame.size() and total == _total:
		frame.append_array(piece)
	else:
		return Result.GAP
	_tick = tick
	_total = total
	unreported += piece.size()
	return Result.COMPLETE if frame.size() == total else Result.UNFINISHED


func report() -> PackedByteArray:
	return PackedByteArray([ASK_MORE]) + Varints.encode(_tick) + Varints.encode(frame.size())
