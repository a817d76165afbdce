extends RefCounted
# Decodes UTF-8. The engine's decoder stops at a zero byte, and drops a byte order mark.

const REPLACEMENT := "\ufffd"

static var _warned := false


static func decode(bytes: PackedByteArray) -> String:
	if bytes.is_empty():
		return ""
	if bytes[0] != 0xef and not bytes.has(0):
		return bytes.get_string_from_utf8()
	var guarded := PackedByteArray([0x20])
	guarded.append_array(_replace_zeros(bytes))
	return guarded.get_string_from_utf8().substr(1)


# Returns true if the text is the result of decoding valid UTF-8.
static func is_exact(text: String, bytes: PackedByteArray) -> bool:
	return not text.contains(REPLACEMENT) or text.to_utf8_buffer() == _replace_zeros(bytes)


static func _replace_zeros(bytes: PackedByteArray) -> PackedByteArray:
	var result := PackedByteArray()
	var from := 0
	var zero := bytes.find(0)
	if zero >= 0 and not _warned:
		_warned = true
		push_warning("Throng: a String cannot hold a zero byte, so U+FFFD has replaced it")
	while zero >= 0:
		result.append_array(bytes.slice(from, zero))
		result.append_array(REPLACEMENT.to_utf8_buffer())
		from = zero + 1
		zero = bytes.find(0, from)
	result.append_array(bytes.slice(from))
	return result
