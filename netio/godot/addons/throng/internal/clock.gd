extends RefCounted
# A clock that never goes back and keeps running while the device sleeps. The wall clock lacks the
# first property, and the engine's ticks lack the second.

# Tests add seconds to the wall clock.
static var wall_offset := 0.0

static var _slept := 0.0
static var _difference := INF # between the two clocks, when they were last read


# Returns milliseconds.
static func now() -> float:
	var steady := Time.get_ticks_usec() / 1000.0
	var difference := (Time.get_unix_time_from_system() + wall_offset) * 1000.0 - steady
	if difference > _difference + 1000.0:
		_slept += difference - _difference
	_difference = difference
	return steady + _slept


# Returns between half and one and a half times the delay, so that many clients do not act at once.
# It leaves the global generator alone, which a game may have seeded.
static func jitter(ms: float) -> float:
	return ms * RandomNumberGenerator.new().randf_range(0.5, 1.5)


static func next_frame() -> Signal:
	return (Engine.get_main_loop() as SceneTree).process_frame
