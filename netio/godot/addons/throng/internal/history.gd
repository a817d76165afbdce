extends RefCounted
# Orders a room's messages and finds the gaps, as "Each message once, and in order" specifies on the
# manual's page about the protocol.

# The most messages that wait behind a gap. Later ones are fetched again.
const AHEAD_MAX := 512

var seq := 0 # of the last delivered message
var time := 0 # of that message, which reveals a rollback; 0 if unknown
var stale := true # messages may exist that no push has announced
var unchecked := false # the position must be compared with the server's messages first

var _ahead: Dictionary[int, ThrongApi.ChatMessage] = {}
var _known := 0 # the highest seq that is known to exist
var _complete := 0 # up to this seq, a message that is not buffered is gone


# True if a page must be fetched. Take all ready messages first.
func is_behind() -> bool:
	return unchecked or stale or _known > seq


# Forgets everything but the position, which a rollback may have invalidated too.
func reconnected() -> void:
	_ahead.clear()
	_known = 0
	_complete = 0
	stale = true
	unchecked = seq > 0


func note_existing(last: int) -> void:
	_known = maxi(_known, last)


# Buffers a new or changed message. A change whose time is 0 has only the new content.
func add(message: ThrongApi.ChatMessage, limited := true) -> void:
	if message.seq <= seq:
		return
	note_existing(message.seq)
	var buffered: ThrongApi.ChatMessage = _ahead.get(message.seq)
	if not buffered:
		if message.time != 0 and (not limited or _ahead.size() < AHEAD_MAX):
			_ahead[message.seq] = message
	elif message.revision > buffered.revision:
		buffered.revision = message.revision
		buffered.content = message.content
		buffered.removed = message.removed


# Returns true if a page that starts at the position shows that delivered messages were lost.
func shows_rollback(page: ThrongApi.ChatHistoryReply) -> bool:
	if page.last < seq:
		return true
	if page.messages.is_empty() or time == 0:
		return false
	return page.messages[0].seq == seq and page.messages[0].time != time


# Adds a page that starts no later than the next message.
func add_page(page: ThrongApi.ChatHistoryReply) -> void:
	unchecked = false
	note_existing(page.last)
	for message in page.messages:
		add(message, false)
	_complete = page.messages[-1].seq if page.messages else page.last


# Returns the next message, or null.
func take() -> ThrongApi.ChatMessage:
	var message: ThrongApi.ChatMessage = null if unchecked else _ahead.get(seq + 1)
	if message:
		_ahead.erase(message.seq)
		seq = message.seq
		time = message.time
	return message


# Skips the next messages if they are gone, and returns their number.
func skip_gone() -> int:
	if unchecked or seq >= _complete:
		return 0
	var last_gone := _complete
	for buffered in _ahead:
		last_gone = mini(last_gone, buffered - 1)
	var count := last_gone - seq
	seq = last_gone
	time = 0
	return count
