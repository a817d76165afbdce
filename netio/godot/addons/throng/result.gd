class_name ThrongResult
extends RefCounted
## The result of a call to Throng. It is never null, so check [member error].

## Why the call has failed, or null. If it is set, the other properties mean nothing.
var error: ThrongError


func _read(_r: ThrongApi.Reader) -> ThrongResult:
	return self


static func _of(cause: ThrongError) -> ThrongResult:
	var result := ThrongResult.new()
	result.error = cause
	return result
