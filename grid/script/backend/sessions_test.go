package backend_test

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/session"
)

func TestMemberBeyondTheFirstPageOfSessions(t *testing.T) {
	shards := slottest.New()
	api := backend.NewAPI(&backend.Node{Calls: shards.Client(), Clock: clock.Real()}, nil)
	last := backend.Seat{User: grid.ServersUser()}
	for conn := range uint64(session.ListMax + 1) {
		open := session.OpenRequest{User: last.User, Origin: shards.Origin(), Conn: conn + 1, Server: true}
		in := pack.NewCursor(shards.Command(t, grid.SlotOf(last.User[:]), session.KindOpen, &open))
		reply, err := session.DecodeOpenReply(&in)
		slottest.Must(t, err)
		last.Session = reply.Session
	}
	stream, err := backend.NewStream(alias.Stream{Mode: 123, Label: "servers"})
	slottest.Must(t, err)
	slottest.Must(t, api.Track(t.Context(), stream, backend.Presence{Seat: last, Hidden: true}))

	member, err := api.IsMember(t.Context(), stream, last)
	slottest.Must(t, err)
	slottest.Equal(t, member, true)
}
