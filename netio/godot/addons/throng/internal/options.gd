extends RefCounted
# The client's settings, as they were at the login.

var addresses := PackedStringArray() # as WebSocket URLs
var api_key := ""
var game_version := ""
var timeout_ms := 0.0
var patience_ms := 0.0
var message_bytes_max := 0
var session_file := ""
var tls: TLSOptions
