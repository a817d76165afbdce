extends Node
# The players of one match, on ENet or on Throng. The environment has Throng's ADDRESSES.

const Seat := preload("seat.gd")

const PATIENCE_MS := 60_000

var is_enet: bool
var seats: Array[Seat] = []
var match_name := "table-%d" % randi()

var _port := 0


func _init(p_is_enet: bool) -> void:
	is_enet = p_is_enet
	var tree: SceneTree = Engine.get_main_loop()
	tree.multiplayer_poll = false # each seat has its own frames
	tree.root.add_child(self, true)


# Returns false if the condition has not become true in time.
func until(condition: Callable) -> bool:
	var deadline := Time.get_ticks_msec() + PATIENCE_MS
	while not condition.call():
		if Time.get_ticks_msec() > deadline:
			return false
		await get_tree().process_frame
	return true


func frames(count: int) -> void:
	for _i in count:
		await get_tree().process_frame


# Returns null on ENet. Each client prefers another node. With a device id, the client continues that
# device's last session, as a restarted game does.
func log_in(device := "") -> ThrongClient:
	if is_enet:
		return null
	var addresses := OS.get_environment("ADDRESSES").split(",")
	var first := get_child_count() % addresses.size()
	var client := ThrongClient.new()
	client.keeps_login = false
	client.patience = 30 # the machine may be busy
	client.addresses = addresses[first]
	if device:
		client.session_file = "user://" + device
	else:
		device = "device-%d-%d" % [randi(), randi()]
	add_child(client)
	var login := await client.login(ThrongIdentity.device(device))
	assert(not login.error, str(login.error))
	for i in range(1, addresses.size()): # the client would have chosen among them at random
		client._session.connection.dialer.addresses.append(addresses[(first + i) % addresses.size()])
	return client


func add_seat(seat: Seat, client: ThrongClient) -> Seat:
	if not seat.name:
		seat.name = "Seat%d" % seats.size()
	seat.client = client
	get_tree().set_multiplayer(seat.api, "%s/%s" % [get_path(), seat.name])
	add_child(seat)
	seats.append(seat)
	return seat


# Creates the seat's peer. The first one is the host.
func create_peer(seat: Seat) -> ThrongError:
	if not is_enet:
		var game := await seat.client.join_named_match(match_name)
		var peer := await game.create_peer()
		seat.peer = peer
		return peer.error
	var enet := ENetMultiplayerPeer.new()
	enet.set_bind_ip("127.0.0.1")
	if _port:
		enet.create_client("127.0.0.1", _port)
	else:
		enet.create_server(0)
		_port = enet.host.get_local_port()
	seat.peer = enet
	return null


func enter(seat: Seat) -> ThrongError:
	var error := await create_peer(seat)
	if not error:
		seat.api.multiplayer_peer = seat.peer
		await until(seat.is_playing)
	return error


# Adds players, and returns once they all know each other.
func gather(count: int) -> void:
	for _i in count:
		var error := await enter(add_seat(Seat.new(), await log_in()))
		assert(not error, str(error))
	for seat in seats:
		await until(func() -> bool: return seat.api.get_peers().size() == seats.size() - 1)


func clear() -> void:
	for seat in seats:
		var path := seat.get_path()
		if seat.peer:
			seat.peer.close()
		seat.api.poll()
		seat.free()
		get_tree().set_multiplayer(null, path)
	queue_free()
