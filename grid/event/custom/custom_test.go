package custom

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

func TestRefusals(t *testing.T) {
	many := map[string]string{}
	for i := range PropertiesMax + 1 {
		many[fmt.Sprint(i)] = ""
	}
	for i, r := range []Request{{}, {Name: strings.Repeat("n", NameBytesMax+1)}, {Name: "\xff"},
		{Name: "n", Timestamp: -1}, {Name: "n", Timestamp: timeEnd}, {Name: "n", Properties: many},
	} {
		in := pack.NewCursor(r.Append(nil))
		if _, err := read(&in, r.Fields()); fault.CodeOf(err) != fault.InvalidArgument {
			t.Errorf("request %d: %v", i, err)
		}
	}
}

// TestRepeats checks that a resent event keeps its id, and that other users cannot produce that id.
func TestRepeats(t *testing.T) {
	var ids []string
	s := event.NewStream(event.Options{Types: Feature.Events, Clock: clock.Real(), Random: func([]byte) {},
		Take: func(line []byte) { ids = append(ids, strings.Split(string(line), ",")[1]) }})
	for _, user := range []grid.ID{{1}, {1}, {2}} {
		(&Request{Name: "n", ID: grid.ID{9}}).publish(s.NewBatch(), &grid.Caller{User: user})
	}
	if ids[0] != ids[1] || ids[0] == ids[2] {
		t.Error(ids)
	}
}

// FuzzRequest checks that accepted requests survive an encoding round trip.
func FuzzRequest(f *testing.F) {
	f.Add((&Request{"up", map[string]string{"level": "3"}, 5, grid.ID{1}}).Append(pack.AppendArray(nil, 4)))
	f.Add([]byte{0x94, 0xa1, 'x', 0x91, 0xa0})
	f.Fuzz(func(t *testing.T, b []byte) {
		in := pack.NewCursor(b)
		r, err := read(&in, in.Array())
		if err != nil {
			return
		}
		again := pack.NewCursor(r.Append(nil))
		if x, err := read(&again, r.Fields()); err != nil || !reflect.DeepEqual(x, r) {
			t.Errorf("%+v is read again as %+v, %v", r, x, err)
		}
	})
}
