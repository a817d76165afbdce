extends RefCounted
# Reads the LEB128 integers in a frame of shared state. After a malformed one, bad is set and all
# are 0.

var bad := false

var _bytes: PackedByteArray
var _size: int
var _at := 0


func _init(bytes: PackedByteArray) -> void:
	_bytes = bytes
	_size = bytes.size()


func uint() -> int:
	if _at < _size and _bytes[_at] < 128: # as most are
		_at += 1
		return _bytes[_at - 1]
	var n := 0
	var shift := 0
	while _at < _size and shift < 56:
		var byte := _bytes[_at]
		_at += 1
		n |= (byte & 127) << shift
		if byte < 128:
			return n if n < 1 << 53 else fail()
		shift += 7
	return fail()


func take(count: int) -> PackedByteArray:
	if count > remaining():
		count = fail()
	_at += count
	return _bytes.slice(_at - count, _at)


func remaining() -> int:
	return _size - _at


func fail() -> int:
	bad = true
	_at = _size
	return 0


static func encode(n: int) -> PackedByteArray:
	var bytes := PackedByteArray()
	while n >= 128:
		bytes.append(128 | (n & 127))
		n >>= 7
	bytes.append(n)
	return bytes
