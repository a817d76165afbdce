extends Node2D
## Players race for a coin. If the host is lost, another player takes over, and the game goes on.

const PLAYER := preload("player.tscn")
const ROOM := "COINS" # players who give the same code play together
const PLAYERS_MAX := 8
const HOST_WAIT := 3.0 # seconds
const REACH := 28.0

var _peer: ThrongPeer
# The host keeps each player's number, score and position. The key is the user id, because peer ids
# change in a handover.
var _records := {}

@onready var _players: Node2D = $Players
@onready var _spawner: MultiplayerSpawner = $Spawner
@onready var _coin: Node2D = $Coin
@onready var _status: Label = $Status
@onready var _board: Label = $Scores


func _ready() -> void:
	_spawner.spawn_function = _make_player
	multiplayer.peer_connected.connect(_add_player)
	multiplayer.peer_disconnected.connect(_remove_player)
	multiplayer.server_disconnected.connect(_join) # the room has ended, so start a new game
	multiplayer.connection_failed.connect(_join)
	_join()


func _join() -> void:
	_peer = null
	_status.text = "Joining..."
	for player in _players.get_children():
		player.queue_free()
	if Throng.state == ThrongClient.State.CLOSED:
		var login := await Throng.login_device()
		if login.error:
			return _retry('Is "throng serve --watch" running? ' + login.error.message)
	var peer := await Throng.join_game(ROOM)
	if peer.error and peer.error.reason == ThrongError.MATCH_UNKNOWN_CODE:
		var options := ThrongHostOptions.new()
		options.handover = true
		options.host_wait = HOST_WAIT
		peer = await Throng.host_game(ROOM, PLAYERS_MAX, options)
	if peer.error and peer.error.reason == ThrongError.MATCH_CODE_TAKEN:
		peer = await Throng.join_game(ROOM) # another player was faster
	if peer.error:
		return _retry(peer.error.message)
	_peer = peer
	peer.became_host.connect(_start_hosting)
	multiplayer.multiplayer_peer = peer


func _retry(problem: String) -> void:
	_status.text = problem + "\nTrying again..."
	get_tree().create_timer(3).timeout.connect(_join)


# Runs on the room's first host, without a snapshot, and on each later one.
func _start_hosting(snapshot: Variant) -> void:
	_records = {}
	if snapshot is Dictionary:
		_records = snapshot["records"]
		_coin.position = snapshot["coin"]
	_add_player(1)


func _is_host() -> bool:
	return _peer != null and not _peer.error and multiplayer.is_server()


func _process(_delta: float) -> void:
	if not _peer:
		return
	var own := _players.get_node_or_null(str(_peer.get_unique_id()))
	var host := _peer.get_member(1)
	if Throng.state == ThrongClient.State.RECONNECTING:
		_status.text = "Reconnecting..."
	elif not own or not host or host.away:
		_status.text = "Waiting for the host..."
	else:
		var role := ", the host" if _is_host() else ""
		_status.text = "You are player %d%s. Move with the arrow keys." % [own.get(&"number"), role]


func _physics_process(_delta: float) -> void:
	if not _is_host() or _players.get_child_count() == 0:
		return
	for player: Node2D in _players.get_children():
		var record: Dictionary = _records[player.get_meta(&"user")]
		record["position"] = player.position
		if player.position.distance_to(_coin.position) < REACH:
			record["score"] += 1
			_show_round.rpc(Vector2(randf_range(40, 600), randf_range(80, 340)), _records)
	_peer.store_snapshot({"coin": _coin.position, "records": _records})


func _add_player(id: int) -> void:
	if not _is_host():
		return
	var user := _peer.get_member(id).user
	if not _records.has(user):
		var number := _records.size() + 1
		_records[user] = {"number": number, "score": 0, "position": Vector2(40 + 80 * (number % 8), 320)}
	_spawner.spawn([id, user, _records[user]])
	_show_round.rpc(_coin.position, _records)


func _remove_player(id: int) -> void:
	if _is_host() and _players.has_node(str(id)):
		_players.get_node(str(id)).queue_free()


# Runs on every peer. Each player moves its own node, and a MultiplayerSynchronizer tells the others.
func _make_player(data: Array) -> Node:
	var id: int = data[0]
	var record: Dictionary = data[2]
	var player: Node2D = PLAYER.instantiate()
	player.name = str(id)
	player.set_multiplayer_authority(id)
	player.set_meta(&"user", data[1])
	player.set(&"number", record["number"])
	player.position = record["position"]
	return player


@rpc("authority", "call_local", "reliable")
func _show_round(coin: Vector2, records: Dictionary) -> void:
	_coin.position = coin
	_board.text = ""
	for record: Dictionary in records.values():
		_board.text += "Player %d: %d\n" % [record["number"], record["score"]]
