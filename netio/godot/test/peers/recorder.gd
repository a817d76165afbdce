extends "seat.gd"
# A player of a random game. It reacts to others, and describes what it has seen.

const Plan := preload("plan.gd")

var audience: Array[String] # of the current round
var problems: Array[String] = []
var unreliable_calls := 0
var awaited: Dictionary[String, bool] = {} # labels of reliable RPCs that are on their way here

var _signals: Array[String] = [] # about its own connection, in order
var _calls: Dictionary[String, Array] = {} # the plan's reliable RPCs, by sender and channel
var _notes: Array[String] = [] # whose order depends on timing
var _sent := 0
var _last: Dictionary[String, int] = {} # the number of the last RPC, by sequence


func _ready() -> void:
	super()
	for event: StringName in [&"connected_to_server", &"connection_failed", &"server_disconnected"]:
		api.connect(event, func() -> void: _signals.append(event))
	api.peer_connected.connect(_on_connected)
	api.peer_disconnected.connect(_on_disconnected)
	things.spawned.connect(announce_if_owned)


func require_authentication() -> void:
	api.auth_timeout = 0
	api.auth_callback = func(id: int, _data: PackedByteArray) -> void: api.complete_auth(id)
	api.peer_authenticating.connect(func(id: int) -> void: api.send_auth(id, [1]))


func announce_if_owned(thing: Thing) -> void:
	# A newcomer's things are spawned in later rounds, so this runs once for each thing.
	if thing.is_multiplayer_authority():
		thing.position.x = 1
		thing.announce.rpc(audience)


func send(method: StringName, target: int, label: String, size: int) -> void:
	var filling := PackedByteArray()
	filling.resize(size)
	_sent += 1
	rpc_id(target, method, audience, _sent, label, filling)


func note(listeners: Array, text: String) -> void:
	if name in listeners:
		_notes.append(text)


func free_things_of(id: int) -> void:
	for thing in things.get_children():
		if thing.get_multiplayer_authority() == id:
			thing.queue_free()


func describe() -> Array[String]:
	var lines: Array[String] = ["signals %s" % [_signals]]
	lines.append_array(_notes)
	for sequence in _calls:
		lines.append("calls from %s: %s" % [sequence, _calls[sequence]])
	if is_in_match():
		for id in api.get_peers():
			lines.append("has the peer " + _tag(id))
		for node: Node2D in find_children("*", "Node2D", true, false):
			lines.append("%s at %d, level %s" % [get_path_to(node), node.position.x, node.get(&"level")])
	return lines


func is_in_match() -> bool:
	var is_attached := peer != null and api.multiplayer_peer == peer
	return is_attached and peer.get_connection_status() == peer.CONNECTION_CONNECTED


func _on_connected(id: int) -> void:
	_notes.append("connected to " + _tag(id))
	_greet.rpc_id(id)
	var enet := peer as ENetMultiplayerPeer
	if enet and (id == 1 or api.is_server()):
		enet.get_peer(id).throttle_configure(5000, 32, 0) # uneven frames must not make it drop state


func _on_disconnected(id: int) -> void:
	_notes.append("disconnected from " + _tag(id))
	if name == Plan.HOST:
		free_things_of(id)


# Peer ids differ between the networks, so the game replaces this with the player's name.
static func _tag(id: int) -> String:
	return "{%d}" % id


func _sender() -> String:
	return _tag(api.get_remote_sender_id())


# ENet orders the packets of one method's channel and mode. Throng orders all of them.
func _check_order(method: String, number: int) -> void:
	var sequence := _sender() if client else _sender() + method
	if number <= _last.get(sequence, 0) and (client or method != "unreliable"):
		problems.append("%s got RPC %d from %s out of order" % [name, number, _sender()])
	_last[sequence] = number


func _record(method: String, listeners: Array, number: int, label: String, size: int) -> void:
	_check_order(method, number)
	awaited.erase(label)
	if name in listeners:
		var earlier: Array = _calls.get_or_add("%s %s" % [_sender(), method], [])
		earlier.append("%s (%d bytes)" % [label, size])


@rpc("any_peer", "reliable")
func _greet() -> void:
	_notes.append("greeted by " + _sender())


@rpc("any_peer", "reliable")
func reliable(listeners: Array, number: int, label: String, filling: PackedByteArray) -> void:
	_record("reliable", listeners, number, label, filling.size())


@rpc("any_peer", "call_remote", "reliable", 2)
func on_channel(listeners: Array, number: int, label: String, filling: PackedByteArray) -> void:
	_record("on_channel", listeners, number, label, filling.size())


@rpc("any_peer", "unreliable_ordered")
func ordered(_listeners: Array, number: int, _label: String, _filling: PackedByteArray) -> void:
	_check_order("ordered", number)
	unreliable_calls += 1


@rpc("any_peer", "unreliable")
func unreliable(_listeners: Array, number: int, _label: String, _filling: PackedByteArray) -> void:
	_check_order("unreliable", number)
	unreliable_calls += 1


# The host asks, and each guest answers everyone. No answer may arrive before the question.
@rpc("authority", "reliable")
func ask(listeners: Array, label: String) -> void:
	note(listeners, "asked " + label)
	if name in listeners:
		_answer.rpc(listeners, label)


@rpc("any_peer", "reliable")
func _answer(listeners: Array, label: String) -> void:
	var is_expected := name == Plan.HOST or _notes.has("asked " + label)
	note(listeners, "%s answered %s %s" % [_sender(), label, "in turn" if is_expected else "early"])
