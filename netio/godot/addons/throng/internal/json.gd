extends RefCounted
# Converts a game's values to JSON and back. The engine's JSON class rounds large integers, writes
# a Vector2 or a Node as text, and does not escape all control characters.

const DEPTH_MAX := 64

static var _control := RegEx.create_from_string("[\\x01-\\x1f]")
# Matches the integers outside strings.
static var _integer := RegEx.create_from_string(
	'"(?:[^"\\\\]++|\\\\.)*+"(*SKIP)(*FAIL)|(?<![\\w.+-])-?\\d{1,19}+(?![\\w.])'
)
# Marks the integers while the engine parses them as strings. No other player can guess it.
static var _mark := Crypto.new().generate_random_bytes(8).hex_encode()

# Why a conversion has failed, or "".
var problem := ""


# Returns a value as null, bool, int, float, String, Array, or Dictionary with String keys.
func plain(value: Variant, depth := DEPTH_MAX) -> Variant:
	if depth < 0:
		problem = "it contains itself, or is nested too deeply"
	if problem:
		return null
	match typeof(value):
		TYPE_NIL, TYPE_BOOL, TYPE_INT, TYPE_STRING:
			return value
		TYPE_STRING_NAME:
			return str(value)
		TYPE_FLOAT:
			var number: float = value
			if not is_finite(number):
				problem = "it has the number %s" % number
			return number
		TYPE_VECTOR2, TYPE_VECTOR2I:
			return plain({"x": value[0], "y": value[1]}, depth)
		TYPE_VECTOR3, TYPE_VECTOR3I:
			return plain({"x": value[0], "y": value[1], "z": value[2]}, depth)
		TYPE_DICTIONARY:
			return _plain_members(value, depth - 1)
	if typeof(value) < TYPE_ARRAY:
		problem = "it has a %s" % type_string(typeof(value))
		return null
	var items := []
	for item: Variant in value:
		items.append(plain(item, depth - 1))
	return items


func encode(value: Variant) -> String:
	var converted: Variant = plain(value)
	return "" if problem else _write(converted)


func decode(text: String) -> Variant:
	var json := JSON.new()
	if json.parse(_integer.sub(text, '"%s$0"' % _mark, true)) != OK:
		problem = json.get_error_message()
		return null
	return _restore(json.data, DEPTH_MAX * 4)


func _plain_members(source: Variant, depth: int) -> Dictionary:
	var members := {}
	for key: Variant in source:
		if not (key is String or key is StringName or key is int) or members.has(str(key)):
			problem = "the key %s is not a unique String or int" % var_to_str(key)
		members[str(key)] = plain(source[key], depth)
	return members


static func _write(value: Variant) -> String:
	var parts := PackedStringArray()
	if value is Dictionary:
		for key: String in value:
			parts.append(_quote(key) + ":" + _write(value[key]))
		return "{" + ",".join(parts) + "}"
	if value is Array:
		for item: Variant in value:
			parts.append(_write(item))
		return "[" + ",".join(parts) + "]"
	return _quote(str(value)) if value is String else JSON.stringify(value, "", false, true)


static func _quote(text: String) -> String:
	var escaped := text.replace("\\", "\\\\").replace('"', '\\"')
	var found := _control.search(escaped)
	while found:
		var character := found.get_string()
		escaped = escaped.replace(character, "\\u%04x" % character.unicode_at(0))
		found = _control.search(escaped)
	return '"' + escaped + '"'


func _restore(value: Variant, depth: int) -> Variant:
	if depth < 0:
		problem = "it is nested too deeply"
	elif value is Dictionary:
		for key: Variant in value:
			value[key] = _restore(value[key], depth - 1)
	elif value is Array:
		var items: Array = value
		for i in items.size():
			items[i] = _restore(items[i], depth - 1)
	elif value is String and str(value).begins_with(_mark):
		return _to_number(str(value).trim_prefix(_mark))
	return value


static func _to_number(digits: String) -> Variant:
	var limit := "-9223372036854775808" if digits.begins_with("-") else "9223372036854775807"
	if digits.length() == limit.length() and digits > limit:
		return digits.to_float()
	return digits.to_int()
