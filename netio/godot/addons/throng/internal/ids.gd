extends RefCounted
# Makes and converts the ids of users, matches and sessions.

const ZERO := "00000000-0000-0000-0000-000000000000"
# The UUID namespace in which the server derives the ids of named matches.
const MATCH_NAMES := "521be7360d8c4c419a7e145f83c26bd0"
# Nakama's form of a session id starts with this.
const SESSION_PREFIX := "00000000-0000-0000-"
# The code of a relayed match's own room is this, and the digits of the match's id.
const MATCH_ROOM_PREFIX := "ROOMOFMATCH"


static func random_bytes(count: int) -> PackedByteArray:
	return Crypto.new().generate_random_bytes(count)


static func new_id() -> String:
	return _versioned(random_bytes(16), 4)


static func of_named_match(name: String) -> String:
	var sha1 := HashingContext.new()
	sha1.start(HashingContext.HASH_SHA1)
	sha1.update(MATCH_NAMES.hex_decode() + name.to_utf8_buffer())
	return _versioned(sha1.finish().slice(0, 16), 5)


static func room_code_of(match_id: String) -> String:
	return MATCH_ROOM_PREFIX + match_id.replace("-", "").to_upper()


static func is_room_of_match(code: String) -> bool:
	return code.begins_with(MATCH_ROOM_PREFIX) and code.length() == room_code_of(ZERO).length()


static func to_uuid(bytes: PackedByteArray) -> String:
	return bytes.hex_encode().insert(20, "-").insert(16, "-").insert(12, "-").insert(8, "-")


# Returns no bytes if the text is not a UUID. It drops the ".node" that Nakama adds to some ids.
static func id_bytes(text: String) -> PackedByteArray:
	var id := text.get_slice(".", 0)
	return _hex(id.replace("-", "") if id.length() == 36 else "", 16)


# Returns a UUID in the form that the addon shows, or "".
static func parse(text: String) -> String:
	var bytes := id_bytes(text)
	return to_uuid(bytes) if bytes else ""


static func session_bytes(text: String) -> PackedByteArray:
	return _hex(text.trim_prefix(SESSION_PREFIX).replace("-", ""), 8)


# The server marks a match's type in the ids that it assigns.
static func is_authoritative(id: String) -> bool:
	return id.substr(14, 9) == "8a7c-b001"


static func is_turn_based(id: String) -> bool:
	return id.substr(14, 9) == "8a7c-b002"


static func is_hosted(id: String) -> bool:
	return id.substr(14, 9) == "8a7c-b003"


# Returns a JWT's claims, or none. The server will report what is wrong with a token.
static func claims_of(token: String) -> Dictionary:
	var base64 := token.get_slice(".", 1).replace("-", "+").replace("_", "/")
	if token.count(".") != 2 or not RegEx.create_from_string("^[A-Za-z0-9+/]{4,}$").search(base64):
		return {}
	base64 += "=".repeat(posmod(-base64.length(), 4))
	var json := JSON.new()
	if json.parse(Marshalls.base64_to_utf8(base64)) != OK or json.data is not Dictionary:
		return {}
	return json.data


static func _hex(digits: String, size: int) -> PackedByteArray:
	if digits.length() != 2 * size or digits[0] in "+-" or not digits.is_valid_hex_number():
		return PackedByteArray()
	return digits.hex_decode()


static func _versioned(bytes: PackedByteArray, version: int) -> String:
	bytes[6] = (bytes[6] & 0x0f) | (version << 4)
	bytes[8] = (bytes[8] & 0x3f) | 0x80
	return to_uuid(bytes)
