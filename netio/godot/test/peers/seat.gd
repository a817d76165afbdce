extends Node
# One player among many in a process. It has its own branch, MultiplayerAPI and frame rate.

signal got(value: Variant)

const Thing := preload("thing.gd")

var api := SceneMultiplayer.new()
var client: ThrongClient # null on ENet
var peer: MultiplayerPeer
var things := MultiplayerSpawner.new()
var period := 1 # it runs in one of this many frames
var stalled_until := 0 # a frame
var offline_until := 0 # a frame
var calls := []


func _ready() -> void:
	things.name = "Things"
	things.spawn_path = ^"."
	things.spawn_function = Thing.new
	add_child(things)
	get_tree().process_frame.connect(_run_frame)


func is_playing() -> bool:
	return api.has_multiplayer_peer() and (api.is_server() or 1 in api.get_peers())


func _run_frame() -> void:
	var frame := Engine.get_process_frames()
	var runs := frame % period == 0 and frame >= stalled_until
	if client:
		client.set_process(runs)
	_cut_if_offline(frame)
	if runs:
		api.poll()
		# The poll ticks the client too, so a new connection gets no more than one tick between cuts.
		_cut_if_offline(frame)


func _cut_if_offline(frame: int) -> void:
	if not client or frame >= offline_until:
		return
	var connection := client._session.connection
	var error := ThrongError._unavailable("the test has cut it")
	if connection.link:
		connection.link.end(error)
	# An attempt becomes the link and sends its hello in one deferred call. On a busy machine, the
	# welcome would then arrive before the next cut, and the player's waiting requests would leave.
	connection.dialer.finish(error)


@rpc("any_peer", "reliable")
func sure(value: Variant) -> void:
	calls.append(value)
	got.emit(value)


@rpc("any_peer", "unreliable_ordered")
func loose(value: Variant) -> void:
	calls.append(value)
	got.emit(value)
