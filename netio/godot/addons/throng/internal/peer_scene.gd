extends RefCounted
# Returns a MultiplayerAPI to the state before its first connection, for a handover.
#
# SceneMultiplayer numbers paths, spawns and synchronizers for each pair of peers, and forgets them
# only when it gets another peer. Even then it keeps the nodes that this player has spawned, and
# frees the others only at the frame's end. Their names would collide with the new host's spawns.


# Returns the MultiplayerAPI that uses the peer, or null.
static func api_of(peer: MultiplayerPeer) -> MultiplayerAPI:
	for connection: Dictionary in peer.peer_connected.get_connections():
		var listener: Callable = connection["callable"]
		if listener.get_object() is MultiplayerAPI:
			return listener.get_object()
	return null


static func reset(api: MultiplayerAPI) -> void:
	var peer := api.multiplayer_peer
	api.multiplayer_peer = null
	api.multiplayer_peer = peer
	var root := (Engine.get_main_loop() as SceneTree).root
	for spawner: MultiplayerSpawner in root.find_children("*", "MultiplayerSpawner", true, false):
		if spawner.is_inside_tree() and spawner.multiplayer == api:
			_free_spawned(spawner)


static func _free_spawned(spawner: MultiplayerSpawner) -> void:
	var parent := spawner.get_node_or_null(spawner.spawn_path)
	if not parent:
		return
	for node in parent.get_children():
		if _has_spawned(spawner, node):
			parent.remove_child(node)
			node.queue_free()


# A spawner does not list its nodes, but it listens for their exit.
static func _has_spawned(spawner: MultiplayerSpawner, node: Node) -> bool:
	for connection: Dictionary in node.tree_exiting.get_connections():
		var listener: Callable = connection["callable"]
		if listener.get_object() == spawner:
			return true
	return false
