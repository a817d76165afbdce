extends Node2D
## Players race for a coin. Only _ready and _join use Throng. The rest is Godot's own networking.

const PLAYER := preload("player.tscn")
const ROOM := "coins" # players who give the same name play together
const REACH := 28.0

var _scores: Dictionary[int, int] = {} # by peer id

@onready var _players: Node2D = $Players
@onready var _spawner: MultiplayerSpawner = $Spawner
@onready var _coin: Node2D = $Coin
@onready var _status: Label = $Status
@onready var _board: Label = $Scores


func _ready() -> void:
	_spawner.spawn_function = _make_player
	multiplayer.peer_connected.connect(_add_player)
	multiplayer.peer_disconnected.connect(_remove_player)
	multiplayer.server_disconnected.connect(_join) # the host has left, so start a new game
	Throng.state_changed.connect(_show_status.unbind(2))
	_join()


func _join() -> void:
	_status.text = "Joining..."
	_scores = {}
	for player in _players.get_children():
		player.queue_free()
	if Throng.state == ThrongClient.State.CLOSED:
		var login := await Throng.login_device()
		if login.error:
			return _retry(login.error)
	var game := await Throng.join_named_match(ROOM)
	var peer := await game.create_peer()
	if peer.error:
		return _retry(peer.error)
	multiplayer.multiplayer_peer = peer
	_add_player(1)
	_show_status()


func _retry(error: ThrongError) -> void:
	_status.text = 'Is "throng serve --watch" running? Trying again...\n' + error.message
	get_tree().create_timer(3).timeout.connect(_join)


func _show_status() -> void:
	if Throng.state == ThrongClient.State.RECONNECTING:
		_status.text = "Reconnecting..."
	elif _is_playing():
		_status.text = "You are player %d. Move with the arrow keys." % multiplayer.get_unique_id()


func _is_playing() -> bool:
	var peer := multiplayer.multiplayer_peer
	return peer is ThrongPeer and peer.get_connection_status() != peer.CONNECTION_DISCONNECTED


func _is_host() -> bool:
	return _is_playing() and multiplayer.is_server()


func _physics_process(_delta: float) -> void:
	if not _is_host():
		return
	for player: Node2D in _players.get_children():
		var id := player.get_multiplayer_authority()
		if _scores.has(id) and player.position.distance_to(_coin.position) < REACH:
			_scores[id] += 1
			_show_round.rpc(Vector2(randf_range(40, 600), randf_range(80, 340)), _scores)


func _add_player(id: int) -> void:
	if _is_host():
		_scores[id] = 0
		_spawner.spawn(id)
		_show_round.rpc(_coin.position, _scores)


func _remove_player(id: int) -> void:
	if _is_host() and _scores.erase(id):
		_players.get_node(str(id)).queue_free()
		_show_round.rpc(_coin.position, _scores)


# Runs on every peer. Each player moves its own node, and a MultiplayerSynchronizer tells the others.
func _make_player(id: int) -> Node:
	var player: Node2D = PLAYER.instantiate()
	player.name = str(id)
	player.set_multiplayer_authority(id)
	player.position = Vector2(40 + 80 * (id % 8), 320)
	return player


@rpc("authority", "call_local", "reliable")
func _show_round(coin: Vector2, scores: Dictionary) -> void:
	_coin.position = coin
	_board.text = ""
	for id: int in scores:
		_board.text += "Player %d: %d\n" % [id, scores[id]]
