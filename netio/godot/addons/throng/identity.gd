class_name ThrongIdentity
extends RefCounted
## A way to identify a player, for [method ThrongClient.login] and [method ThrongClient.link].

## The username of a new account.
var username := ""
## Whether to create an account that does not exist.
var create := true
## Session variables, which server code can read.
var vars: Dictionary[String, String] = {}

var _provider: String # in the HTTP API
var _body: Dictionary
var _direct := "" # the binary protocol's name for the provider, if a hello accepts it
var _source: Callable


func _init(provider := "", body := {}, direct := "") -> void:
	_provider = provider
	_body = body
	_direct = direct


## A secret id of 10 to 128 bytes, which the device generates and stores.
static func device(id: String) -> ThrongIdentity:
	return ThrongIdentity.new("device", {"id": id}, "device")


## A secret id of 6 to 128 bytes that the game chooses.
static func custom(id: String) -> ThrongIdentity:
	return ThrongIdentity.new("custom", {"id": id}, "custom")


## A token from your account service.
static func jwt(token: String) -> ThrongIdentity:
	return ThrongIdentity.new("custom", {"id": token}, "jwt")


## Like [method jwt], but calls a function for the token, and again when the server rejects that.
## The function returns a String, and may be a coroutine.
static func jwt_source(fetch: Callable) -> ThrongIdentity:
	var identity := jwt("")
	identity._source = fetch
	return identity


## An OpenID Connect ID token.
static func oidc(token: String) -> ThrongIdentity:
	return ThrongIdentity.new("custom", {"id": token})


static func email(address: String, password: String) -> ThrongIdentity:
	return ThrongIdentity.new("email", {"email": address, "password": password})


static func apple(token: String) -> ThrongIdentity:
	return ThrongIdentity.new("apple", {"token": token})


static func google(token: String) -> ThrongIdentity:
	return ThrongIdentity.new("google", {"token": token})


static func facebook(token: String) -> ThrongIdentity:
	return ThrongIdentity.new("facebook", {"token": token})


static func facebook_instant(signed_player_info: String) -> ThrongIdentity:
	return ThrongIdentity.new("facebookinstantgame", {"signed_player_info": signed_player_info})


static func steam(ticket: String) -> ThrongIdentity:
	return ThrongIdentity.new("steam", {"token": ticket})


## The proof of identity that GameKit returns.
static func game_center(
	player_id: String,
	bundle_id: String,
	timestamp_seconds: int,
	salt: String,
	signature: String,
	public_key_url: String,
) -> ThrongIdentity:
	var proof := {
		"player_id": player_id,
		"bundle_id": bundle_id,
		"timestamp_seconds": str(timestamp_seconds),
		"salt": salt,
		"signature": signature,
		"public_key_url": public_key_url,
	}
	return ThrongIdentity.new("gamecenter", proof)


## One of the game's own providers, which server code has registered. It receives the payload.
static func game_provider(name: String, payload := {}) -> ThrongIdentity:
	return ThrongIdentity.new("game", {"provider": name, "payload": payload})


## The tokens of an earlier login, also of one through nakama-godot.
static func tokens(token: String, refresh_token := "") -> ThrongIdentity:
	return ThrongIdentity.new("tokens", {"token": token, "refresh_token": refresh_token})


func _path_of(action: String) -> String:
	return action if _provider == "game" else action + "/" + _provider


func _fetch() -> void:
	var token: Variant = await _source.call()
	_body = {"id": str(token)}
