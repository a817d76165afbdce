extends SceneTree
# Plays the game of "throng init --godot": the guest walks to the coin, and then the host quits.

@warning_ignore_start("untyped_declaration", "unsafe_call_argument", "unsafe_method_access")
@warning_ignore_start("unsafe_property_access")

var _main


func _initialize():
	_main = load("res://main.tscn").instantiate()
	root.add_child(_main)
	await _until(func(): return _main.get_node("Players").get_child_count() == 2)
	var id := get_multiplayer().get_unique_id()
	if id != 1:
		await _walk(_main.get_node("Players/%d" % id))
	await _until(_has_scored)
	print(root.get_node("Throng").user_id, " sees the guest's point")
	await RenderingServer.frame_post_draw
	var path := OS.get_environment("SCREENSHOTS").path_join("player%d.png" % id)
	root.get_texture().get_image().save_png(path)
	if id == 1:
		await _until(func(): return FileAccess.file_exists(path.replace("player1", "player2")))
	else:
		await _until(func(): return _main.get_node("Status").text.begins_with("You are player 1"))
		print("the guest has become the host")
	quit()


func _has_scored():
	return RegEx.create_from_string("Player 2: [1-9]").search(_main.get_node("Scores").text) != null


func _until(condition):
	while not condition.call():
		await process_frame


func _walk(player):
	while not _has_scored():
		var way = _main.get_node("Coin").position - player.position
		var keys := {"ui_left": -way.x, "ui_right": way.x, "ui_up": -way.y, "ui_down": way.y}
		for action in keys:
			Input.action_press(action, clampf(keys[action] / 10, 0, 1))
		await physics_frame
	for action in ["ui_left", "ui_right", "ui_up", "ui_down"]:
		Input.action_release(action)
