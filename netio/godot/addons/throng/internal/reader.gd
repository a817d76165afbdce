extends RefCounted
# Decodes MessagePack. After the first truncated or mistyped value, problem is set and all methods
# return zero values.

const Ids := preload("ids.gd")
const Text := preload("text.gd")

const STREAM_KINDS: Dictionary[int, String] = {
	1: "status", 2: "room", 3: "direct", 4: "group", 5: "match", 6: "party", 16: "custom"
}
const FIRST_NOTE := 3

var problem := ""
var at: int

var _input: PackedByteArray
var _end: int


func _init(input: PackedByteArray, from := 0, end := -1) -> void:
	_input = input
	at = from
	_end = input.size() if end < 0 else end


# Returns the problem as an error, or null.
func error() -> ThrongError:
	if not problem:
		return null
	return ThrongError._internal("the server sent a malformed frame: expected " + problem)


# Reads a big-endian number.
func uint(size: int) -> int:
	if size > _end - at:
		return _fail("more bytes")
	var value := 0
	for i in size:
		value = value * 256 + _input[at + i]
	at += size
	return value


# Consumes the next value if it is nil.
func nil() -> bool:
	if _peek() != 0xc0:
		return false
	at += 1
	return true


func boolean() -> bool:
	var tag := _tag()
	if tag != 0xc2 and tag != 0xc3:
		_fail("a boolean")
	return tag == 0xc3


func number() -> int:
	var tag := _tag()
	if tag < 0x80:
		return tag
	if tag >= 0xe0:
		return tag - 0x100
	if tag < 0xcc or tag > 0xd3:
		return _fail("an integer")
	var size := 1 << (tag & 3)
	var value := uint(size)
	if tag >= 0xd0 and size < 8 and value >= 1 << (8 * size - 1):
		return value - (1 << (8 * size))
	if tag == 0xcf and value < 0:
		return _fail("an integer below 2^63")
	return value


func string() -> String:
	var tag := _tag()
	if tag >> 5 == 5:
		return Text.decode(_take(tag & 31))
	if tag < 0xd9 or tag > 0xdb:
		_fail("a string")
		return ""
	return Text.decode(_take(uint(1 << (tag - 0xd9))))


func bytes() -> PackedByteArray:
	var tag := _tag()
	if tag < 0xc4 or tag > 0xc6:
		_fail("bytes")
		return PackedByteArray()
	return _take(uint(1 << (tag - 0xc4)))


func id() -> String:
	return Ids.to_uuid(_fixed(16))


func session() -> String:
	return _fixed(8).hex_encode()


# Reads the header of an array that must have at least this many elements, and returns its length.
func array(least := 0) -> int:
	var tag := _tag()
	var length := tag & 15
	if tag == 0xdc or tag == 0xdd:
		length = uint(2 << (tag & 1))
	elif tag >> 4 != 9:
		return _fail("an array")
	return length if length >= least and length <= _end - at else _fail("other elements")


# Reads a game's own value.
func any(depth: int) -> Variant:
	var tag := _peek()
	if depth < 0:
		return _fail("less nesting")
	if nil():
		return null
	if tag == 0xc2 or tag == 0xc3:
		return boolean()
	if tag == 0xca or tag == 0xcb:
		return _real()
	if tag >> 5 == 5 or (tag >= 0xd9 and tag <= 0xdb):
		return string()
	if tag >= 0xc4 and tag <= 0xc6:
		return bytes()
	if tag >> 4 == 9 or tag == 0xdc or tag == 0xdd:
		return _items(depth - 1)
	if tag >> 4 == 8 or tag == 0xde or tag == 0xdf:
		return _members(depth - 1)
	return number()


# Skips values of any type, such as the fields that a newer server has added.
func skip(count: int) -> void:
	while count > 0 and not problem:
		count += _skip_header() - 1


func stream() -> String:
	var n := array(2)
	var kind: String = STREAM_KINDS.get(number(), "unknown")
	var name := ""
	if kind == "unknown":
		skip(1)
	elif kind == "room" or kind == "custom":
		name = string()
	elif kind == "direct":
		var pair := _fixed(32)
		name = Ids.to_uuid(pair.slice(0, 16)) + ":" + Ids.to_uuid(pair.slice(16))
	else:
		name = id()
	skip(n - 2)
	return kind + ":" + name


func party() -> String:
	return stream().trim_prefix("party:")


# Returns a username and a display name.
func names() -> PackedStringArray:
	if nil():
		return ["", ""]
	if _peek() >> 4 != 9:
		return [string(), ""]
	var n := array(2)
	var both: PackedStringArray = [string(), string()]
	skip(n - 2)
	return both


# Returns a chat message's text, whether it was removed, and its note.
func content() -> Array:
	if nil():
		return ["", true, -1]
	if _peek() >= 0x80:
		return [string(), false, -1]
	return ["", false, number() - FIRST_NOTE]


func amounts() -> Dictionary[String, int]:
	var all: Dictionary[String, int] = {}
	for _i in array():
		var n := array(2)
		var currency := string()
		all[currency] = number()
		skip(n - 2)
	return all


func _fail(wanted: String) -> int:
	if not problem:
		problem = wanted
	at = _end
	return 0


# At the end, these return a tag that MessagePack never uses.
func _peek() -> int:
	return _input[at] if at < _end else 0xc1


func _tag() -> int:
	if at >= _end:
		return 0xc1
	at += 1
	return _input[at - 1]


func _take(count: int) -> PackedByteArray:
	if count > _end - at:
		count = _fail("more bytes")
	at += count
	return _input.slice(at - count, at)


func _fixed(size: int) -> PackedByteArray:
	var value := bytes()
	if value.size() != size:
		_fail("%d bytes" % size)
		value.resize(size)
	return value


func _real() -> float:
	var size := 4 if _tag() == 0xca else 8
	var value := _take(size)
	if problem:
		return 0.0
	value.reverse()
	return value.decode_float(0) if size == 4 else value.decode_double(0)


func _items(depth: int) -> Array:
	var items := []
	var count := array()
	while items.size() < count and not problem:
		items.append(any(depth))
	return items


func _members(depth: int) -> Dictionary:
	var tag := _tag()
	var count := tag & 15 if tag >> 4 == 8 else uint(2 << (tag & 1))
	var members := {}
	while count > 0 and not problem:
		var key := str(any(0))
		members[key] = any(depth)
		count -= 1
	return members


# Skips one value, except for the values inside it, and returns their number.
func _skip_header() -> int:
	var tag := _tag()
	if tag < 0x80 or tag >= 0xe0 or tag == 0xc0 or tag == 0xc2 or tag == 0xc3:
		return 0
	if tag < 0xa0:
		return (tag & 15) * (2 if tag < 0x90 else 1)
	if tag >= 0xdc:
		return uint(2 << (tag & 1)) * (1 if tag <= 0xdd else 2)
	if tag < 0xc0:
		_take(tag & 31)
	elif tag == 0xc1:
		_fail("a value")
	elif tag <= 0xc6:
		_take(uint(1 << (tag - 0xc4)))
	elif tag <= 0xc9:
		_take(uint(1 << (tag - 0xc7)) + 1)
	elif tag <= 0xd3:
		_take(1 << (tag & 3))
	elif tag <= 0xd8:
		_take((1 << (tag - 0xd4)) + 1)
	else:
		_take(uint(1 << (tag - 0xd9)))
	return 0
