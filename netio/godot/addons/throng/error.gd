class_name ThrongError
extends ThrongErrorCodes
## Describes why a call has failed, or why a connection, room or match has ended.

## The category, such as [code]ThrongError.Code.NOT_FOUND[/code].
var code: Code
## A description for developers.
var message: String
## A stable name for the cause, such as [code]ThrongError.PARTY_FULL[/code], or empty.
var reason := ""
## The seconds to wait before a retry, or 0 if retrying will not help.
var retry_after := 0.0
## True if the request may have taken effect. If false, it had no effect, unless a script failed
## halfway.
var outcome_unknown := false
## True if the game's server code has raised the error.
var from_script := false
## The number of the reason for which the server has closed the connection, or 0.
var goodbye := 0
## Identifies the request in the server's log. It is empty if the server did not answer.
var trace := ""
## The text with which the handler has ended a match.
var result := ""


func _init(p_code := Code.UNKNOWN, p_message := "", p_reason := "") -> void:
	code = p_code
	message = p_message
	reason = p_reason


## Returns true if trying again later, or on another node, may succeed.
func is_transient() -> bool:
	if goodbye:
		return goodbye < 2000
	if retry_after > 0:
		return true
	return code in [Code.UNAVAILABLE, Code.DEADLINE_EXCEEDED, Code.ABORTED, Code.INTERNAL]


func _to_string() -> String:
	return "%s: %s" % [Code.find_key(code), message]


func _copy() -> ThrongError:
	var copy := ThrongError.new(code, message, reason)
	copy.retry_after = retry_after
	copy.outcome_unknown = outcome_unknown
	copy.from_script = from_script
	copy.goodbye = goodbye
	copy.trace = trace
	copy.result = result
	return copy


static func _code_of(number: int) -> Code:
	return number as Code if number > 0 and number < Code.size() else Code.UNKNOWN


static func _invalid(text: String) -> ThrongError:
	return ThrongError.new(Code.INVALID_ARGUMENT, text)


static func _internal(text: String) -> ThrongError:
	return ThrongError.new(Code.INTERNAL, text)


static func _unavailable(text: String) -> ThrongError:
	var error := ThrongError.new(Code.UNAVAILABLE, text)
	error.retry_after = 0.1
	return error
