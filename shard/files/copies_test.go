package files

import (
	"bytes"
	"testing"

	"github.com/thronggrid/throng/grid/pack"
)

func FuzzWant(f *testing.F) {
	want := Want{Group: 1, Kind: wantInventory, Names: make([]byte, 17), Periods: []periodID{{"daily", 60}}}
	f.Add(want.Append(nil))
	f.Fuzz(func(t *testing.T, data []byte) {
		_ = new(gapList).decode(new(pack.NewCursor(data)))
		var w, again Want
		if w.Decode(new(pack.NewCursor(data))) != nil {
			return
		}
		splitNames(w.Names)
		err := again.Decode(new(pack.NewCursor(w.Append(nil))))
		if err != nil || !bytes.Equal(again.Append(nil), w.Append(nil)) {
			t.Errorf("%+v is decoded as %+v: %v", w, again, err)
		}
	})
}
