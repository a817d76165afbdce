package bulk

import (
	"bytes"
	"context"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// manifests holds one row per block of a manifest, with the document {"data": bytes}. Manifests
// have positive numbers. The row with stateKey holds the importer's state.
var manifests = &record.Table{Name: "import_manifests", Bulk: true, Key: []record.Column{
	{Name: "manifest", Type: record.TypeInt},
	{Name: "set_name", Type: record.TypeString},
	{Name: "block", Type: record.TypeInt},
}}

var stateKey = []record.Value{record.Int(0), record.String(""), record.Int(0)}

// serveManifest executes the actions that use only the importer's state and manifests.
func (q *Request) serveManifest(tx record.Tx) ([]byte, error) {
	state, err := getData(tx, stateKey)
	if err != nil || q.Action == GetState {
		return state, err
	}
	retried := q.Action == SetState && bytes.Equal(state, q.Data)
	if !retried && !bytes.Equal(state, q.State) {
		return nil, errStateChanged
	}
	block := []record.Value{record.Int(q.Manifest), record.String(q.Set), record.Int(q.Block)}
	switch q.Action {
	case SetState:
		return nil, putData(tx, stateKey, q.Data)
	case GetBlock:
		return getData(tx, block)
	case PutBlock:
		return nil, putData(tx, block, q.Data)
	}
	return prune(tx, q.Manifest)
}

var errStateChanged = fault.New(fault.Aborted, "another import has started on this server, or "+
	"the server's data was replaced: run one import at a time")

// State returns the importer's state, or nil.
func State(ctx context.Context, s record.Store) (state []byte, _ error) {
	err := s.View(ctx, func(r record.Reader) (err error) {
		state, err = getData(r, stateKey)
		return err
	})
	return state, err
}

// checkState returns an error unless the stored state equals the request's.
func (q *Request) checkState(r record.Reader) error {
	state, err := getData(r, stateKey)
	if err == nil && !bytes.Equal(state, q.State) {
		return errStateChanged
	}
	return err
}

func getData(r record.Reader, key []record.Value) ([]byte, error) {
	row, err := r.Get(manifests, key...)
	if row == nil || err != nil {
		return nil, err
	}
	in := pack.NewCursor(row.Doc)
	in.Map()
	in.Skip()
	return in.Bytes(), in.Done()
}

func putData(tx record.Tx, key []record.Value, data []byte) error {
	doc := pack.AppendBytes(pack.AppendString(pack.AppendMap(nil, 1), "data"), data)
	return tx.Put(manifests, &record.Row{Key: key, Doc: doc})
}

// prune implements the action Prune.
func prune(tx record.Tx, keep int64) ([]byte, error) {
	const blocks = 16 // deleted per transaction
	bound := func(manifest int64) []record.Value { return []record.Value{record.Int(manifest)} }
	for _, others := range []record.Range{
		{From: bound(1), To: bound(keep - 1), Limit: blocks},
		{From: bound(max(keep+1, 1)), Limit: blocks},
	} {
		page, err := tx.Scan(manifests, others)
		if err != nil {
			return nil, err
		}
		if len(page.Rows) > 0 {
			return []byte{1}, tables.Delete(tx, manifests, page.Rows)
		}
	}
	return nil, nil
}
