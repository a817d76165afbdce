package wallet

import (
	"maps"
	"reflect"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
)

var sample = Change{grid.ID{1}, Amounts{"coins": 5, "gems": -1}, `{"for":"a win"}`, true}

// FuzzRequests checks that arbitrary requests never cause an internal error.
func FuzzRequests(f *testing.F) {
	for i, r := range []grid.Request{&GetRequest{User: grid.ID{1}}, &UpdateRequest{[]Change{sample, sample}},
		&LedgerRequest{User: grid.ID{1}, Limit: 1, Cursor: []byte("cursor")},
		&AnnotateRequest{grid.ID{1}, 1, `{"for":"a win"}`, grid.ID{}, true}, &RemoveEntryRequest{grid.ID{1}, 1}} {
		f.Add(byte(i), r.Append(nil))
	}
	f.Fuzz(func(t *testing.T, which byte, fields []byte) {
		store, err := memory.New(Feature.Tables...)
		if err != nil {
			t.Fatal(err)
		}
		Fill(t, store, grid.ID{1}, 2)
		n, in := 0, pack.NewCursor(fields)
		for ; in.Err() == nil && len(in.Rest()) > 0; n++ {
			in.Skip()
		}
		in = pack.NewCursor(fields)
		ops := Feature.Ops(grid.Services{Records: store})
		op, c := &ops[int(which)%len(ops)], &grid.Caller{User: grid.ID{9}, Server: true}
		if op.Serve != nil {
			_, err = op.Serve(t.Context(), c, &in, n, nil)
		} else if _, body, refused := op.Accept(c, &in, n, nil); refused != nil {
			err = refused
		} else {
			err = store.Update(t.Context(), func(tx record.Tx) error {
				_, err := op.Commit(tx, 1, body, nil)
				return err
			})
		}
		if code := fault.CodeOf(err); code == fault.Internal || code == fault.Unknown {
			t.Errorf("%x: %v", fields, err)
		}
	})
}

// FuzzRows checks that decoding arbitrary wallet and ledger rows never panics. Valid rows must survive an encoding
// round trip.
func FuzzRows(f *testing.F) {
	f.Add((&ledgerRow{Entry: Entry{1, 2, sample.Amounts, sample.Metadata, grid.ID{5}, 6, "f", 7, "{}", 8,
		originStaff, "id", true}}).row().Doc)
	f.Add(appendMap(nil, sample.Amounts))
	f.Fuzz(func(t *testing.T, doc []byte) {
		row := &record.Row{Key: []record.Value{record.UUID(grid.ID{1}), record.Uint(7)},
			Columns: []record.Value{record.Int(8)}, Doc: doc}
		if e, err := parseLedgerRow(row); err == nil {
			again, err := parseLedgerRow(e.row())
			if err != nil || again.Metadata != e.Metadata || !maps.Equal(again.Amounts, e.Amounts) {
				t.Errorf("%+v comes back as %+v, %v", e, again, err)
			}
		}
		row.Columns[0] = record.Uint(8)
		if w, err := parseWallet(row); err == nil {
			again, err := parseWallet(w.row())
			if err != nil || !reflect.DeepEqual(again, w) {
				t.Errorf("%+v comes back as %+v, %v", w, again, err)
			}
		}
	})
}

// FuzzReplies checks that decoded replies survive an encoding round trip.
func FuzzReplies(f *testing.F) {
	e := Entry{3, 4, sample.Amounts, sample.Metadata, grid.ID{5}, 6, "f", 7, "{}", 0, "", "", false}
	f.Add(appendLedgerReply(nil, LedgerReply{[]Entry{e, e}, []byte("next")}))
	f.Add(appendGetReply(nil, GetReply{sample.Amounts}))
	f.Fuzz(func(t *testing.T, reply []byte) {
		in := pack.NewCursor(reply)
		_, _ = decodeUpdateReply(&in)
		in = pack.NewCursor(reply)
		if r, err := decodeGetReply(&in); err == nil {
			in = pack.NewCursor(appendGetReply(nil, r))
			if again, err := decodeGetReply(&in); err != nil || !reflect.DeepEqual(again, r) {
				t.Errorf("%+v comes back as %+v, %v", r, again, err)
			}
		}
		in = pack.NewCursor(reply)
		if r, err := decodeLedgerReply(&in); err == nil {
			in = pack.NewCursor(appendLedgerReply(nil, r))
			if again, err := decodeLedgerReply(&in); err != nil || !reflect.DeepEqual(again, r) {
				t.Errorf("%+v comes back as %+v, %v", r, again, err)
			}
		}
	})
}
