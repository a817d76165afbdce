extends RefCounted
# The addon's project settings.

const DEFAULTS: Dictionary[String, Variant] = {
	"addresses": "ws://127.0.0.1:7400",
	"api_key": "",
	"game_version": "",
	"message_bytes_max": 2 << 20,
}


# Applies feature tags, so that "addresses.release" can name the real servers.
static func value_of(name: String) -> Variant:
	if not is_set(name):
		return DEFAULTS[name]
	return ProjectSettings.get_setting_with_override("throng/" + name)


static func is_set(name: String) -> bool:
	return ProjectSettings.has_setting("throng/" + name)
