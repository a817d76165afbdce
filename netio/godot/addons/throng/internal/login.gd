extends RefCounted
# Supplies the credential for each hello, and keeps the HTTP API's tokens fresh.

signal renewed

const Clock := preload("clock.gd")
const Http := preload("http.gd")
const Ids := preload("ids.gd")
const Options := preload("options.gd")

const CALL_LIMIT_MS := 60_000.0

var provider := "login"
var credential := ""
var token := ""
var refresh_token := ""
var created := false
var http: Http

var _identity: ThrongIdentity
var _options: Options
var _renew_at := INF


func _init(identity: ThrongIdentity, options: Options, closed: ThrongCancel) -> void:
	_identity = identity
	_options = options
	http = Http.new(options, closed)
	if _has_only_tokens():
		token = identity._body["token"]
		refresh_token = identity._body["refresh_token"]
		credential = token
		_renew_after(0.5 - _age_of(token))


# Sets provider and credential.
func prepare(address: String) -> ThrongError:
	if credential or _has_only_tokens():
		return null
	return await _log_in(address)


func can_renew() -> bool:
	return refresh_token != "" or _identity._source.is_valid()


# Replaces a credential that the server has rejected, or that expires soon.
func renew(address: String) -> ThrongError:
	# A revoked refresh token is final. Logging in again would undo a logout.
	var expired := _age_of(refresh_token) > 1 and not _has_only_tokens()
	if refresh_token and not expired:
		return await _authenticate(address, "session/refresh", {"token": refresh_token})
	return await _log_in(address)


# Returns true halfway through the token's life, so that a reconnect need not wait for a renewal.
func take_due_renewal() -> bool:
	if Clock.now() < _renew_at or not can_renew():
		return false
	_renew_after(0.2) # in case this attempt fails
	return true


# Calls the HTTP API as the player.
func post(address: String, path: String, body: Dictionary, cancel: ThrongCancel) -> ThrongValue:
	var result := ThrongValue.new()
	if not token:
		var text := "this call uses the HTTP API: set throng/api_key before the login"
		result.error = ThrongError.new(ThrongError.Code.FAILED_PRECONDITION, text)
		return result
	var request := _request(address, path, body)
	request.limit_ms = CALL_LIMIT_MS
	request.cancel = cancel
	request.authorization = "Bearer " + token
	result = await http.post(request)
	if result.error and result.error.code == ThrongError.Code.UNAUTHENTICATED and can_renew():
		var failure := await renew(address)
		if not failure:
			request.authorization = "Bearer " + token
			result = await http.post(request)
	return result


func _has_only_tokens() -> bool:
	return _identity._provider == "tokens"


func _log_in(address: String) -> ThrongError:
	if _identity._source.is_valid() and not await _fetch_jwt():
		return ThrongError._unavailable("the function that fetches the JWT has not returned")
	var needs_http := _options.api_key or _identity.username or _identity.vars or not _identity.create
	if _identity._direct and not needs_http:
		provider = _identity._direct
		credential = _identity._body["id"]
		return null
	var query := "create=%s&username=%s" % [_identity.create, _identity.username.uri_encode()]
	var path := _identity._path_of("authenticate") + "?" + query
	return await _authenticate(address, path, _identity._body.merged({"vars": _identity.vars}))


func _fetch_jwt() -> bool:
	var deadline := Clock.now() + _options.patience_ms
	_identity._body = {}
	_identity._fetch()
	while not _identity._body and Clock.now() < deadline:
		await Clock.next_frame()
	return not _identity._body.is_empty()


func _request(address: String, path: String, body: Dictionary) -> Http.Request:
	var request := Http.Request.new()
	request.address = address
	request.path = path
	request.body = body
	request.limit_ms = _options.patience_ms
	return request


func _authenticate(address: String, path: String, body: Dictionary) -> ThrongError:
	var request := _request(address, "account/" + path, body)
	var key := _options.api_key if _options.api_key else "defaultkey"
	request.authorization = "Basic " + Marshalls.utf8_to_base64(key + ":")
	var result := await http.post(request)
	if result.error:
		return result.error
	var reply: Dictionary = result.value
	if reply.get("token") is not String:
		return ThrongError._internal("the server's reply has no token")
	created = created or reply.has("created") and reply["created"]
	token = reply["token"]
	refresh_token = str(reply.get("refresh_token", ""))
	credential = token
	_renew_after(0.5)
	renewed.emit()
	return null


# Schedules the next renewal by elapsed time, because the device's clock may be wrong.
func _renew_after(fraction_of_life: float) -> void:
	var life := _life_of(token)
	_renew_at = Clock.now() + fraction_of_life * life * 1000 if life > 0 else INF


# Returns a token's life in seconds, or 0 if it is unknown.
static func _life_of(jwt: String) -> float:
	var claims := Ids.claims_of(jwt)
	if claims.get("iat") is not float or claims.get("exp") is not float:
		return 0.0
	return claims["exp"] - claims["iat"]


# Returns the fraction of a token's life that is over by the device's clock.
static func _age_of(jwt: String) -> float:
	var life := _life_of(jwt)
	if life <= 0:
		return 0.0
	return (Time.get_unix_time_from_system() - Ids.claims_of(jwt)["iat"]) / life
