class_name ThrongSpawner
extends Node
## Mirrors a collection in a match's shared state as its children.
##
## It instantiates [member scene] for each item, sets the properties from the item's fields, and
## frees the child when the item is gone. Positions, rotations and scales move smoothly.

## A child was added for an item. Its key is also in the child's metadata "throng_key".
signal spawned(node: Node, key: String)
## An item has changed. A new child gets this signal too.
signal updated(node: Node, item: Variant)
## An item is gone, and its child is about to be freed.
signal despawned(node: Node, key: String)

const _Clock := preload("internal/clock.gd")
const _Timeline := preload("internal/timeline.gd")

const _AXES: Dictionary[int, String] = {
	TYPE_VECTOR2: "xy", TYPE_VECTOR2I: "xy", TYPE_VECTOR3: "xyz", TYPE_VECTOR3I: "xyz"
}

## The collection's place in the shared state, such as "ships" or "world/ships". It is an object or
## an array. An array's items are known by their index, so use an object if items are removed.
@export var path := ""
@export var scene: PackedScene
## Maps a child's property to a field of its item, such as "position:x" to "x", or "Name:text" to
## "owner/name". A vector takes an object with x, y and z. A property that starts with a node's
## path belongs to that node of the scene.
@export var properties: Dictionary[String, String] = {"position:x": "x", "position:y": "y"}
## A change of position larger than this in one tick is a jump, which is not blended. 0 blends all.
@export var snap := 0.0

## The mirrored match. By default, it is the one that the autoload Throng has joined last.
var game: ThrongMatch

var _mirrors: Dictionary[String, _Mirror] = {}
var _collection: Variant
var _warnings: Dictionary[String, bool] = {}


# One property of one child.
class _Binding:
	var target: Object
	var property: NodePath
	var field: Array
	var initial: Variant # the scene's own value, which also stands for a missing field
	var is_smooth := false
	var turn := 0.0
	var snap := INF

	func assign(value: Variant) -> void:
		if is_instance_valid(target):
			target.set_indexed(property, _convert(value))

	func _convert(value: Variant) -> Variant:
		if value == null:
			return initial
		match typeof(initial):
			TYPE_STRING:
				return str(value).trim_suffix(".0") if value is float else str(value)
			TYPE_COLOR:
				return Color.from_string(str(value), Color.WHITE)
			TYPE_INT, TYPE_FLOAT:
				return value if value is float else initial
			TYPE_ARRAY when value is Array:
				var typed: Array = initial
				var items: Array = value
				var copy := typed.duplicate()
				copy.assign(items)
				return copy
		return value


class _Mirror:
	var node: Node
	var item: Variant
	var drawn: Variant # the item at which the node has come to rest
	var bindings: Array[_Binding] = []


func _process(_delta: float) -> void:
	var source := _source()
	var steps := Array(path.split("/", false))
	var latest: Variant = _Timeline.find(source.shared, steps) if source else null
	if latest == null and source and source.shared:
		_warn_once('the shared state has no "%s" at present' % path)
	if not is_same(latest, _collection):
		_collection = latest
		_reconcile(_items_of(latest))
	if _mirrors:
		var blend := source._replica.timeline.blend(_Clock.now())
		_move(blend, _Timeline.find(blend.from, steps), _Timeline.find(blend.to, steps))


## Returns the child for a key, or null. In an array, the key is the index.
func get_spawned(key: String) -> Node:
	var mirror: _Mirror = _mirrors.get(key)
	return mirror.node if mirror and is_instance_valid(mirror.node) else null


func _warn_once(problem: String) -> void:
	if not _warnings.has(problem):
		_warnings[problem] = true
		push_warning("Throng: %s: %s" % [get_path(), problem])


func _source() -> ThrongMatch:
	var source := game
	var client := get_node_or_null(^"/root/Throng") as ThrongClient
	if not source and client:
		source = client.current_match
	return source if source and not source.is_closed else null


static func _items_of(collection: Variant) -> Dictionary:
	if collection is Dictionary:
		return collection
	var items := {}
	if collection is Array:
		for item: Variant in collection:
			items[str(items.size())] = item
	return items


func _reconcile(items: Dictionary) -> void:
	for key: String in _mirrors.keys():
		if not items.has(key):
			_despawn(key)
	for key: String in items:
		if not _mirrors.has(key):
			_spawn(key, items[key])
		elif not _equal(_mirrors[key].item, items[key]):
			_update(_mirrors[key], items[key])


static func _equal(a: Variant, b: Variant) -> bool:
	return is_same(a, b) or (typeof(a) == typeof(b) and a == b)


func _spawn(key: String, item: Variant) -> void:
	var mirror := _Mirror.new()
	mirror.node = scene.instantiate() if scene else Node2D.new()
	mirror.node.name = key.validate_node_name() if key else "_"
	mirror.node.set_meta(&"throng_key", key)
	for property in properties:
		_bind(mirror, property, properties[property])
	for binding in mirror.bindings:
		var value: Variant = _Timeline.find(item, binding.field)
		binding.assign(value)
		if value == null and binding.is_smooth:
			_warn_once("an item has no field " + "/".join(binding.field))
	_mirrors[key] = mirror
	add_child(mirror.node)
	spawned.emit(mirror.node, key)
	_update(mirror, item)


func _bind(mirror: _Mirror, property: String, field: String) -> void:
	var binding := _Binding.new()
	var first := property.get_slice(":", 0)
	binding.target = mirror.node
	binding.property = property
	if first not in mirror.node:
		binding.target = mirror.node.get_node_or_null(first)
		binding.property = property.substr(first.length() + 1)
	var leading := str(binding.property).get_slice(":", 0)
	if not binding.target or leading not in binding.target:
		return _warn_once("its scene has no property " + property)
	binding.initial = binding.target.get_indexed(binding.property)
	if _AXES.has(typeof(binding.initial)):
		for axis in _AXES[typeof(binding.initial)]:
			_bind(mirror, property + ":" + axis, field + "/" + axis)
		return
	binding.field = Array(field.split("/", false))
	leading = leading.trim_prefix("global_")
	binding.is_smooth = leading in ["position", "scale", "rotation", "rotation_degrees"]
	binding.turn = {"rotation": TAU, "rotation_degrees": 360.0}.get(leading, 0.0)
	if leading == "position" and snap > 0:
		binding.snap = snap
	mirror.bindings.append(binding)


func _update(mirror: _Mirror, item: Variant) -> void:
	mirror.item = item
	for binding in mirror.bindings:
		if not binding.is_smooth:
			binding.assign(_Timeline.find(item, binding.field))
	if is_instance_valid(mirror.node):
		updated.emit(mirror.node, item)


func _despawn(key: String) -> void:
	var node := get_spawned(key)
	_mirrors.erase(key)
	if node:
		despawned.emit(node, key)
		node.queue_free()


func _move(blend: _Timeline.Blend, from: Variant, to: Variant) -> void:
	var earlier := _items_of(from)
	var later := _items_of(to)
	for key in _mirrors:
		var mirror := _mirrors[key]
		var a: Variant = earlier.get(key)
		var b: Variant = later.get(key)
		var at_rest := is_same(a, b) and is_same(b, mirror.item)
		if at_rest and is_same(mirror.drawn, b):
			continue
		mirror.drawn = b if at_rest else null
		# An item that is newer than the drawn moment waits where it has appeared.
		for binding in mirror.bindings:
			if binding.is_smooth and b != null:
				var start: Variant = _Timeline.find(a, binding.field)
				var end: Variant = _Timeline.find(b, binding.field)
				binding.assign(blend.mix(start, end, end, binding.turn, binding.snap))
