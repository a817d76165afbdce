extends SceneTree
# Tests ThrongMultiplayerBridge with stand-ins for nakama-godot's objects. The argument is a port.

@warning_ignore_start("untyped_declaration", "unsafe_call_argument", "unsafe_method_access")
@warning_ignore_start("unsafe_property_access")


class FakeClient:
	var scheme := "http"
	var host := "127.0.0.1"
	var port := OS.get_cmdline_user_args()[0].to_int()
	var server_key := "defaultkey"


func _initialize():
	await process_frame
	var host = await _new_bridge("player-one")
	var guest = await _new_bridge("player-two")
	host.join_named_match("first")
	await host.match_joined
	guest.join_named_match("first")
	await guest.match_joined
	print("a guest joins before its peer is in use")

	var api := SceneMultiplayer.new()
	set_multiplayer(api, "/root/Guest")
	api.multiplayer_peer = guest.multiplayer_peer
	await api.connected_to_server
	var move_on := func(_id):
		guest.leave()
		guest.join_named_match("second")
	api.peer_disconnected.connect(move_on, CONNECT_ONE_SHOT)
	host.leave()
	await guest.match_joined
	print("it joins another match from a listener, as peer ", api.get_unique_id())

	host.join_named_match("second")
	host.multiplayer_peer.close()
	while host.match_state != host.MatchState.DISCONNECTED:
		await process_frame
	host.join_match(guest.match_id)
	print("after a closed join, the old host is peer ", await api.peer_connected)
	quit()


# A ThrongClient has the properties token and refresh_token, as a NakamaSession does.
func _new_bridge(id):
	var session := ThrongClient.new()
	session.addresses = "127.0.0.1:%d" % FakeClient.new().port
	session.api_key = "defaultkey"
	root.add_child(session)
	await session.login(ThrongIdentity.custom(id))
	return ThrongMultiplayerBridge.new(FakeClient.new(), session)
