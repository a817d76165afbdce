extends Node2D
# A spawned node whose owner synchronizes it, and can spawn children in it.

var level := 0 # synchronized when it changes
var parts := MultiplayerSpawner.new()


# The data is a name and the owner's peer id.
func _init(data: Array) -> void:
	name = data[0]
	var synchronizer := MultiplayerSynchronizer.new()
	var config := SceneReplicationConfig.new()
	for property: NodePath in [^".:position", ^".:level"]:
		config.add_property(property)
		config.property_set_spawn(property, false)
	config.property_set_replication_mode(^".:level", config.REPLICATION_MODE_ON_CHANGE)
	synchronizer.name = "Synchronizer"
	synchronizer.replication_config = config
	add_child(synchronizer)
	parts.name = "Parts"
	parts.spawn_path = ^"."
	parts.spawn_function = _new_part
	add_child(parts)
	var owner_id: int = data[1]
	set_multiplayer_authority(owner_id)


# A part has no synchronizer. Each peer numbers those of its own spawns, and when Godot frees one, it
# also forgets the other peers' synchronizers with that number. That would depend on timing.
static func _new_part(data: Array) -> Node2D:
	var part := Node2D.new()
	part.name = data[0]
	part.position.x = data[1]
	return part


@rpc("authority", "reliable")
func announce(audience: Array) -> void:
	var seat := get_node((multiplayer as SceneMultiplayer).root_path)
	seat.call(&"note", audience, "%s is announced" % name)
