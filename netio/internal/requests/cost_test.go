package requests

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

func sendBody(bytes, recipients int) []byte {
	r := match.SendRequest{Key: string(match.Key(grid.ID{1})),
		Data: make([]byte, bytes), To: make([]grid.SessionID, recipients)}
	return r.Append(pack.AppendArray(nil, r.Fields()))
}

// TestCostOfData checks the rates that the manual gives for the default limit.
func TestCostOfData(t *testing.T) {
	l, _, _ := connect(t)
	for _, c := range []struct{ bytes, recipients, perSecond int }{
		{100, 1, 13_385}, {100, 0, 4876}, {1024, 0, 1523}, {4096, 0, 1000}, {1, 200, 1000},
	} {
		cost := l.costOf(wire.Frame{Kind: match.KindSend, Body: sendBody(c.bytes, c.recipients)})
		if got := int(1000 * rate.Whole / cost); got != c.perSecond {
			t.Errorf("%+v: %d messages a second fit", c, got)
		}
	}
}

func FuzzCostOf(f *testing.F) {
	l, _, _ := connect(f)
	f.Add(sendBody(10, 2))
	f.Add(sendBody(10, 2)[:5])
	f.Fuzz(func(t *testing.T, body []byte) {
		cost := l.costOf(wire.Frame{Kind: match.KindSend, Body: body})
		if cost < 2*handlingBytes || cost > rate.Whole {
			t.Errorf("the cost is %d", cost)
		}
	})
}
