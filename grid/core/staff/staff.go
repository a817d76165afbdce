// Package staff stores staff accounts and named API keys as small documents in one slot, so they
// are replicated, are part of backups and need no database. Package netio/admin/access defines the
// documents' contents. No operation exposes them to clients, backends or scripts.
//
// Reads go to the slot's leader, and a write succeeds only if the document is unchanged since it
// was read. A change is therefore visible on every node as soon as it is acknowledged.
package staff

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Limits of the stored documents. Changing them needs a new feature level.
const (
	// DocumentsMax is the maximum total number of staff accounts, login links and named keys.
	DocumentsMax = 2000

	documentBytesMax = 8 << 10
	listMax          = 101
)

const (
	kindSwap grid.Kind = 0x3281 // swapCommand → []
	kindList grid.Kind = 0x3291 // listQuery → [documents...]

	unknownCommand = "staff accounts have no command"
)

// Feature registers the staff documents with a node.
var Feature = grid.Feature{
	Kinds: 0x3200,
	Since: 3,
	Lacks: unknownCommand,
	Ops:   func(grid.Services) []grid.Op { return nil },
	// Frees is set because the state is bounded, and staff must be able to log in to a full node.
	Internal: []grid.Op{{Kind: kindSwap, Name: "staff.swap", Write: true, Frees: true}},
	State:    grid.StateOf(func() *documents { return &documents{} }, decodeDocuments),
	Things:   [2]string{"staff_and_keys"},
}

// Home returns the slot that holds the documents.
func Home() grid.Slot { return grid.SlotOf("throng/staff") }

// Document is a value with its key.
//
//codec:generate append=.append decode=decodeDocument
type Document struct {
	Key, Value string
	// Expires, if not zero, is the time in Unix microseconds after which the document may be
	// deleted. Reads return the document until then, so readers must check the time themselves.
	Expires int64
}

//codec:generate command
type swapCommand struct {
	old string
	Document
}

//codec:generate command
type listQuery struct {
	prefix, from string
	limit        int `codec:"uint=listMax"`
}

// Swap stores d if the current value is old, and otherwise fails with fault.Aborted. An empty value
// stands for a missing document, so Swap also creates and deletes.
func Swap(ctx context.Context, calls grid.Calls, old string, d Document) error {
	_, err := calls.Command(ctx, Home(), kindSwap, appendSwapCommand(nil, swapCommand{old, d}))
	return err
}

// Get returns the value of a document, or "" if there is none.
func Get(ctx context.Context, calls grid.Calls, key string) (string, error) {
	all, err := List(ctx, calls, key, "", 1)
	if len(all) == 0 || all[0].Key != key {
		return "", err
	}
	return all[0].Value, err
}

// List returns up to limit (at most 101) documents whose keys have the prefix, in key order,
// starting at the key prefix+from.
func List(
	ctx context.Context, calls grid.Calls, prefix, from string, limit int,
) ([]Document, error) {
	query := appendListQuery(nil, listQuery{prefix, prefix + from, limit})
	b, err := calls.Query(ctx, Home(), kindList, query)
	if err != nil {
		return nil, err
	}
	in := pack.NewCursor(b)
	all := make([]Document, in.Array())
	for i := range all {
		all[i], _ = decodeDocument(&in) // the cursor keeps the error
	}
	return all, in.Done()
}
