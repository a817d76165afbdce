extends SceneTree
# Sixteen players each move a synchronized node in every frame. It prints when the caller should read
# the server's counters, and waits for a line of input each time.

const Table := preload("table.gd")
const Thing := preload("thing.gd")

const PLAYERS := 16
const FRAMES := 180


func _initialize() -> void:
	Engine.max_fps = 60
	await process_frame
	var table := Table.new(false)
	await table.gather(PLAYERS)
	var avatars: Array[Thing] = []
	for seat in table.seats:
		var id := seat.api.get_unique_id()
		table.seats[0].things.spawn([str(id), id])
	for seat in table.seats:
		await table.until(func() -> bool: return seat.things.get_child_count() == PLAYERS)
		avatars.append(seat.things.get_node(str(seat.api.get_unique_id())))
	await _move(avatars, 30)
	_pause("start")
	var began := Time.get_ticks_msec()
	await _move(avatars, FRAMES)
	_pause("%d frames in %d ms" % [FRAMES, Time.get_ticks_msec() - began])
	var frozen := 0
	for seat in table.seats:
		for thing: Thing in seat.things.get_children():
			frozen += int(thing.position.x < FRAMES / 2.0)
	print("%d frozen" % frozen)
	table.clear()
	await process_frame
	quit()


func _move(avatars: Array[Thing], frames: int) -> void:
	for _i in frames:
		for avatar in avatars:
			avatar.position.x += 1
		await process_frame


static func _pause(text: String) -> void:
	print(text)
	OS.read_string_from_stdin()
