extends RefCounted
# A random game in rounds. Its outcome depends only on the seed, and not on the network's timing.
#
# The steps of a round overlap. Players who join or leave in a round get its packets too, but only
# the round's audience, who are there from its start to its end, record the RPCs.

enum Do { JOIN, CLOSE, DETACH, KICK, SPAWN, SPAWN_PART, DESPAWN, MOVE, CALL, ASK, STALL, CUT }

const ROUNDS := 8
const PLAYERS_MAX := 5
const HOST := "p0"
const METHODS: Array[StringName] = [&"reliable", &"on_channel", &"ordered", &"unreliable"]

var relays: bool
var authenticates: bool
var rounds: Array[Round] = []

var _random := RandomNumberGenerator.new()
var _present: Array[String] = [HOST]
var _owners: Dictionary[String, String] = {} # of the things from earlier rounds
var _names := 0


class Round:
	var audience: Array[String]
	var steps: Array[Step] = []


class Step:
	var do: Do
	var delay: int # frames after the previous step
	var player: String
	var other: String # a target, or a new thing's owner; empty for all
	var thing: String
	var label: String # unique
	var method: StringName
	var number: int


func _init(p_seed: int) -> void:
	_random.seed = hash(p_seed)
	relays = p_seed % 5 != 4
	authenticates = p_seed % 4 == 3
	for _i in ROUNDS:
		rounds.append(_new_round())


func _new_round() -> Round:
	var next := Round.new()
	var changes := _change_players()
	next.audience = _present.duplicate()
	var spawned: Dictionary[String, String] = {}
	for _i in _random.randi_range(10, 30):
		next.steps.append(_new_action(spawned))
	_owners.merge(spawned)
	for change in changes:
		next.steps.insert(_random.randi_range(0, next.steps.size()), change)
		if change.do == Do.JOIN:
			_present.append(change.player)
	return next


# Up to two players join, or one leaves.
func _change_players() -> Array[Step]:
	var changes: Array[Step] = []
	if _present.size() < 3 or (_present.size() < PLAYERS_MAX and _random.randf() < 0.6):
		for _i in mini(_random.randi_range(1, 2), PLAYERS_MAX - _present.size()):
			var join := _new_step(Do.JOIN, "")
			join.player = "p" + join.label
			changes.append(join)
		return changes
	var leaver: String = _present.pop_at(_random.randi_range(1, _present.size() - 1))
	for thing: String in _owners.keys():
		if _owners[thing] == leaver:
			_owners.erase(thing)
	changes.append(_new_step(_random.randi_range(Do.CLOSE, Do.KICK) as Do, leaver))
	return changes


func _new_action(spawned: Dictionary[String, String]) -> Step:
	var kinds: Array[Do] = [Do.SPAWN, Do.CALL, Do.CALL, Do.CALL, Do.ASK, Do.STALL, Do.CUT]
	if _owners:
		kinds.append_array([Do.SPAWN_PART, Do.MOVE, Do.MOVE, Do.DESPAWN])
	var step := _new_step(kinds[_random.randi() % kinds.size()], _pick(_present))
	match step.do:
		Do.SPAWN:
			step.other = step.player
			step.player = HOST
			spawned[step.label] = step.other
		Do.SPAWN_PART, Do.MOVE:
			step.thing = _pick(_owners.keys())
			step.player = _owners[step.thing]
		Do.DESPAWN:
			step.thing = _pick(_owners.keys())
			step.player = HOST
			_owners.erase(step.thing)
		Do.ASK:
			step.player = HOST
		Do.CALL:
			step.method = METHODS[_random.randi() % METHODS.size()]
			var other := _pick(_present)
			var can_reach := relays or HOST in [other, step.player]
			step.other = other if can_reach and other != step.player else ""
	return step


func _new_step(do: Do, player: String) -> Step:
	_names += 1
	var step := Step.new()
	step.do = do
	step.player = player
	step.label = str(_names)
	step.delay = maxi(_random.randi_range(-3, 3), 0)
	step.number = _random.randi_range(1, 1000)
	return step


func _pick(names: Array) -> String:
	return names[_random.randi() % names.size()]
