extends RefCounted
# Keeps the latest states of a match, and the offset of the server's clock. All times are in
# milliseconds.

const Patch := preload("patch.gd")

# The clock follows the least delayed frame of the last one to two of these periods.
const WINDOW := 2000.0
const SNAPSHOTS_MAX := 80
# Drawing lags by two periods, and by up to this much more if frames arrive unevenly.
const EXTRA_DELAY_MAX := 500.0
# The share by which drawing slows down or speeds up while that delay changes.
const SLOWDOWN := 0.3
const SPEEDUP := 0.05

var _times: Array[float] = []
var _states: Array[Dictionary] = []
var _offset := -INF
var _earlier_offset := -INF
var _jitter := 0.0 # the longest delay of a frame beyond the shortest
var _earlier_jitter := 0.0
var _window_ends := 0.0
var _period := 0.0
var _extra_delay := 0.0
var _drawn_at := 0.0


# The two states around the moment to draw.
class Blend:
	var from := {}
	var to := {}
	var weight := 0.0

	# Returns the blend of two values, or the latest value if they are not numbers.
	func mix(a: Variant, b: Variant, latest: Variant, turn: float, snap: float) -> Variant:
		if latest is not float or b is not float:
			return latest
		if a is not float:
			return b
		var change: float = b - a
		if turn > 0:
			change -= turn * roundf(change / turn)
		return a if absf(change) > snap else a + change * weight


# Returns the value at a path of keys and indexes, or null.
static func find(root: Variant, path: Array) -> Variant:
	var value: Variant = root
	for step: Variant in path:
		if value is Dictionary:
			var members: Dictionary = value
			value = members.get(str(step))
		elif value is Array and str(step).is_valid_int():
			var index := str(step).to_int()
			value = value[index] if index >= 0 and index < len(value) else null
		else:
			return null
	return value


# If skipping is set, the server may have left out ticks in which something moved.
func add(copy: Patch.Copy, before: Patch.Copy, now: float, skipping: bool) -> void:
	if not before or copy.epoch != before.epoch or copy.time < before.time:
		_restart() # another node runs the match, perhaps from an earlier tick
	_follow_clock(copy.time, now)
	_period = 1000.0 / copy.rate
	if _states and copy.tick > before.tick + 1 and not skipping:
		_times.append(copy.time - _period)
		_states.append(_states[-1])
	_times.append(float(copy.time))
	_states.append(copy.state)
	var needed := copy.time - 2 * _period - EXTRA_DELAY_MAX
	while _times.size() > SNAPSHOTS_MAX or (_times.size() > 1 and _times[1] < needed):
		_times.pop_front()
		_states.pop_front()


# Returns the server's time of a frame that would arrive now without any extra delay.
func arriving(now: float) -> float:
	return now + maxf(_offset, _earlier_offset)


func blend(now: float) -> Blend:
	var result := Blend.new()
	if _times.is_empty():
		return result
	var moment := _moment(now)
	var next := mini(_times.bsearch(moment, false), _times.size() - 1)
	var previous := maxi(next - 1, 0)
	result.from = _states[previous]
	result.to = _states[next]
	var span := _times[next] - _times[previous]
	result.weight = clampf((moment - _times[previous]) / span, 0, 1) if span > 0 else 1.0
	if result.weight == 1.0:
		result.from = result.to
	return result


func _restart() -> void:
	_times.clear()
	_states.clear()
	_offset = -INF
	_earlier_offset = -INF


func _follow_clock(time: float, now: float) -> void:
	if now > _window_ends:
		_earlier_offset = _offset
		_earlier_jitter = _jitter
		_offset = -INF
		_jitter = 0.0
		_window_ends = now + WINDOW
	_offset = maxf(_offset, time - now)
	_jitter = maxf(_jitter, arriving(now) - time)


# Returns the server's time to draw. It is far enough back that the next frame has usually arrived.
func _moment(now: float) -> float:
	var wanted := clampf(maxf(_jitter, _earlier_jitter) - _period, 0, EXTRA_DELAY_MAX)
	var elapsed := now - _drawn_at if _drawn_at else 0.0
	_drawn_at = now
	var speed := SLOWDOWN if wanted > _extra_delay else SPEEDUP
	_extra_delay = move_toward(_extra_delay, wanted, speed * elapsed)
	return arriving(now) - 2 * _period - _extra_delay
