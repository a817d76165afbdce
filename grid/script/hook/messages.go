package hook

import "maps"

// messages returns the fields of each realtime socket request, with their validators. Data fields
// are base64.
func messages() map[string]members {
	texts, party := listOf(someText), members{"party_id": text}
	presence := members{"user_id": text, "session_id": text, "username": text}.shape
	decision := members{"party_id": text, "presence": presence}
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
		"MatchJoin":   {"match_id": text, "token": text, "metadata": vars},
		"MatchLeave":  {"match_id": text},
		"MatchDataSend": {"match_id": text, "op_code": long, "data": text,
			"presences": listOf(presence), "reliable": flag},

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

		"Rpc":  {"id": text, "payload": text},
		"Ping": {},
	}
}
