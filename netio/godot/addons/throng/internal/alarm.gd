extends RefCounted
# A pause that can be cut short. A ring with no pause in progress ends the next one.

signal _due

const Clock := preload("clock.gd")

var _rung := false
var _deadline := 0.0


func ring() -> void:
	_rung = true
	_check.call_deferred()


# Waits for a ring or the timeout, and reports whether it rang.
func wait(ms: float) -> bool:
	if not _rung:
		_deadline = Clock.now() + ms
		var frames := Clock.next_frame()
		frames.connect(_check)
		await _due
		if frames.get_object(): # the tree is gone when the game quits
			frames.disconnect(_check)
	var rung := _rung
	_rung = false
	return rung


func _check() -> void:
	if _rung or Clock.now() >= _deadline:
		_due.emit()
