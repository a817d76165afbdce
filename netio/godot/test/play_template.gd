extends SceneTree
# Plays the game of "throng init --godot". It takes commands from stdin, and prints what it shows.

@warning_ignore_start("untyped_declaration", "unsafe_call_argument", "unsafe_method_access")
@warning_ignore_start("unsafe_property_access")

var _main
var _shown := ""
var _input := Thread.new()


func _initialize():
	_main = load("res://main.tscn").instantiate()
	root.add_child(_main)
	_input.start(_read_commands)


func _process(_delta):
	var players := []
	for player in _main.get_node("Players").get_children():
		players.append("%d@%s" % [player.number, Vector2i(player.position)])
	players.sort()
	var scores = _main.get_node("Scores").text.replace("\n", ";")
	var coin := Vector2i(_main.get_node("Coin").position)
	var shown := "%s|%s|%s|%s" % [_main.get_node("Status").text, " ".join(players), scores, coin]
	if shown != _shown:
		_shown = shown
		print("shows ", shown.replace("\n", " "))


func _read_commands():
	var line := OS.read_string_from_stdin()
	while line:
		_perform.call_deferred(line.split(" ", true, 1))
		line = OS.read_string_from_stdin()
	quit.call_deferred()


func _perform(command):
	match command[0]:
		"score":
			await _walk(_main.get_node("Players/%d" % get_multiplayer().get_unique_id()))
			await create_timer(1.5).timeout # the host stores its world twice a second
		"screenshot":
			await RenderingServer.frame_post_draw
			root.get_texture().get_image().save_png(command[1])
		"end":
			get_multiplayer().multiplayer_peer.end_game()
	print("done")


func _walk(player):
	var scores = _main.get_node("Scores").text
	while _main.get_node("Scores").text == scores:
		var way = _main.get_node("Coin").position - player.position
		var keys := {"ui_left": -way.x, "ui_right": way.x, "ui_up": -way.y, "ui_down": way.y}
		for action in keys:
			Input.action_press(action, clampf(keys[action] / 10, 0, 1))
		await physics_frame
	for action in ["ui_left", "ui_right", "ui_up", "ui_down"]:
		Input.action_release(action)
