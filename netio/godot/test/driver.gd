extends SceneTree
# Runs the commands of the conformance suite in cmd/internal/e2e/sdk, which describes them.

@warning_ignore_start("untyped_declaration", "unsafe_call_argument", "unsafe_method_access")
@warning_ignore_start("unsafe_property_access")

const Json := preload("res://addons/throng/internal/json.gd")
const Player := preload("player.gd")

var _players := {}
var _input := Thread.new()


func _initialize():
	_input.start(_read_lines)


func _read_lines():
	var line := OS.read_string_from_stdin(1 << 18)
	while line:
		_run.call_deferred(JSON.parse_string(line))
		line = OS.read_string_from_stdin(1 << 18)
	quit.call_deferred()


func _finalize():
	_input.wait_to_finish()


func _print(line):
	print(Json.new().encode(line))


func _run(request):
	var number := int(request["player"])
	if request["do"] == "connect":
		_players[number] = Player.new(func(event): _print({"player": number, "value": event}))
		_players[number].name = "Player%d" % number
		root.add_child(_players[number])
	var value = await _players[number].callv("do_" + request["do"].to_snake_case(), request["args"])
	var id := int(request["id"])
	if value is ThrongResult:
		value = value.error
	if value is ThrongError:
		var code = ThrongError.Code.find_key(value.code)
		var error := {"code": code, "message": value.message, "reason": value.reason}
		_print({"id": id, "error": error.merged({"unknown": value.outcome_unknown})})
	else:
		_print({"id": id, "value": "" if value == null else str(value)})
