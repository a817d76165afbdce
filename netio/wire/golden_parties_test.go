package wire

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
)

// partyVectors returns the test vectors for a party that Alice leads and Bob joins.
func partyVectors(w *world) goldens {
	all := goldens{}
	id := grid.ID{0: 0x9a, 15: 0x01}
	w.alice.Names, w.bob.Names = grid.Names{Username: "Alice"}, grid.Names{Username: "Bob", DisplayName: "Bøb"}
	one, bob := &party.Request{Party: id}, &party.MemberRequest{Party: id, Session: w.bob.Session}
	settings := names("seq", "low", "stream", "open", "hidden", "size", "label")
	to := party.Settings{Size: 4, Label: "größe"}
	about, member := names("seq", "low", "stream", "session id"), names("stream", "member")
	whole := names("stream", "open", "hidden", "size", "label", "leader", "members", "requests")
	ended := names("stream", "why")

	w.ask(all, "party_create", "a player makes a party for four, who asks the leader to join", &w.alice,
		writeOf(party.KindCreate, 50, 1, 1, &party.SettingsRequest{Party: id, Settings: to}), settings, nil)
	w.push(all, "party_joined", "the session is in the party", party.KindJoined, whole)
	w.ask(all, "party_join", "another one asks to join", &w.bob,
		readOf(party.KindJoin, grid.Leader, 51, one), names("stream"), names("in"))
	w.push(all, "party_asked", "the leader hears who asks", party.KindAsked, member)
	w.ask(all, "party_get", "how the party is, with who asks to join, for the leader", &w.alice,
		readOf(party.KindGet, grid.Leader, 52, one), names("stream"), whole)
	w.ask(all, "party_accept", "the leader lets him in", &w.alice,
		readOf(party.KindAccept, grid.Leader, 53, bob), about[2:], nil)
	w.ask(all, "party_promote", "the leader makes another one the leader", &w.alice,
		writeOf(party.KindPromote, 54, 3, 3, bob), about, nil)
	w.push(all, "party_led", "who leads the party now", party.KindLed, member)
	to.Open = true
	w.ask(all, "party_update", "the leader opens the party: the size stays", &w.bob,
		writeOf(party.KindUpdate, 55, 1, 1, &party.SettingsRequest{Party: id, Settings: to}), settings, nil)
	w.push(all, "party_updated", "the party has other settings", party.KindUpdated, settings[2:])
	w.ask(all, "party_remove", "the leader removes a member", &w.bob, writeOf(party.KindRemove, 56, 2, 2,
		&party.MemberRequest{Party: id, Session: w.alice.Session}), about, nil)
	w.push(all, "party_ended_removed", "the session was removed", party.KindEnded, ended)
	why := session.PartyRemoved.Err()
	ending := &session.EndingRequest{Key: party.Key(id), Session: w.alice.Session}
	all["presence_ending"] = golden{"a player asks why she is no longer in the party",
		readOf(session.KindEnding, grid.Leader, 59, ending), names("stream", "session id")}
	all["presence_ending_reply"] = golden{"she was removed", frameOf(session.KindEnding, Reply, 59,
		pack.CodecOf[session.Refused]().Append(nil,
			session.Refused{Key: ending.Key, Code: why.Code, Message: why.Message, Reason: why.Reason})),
		names("stream", "code", "message", "reason")}
	w.ask(all, "party_leave", "who is in no party leaves it: nothing happens", &w.alice,
		writeOf(party.KindLeave, 57, 0, 0, one), names("seq", "low", "stream"), nil)
	w.ask(all, "party_close", "the leader ends the party", &w.bob,
		writeOf(party.KindClose, 58, 3, 3, one), names("seq", "low", "stream"), nil)
	w.push(all, "party_ended", "the party has ended", party.KindEnded, ended)
	return all
}
