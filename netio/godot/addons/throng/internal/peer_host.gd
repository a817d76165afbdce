extends "peer_role.gd"
# The host admits guests, gives them their ids, and tells them which player has which id.

# Each admission makes the game spawn a player, so a guest cannot repeat it at will.
const READMIT_AFTER := 2000.0
# A member without a link gets at most one answer in this time. It is below a guest's HELLO_EVERY.
const ANSWER_EVERY := 200.0
# How long a connected member may have no link. It outlasts a handover and a farewell.
const GREET_WITHIN := 15_000.0
const REPORT_EVERY := 1000.0
# The packets that one guest can make the host decode: over 300 in each frame at 60 a second. Within
# the server's limits, a guest could send millions of empty ones, which would freeze the host.
const GUEST_PACKETS_PER_SECOND := 20_000.0
const GUEST_PACKETS_BURST := 40_000.0

var refuses := false # new connections
# Guests wait for the game's next poll, because a listener for one guest may refuse the next. Before
# the game has begun to use the peer, they are welcomed at once.
var is_in_use := false
# The sessions that an earlier host had approved, or this game before its restart. Their first
# connection is not a new one.
var inherited: Dictionary[String, bool] = {}

# The members who were admitted, and have restarted their game or are about to. They are not new.
var _returning_sessions: Dictionary[String, bool] = {}
var _returning_users: Dictionary[String, bool] = {}
var _next_id := HOST + 1
var _admitted_at: Dictionary[String, float] = {} # by session
var _refused_at: Dictionary[String, float] = {} # by session
var _answered_at: Dictionary[String, float] = {} # by session
var _greet_by: Dictionary[String, float] = {} # by session, for connected members without a link
var _unwelcomed: Dictionary[int, bool] = {}
var _approved: Dictionary[int, bool] = {} # guests with a link
var _reported_at := -INF


func _init(game: ThrongMatch, events: Events) -> void:
	super(game, events)
	id = HOST
	members[HOST] = _member_of(game._session.id())


func tick() -> void:
	super()
	if not is_stopped():
		_free_unused_seats()


func admit(peer_id: int) -> bool:
	var link: Link = links.get(peer_id)
	if not link:
		# It has left again. The game still gets what a welcomed guest has sent.
		return not _unwelcomed.has(peer_id)
	if _refuses(link.session):
		_refuse(link.session, link.token, Link.Cause.REFUSED)
		_events.discard(peer_id)
		_remove(link, "was refused")
		return false
	inherited.erase(link.session)
	_returning_sessions.erase(link.session)
	_returning_users.erase(members[peer_id].user)
	if _unwelcomed.has(peer_id):
		_welcome(link)
	return true


# Call it when the room opens. The players who have left meanwhile are newcomers from then on.
func forget_former_guests() -> void:
	_returning_users.clear()


func has_had_guests() -> bool:
	return _next_id > HOST + 1


# Call it when the host has got its room back with a new session.
func note_new_session() -> void:
	members[HOST] = _member_of(_game._session.id())


func has_unapproved_guests() -> bool:
	return _approved.size() < links.size()


# Tells the server that the game has accepted a guest, who may then become a later host.
func approve(peer_id: int) -> void:
	if not links.has(peer_id) or _unwelcomed.has(peer_id) or _approved.has(peer_id):
		return
	_approved[peer_id] = true
	_game._hosting.approve(links[peer_id].session)


func forget(peer_id: int) -> void:
	if members.has(peer_id) and not _unwelcomed.has(peer_id):
		for link in _welcomed_links():
			link.put(Link.Type.REMOVE, _describe(peer_id))
	_unwelcomed.erase(peer_id)
	super(peer_id)


func _receive_unlinked(session: String, message: PackedByteArray) -> void:
	var kind := message[0]
	var token := Link.token_of(message)
	if kind == Link.Kind.CLOSE:
		return
	if kind != Link.Kind.HELLO:
		var cause := Link.Cause.RESTARTED if inherited.has(session) else Link.Cause.DISCONNECTED
		_answer(session, Link.close(token, cause))
	elif Link.version_of(message) != Link.VERSION:
		_refuse(session, token, Link.Cause.VERSION)
		_report_version(session, Link.version_of(message))
	elif not _game._roster.by_session.has(session):
		return # the guest repeats its hello, and the list will have it by then
	elif _refuses(session) or links.size() >= PEERS_MAX:
		_refuse(session, token, Link.Cause.REFUSED)
	elif _may_arrive(session):
		_arrive(session, token)


# The game never learns of a member without a link, and so cannot disconnect it. That member would
# keep its seat for good, and could become the next host.
func _free_unused_seats() -> void:
	var deadlines: Dictionary[String, float] = {}
	for member: ThrongMember in _game._roster.by_session.values():
		var can_greet := _game._is_online() and not member.away
		if not can_greet or _by_session.has(member.session) or member.session == _game._session.id():
			continue
		var deadline: float = _greet_by.get(member.session, Clock.now() + GREET_WITHIN)
		if Clock.now() > deadline:
			_game._free_seat(member.session) # if that fails, the wait starts again
		else:
			deadlines[member.session] = deadline
	_greet_by = deadlines


# A member may send at any rate, which must not use up the host's rate limit on the server. An honest
# guest repeats its message until it has the answer.
func _answer(session: String, notice: PackedByteArray) -> void:
	if Clock.now() > _answered_at.get(session, -INF) + ANSWER_EVERY:
		_answered_at[session] = Clock.now()
		_game._send_to_peer(session, notice)


func _refuses(session: String) -> bool:
	var user := _member_of(session).user
	var is_returning := _returning_sessions.has(session) or _returning_users.has(user)
	return refuses and not is_returning and not _was_admitted(session)


func _was_admitted(session: String) -> bool:
	var link: Link = _by_session.get(session)
	return inherited.has(session) or (link != null and _approved.has(link.id))


func _refuse(session: String, token: int, cause: Link.Cause) -> void:
	_answer(session, Link.close(token, cause))
	# A guest may repeat its hello at any rate, which must not use up the host's requests.
	if Clock.now() > _refused_at.get(session, -INF) + READMIT_AFTER:
		_refused_at[session] = Clock.now()
		_game._free_seat(session)


# If not, the guest repeats its hello.
func _may_arrive(session: String) -> bool:
	return Clock.now() > _admitted_at.get(session, -INF) + READMIT_AFTER


func _arrive(session: String, token: int) -> void:
	if _by_session.has(session):
		if _was_admitted(session):
			_returning_sessions[session] = true
		_drop(_by_session[session], "has restarted")
	_admitted_at[session] = Clock.now()
	var link := _add_link(_next_id, session, token)
	link.intake = Link.Budget.new(GUEST_PACKETS_PER_SECOND, GUEST_PACKETS_BURST)
	_next_id += 1
	_unwelcomed[link.id] = true
	_events.add(Events.Kind.CONNECTED, link.id)
	if not is_in_use:
		_welcome(link)


func _welcome(link: Link) -> void:
	link.put(Link.Type.WELCOME, _describe(link.id))
	for other_id in members:
		if other_id != HOST and not _unwelcomed.has(other_id):
			link.put(Link.Type.ADD, _describe(other_id))
	for other in _welcomed_links():
		other.put(Link.Type.ADD, _describe(link.id))
	_unwelcomed.erase(link.id)


func _welcomed_links() -> Array[Link]:
	var welcomed: Array[Link] = []
	for link: Link in links.values():
		if not _unwelcomed.has(link.id):
			welcomed.append(link)
	return welcomed


# Encodes a guest's id and session.
func _describe(peer_id: int) -> PackedByteArray:
	return PackedInt32Array([peer_id]).to_byte_array() + members[peer_id].session.hex_decode()


func _report_version(session: String, version: int) -> void:
	if Clock.now() < _reported_at + REPORT_EVERY:
		return
	_reported_at = Clock.now()
	var age := "an older" if version < Link.VERSION else "a newer"
	var text := "the player with the session %s was refused, because its game has %s Throng addon"
	_game._session.report(ThrongError.new(ThrongError.Code.FAILED_PRECONDITION, text % [session, age]))


func _remove(link: Link, why: String) -> void:
	super(link, why)
	_approved.erase(link.id)
	_events.add(Events.Kind.DISCONNECTED, link.id)


func _on_member_left(member: ThrongMember) -> void:
	# The server seats a new session in a closed room only in place of the same user's absent one.
	if not _game._hosting.settings.is_open and _was_admitted(member.session):
		_returning_users[member.user] = true
	_returning_sessions.erase(member.session)
	_admitted_at.erase(member.session)
	_refused_at.erase(member.session)
	_answered_at.erase(member.session)
	inherited.erase(member.session)
	super(member)
