extends RefCounted
# Posts to the HTTP API, which has the logins and purchases.

signal unanswered(address: String)

const Clock := preload("clock.gd")
const Json := preload("json.gd")
const Options := preload("options.gd")
const Text := preload("text.gd")

const REPLY_BYTES_MAX := 4 << 20

var _options: Options
var _closed: ThrongCancel


class Request:
	var address: String # a WebSocket URL
	var path: String # after /v2/
	var authorization: String
	var body: Dictionary
	var limit_ms: float
	var cancel: ThrongCancel


func _init(options: Options, closed: ThrongCancel) -> void:
	_options = options
	_closed = closed


# Returns a Dictionary as the value.
func post(request: Request) -> ThrongValue:
	var node := HTTPRequest.new()
	node.process_mode = Node.PROCESS_MODE_ALWAYS
	node.max_redirects = 0
	node.body_size_limit = REPLY_BYTES_MAX
	if _options.tls:
		node.set_tls_options(_options.tls)
	(Engine.get_main_loop() as SceneTree).root.add_child.call_deferred(node)
	await node.ready
	var result := await _exchange(node, request)
	node.queue_free()
	if result.error and result.error.outcome_unknown:
		unanswered.emit(request.address)
	return result


func _exchange(node: HTTPRequest, request: Request) -> ThrongValue:
	var response := []
	node.request_completed.connect(
		func(outcome: int, status: int, headers: PackedStringArray, body: PackedByteArray) -> void:
			response.append(_parse(outcome, status, headers, body))
	)
	var authorization: PackedStringArray = ["Authorization: " + request.authorization]
	var json := Json.new().encode(request.body)
	if node.request(_url(request), authorization, HTTPClient.METHOD_POST, json) != OK:
		return _failed(ThrongError._unavailable("the HTTP request failed"))
	var deadline := Clock.now() + request.limit_ms
	while response.is_empty():
		for source: ThrongCancel in [_closed, request.cancel]:
			if source and source.reason:
				return _failed(source.reason)
		if Clock.now() > deadline:
			return _failed(ThrongError._unavailable("the server does not answer"))
		await Clock.next_frame()
	return response[0]


func _url(request: Request) -> String:
	var url := "http%s/v2/%s" % [request.address.trim_prefix("ws").trim_suffix("/"), request.path]
	if _options.game_version:
		url += "&" if url.contains("?") else "?"
		url += "game_version=" + _options.game_version.uri_encode()
	return url


static func _failed(cause: ThrongError) -> ThrongValue:
	var result := ThrongValue.new()
	result.error = cause._copy()
	result.error.outcome_unknown = true
	return result


static func _parse(
	outcome: int, status: int, headers: PackedStringArray, body: PackedByteArray
) -> ThrongValue:
	if outcome != HTTPRequest.RESULT_SUCCESS:
		return _failed(ThrongError._unavailable("the HTTP request failed with result %d" % outcome))
	var text := Text.decode(body)
	var result := ThrongValue.new()
	result.value = Json.new().decode(text)
	if status == 200 and result.value is Dictionary:
		return result

	var reply: Dictionary = result.value if result.value is Dictionary else {}
	var error := ThrongError.new(ThrongError.Code.UNAVAILABLE)
	if reply.get("code") is int:
		var code: int = reply["code"]
		error.code = ThrongError._code_of(code)
	elif status == 401:
		error.code = ThrongError.Code.UNAUTHENTICATED
	# Nakama's term for the API key is Throng's term for a secret that must not go into a game.
	error.message = str(reply.get("message", "HTTP %d: %s" % [status, text.left(200)])).replace(
		"Server key invalid", "the setting throng/api_key does not match the server's api_key"
	)
	error.reason = str(reply.get("reason", ""))
	error.outcome_unknown = status >= 500
	for header in headers:
		if header.to_lower().begins_with("retry-after:"):
			error.retry_after = header.get_slice(":", 1).to_float()
	result.error = error
	return result
