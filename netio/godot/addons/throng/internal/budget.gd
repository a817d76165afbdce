extends RefCounted
# A token bucket. It may be overdrawn, and then takes longer to recover.

var _per_ms: float
var _burst: float
var _left: float
var _filled_at := 0.0


func _init(per_second: float, burst: float) -> void:
	_per_ms = per_second / 1000
	_burst = burst
	_left = burst


# Returns true if more than this share of the burst is left.
func exceeds(share: float, now: float) -> bool:
	_left = minf(_left + (now - _filled_at) * _per_ms, _burst)
	_filled_at = now
	return _left > share * _burst


func spend(amount: int) -> void:
	_left -= amount
