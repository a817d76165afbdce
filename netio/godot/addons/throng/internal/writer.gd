extends StreamPeerBuffer
# Encodes MessagePack. A value of the wrong type sets problem.

const Ids := preload("ids.gd")
const Json := preload("json.gd")
const Reader := preload("reader.gd")
const Writer := preload("writer.gd")

var problem := ""

var _field := ""


func _init() -> void:
	big_endian = true


# Names the next value in error messages.
func field(name: String) -> Writer:
	_field = name
	return self


func nil() -> void:
	put_u8(0xc0)


func boolean(value: Variant) -> void:
	if value is not bool:
		return _fail("a bool", value)
	put_u8(0xc3 if value else 0xc2)


func number(value: Variant) -> void:
	if value is not int:
		return _fail("an int", value)
	var n: int = value
	if n >= -32 and n < 0x80:
		put_8(n)
	elif n >= 0 and n < 1 << 32:
		_header(0xcc, n)
	elif n >= 0 or n < -(1 << 31):
		put_u8(0xcf if n > 0 else 0xd3)
		put_64(n)
	elif n >= -0x80:
		put_u8(0xd0)
		put_8(n)
	elif n >= -0x8000:
		put_u8(0xd1)
		put_16(n)
	else:
		put_u8(0xd2)
		put_32(n)


func string(value: Variant) -> void:
	if value is not String and value is not StringName:
		return _fail("a String", value)
	var utf8 := str(value).to_utf8_buffer()
	if utf8.size() < 32:
		put_u8(0xa0 | utf8.size())
	else:
		_header(0xd9, utf8.size())
	put_data(utf8)


# Writes text as it is, and any other value as JSON.
func json(value: Variant) -> void:
	string(to_json(value))


# Writes bytes, text or JSON as bytes.
func payload(value: Variant) -> void:
	bytes(to_bytes(value))


func to_bytes(value: Variant) -> PackedByteArray:
	return value if value is PackedByteArray else to_json(value).to_utf8_buffer()


func bytes(value: PackedByteArray) -> void:
	_header(0xc4, value.size())
	put_data(value)


func id(value: String) -> void:
	bytes(_id_bytes(value))


func session(value: String) -> void:
	var binary := Ids.session_bytes(value)
	if not binary:
		_fail("a session id", value)
	bytes(binary)


func array(n: int) -> void:
	_count(0x90, 0xdc, n)


# Writes one of the generated classes.
func nested(value: Object) -> void:
	if not value:
		return _fail("an object", value)
	value.call(&"_write", self)


func stream(value: String) -> void:
	var kind := value.get_slice(":", 0)
	var name := value.substr(kind.length() + 1)
	var found: Variant = Reader.STREAM_KINDS.find_key(kind)
	if found == null:
		return _fail('a stream such as "room:lobby"', value)
	array(2)
	number(found)
	if kind == "room" or kind == "custom":
		return string(name)
	var ids := PackedByteArray()
	for part in name.split(":"):
		ids.append_array(_id_bytes(part))
	bytes(ids)


func party(value: String) -> void:
	stream("party:" + value)


func status(text: String, hidden: bool) -> void:
	if hidden:
		boolean(true)
	else:
		string(text)


func map(values: Dictionary) -> void:
	_count(0x80, 0xde, values.size())
	_entries(values)


# Writes an array of names and values in turn.
func pairs(values: Dictionary) -> void:
	array(2 * values.size())
	_entries(values)


# Writes a result of Json.plain.
func any(value: Variant) -> void:
	match typeof(value):
		TYPE_NIL:
			nil()
		TYPE_BOOL:
			boolean(value)
		TYPE_INT:
			number(value)
		TYPE_FLOAT:
			var real: float = value
			put_u8(0xcb)
			put_double(real)
		TYPE_ARRAY:
			array(len(value))
			for item: Variant in value:
				any(item)
		TYPE_DICTIONARY:
			_count(0x80, 0xde, len(value))
			for key: String in value:
				string(key)
				any(value[key])
		_:
			string(value)


func _fail(wanted: String, value: Variant) -> void:
	if not problem:
		problem = "%s must be %s, not %s" % [_field, wanted, var_to_str(value).left(80)]


func to_json(value: Variant) -> String:
	if value is String:
		return value
	var converter := Json.new()
	var text := converter.encode(value)
	if converter.problem and not problem:
		problem = "%s cannot be converted to JSON: %s" % [_field, converter.problem]
	return text


func _id_bytes(value: String) -> PackedByteArray:
	var binary := Ids.id_bytes(value)
	if not binary:
		_fail("a UUID", value)
	return binary


# Writes the shortest of three headers, whose lengths have one, two and four bytes.
func _header(tag: int, n: int) -> void:
	if n < 0x100:
		put_u8(tag)
		put_u8(n)
	else:
		_wide(tag + 1, n)


func _count(short_tag: int, wide_tag: int, n: int) -> void:
	if n < 16:
		put_u8(short_tag | n)
	else:
		_wide(wide_tag, n)


func _wide(tag: int, n: int) -> void:
	if n < 0x10000:
		put_u8(tag)
		put_u16(n)
	else:
		put_u8(tag + 1)
		put_u32(n)


func _entries(values: Dictionary) -> void:
	var keys := values.keys()
	keys.sort_custom(func(a: Variant, b: Variant) -> bool: return str(a) < str(b))
	for key: Variant in keys:
		string(key)
		string(values[key])
