class_name ThrongTurnMatch
extends ThrongStream
## A turn-based match. Its members are the players who are watching it now. Leaving does not resign.

## The match has reached a later turn. Turns that passed while the client was offline are skipped.
signal turn_changed(latest: ThrongApi.TurnView)

const _Writer := preload("internal/writer.gd")

var id: String:
	get:
		return stream.get_slice(":", 1)
## This player's latest view of the match.
var view := ThrongApi.TurnView.new()


## Makes a move in the current turn, with bytes, text, or another value as JSON. It is applied once,
## even if the addon has to resend it.
func play(move: Variant, cancel: ThrongCancel = null) -> ThrongApi.TurnView:
	var w := _Writer.new()
	var data := w.field("the move").to_bytes(move)
	var result := ThrongApi.TurnView.new()
	if w.problem:
		result.error = ThrongError._invalid(w.problem)
	else:
		result = await _api().turns.play(id, view.turn, data, "", cancel)
	_see(result)
	return result if result.error else view


## Resigns if the match is running, and removes it from the player's list.
func resign(cancel: ThrongCancel = null) -> ThrongResult:
	var api := _api()
	leave()
	return await api.turns.leave(id, "", cancel)


func _see(next: ThrongApi.TurnView) -> void:
	if not next.error and (not view.match_id or next.turn > view.turn):
		view = next
		turn_changed.emit(next)


func _refresh() -> ThrongError:
	var latest := await _session.internal.turns.fetch(id, "", _stop)
	_see(latest)
	return latest.error if latest.error else await super()


func _receive(kind: int, body: ThrongResult) -> void:
	if kind == ThrongApi.Push.TURN_CHANGED:
		_see(body as ThrongApi.TurnView)
	else:
		super(kind, body)
