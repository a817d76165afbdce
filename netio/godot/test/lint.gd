extends SceneTree
# Compiles all of a project's scripts. The caller fails on any SCRIPT ERROR.


func _initialize() -> void:
	_load_all("res://")
	quit()


func _load_all(dir: String) -> void:
	for file in DirAccess.get_files_at(dir):
		if file.ends_with(".gd"):
			load(dir.path_join(file))
	for inner in DirAccess.get_directories_at(dir):
		_load_all(dir.path_join(inner))
