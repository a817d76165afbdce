class_name ThrongTicket
extends RefCounted
## Describes the match that a player wants. By default, it is a match with any one other player.

## Must match the other tickets, as in [code]+properties.mode:duel[/code]. Empty matches all.
var query := ""
## Strings and numbers that the other tickets' queries can test.
var properties := {}
## The fewest players.
var minimum := 2
## The most players, or 0 for as many as [member minimum].
var maximum := 0
## The number of players must be a multiple of this, unless it is 0.
var multiple := 0
## The milliseconds to wait for [member maximum] players, or 0 for the server's default.
var patience := 0
## Queries that replace [member query] as the ticket gets older.
var wider: Array[ThrongApi.MatchmakerStage] = []
