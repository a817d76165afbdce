extends RefCounted
# Emits a signal, but keeps its events while the game is not connected to it.

const WAITING_MAX := 1024
const WAITING_BYTES_MAX := 8 << 20

var _signal: Signal
var _waiting: Array[Array] = []
var _sizes: Array[int] = []
var _bytes := 0


func _init(target: Signal) -> void:
	_signal = target


# Beyond the limits, the oldest events are dropped.
func deliver(arguments: Array, size := 0) -> void:
	_waiting.append(arguments)
	_sizes.append(size)
	_bytes += size
	flush()
	while _waiting.size() > WAITING_MAX or _bytes > WAITING_BYTES_MAX:
		_take()


func flush() -> void:
	while _waiting and _signal.has_connections():
		_signal.emit.callv(_take())


func _take() -> Array:
	_bytes -= _sizes.pop_front()
	return _waiting.pop_front()
