extends "varints.gd"
# Decodes one frame of a match's shared state, which the manual's page on the protocol specifies.
#
# It copies each branch that it changes, so a malformed frame leaves the old state whole. A
# Dictionary keeps its keys in order, as the format requires.

enum { END, CUT, SEEK, KEY, NULL, FALSE, TRUE, UNITS, ADD, FLOAT, TEXT, OBJECT, ARRAY }

const Text := preload("text.gd")

const DEPTH_MAX := 100
const DECIMALS_MAX := 9

var _scale := 1.0


# A player's parts after one frame.
class Copy:
	var epoch: int
	var tick: int
	var time: int
	var rate: int
	var scale: float
	var state: Dictionary


# Returns the copy after the frame. It returns null if an earlier frame was lost, or sets bad.
func apply(before: Copy) -> Copy:
	var copy := Copy.new()
	copy.epoch = uint()
	copy.tick = uint()
	copy.time = uint()
	var age := uint()
	var old := {}
	if age == 0:
		copy.rate = uint()
		var decimals := uint()
		if copy.rate == 0 or decimals > DECIMALS_MAX:
			fail()
		_scale = 10.0 ** decimals
	elif before and before.epoch == copy.epoch and before.tick == copy.tick + 1 - age:
		copy.rate = before.rate
		_scale = before.scale
		old = before.state
	else:
		return null
	copy.scale = _scale
	copy.state = _object(old, 1)
	if remaining() > 0:
		fail()
	return null if bad else copy


func _value(op: int, old: Variant, depth: int) -> Variant:
	if op == ADD or op == UNITS:
		var n := uint()
		var units := float((n >> 1) ^ -(n & 1))
		if op == UNITS:
			return units / _scale
		if old is float:
			var from: float = old
			return (roundf(from * _scale) + units) / _scale
	elif op == OBJECT and depth <= DEPTH_MAX:
		var members: Dictionary = old if old is Dictionary else {}
		return _object(members, depth + 1)
	elif op == ARRAY and depth <= DEPTH_MAX:
		var items: Array = old if old is Array else []
		return _array(items, depth + 1)
	elif op == TEXT:
		return _text()
	elif op == NULL:
		return null
	elif op == FALSE or op == TRUE:
		return op == TRUE
	elif op == FLOAT and remaining() >= 8:
		var number := take(8).decode_double(0)
		if is_finite(number):
			return number
	return fail()


func _text() -> String:
	var bytes := take(uint())
	var text := Text.decode(bytes)
	if not Text.is_exact(text, bytes):
		fail()
	return text


# Replaces members, which is all that most patches do. Any other operation needs _rebuild.
func _object(old: Dictionary, depth: int) -> Dictionary:
	var members := old.duplicate()
	var keys := old.keys()
	var at := 0
	var head := uint()
	while head & 15 > KEY and at + (head >> 4) < keys.size():
		at += head >> 4
		var key: Variant = keys[at]
		members[key] = _value(head & 15, members[key], depth)
		at += 1
		head = uint()
	if head & 15 != END:
		members = _rebuild(members, at, head, depth)
	members.make_read_only()
	return members


# Makes a new object that starts with the first members of the old one.
func _rebuild(old: Dictionary, at: int, head: int, depth: int) -> Dictionary:
	var keys := old.keys()
	var members := {}
	for i in at:
		members[keys[i]] = old[keys[i]]
	while not bad:
		var op := head & 15
		var kept := keys.size() - at if op == END else head >> 4
		if at + kept + int(op > KEY) > keys.size():
			fail()
			break
		for i in range(at, at + kept):
			_add(members, str(keys[i]), old[keys[i]])
		at += kept
		if op <= CUT:
			break
		if op == SEEK:
			at = uint()
			if at >= keys.size():
				fail()
		elif op == KEY:
			var key := _new_key(old, members)
			_add(members, key, _value(uint(), null, depth))
		else:
			_add(members, str(keys[at]), _value(op, old[keys[at]], depth))
			at += 1
		head = uint()
	return members


# Keys that differ only in zero bytes and U+FFFD decode to the same text, but must stay apart.
func _new_key(old: Dictionary, members: Dictionary) -> String:
	var key := _text()
	while key.contains(Text.REPLACEMENT) and (old.has(key) or members.has(key)):
		key += Text.REPLACEMENT
	return key


func _add(members: Dictionary, key: String, value: Variant) -> void:
	if members.has(key):
		fail()
	members[key] = value


func _array(old: Array, depth: int) -> Array:
	var items := old.duplicate()
	var at := 0
	while not bad:
		var head := uint()
		var op := head & 15
		if op == END:
			break
		var kept := head >> 4
		if kept > 0 and at + kept > old.size():
			fail()
			break
		at += kept
		if op == CUT:
			items.resize(at)
			break
		if at == items.size():
			items.append(null)
		items[at] = _value(op, items[at], depth)
		at += 1
	items.make_read_only()
	return items
