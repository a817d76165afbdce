extends RefCounted
# Checks and decodes a room's snapshots. They have the format of var_to_bytes, and only plain data.

const BYTES_MAX := 60 << 10 # the server's limit
const DEPTH_MAX := 64 # also stops at a container that contains itself


# Returns why the value cannot be a snapshot, or "".
static func check(value: Variant, depth := 0) -> String:
	if value == null and depth == 0:
		return "it is null"
	if typeof(value) in [TYPE_OBJECT, TYPE_CALLABLE, TYPE_SIGNAL, TYPE_RID]:
		return "it contains a value of the type " + type_string(typeof(value))
	if value is not Array and value is not Dictionary:
		return ""
	if depth == DEPTH_MAX:
		return "it has more than %d levels" % DEPTH_MAX
	for item: Variant in value:
		var problem := check(item, depth + 1)
		if not problem and value is Dictionary:
			problem = check(value[item], depth + 1)
		if problem:
			return problem
	return ""


# Returns null for bad data. bytes_to_var refuses objects, but not their ids, which check does.
static func decode(bytes: PackedByteArray) -> Variant:
	var value: Variant = bytes_to_var(bytes)
	return null if check(value) else value
