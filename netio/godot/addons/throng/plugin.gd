@tool
extends EditorPlugin
# Adds the autoload Throng, and shows the addon's project settings.

const Settings := preload("internal/settings.gd")


func _enter_tree() -> void:
	for key in Settings.DEFAULTS:
		var setting := "throng/" + key
		if not ProjectSettings.has_setting(setting):
			ProjectSettings.set_setting(setting, Settings.DEFAULTS[key])
		ProjectSettings.set_initial_value(setting, Settings.DEFAULTS[key])
		ProjectSettings.set_as_basic(setting, true)


func _enable_plugin() -> void:
	var script: Script = get_script()
	add_autoload_singleton("Throng", script.resource_path.get_base_dir() + "/client.gd")


func _disable_plugin() -> void:
	remove_autoload_singleton("Throng")
