extends RefCounted
# Orders a room's messages and finds the gaps, as "Each message once, and in order" specifies on the
# manual's page about the protocol.

# The most messages that wait behind a gap. Later ones are fetched again.
const AHEAD_MAX := 512
# The number of delivered messages that are read again to find the changes whose pushes were lost.
const RECENT := 256

var seq := 0 # of the last delivered message
var time := 0 # of that message, which reveals a rollback; 0 if unknown
var stale := true # messages may exist that no push has announced
var unchecked := false # the position must be compared with the server's messages first
var changes := 0 # no edit or removal up to this revision is missing

var _ahead: Dictionary[int, ThrongApi.ChatMessage] = {}
var _known := 0 # the highest seq that is known to exist
var _complete := 0 # up to this seq, a message that is not buffered is gone
var _reread_from := 0 # the next seq of the pass that finds lost changes, or 0 if none is running
var _reread_to := 0 # the room's last seq when that pass began
var _reread_change := 0 # its latest revision at that time


# True if a page must be fetched. Take all ready messages first.
func is_behind() -> bool:
	return unchecked or stale or _known > seq or _reread_from > 0


# Returns the seq at which the next page must start.
func next_page() -> int:
	if unchecked:
		return seq
	return _reread_from if _reread_from > 0 else seq + 1


# Records that pushes may have been lost, also of changes to the pages that were just read again.
func missed() -> void:
	stale = true
	_reread_from = 0


# Forgets everything but the position, which a rollback may have invalidated too.
func reconnected() -> void:
	_ahead.clear()
	_known = 0
	_complete = 0
	missed()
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


# Adds a page that starts no later than the next message, and returns the delivered ones that may
# have changed.
func add_page(from: int, page: ThrongApi.ChatHistoryReply) -> Array[ThrongApi.ChatMessage]:
	var changed: Array[ThrongApi.ChatMessage] = []
	unchecked = false
	note_existing(page.last)
	for message in page.messages:
		if message.seq <= seq and message.revision > changes:
			changed.append(message)
		add(message, false)
	_complete = page.messages[-1].seq if page.messages else page.last
	_continue_reread(from, page)
	return changed


func _continue_reread(from: int, page: ThrongApi.ChatHistoryReply) -> void:
	if _reread_from == 0 and page.change > changes:
		_reread_from = maxi(seq - RECENT, 0) + 1
		_reread_to = page.last
		_reread_change = page.change
	elif _reread_from == 0:
		changes = page.change # which is lower after a rollback
	elif _reread_from == from:
		_reread_from = _complete + 1
		if _complete >= _reread_to or _complete < from:
			changes = _reread_change
			_reread_from = 0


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
