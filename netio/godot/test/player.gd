extends Node
# One player of the conformance suite. A command returns text, or a result or error.

@warning_ignore_start("untyped_declaration", "unsafe_call_argument", "unsafe_method_access")
@warning_ignore_start("unsafe_property_access")

const ByName := preload("by_name.gd")
const Clock := preload("res://addons/throng/internal/clock.gd")
const Json := preload("res://addons/throng/internal/json.gd")
const World := preload("world.gd")

var client := ThrongClient.new()
var emit: Callable
var joined := {}
var announced := {} # the members according to the signals, so that the suite checks those too
var calls := ThrongCancel.new()
var matches := []
var followed := "offline"
var peer_room := "" # the id of the room that carries the packets of the last peer
var world: World
var spawner := ThrongSpawner.new()


func _init(p_emit):
	emit = p_emit
	add_child(client)
	add_child(spawner)


func identity(provider, secret, second = ""):
	if provider == "gameCenter":
		var p = secret.split(" ")
		return ThrongIdentity.game_center(p[0], p[1], p[2].to_int(), p[3], p[4], p[5])
	if provider == "provider":
		return ThrongIdentity.game_provider("mock", {"id": secret})
	if provider == "email":
		return ThrongIdentity.email(secret, second)
	if provider == "token":
		return ThrongIdentity.tokens(secret, second)
	if provider == "jwtSource":
		var tokens = [secret, second]
		return ThrongIdentity.jwt_source(func(): return tokens.pop_front())
	return Callable(ThrongIdentity, provider.to_snake_case()).call(secret)


func or_error(result, value):
	return result.error if result.error else value


func do_connect(addresses, provider, secret, second, api_key, patience, timeout, store):
	client.addresses = addresses
	client.api_key = api_key
	client.patience = patience.to_float() / 1000
	client.timeout = timeout.to_float() / 1000
	client.game_version = "1.5"
	client.session_file = "user://" + store if store else ""
	if OS.has_environment("TRUSTED_CERTIFICATE"):
		var certificate := X509Certificate.new()
		certificate.load(OS.get_environment("TRUSTED_CERTIFICATE"))
		client.tls_options = TLSOptions.client(certificate)
	var result: ThrongResult
	if provider == "keptDevice":
		result = await client.login_device()
	elif provider == "keptTokens":
		result = await client.restore_login()
	else:
		result = await client.login(identity(provider, secret, second))
	client.state_changed.connect(func(s, _why): emit.call("state " + client.State.find_key(s).to_lower()))
	client.maintenance_changed.connect(func(m): emit.call("maintenance " + (m.message if m else "over")))
	client.session_lost.connect(emit.bind("sessionLost"))
	client.notification_received.connect(func(n): emit.call("notification " + n.subject))
	client.tokens_changed.connect(func(): emit.call("token " + client.token))
	client.matched.connect(func(m): matches.append(m.match_id))
	client.status_changed.connect(func(_user, online, text): followed = text if online else "offline")
	client.error_occurred.connect(func(e): emit.call("error " + e.message))
	return or_error(result, client.user_id)


func do_session():
	return client.session_id


func do_tokens():
	return client.token + " " + client.refresh_token


func do_spectating():
	return joined["match"].is_spectator


func do_code():
	return joined["match"].code


func do_restored():
	return ",".join(client.restored_matches()) + " " + ",".join(client.restored_parties())


func do_close():
	if is_instance_valid(client):
		await client.logout()


func do_free():
	client.free()


func do_abort():
	calls.cancel()


func do_link(provider, secret):
	return await client.link(identity(provider, secret))


func do_unlink(provider, secret):
	return await client.unlink(identity(provider, secret))


func do_import_friends(provider, secret):
	return await client.import_friends(identity(provider, secret))


func do_wake(_event):
	client.notification(NOTIFICATION_APPLICATION_RESUMED)


func do_move_clock(ms):
	Clock.wall_offset += ms.to_float() / 1000


func do_save(key, value, version):
	var saved := await client.save_object("saves", key, Json.new().decode(value), version)
	return or_error(saved, saved.version)


func do_load(key):
	var loaded := await client.load_object("saves", key)
	return or_error(loaded, Json.new().encode(loaded.value) if loaded.version else "")


func do_set_status(status):
	return await client.set_status(status)


func do_follow(user):
	return await client.follow([user])


func do_status():
	return followed


func do_pushes():
	client.pushed.connect(
		func(kind, body):
			var push = ThrongApi.Push.find_key(kind).to_lower().replace("_", "")
			emit.call("push %s %s" % [push, ByName.to_json(body)])
	)


func do_submit(board, score):
	var reply := await client.boards.submit(board, score.to_int(), 0, "", "", calls)
	return or_error(reply, reply.score)


func do_call(function, payload, idempotent):
	var reply := await client.call_function(function, Json.new().decode(payload), idempotent != "", calls)
	return or_error(reply, Json.new().encode(reply.value))


func do_op(operation, request):
	return await ByName.call_operation(client, operation, request)


func do_profile(username, group):
	await client.accounts.rename(username)
	await client.accounts.display_name("Zoë")
	await client.profiles.update(null, null, "Oslo")
	var users = [client.user_id]
	users += (await client.friends.list()).entries.map(func(e): return e.user)
	users += (await client.groups.members(group)).members.map(func(e): return e.user)
	var profiles := []
	for user in users:
		profiles.append((await client.profiles.fetch([user])).users[0])
	var coins := (await client.wallets.fetch()).amounts["coins"]
	var provider := (await client.accounts.find()).identities[0].provider
	var words = [profiles[0].display_name, profiles[0].location, str(coins), provider]
	return " ".join(words + profiles.slice(1).map(func(p): return p.username))


func do_configure():
	var party = joined["party"]
	party.update.call({"open": true})
	await party.update({"label": "x"})
	return "%s %s" % [party.open, party.label]


func do_purchase(store, receipt, signature):
	var number = ThrongPurchases.Store[store.to_snake_case().to_upper()]
	var list := await client.purchases.validate(number, receipt, signature)
	if list.error:
		return list.error
	return "%s %s" % [list.purchases[0].product_id, list.purchases[0].seen_before]


func do_subscribe(receipt):
	var one := await client.purchases.validate_subscription(ThrongPurchases.Store.APPLE, receipt)
	var all := await client.purchases.subscriptions()
	var products := ",".join(all.purchases.map(func(p): return p.product_id))
	return "%s %s; %s" % [one.purchases[0].product_id, one.purchases[0].active, products]


func ticket_for(pool, size):
	var ticket := ThrongTicket.new()
	ticket.query = "+properties.pool:" + pool
	ticket.properties = {"pool": pool}
	ticket.minimum = size.to_int()
	return ticket


func do_matchmake(pool, size):
	var found = await joined.get("party", client).matchmake(ticket_for(pool, size), calls)
	return or_error(found, found.match_id)


func do_matched():
	while matches.is_empty():
		await Clock.next_frame()
	return matches.pop_front()


func do_cancel_join(kind, target, ms, again):
	var stop := ThrongCancel.new()
	var outcome := []
	(func(): outcome.append(await do_join(kind, target, "", stop))).call()
	var deadline = Clock.now() + ms.to_float()
	while outcome.is_empty() and Clock.now() < deadline:
		await Clock.next_frame()
	if outcome and outcome[0] is ThrongError:
		return outcome[0]
	if outcome:
		do_leave(kind)
	stop.cancel()
	if again:
		return await do_join(kind, target, "")


func open(kind, target, option, cancel):
	match kind:
		"room":
			return await client.join_room(target, option.to_int(), cancel)
		"direct":
			return await client.join_direct(target)
		"group":
			return await client.join_group_chat(target)
		"match" when target:
			return await client.join_match(target, {"pass": option}, cancel)
		"match":
			return await client.create_match()
		"play":
			return await client.play(target, option if option else ThrongMatch.NO_CODE)
		"playCode", "playSeated":
			return await client.play(target, option)
		"playExisting":
			return await client.play_existing(target, option)
		"playNew":
			return await client.play_new_code(target)
		"playMode":
			return await client.play(target, ThrongMatch.NO_CODE, {"mode": option})
		"watch", "watchCode":
			return await client.watch(target, option)
		"partyPlayNew":
			return await joined["party"].play_new_code(target)
		"partyPlay":
			return await joined["party"].play(target, option if option else ThrongMatch.NO_CODE)
		"named":
			return await client.join_named_match(target)
		"found":
			return await client.find_match(ticket_for(target, option))
		"party" when target:
			return await client.join_party(target, cancel)
		"party":
			return await client.create_party(4, option == "open")
	return await client.join_turn_match(target)


func do_join(how, target, option, cancel = null):
	var stream = await open(how, target, option, cancel)
	if stream.error:
		return stream.error
	var kind = "room" if stream is ThrongRoom else "match" if stream is ThrongMatch else how
	joined[kind] = stream
	watch_members(kind, stream)
	if stream is ThrongRoom:
		watch_room(stream)
		return ""
	if stream is ThrongDataStream:
		stream.data_received.connect(
			func(d): emit.call("%s data %d %s" % [kind, d.op_code, d.data.get_string_from_utf8()])
		)
	if stream is ThrongParty:
		stream.seated.connect(func(handler, code, _options): emit.call("seated %s %s" % [handler, code]))
		stream.join_requested.connect(func(player): emit.call("request " + player.session))
	if stream is ThrongMatch:
		stream.message_received.connect(func(n, d): emit.call("named %s %s" % [n, to_json(d)]))
		stream.shared_changed.connect(func(): emit.call("shared " + do_shared()))
		if stream.time():
			emit.call("shared " + do_shared())
	return stream.id


func watch_members(kind, stream):
	var members := {}
	announced[kind] = members
	for member in stream.members:
		members[member.session] = member.user
	stream.member_joined.connect(func(m): members[m.session] = m.user)
	stream.member_left.connect(func(m): members.erase(m.session))
	stream.member_away.connect(func(m): emit.call("presence %s away %s" % [kind, m.user]))
	stream.member_back.connect(func(m): emit.call("presence %s back %s" % [kind, m.user]))
	stream.closed.connect(
		func(why):
			emit.call(kind + " close")
			if why and why.reason:
				emit.call("ended %s %s %s" % [kind, why.reason, why.result])
	)


func watch_room(room):
	room.message_received.connect(func(m): emit.call("message %d %s" % [m.seq, m.content]))
	room.message_changed.connect(func(m): emit.call("change %d %s" % [m.seq, m.content]))
	room.signal_received.connect(func(s): emit.call("signal " + s.content))
	room.messages_gone.connect(func(count): emit.call("gone %d" % count))
	room.reset.connect(func(after): emit.call("reset %d" % after))


func do_members(kind):
	var from_signals = announced[kind].values()
	var listed = joined[kind].members.map(func(m): return m.user)
	from_signals.sort()
	listed.sort()
	if from_signals != listed:
		return "the signals gave %s, but the list has %s" % [from_signals, listed]
	return " ".join(listed)


func do_each():
	spawner.path = "units"
	spawner.properties = {"position": ""}
	spawner.game = joined["match"]
	var known := {}
	spawner.spawned.connect(func(_node, key): emit.call("each add " + key))
	spawner.despawned.connect(func(_node, key): emit.call("each remove " + key))
	spawner.updated.connect(
		func(node, _item):
			if known.has(node):
				emit.call("each change " + node.get_meta("throng_key"))
			known[node] = true
	)


func do_spawned():
	return " ".join(spawner.get_children().map(func(n): return "%s%s" % [n.name, n.position]))


func do_smooth():
	var game: ThrongMatch = joined["match"]
	var path := ["units"]
	var numbers := [game.time(), game.smooth(path), game.smooth(path, 360), game.smooth(path, 0, 99)]
	return " ".join(numbers + [game.time(), game.round_trip])


# The suite expects whole numbers without a decimal point.
func to_json(value):
	return RegEx.create_from_string(r"(\d)\.0([,\]}]|$)").sub(Json.new().encode(value), "$1$2", true)


func do_shared():
	return to_json(joined["match"].shared)


func do_leave(kind):
	return await joined[kind].leave()


func do_say(text):
	var sent = await joined["room"].send(text)
	return or_error(sent, sent.seq)


func do_edit(seq, text):
	return await joined["room"].update(seq.to_int(), text)


func do_signal(text):
	return await joined["room"].send_signal(text)


func do_send(kind, op_code, text):
	return joined[kind].send_data(op_code.to_int(), text)


func do_send_to_nobody(kind, op_code, text):
	return joined[kind].send_data(op_code.to_int(), text, [])


func do_send_hex(op_code, hex):
	return joined["match"].send_data(op_code.to_int(), hex.hex_decode())


func do_tell(message, data):
	return joined["match"].send(message, Json.new().decode(data))


func do_ask(message, data):
	var answer = await joined["match"].call_match(message, Json.new().decode(data), calls)
	return or_error(answer, "%s %s" % [to_json(answer.value), do_shared()])


func do_ask_many(count):
	var results := {}
	var add := func(i):
		var answer = await joined["match"].call_match("add")
		results[i] = ThrongError.Code.find_key(answer.error.code) if answer.error else to_json(answer.value)
		if answer.error:
			emit.call("refused " + results[i])
	for i in count.to_int():
		add.call(i)
	while results.size() < count.to_int():
		await Clock.next_frame()
	results.sort()
	return " ".join(results.values())


func do_accept(session):
	return await joined["party"].accept(session)


func do_decline(session):
	return await joined["party"].remove(session)


func do_leading():
	return joined["party"].is_leading


func do_view():
	return joined["turn"].view.data


func do_play(move):
	var view = await joined["turn"].play(move)
	return or_error(view, view.data)


func do_set_match_status(status):
	return await joined["match"].set_status(status)


func do_peer(password = ""):
	var peer: ThrongPeer = await joined["match"].create_peer()
	if peer.error:
		return peer.error
	peer_room = peer._room.id
	if world:
		world.free()
	world = World.new(peer, emit, password)
	add_child(world)
	return peer.get_unique_id()


func do_room():
	return peer_room


# Joins the room of another player's peer, without a peer.
func do_enter_room(id):
	joined["peers"] = await client.join_match(id)
	return joined["peers"].error


func do_send_to_room(hex):
	return joined["peers"].send_data(ThrongMatch._OP_PEER, hex.hex_decode())


func do_world(command, argument):
	return world.call(command, argument.to_int())
