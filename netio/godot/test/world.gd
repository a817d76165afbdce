extends Node2D
# A game that uses only Godot's own networking: RPCs, a spawner and synchronizers.

@warning_ignore_start("untyped_declaration", "unsafe_call_argument", "unsafe_method_access")
@warning_ignore_start("unsafe_property_access")

var _emit: Callable
var _api := SceneMultiplayer.new()
var _things := Node2D.new()
var _spawner := MultiplayerSpawner.new()
var _per_frame := 0
var _sent := 0
var _next := {} # the number that each peer's next RPC must have
var _spawns := 0
var _disorder := 0


func _init(peer, emit, password):
	_emit = emit
	name = "World"
	if password:
		_api.auth_timeout = 0
		_api.auth_callback = _check_password.bind(password)
		_api.peer_authenticating.connect(_send_password.bind(password))
	_api.multiplayer_peer = peer
	_api.peer_connected.connect(func(id): emit.call("peer connected %d" % id))
	_api.peer_disconnected.connect(func(id): emit.call("peer disconnected %d" % id))
	_api.server_disconnected.connect(emit.bind("server disconnected"))


func _send_password(id, password):
	if not _api.is_server():
		_api.send_auth(id, password.to_utf8_buffer())
		_api.complete_auth(id)


func _check_password(id, given, password):
	if given.get_string_from_utf8() == password:
		_api.complete_auth(id)
	else:
		_api.disconnect_peer(id)


func _enter_tree():
	get_tree().set_multiplayer(_api, get_path())


func _exit_tree():
	get_tree().set_multiplayer(null, get_path())


func _ready():
	_things.name = "Things"
	add_child(_things)
	_spawner.name = "Spawner"
	_spawner.spawn_path = ^"../Things"
	_spawner.spawn_function = _make
	add_child(_spawner)


# A thing with a peer's id belongs to that peer. The others are numbered, and short-lived.
func _make(data):
	var thing := Node2D.new()
	thing.name = "%s%d" % data
	if data[0] == "Avatar":
		var synchronizer := MultiplayerSynchronizer.new()
		synchronizer.name = "Synchronizer"
		synchronizer.replication_config = SceneReplicationConfig.new()
		synchronizer.replication_config.add_property(^".:position")
		thing.add_child(synchronizer)
		thing.set_multiplayer_authority(data[1])
	else:
		_disorder += int(data[1] != _spawns)
		_spawns += 1
	return thing


func _physics_process(_delta):
	if _sent == 0 and _per_frame == 0:
		return
	for _i in _per_frame:
		_count.rpc(_sent)
		_sent += 1
	var avatar = _things.get_node_or_null("Avatar%d" % _api.get_unique_id())
	if avatar: # on a busy machine, it may arrive after the last RPC was sent
		avatar.position.x = _sent
	if _per_frame and _api.is_server() and Engine.get_physics_frames() % 6 == 0:
		_spawner.spawn(["Coin", _spawns])
		var old = _things.get_node_or_null("Coin%d" % (_spawns - 5))
		if old:
			old.free()


@rpc("any_peer", "call_local", "reliable")
func _count(n):
	var sender := _api.get_remote_sender_id()
	_disorder += int(n != _next.get(sender, 0))
	_next[sender] = n + 1


@rpc("any_peer", "reliable")
func _take(bytes, large, text):
	var intact = bytes == _pattern(bytes.size())
	_emit.call("blob %d %d %s %d %s" % [_api.get_remote_sender_id(), bytes.size(), intact, large, text])


func _pattern(size):
	var bytes := PackedByteArray()
	bytes.resize(size)
	for i in range(0, size - 4, 97):
		bytes.encode_u32(i, i)
	return bytes


func avatars(_unused):
	for id in [1] + Array(_api.get_peers()):
		_spawner.spawn(["Avatar", id])


# Sends this many RPCs in each physics frame, and returns how many it has sent so far.
func play(per_frame):
	_per_frame = per_frame
	return _sent


func blob(size):
	_take.rpc(_pattern(size), (1 << 62) + 1, "🎮")


func kick(id):
	_api.disconnect_peer(id)


func spawns(_unused):
	return _spawns


func last_words(size):
	blob(size)
	_api.multiplayer_peer = null


# Describes what this peer has received. All peers must end up with the same text.
func tally(_unused):
	_next.sort()
	var things = _things.get_children().map(func(thing): return "%s@%d" % [thing.name, thing.position.x])
	things.sort()
	return "out of order: %d; RPCs: %s; spawns: %d; %s" % [_disorder, _next, _spawns, " ".join(things)]
