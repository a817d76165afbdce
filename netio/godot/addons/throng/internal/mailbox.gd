extends RefCounted
# Emits a signal, but keeps its events while the game has not connected to it yet.

const WAITING_MAX := 1024

var _emit: Callable
var _signal: Signal
var _waiting: Array[Array] = []
var _heard := false


func _init(target: Signal) -> void:
	_signal = target
	_emit = target.emit


func deliver(arguments: Array) -> void:
	_waiting.append(arguments)
	if _waiting.size() > WAITING_MAX:
		_waiting.pop_front()
	flush()


func flush() -> void:
	_heard = _heard or _signal.has_connections()
	while _heard and _waiting:
		var arguments: Array = _waiting.pop_front()
		_emit.callv(arguments)
