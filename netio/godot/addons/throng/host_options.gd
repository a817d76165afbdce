class_name ThrongHostOptions
extends RefCounted
## The optional settings of [method ThrongClient.host_game]. The host can change the first two
## later: see [method ThrongPeer.set_label] and [method ThrongPeer.set_public].

## Up to 2,048 bytes of text or JSON, which [method ThrongClient.list_games] shows and searches.
var label := ""
## Whether [method ThrongClient.list_games] lists the room.
var public := false
## Whether a guest replaces a lost host: see [signal ThrongPeer.became_host]. Otherwise the room ends
## with its host.
var handover := false
## The seconds for which the room waits for a host who has lost its connection, up to 600. Until
## the host has had a guest, the room waits for ten minutes instead.
var host_wait := 10.0
