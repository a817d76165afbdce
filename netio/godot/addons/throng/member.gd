class_name ThrongMember
extends RefCounted
## One session in a room, match or party. A user who is connected twice appears twice.

var session := ""
var user := ""
var username := ""
var display_name := ""
## Game-defined text.
var status := ""
## True while a member of a match or party is disconnected, and may still return.
var away := false


# The protocol has several types with some of these properties.
static func _from(source: Object) -> ThrongMember:
	var member := ThrongMember.new()
	for key: StringName in [&"session", &"user", &"username", &"display_name", &"status", &"away"]:
		if key in source:
			member.set(key, source.get(key))
	return member
