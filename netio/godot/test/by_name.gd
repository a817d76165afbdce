extends RefCounted
# Calls the generated methods by name, with the suite's JSON form of their values.

@warning_ignore_start("untyped_declaration", "unsafe_call_argument", "unsafe_method_access")
@warning_ignore_start("unsafe_property_access")

const Json := preload("res://addons/throng/internal/json.gd")

# The protocol's names for what the addon has renamed.
const FIELDS := {"match_id": "match", "is_in": "in", "minimum": "min", "maximum": "max"}
const METHODS := {"get": "fetch", "call": "invoke", "signal": "send_signal"}
const ITEMS := {"storage.write": "StorageWritten", "storage": "StorageObjectId"}

static var _types = load("res://addons/throng/api.gen.gd").get_script_constant_map()


static func call_operation(client: ThrongClient, operation: String, request: String):
	var feature := operation.get_slice(".", 0)
	var method: String = METHODS.get(operation.get_slice(".", 1), operation.get_slice(".", 1))
	var item_class = _types[ITEMS.get(operation, ITEMS.get(feature, "MatchmakerStage"))]
	for plural in [feature, feature + "s", feature + "es", feature.trim_suffix("y") + "ies"]:
		var operations = client.get(plural)
		if operations is RefCounted and operations.has_method(method):
			var fields = Json.new().decode(request)
			var arguments = _arguments(operations.get_script(), method, fields, item_class)
			var reply = await operations.callv(method, arguments)
			return reply.error if reply.error else to_json(reply)
	return ThrongError.new(ThrongError.Code.UNIMPLEMENTED, "the addon has no method for " + operation)


static func to_json(value) -> String:
	return Json.new().encode(_describe(value))


static func _key_of(name: String) -> String:
	return FIELDS.get(name.trim_prefix("p_"), name.trim_prefix("p_").to_camel_case())


static func _enum_of(property):
	var found = _types.get(str(property["class_name"]).get_slice(".", 1))
	return found if found is Dictionary else {}


static func _arguments(script: Script, method: String, fields, item_class) -> Array:
	var info = script.get_script_method_list().filter(func(m): return m["name"] == method)[0]
	var arguments := []
	for parameter in info["args"]:
		var given = fields.get(_key_of(parameter["name"]))
		if given == null:
			given = info["default_args"][arguments.size() - info["args"].size()]
			if parameter["type"] >= TYPE_DICTIONARY: # the list has only constant defaults
				given = _convert([], parameter, item_class)
			arguments.append(given)
		else:
			arguments.append(_convert(given, parameter, item_class))
	return arguments


static func _convert(given, parameter, item_class):
	if _enum_of(parameter):
		return _enum_of(parameter)[given.to_upper()]
	if given is Dictionary and given.has("$int"):
		return given["$int"].to_int()
	if given is Dictionary and given.has("$bytes"):
		return given["$bytes"].hex_decode()
	if parameter["type"] == TYPE_ARRAY:
		var items = given.map(func(f): return item_class.new.callv(_arguments(item_class, "_init", f, null)))
		return Array(items, TYPE_OBJECT, "RefCounted", item_class)
	return type_convert(given, parameter["type"]) if parameter["type"] else given


static func _describe(value):
	if value is int and (value >= 1 << 53 or value <= -(1 << 53)):
		return {"$int": str(value)}
	if value is PackedByteArray:
		return {"$bytes": value.hex_encode()}
	if typeof(value) >= TYPE_ARRAY:
		return Array(value).map(_describe)
	var fields := {}
	if value is Dictionary:
		for key in value:
			fields[key] = _describe(value[key])
	elif value is Object:
		for property in value.get_property_list():
			if property["usage"] & PROPERTY_USAGE_SCRIPT_VARIABLE and property["name"] != "error":
				fields[_key_of(property["name"])] = _describe_property(value, property)
	else:
		return value
	return fields


static func _describe_property(object, property):
	var value = object.get(property["name"])
	if not _enum_of(property):
		return _describe(value)
	var word = _enum_of(property).find_key(value)
	if word == "UNSET":
		return null
	return str(word).to_lower()
