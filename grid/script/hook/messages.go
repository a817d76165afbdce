package hook

import (
	"maps"
	"reflect"

	"github.com/thronggrid/throng/grid/nakama"
)

// userPresence is the shape of a player's presence.
var userPresence = members{"user_id": text, "session_id": text, "username": text,
	"persistence": unread(flag), "status": unread(someText)}.shape()

// messages returns the fields of each realtime socket request, with their shapes. Data fields
// are base64.
func messages() map[string]members {
	texts, party := listOf(someText), members{"party_id": text}
	decision := members{"party_id": text, "presence": userPresence}
	ticket := members{"min_count": number, "max_count": number, "query": text,
		"count_multiple": someNumber, textsAt: vars, numbersAt: reals}
	partyTicket := maps.Clone(ticket)
	partyTicket["party_id"] = text
	return map[string]members{
		"ChannelJoin": {
			"target": text, "type": number, "persistence": someBool, "hidden": someBool},
		"ChannelLeave":         {"channel_id": text},
		"ChannelMessageSend":   {"channel_id": text, "content": text},
		"ChannelMessageUpdate": {"channel_id": text, "message_id": text, "content": text},
		"ChannelMessageRemove": {"channel_id": text, "message_id": text},

		"MatchCreate": {"name": text},
		"MatchJoin": {"match_id": alternative(text), "token": alternative(text),
			"metadata": vars},
		"MatchLeave": {"match_id": text},
		"MatchDataSend": {"match_id": text, "op_code": long, "data": text,
			"presences": listOf(userPresence), "reliable": flag},

		"PartyCreate":   {"open": flag, "max_size": number, "label": text, "hidden": flag},
		"PartyUpdate":   {"party_id": text, "open": flag, "label": text, "hidden": flag},
		"PartyDataSend": {"party_id": text, "op_code": long, "data": text},
		"PartyJoin":     party, "PartyLeave": party, "PartyClose": party,
		"PartyAccept": decision, "PartyRemove": decision, "PartyPromote": decision,
		"PartyJoinRequestList": party,

		"MatchmakerAdd": ticket, "MatchmakerRemove": {"ticket": text},
		"PartyMatchmakerAdd":    partyTicket,
		"PartyMatchmakerRemove": {"party_id": text, "ticket": text},

		"StatusUpdate":   {"status": someText},
		"StatusFollow":   {"user_ids": texts, "usernames": texts},
		"StatusUnfollow": {"user_ids": texts},

		"Rpc":  {"id": text, "payload": text, "http_key": unread(text)},
		"Ping": {},
	}
}

// replyEnvelope returns the fields of the envelopes that answer realtime requests.
func replyEnvelope() members {
	presences := listOf(userPresence)
	inChannel := func(m members) members {
		maps.Copy(m, replyMembers(reflect.TypeFor[nakama.ChannelTarget]()))
		return m
	}
	envelope := members{"cid": text}
	for name, m := range map[string]members{
		"channel": inChannel(members{"id": text, "presences": presences, "self": userPresence}),
		"channel_message_ack": inChannel(members{"channel_id": text, "message_id": text,
			"code": number, "username": text, "create_time": someText, "update_time": someText,
			"persistent": flag}),
		"match": {"match_id": text, "authoritative": flag, "label": someText, "size": number,
			"presences": presences, "self": userPresence},
		"party": {"party_id": text, "open": flag, "hidden": flag, "max_size": number,
			"self": userPresence, "leader": userPresence, "presences": presences, "label": text},
		"party_join_request":      {"party_id": text, "presences": presences},
		"party_matchmaker_ticket": {"party_id": text, "ticket": text},
		"matchmaker_ticket":       {"ticket": text},
		"status":                  {"presences": presences},
		"rpc":                     messages()["Rpc"],
		"pong":                    {},
	} {
		envelope[name] = alternative(m.shape())
	}
	return envelope
}
