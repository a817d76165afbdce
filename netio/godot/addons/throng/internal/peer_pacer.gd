extends RefCounted
# Decides when a peer's links send, within the server's default limit of 1,000 messages a second.
#
# ENet sends each packet at once, so an RPC is under way even if the game then blocks. Here a packet
# leaves early, in its own message, while the budgets allow it. All others leave in a round, with
# one message for each link, when the engine next runs its deferred calls.

const Budget := preload("budget.gd")
const Link := preload("peer_link.gd")

# The game needs some messages for itself. The burst is half of the server's.
const MESSAGES_PER_SECOND := 940.0
const MESSAGES_BURST := 1000.0
# Enough for fifteen guests at 60 frames a second. The rest is saved for early packets.
const ROUND_MESSAGES_PER_SECOND := 910.0
const ROUND_MESSAGES_BURST := 100.0
# The share of a budget that an early packet must leave. A stream of unreliable packets cannot use
# up what a reliable one needs, and neither kind can starve the rounds.
const UNRELIABLE_LEAVES := 0.75
const RELIABLE_LEAVES := 0.1

var _send: Callable
var _messages := Budget.new(MESSAGES_PER_SECOND, MESSAGES_BURST)
var _round_messages := Budget.new(ROUND_MESSAGES_PER_SECOND, ROUND_MESSAGES_BURST)


func _init(send: Callable) -> void:
	_send = send


# Sends the link's packets now, if the budgets allow it for a packet of this type.
func send_early(link: Link, type: int, now: float) -> void:
	var share := RELIABLE_LEAVES if type >= Link.Type.RELIABLE else UNRELIABLE_LEAVES
	if link.early.exceeds(share, now) and _messages.exceeds(share, now):
		var sent := link.flush(now, _send)
		link.early.spend(sent)
		_messages.spend(sent)


# Sends the packets of all links, or leaves them all for a later round.
func send_round(links: Array, now: float) -> void:
	if not _round_messages.exceeds(0, now) or not _messages.exceeds(0, now):
		return
	for link: Link in links:
		var sent := link.flush(now, _send)
		_round_messages.spend(sent)
		_messages.spend(sent)
