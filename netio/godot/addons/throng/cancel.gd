class_name ThrongCancel
extends RefCounted
## Stops the calls to which it is passed. A write that was already sent may still take effect.
##
## [codeblock]
## var search := ThrongCancel.new()
## $BackButton.pressed.connect(search.cancel)
## var game := await Throng.find_match(ThrongTicket.new(), search)
## [/codeblock]

## Emitted once, by [method cancel].
signal cancelled

## The error of the stopped calls, or null before [method cancel].
var reason: ThrongError


## Makes the calls fail with CANCELLED, including later ones.
func cancel() -> void:
	_stop(ThrongError.new(ThrongError.Code.CANCELLED, "the call was cancelled"))


func _stop(why: ThrongError) -> void:
	if not reason:
		reason = why
		cancelled.emit()
