class_name ThrongMaintenance
extends RefCounted
## The operator's announcement that the game closes. Times are in milliseconds since 1970.

var message := ""
## When players are disconnected, or 0 if the client has missed the announcement.
var starts := 0
## The expected end, or 0 if none is known.
var ends := 0
