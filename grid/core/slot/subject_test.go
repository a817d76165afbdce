package slot

import (
	"maps"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
)

// subjectOf pairs a request with the expected name of the object that it changes.
type subjectOf struct {
	fields int
	append []func([]byte) []byte
	name   string
}

func partySubjects() map[grid.Kind]subjectOf {
	id := grid.ID{2}
	all := map[grid.Kind]subjectOf{}
	for kind, r := range map[grid.Kind]grid.Request{
		party.KindCreate: &party.SettingsRequest{Party: id}, party.KindUpdate: &party.SettingsRequest{Party: id},
		party.KindLeave: &party.Request{Party: id}, party.KindClose: &party.Request{Party: id},
		party.KindRemove:  &party.MemberRequest{Party: id, Session: 9},
		party.KindPromote: &party.MemberRequest{Party: id, Session: 9},
	} {
		all[kind] = subjectOf{r.Fields(), []func([]byte) []byte{r.Append}, id.String()}
	}
	return all
}

// longName is so long that its length takes two bytes in a command.
func boardSubjects() map[grid.Kind]subjectOf {
	board := leaderboard.CreateRequest{Board: "b"}
	score := leaderboard.SubmitRequest{Board: "b", Owner: grid.ID{1}}
	write := leaderboard.WriteRequest{Board: "b", Owner: grid.ID{1}}
	record := leaderboard.RemoveRequest{Board: "b", Owner: grid.ID{1}}
	entry := leaderboard.JoinRequest{Board: "b", Owner: grid.ID{1}}
	more := leaderboard.AttemptsRequest{Board: "b", Owner: grid.ID{1}}
	gone := leaderboard.DeleteRequest{Board: "b"}
	keep := leaderboard.KeepRequest{Board: "b", Seconds: 1}
	edit, ranks := leaderboard.EditRequest{Board: "b"}, leaderboard.RanksRequest{Board: "b"}
	release := leaderboard.ReleaseRequest{Board: "b", Period: 1}
	return map[grid.Kind]subjectOf{
		leaderboard.KindCreate:        {board.Fields(), []func([]byte) []byte{board.Append}, "b"},
		leaderboard.KindDelete:        {gone.Fields(), []func([]byte) []byte{gone.Append}, "b"},
		leaderboard.KindKeep:          {keep.Fields(), []func([]byte) []byte{keep.Append}, "b"},
		leaderboard.KindRanks:         {ranks.Fields(), []func([]byte) []byte{ranks.Append}, "b"},
		leaderboard.KindEdit:          {edit.Fields(), []func([]byte) []byte{edit.Append}, "b"},
		leaderboard.KindSubmit:        {score.Fields(), []func([]byte) []byte{score.Append}, "b"},
		leaderboard.KindWrite:         {write.Fields(), []func([]byte) []byte{write.Append}, "b"},
		leaderboard.KindAttempt:       {write.Fields(), []func([]byte) []byte{write.Append}, "b"},
		leaderboard.KindWithdraw:      {record.Fields(), []func([]byte) []byte{record.Append}, "b"},
		leaderboard.KindJoin:          {entry.Fields(), []func([]byte) []byte{entry.Append}, "b"},
		leaderboard.KindAddAttempts:   {more.Fields(), []func([]byte) []byte{more.Append}, "b"},
		leaderboard.KindRemove:        {record.Fields(), []func([]byte) []byte{record.Append}, "b"},
		leaderboard.KindRelease:       {release.Fields(), []func([]byte) []byte{release.Append}, "b"},
		leaderboard.KindSubmitRecord:  {write.Fields(), []func([]byte) []byte{write.Append}, "b"},
		leaderboard.KindSubmitAttempt: {write.Fields(), []func([]byte) []byte{write.Append}, "b"},
	}
}

var longName = strings.Repeat("l", grid.StreamNameBytesMax)

// Command.Subject must return the same key that Prepare used to route the command.
func TestSubject(t *testing.T) {
	caller := grid.Caller{User: grid.ID{1}, Server: true, Session: 9}
	room := func(b []byte) []byte { return grid.AppendStream(b, grid.AppendKey(nil, grid.StreamRoom, longName)) }
	number := func(b []byte) []byte { return pack.AppendUint(b, 1) }
	text := func(b []byte) []byte { return pack.AppendString(b, "hi") }
	end := session.EndRequest{Session: 9}
	join := session.JoinRequest{User: caller.User, Key: string(grid.AppendKey(nil, grid.StreamRoom, "lobby"))}
	leave := session.LeaveRequest{User: join.User, Key: join.Key}
	requests := map[grid.Kind]subjectOf{
		session.KindTrack:   {1, []func([]byte) []byte{room}, caller.User.String()},
		session.KindUntrack: {1, []func([]byte) []byte{room}, caller.User.String()},
		session.KindEnd:     {end.Fields(), []func([]byte) []byte{end.Append}, caller.User.String()},
		session.KindJoin:    {join.Fields(), []func([]byte) []byte{join.Append}, caller.User.String()},
		session.KindLeave:   {leave.Fields(), []func([]byte) []byte{leave.Append}, caller.User.String()},
		chat.KindSend:       {2, []func([]byte) []byte{room, text}, longName},
		chat.KindUpdate:     {3, []func([]byte) []byte{room, number, text}, longName},
		chat.KindRemove:     {2, []func([]byte) []byte{room, number}, longName},
	}
	maps.Copy(requests, boardSubjects())
	maps.Copy(requests, partySubjects())
	for _, op := range Ops(new(grid.Services)) {
		if !op.Write || op.Commit != nil || Subject(places[op.Kind>>8]).String() == "" {
			continue
		}
		r, known := requests[op.Kind]
		delete(requests, op.Kind)
		if !known {
			t.Errorf("%s is not tested", op.Name)
			continue
		}
		var b []byte
		for _, f := range r.append {
			b = f(b)
		}
		in := pack.NewCursor(b)
		key, body, err := op.Prepare(&caller, &in, r.fields, nil)
		if err != nil {
			t.Errorf("%s: %v", op.Name, err)
			continue
		}
		c := Command{Kind: op.Kind, Body: body}
		sort, got := c.Subject()
		if sort == NoSubject || string(got) != string(key) || sort.Name(string(got)) != r.name {
			t.Errorf("%s is about %d %q, and went to %q", op.Name, sort, got, key)
		}
	}
	if len(requests) > 0 {
		t.Errorf("%d requests are of features that say no more what they change", len(requests))
	}
	for _, c := range []*Command{
		{Kind: KindDue, Body: AppendDue(nil)},
		{Kind: chat.KindSend, Body: AppendDue(nil)},
		{Kind: chat.KindSend, Body: nil},
		{Kind: 0x7701, Body: pack.AppendString(pack.AppendArray(nil, 1), "b")},
	} {
		if sort, key := c.Subject(); sort != NoSubject {
			t.Errorf("%#x is about %d %q", c.Kind, sort, key)
		}
	}
}

func TestAStripeIsItsBoard(t *testing.T) {
	c := Command{Kind: leaderboard.KindSubmit,
		Body: pack.AppendString(pack.AppendArray(nil, 1), "b\x007b.4.2")}
	if sort, key := c.Subject(); sort.String() != "board" || string(key) != "b" {
		t.Errorf("%d %q", sort, key)
	}
}
