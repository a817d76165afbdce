extends RefCounted
# Lets coroutines wait for one result. They continue later in the frame, so that the code which
# opens the latch is not reentered.

signal _opened

var is_open := false
var error: ThrongError


func open(cause: ThrongError = null) -> void:
	if is_open:
		return
	is_open = true
	error = cause
	resume_waiters.call_deferred()


func wait() -> ThrongError:
	if not is_open:
		await _opened
	return error


func resume_waiters() -> void:
	_opened.emit()
