class_name ThrongRoom
extends ThrongStream
## A chat room, a direct chat or a group's chat.

## Each message arrives once and in order, including this player's own. Messages wait until this
## signal is connected.
signal message_received(message: ThrongApi.ChatMessage)
## A delivered message was edited or removed. If its time is 0, only its seq, content and removed
## are set.
signal message_changed(message: ThrongApi.ChatMessage)
## A member has called [method send_signal].
signal signal_received(event: ThrongApi.ChatSignalEvent)
## This many messages were skipped, because the server no longer stores them.
signal messages_gone(skipped: int)
## The server was rolled back. Discard the messages after this seq, because their numbers will be
## used again.
signal reset(after: int)

const _History := preload("internal/history.gd")

var _earlier := 0 # how many earlier messages to start with
var _log: _History
var _fetching := false
var _revisions: Dictionary[int, int] = {}
var _retry := _Alarm.new()


## Stores text, or another value as JSON, and delivers it to all members. Messages from one client
## keep their order.
func send(content: Variant, cancel: ThrongCancel = null) -> ThrongApi.ChatSendReply:
	return await _api().chat.send(stream, content, cancel)


## Replaces the content of one of this player's recent messages.
func update(seq: int, content: Variant, cancel: ThrongCancel = null) -> ThrongResult:
	return await _api().chat.update(stream, seq, content, "", cancel)


## Removes the content of one of this player's recent messages.
func remove(seq: int, cancel: ThrongCancel = null) -> ThrongResult:
	return await _api().chat.remove(stream, seq, "", cancel)


## Sends something that is not stored, such as "is typing", to the members who are connected.
func send_signal(content: Variant, cancel: ThrongCancel = null) -> ThrongResult:
	return await _api().chat.send_signal(stream, content, 0, 0, false, false, cancel)


## Returns up to 100 stored messages, oldest first. They are the newest ones, or the last ones
## before a seq.
func history(before := 0, limit := 100, cancel: ThrongCancel = null) -> ThrongApi.ChatHistoryReply:
	if before == 1:
		return ThrongApi.ChatHistoryReply.new()
	return await _api().chat.history(stream, maxi(before - 1, 0), limit, true, cancel)


func _read_page(from: int, limit: int, backward: bool) -> ThrongApi.ChatHistoryReply:
	return await _session.internal.chat.history(stream, from, limit, backward, _stop)


func _refresh() -> ThrongError:
	if not _log:
		var newest := await _read_page(0, 1, true)
		if newest.error:
			return newest.error
		_log = _History.new()
		_log.changes = newest.change
		_log.seq = maxi(newest.last - _earlier, maxi(newest.first - 1, 0))
		if _log.seq == newest.last and newest.messages:
			_log.time = newest.messages[0].time
	return await super()


func _tick() -> void:
	if _log and _drain() and _log.is_behind() and _present and not _fetching:
		_fetch()


# Delivers the messages that are ready, and returns true if the game wants more.
func _drain() -> bool:
	while _opened and not is_closed and message_received.has_connections():
		var message := _log.take()
		if message:
			_note_revision(message)
			message_received.emit(message)
			continue
		var skipped := _log.skip_gone()
		if skipped == 0:
			return true
		messages_gone.emit(skipped)
	return false


# Reads one page of the missing messages.
func _fetch() -> void:
	var epoch := _session.epoch
	var from := _log.next_page()
	var unchecked := _log.unchecked
	_fetching = true
	_log.stale = false
	var page := await _read_page(from, 100, false)
	if epoch == _session.epoch and not is_closed:
		var failure := page.error
		if not failure and unchecked and _log.shows_rollback(page):
			failure = await _rewind(page.last)
		elif not failure:
			for message in _log.add_page(from, page):
				_change(message)
		await _pause_unless_progress(failure, page.last >= from or _log.next_page() != from)
	_fetching = false


func _pause_unless_progress(failure: ThrongError, had_more: bool) -> void:
	if failure:
		_log.stale = true
		if not failure.is_transient() and not is_closed:
			_session.report(failure)
	elif had_more or not _drain() or _log.stale or not _log.is_behind():
		return
	await _retry.wait(500)


# Moves the position back to the last message that has survived a rollback.
func _rewind(last: int) -> ThrongError:
	var newest: float = _log.time
	if not newest:
		newest = _session.set_back_at - 1.0 if _session.set_back_at else INF
	var kept := ThrongApi.ChatMessage.new()
	var from := mini(last, _log.seq)
	while from > 0 and not kept.seq:
		var page := await _read_page(from, 100, true)
		if page.error:
			return page.error
		for message in page.messages:
			if message.time <= newest:
				kept = message
		from = mini(page.messages[0].seq, from) - 1 if page.messages else 0
	_log.seq = kept.seq
	_log.time = kept.time
	_log.reconnected()
	_revisions.clear()
	reset.emit(kept.seq)
	return null


func _change(message: ThrongApi.ChatMessage) -> void:
	if _note_revision(message):
		message_changed.emit(message)


# Records a message's revision, and returns true if it is new.
func _note_revision(message: ThrongApi.ChatMessage) -> bool:
	if message.revision <= _revisions.get(message.seq, 0):
		return false
	_revisions.erase(message.seq)
	_revisions[message.seq] = message.revision
	if _revisions.size() > _History.RECENT:
		_revisions.erase(_revisions.keys()[0])
	return true


func _receive(kind: int, body: ThrongResult) -> void:
	super(kind, body)
	if kind == ThrongApi.Push.CHAT_SIGNAL:
		signal_received.emit(body)
	elif not _log:
		return
	elif kind == ThrongApi.Push.CHAT_AT:
		var at := body as ThrongApi.ChatAtEvent
		_log.note_existing(at.last)
		if at.change > _log.changes:
			_log.missed()
	elif kind == ThrongApi.Push.PRESENCE_ENTERED:
		_log.note_existing((body as ThrongApi.PresenceEnteredEvent).last)
	elif kind == ThrongApi.Push.CHAT_MESSAGE or kind == ThrongApi.Push.CHAT_CHANGED:
		var message := (body as ThrongApi.ChatMessageEvent).message
		if kind == ThrongApi.Push.CHAT_CHANGED and message.revision == _log.changes + 1:
			_log.changes += 1
		if kind == ThrongApi.Push.CHAT_MESSAGE or message.seq > _log.seq:
			_log.add(message)
			_drain()
		else:
			_change(message)


func _reconnected(present: bool, resumed: bool) -> void:
	if _log:
		_log.reconnected()
	if not resumed:
		_revisions.clear()
	super(present, resumed)


func _missed() -> void:
	super()
	if _log:
		_log.missed()
	_retry.ring()
