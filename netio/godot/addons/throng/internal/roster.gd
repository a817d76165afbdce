extends RefCounted
# A stream's member list. It merges reads with pushes, and emits the stream's signals.

# Above this size, listing the members would cost the server too much, because every member does it.
const MEMBERS_MAX := 1000

var count := 0
var by_session: Dictionary[String, ThrongMember] = {}

var _joined: Signal
var _left: Signal
var _updated: Signal
var _away: Signal
var _back: Signal
var _reading := false
var _changes: Dictionary[String, ThrongMember] = {} # during a read; null for a member who has left


class Listing:
	var members: Array[ThrongMember] = []
	var count := 0
	var error: ThrongError


func _init(stream: ThrongStream) -> void:
	_joined = stream.member_joined
	_left = stream.member_left
	_updated = stream.member_updated
	_away = stream.member_away
	_back = stream.member_back


func list() -> Array[ThrongMember]:
	var all: Array[ThrongMember] = []
	all.assign(by_session.values())
	return all


func pages() -> int:
	return 1 + floori(mini(count, MEMBERS_MAX) / 100.0)


func may_have(session: String) -> bool:
	return count > MEMBERS_MAX or by_session.has(session)


func begin_read() -> void:
	_reading = true
	_changes.clear()


# Returns false if the list must be read again.
func finish_read(listing: Listing, own_session: String) -> bool:
	_reading = false
	if listing.error:
		return false
	var before := by_session
	by_session = {}
	if listing.count > MEMBERS_MAX:
		count = listing.count
		return true
	for member in listing.members:
		by_session[member.session] = member
	for session in _changes:
		if _changes[session]:
			by_session[session] = _changes[session]
		else:
			by_session.erase(session)
	# A large stream's pushes name only some of its changes.
	var complete := _changes.is_empty() or count == by_session.size()
	count = by_session.size()
	for session in before:
		if not by_session.has(session):
			_left.emit(before[session])
	for member in list():
		var earlier: ThrongMember = before.get(member.session)
		_announce(member, earlier, own_session)
	return complete


# Returns false if the list must be read again.
func apply(e: ThrongApi.PresenceChangedEvent, own_session: String) -> bool:
	count = e.count
	if count > MEMBERS_MAX:
		_apply_to_large(e)
		return true
	for leaver in e.left:
		var member: ThrongMember = by_session.get(leaver.session)
		by_session.erase(leaver.session)
		_note(leaver.session, null)
		if member:
			_left.emit(member)
	for entry: ThrongApi.PresenceMember in e.joined + e.updated:
		var member := ThrongMember._from(entry)
		var earlier: ThrongMember = by_session.get(member.session)
		by_session[member.session] = member
		_note(member.session, member)
		_announce(member, earlier, own_session)
	var unnamed := e.joins + e.leaves + e.updates - e.joined.size() - e.left.size() - e.updated.size()
	return unnamed <= 0 and count == by_session.size()


func _apply_to_large(e: ThrongApi.PresenceChangedEvent) -> void:
	by_session.clear()
	for leaver in e.left:
		_left.emit(ThrongMember._from(leaver))
	for entry in e.joined:
		_joined.emit(ThrongMember._from(entry))


func _note(session: String, member: ThrongMember) -> void:
	if _reading:
		_changes[session] = member


func _announce(member: ThrongMember, before: ThrongMember, own_session: String) -> void:
	if member.session == own_session:
		member.away = false
	if not before:
		_joined.emit(member)
	elif _texts_of(before) != _texts_of(member):
		_updated.emit(member)
	var was_away := before != null and before.away
	if member.away != was_away:
		(_away if member.away else _back).emit(member)


static func _texts_of(member: ThrongMember) -> PackedStringArray:
	return [member.status, member.username, member.display_name]
