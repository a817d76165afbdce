package netio

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/gobwas/ws/wsutil"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/matchmaker"
)

// ticketIDs wraps shards, and reports the request ID of each new matchmaker ticket.
type ticketIDs struct {
	grid.Shards
	ids chan grid.RequestID
}

type ticketIDsClient struct {
	grid.ShardClient
	ids chan grid.RequestID
}

func (s ticketIDs) Open(d grid.Deliver) grid.ShardClient {
	return ticketIDsClient{s.Shards.Open(d), s.ids}
}

func (c ticketIDsClient) Write(s grid.Slot, kind grid.Kind, id grid.RequestID, body []byte, ref grid.Ref) error {
	if kind == matchmaker.KindAdd {
		c.ids <- id
	}
	return c.ShardClient.Write(s, kind, id, body, ref)
}

// TestRealtimeSocketsShareRequestIDs checks that all Nakama sockets write under one client ID, so that slots need no
// deduplication state per socket. It also checks that each request ID is released when its write is answered.
func TestRealtimeSocketsShareRequestIDs(t *testing.T) {
	ids := make(chan grid.RequestID, 1)
	s := serve(t, func(o *Options) {
		o.Detect, o.Shards = detectEnvelopes, ticketIDs{o.Shards, ids}
		for _, op := range slot.Ops(new(grid.Services)) {
			if op.Kind == matchmaker.KindAdd {
				o.Ops = append(o.Ops, op)
			}
		}
	})
	var last grid.RequestID
	for i := range 3 {
		e := s.openEnvelopes("json", fmt.Sprint("player-json-", i), "lobby")
		err := wsutil.WriteClientText(e, []byte(`{"cid":"8","matchmaker_add":{"min_count":2,"max_count":2}}`))
		if err != nil {
			t.Fatal(err)
		}
		var reply []byte
		for !bytes.Contains(reply, []byte(`"cid":"8"`)) {
			reply = e.reads()
		}
		if len(ids) == 0 {
			t.Fatalf("no ticket reached the shards: %s", reply)
		}
		id := <-ids
		if id.Seq != last.Seq+1 || id.Low != id.Seq || i > 0 && id.Client != last.Client {
			t.Fatalf("socket %d used %+v after %+v", i, id, last)
		}
		last = id
	}
}
