extends RefCounted
# Keeps a session in a file, so that the next run of the game can continue it.

const Ids := preload("ids.gd")

# The session of the earlier run. Its id is empty if there is none.
var session := ""
var streams := PackedStringArray()
var leaving := PackedStringArray()
var tickets := PackedStringArray()
var match_rooms := PackedStringArray() # the streams that the addon has joined for a match's peer
var resumes := true # whether to continue the session in the file

var _path: String
var _player := ""
var _resume := PackedByteArray()


# With an empty path, nothing is kept.
func _init(path: String) -> void:
	_path = path


func is_enabled() -> bool:
	return _path != ""


# Returns the resume token of the player's earlier run, or no bytes.
func read(credential: String) -> PackedByteArray:
	if _player or not _path:
		return _resume
	var claims := Ids.claims_of(credential)
	_player = str(claims.get("uid", claims.get("sub", credential))).sha256_text().left(8)
	var file := FileAccess.open(_path, FileAccess.READ)
	if resumes and file and file.get_line() == _player:
		session = file.get_line()
		_resume = file.get_line().hex_decode()
		streams = _read_list(file)
		leaving = _read_list(file)
		tickets = _read_list(file)
		match_rooms = _read_list(file)
	return _resume


# The lists are the streams, the streams that are being left, the tickets and the matches' rooms.
func write(id: String, resume: PackedByteArray, lists: Array[PackedStringArray]) -> void:
	var lines: PackedStringArray = [_player, id, resume.hex_encode()]
	for list in lists:
		var names := Array(list).map(func(name: String) -> String: return name.uri_encode())
		lines.append(" ".join(PackedStringArray(names)))
	var file := FileAccess.open(_path, FileAccess.WRITE)
	if not file or not file.store_line("\n".join(lines)):
		push_error("Throng: cannot write the session to " + _path)


func erase() -> void:
	if _path:
		DirAccess.remove_absolute(_path)


static func _read_list(file: FileAccess) -> PackedStringArray:
	var list := PackedStringArray()
	for name in file.get_line().split(" ", false):
		list.append(name.uri_decode())
	return list
