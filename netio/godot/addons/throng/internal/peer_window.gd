extends RefCounted
# Measures the path to another peer, and limits the bytes in flight to what it carries without a
# queue. TCP and the server would otherwise buffer seconds of state for a slow link.
#
# An acknowledged batch gives a rate: the bytes that were in flight with it, divided by its round
# trip. The window is what that rate carries in the path's shortest round trip plus QUEUE_MAX.

# The milliseconds that a batch may spend in queues. Less would mistake uneven frames for a queue.
const QUEUE_MAX := 100.0
# So that a game with little traffic loses nothing to jitter.
const BYTES_MIN := 4 << 10
# Under a second of a 400 kbit/s link.
const BYTES_AT_FIRST := 32 << 10
const BYTES_MAX := 128 << 10
# One quick acknowledgement proves little, because many links allow a short burst.
const GROWTH_MAX := 4.0
const FLIGHTS_MAX := 1024

var round_trip := 0.0 # smoothed, in milliseconds
var serial := 0 # of the last batch that was sent

var _bytes := float(BYTES_AT_FIRST)
var _shortest := INF # the round trip without queues
var _flights: Array[Flight] = [] # the last one belongs to serial
var _sent_bytes := 0
var _arrived_bytes := 0 # or lost


class Flight:
	var sent_at: float
	var ahead: int # the bytes that were in flight before it
	var size: int
	var end: int # _sent_bytes after it


func is_empty() -> bool:
	return _flights.is_empty()


func is_full() -> bool:
	return _sent_bytes - _arrived_bytes >= _bytes


func note_sent(size: int, now: float) -> void:
	var flight := Flight.new()
	flight.sent_at = now
	flight.ahead = _sent_bytes - _arrived_bytes
	flight.size = size
	_sent_bytes += size
	flight.end = _sent_bytes
	serial += 1
	_flights.append(flight)
	if _flights.size() > FLIGHTS_MAX:
		_flights.pop_front()


# The other peer has received this batch, and has waited for `held` milliseconds before it replied.
func acknowledge(acknowledged: int, held: float, now: float) -> void:
	var index := _flights.size() - 1 - (serial - acknowledged)
	if index < 0 or index >= _flights.size():
		return
	var flight := _flights[index]
	_flights = _flights.slice(index + 1)
	_arrived_bytes = flight.end
	var took := maxf(now - flight.sent_at - held, 1.0)
	round_trip = lerpf(round_trip, took, 0.25) if round_trip else took
	_resize(flight, took)


# Forgets the batches in flight and the path, after a reconnect.
func restart() -> void:
	_flights.clear()
	_arrived_bytes = _sent_bytes
	_shortest = INF


func _resize(flight: Flight, took: float) -> void:
	_shortest = minf(_shortest, took)
	var allowed := _shortest + QUEUE_MAX
	var carried := (flight.ahead + flight.size) * minf(allowed / took, GROWTH_MAX)
	if took <= allowed:
		_bytes = clampf(carried, _bytes, BYTES_MAX)
		return
	_bytes = clampf(carried, BYTES_MIN, BYTES_MAX)
	if flight.ahead < BYTES_MIN:
		# It was late with almost nothing ahead of it, so the path itself has become slower.
		_shortest = (_shortest + took) / 2
