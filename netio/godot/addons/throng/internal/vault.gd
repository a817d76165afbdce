extends RefCounted
# Keeps the device id and the last login's tokens in user://.

const Ids := preload("ids.gd")

const INSTANCES_MAX := 16

static var _lock: TCPServer
static var _suffix := ""


static func device_id() -> String:
	var id := read("device").strip_edges()
	if not id:
		id = Ids.new_id()
		write("device", id)
	return id


static func read(name: String) -> String:
	return FileAccess.get_file_as_string(path_of(name))


# Empty text removes the file.
static func write(name: String, text: String) -> void:
	var path := path_of(name)
	if not text:
		DirAccess.remove_absolute(path)
		return
	DirAccess.make_dir_recursive_absolute(path.get_base_dir())
	# A crash must not leave half a device id, which would be another player.
	var file := FileAccess.open(path + ".new", FileAccess.WRITE)
	var stored := file != null and file.store_string(text)
	if file:
		file.close()
	if not stored or DirAccess.rename_absolute(path + ".new", path) != OK:
		push_error("Throng: cannot write %s, so the next run will not have this login" % path)


static func path_of(name: String) -> String:
	if not _lock and OS.is_debug_build() and OS.has_feature("pc"):
		_claim_instance()
	return "user://throng/" + name + _suffix


# Gives each running copy of a debug build its own files, so that each is another player. A port on
# the loopback address is the lock, because the system releases it even after a crash.
static func _claim_instance() -> void:
	_lock = TCPServer.new()
	var first_port := 20_000 + OS.get_user_data_dir().hash() % 700 * INSTANCES_MAX
	for instance in INSTANCES_MAX:
		if _lock.listen(first_port + instance, "127.0.0.1") == OK:
			_suffix = "-%d" % (instance + 1) if instance else ""
			return
