package importer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"

	"github.com/thronggrid/throng/cmd/internal/importer/spool"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// state is the importer's record of its last run. The server stores it as JSON.
type state struct {
	// Run is a random number that identifies the last run that began to write.
	Run int64 `json:"run"`
	// Source identifies the source by the time of its first migration, which is the same in its
	// replicas and restored backups.
	Source int64 `json:"source"`
	// Manifest is the Run that stored the current manifest, and Blocks is the number of blocks that
	// the manifest has for each set.
	Manifest int64          `json:"manifest"`
	Blocks   map[string]int `json:"blocks"`
	Writing  bool           `json:"writing"`  // some changes in the manifest may not be written yet
	Finished bool           `json:"finished"` // Finish has deleted the manifest
	// Digest summarizes the source's items, so that an export can tell whether they have changed.
	Digest Digest `json:"digest"`
	// Misfits counts the source's rows that were left out. Earlier releases did not store it.
	Misfits *int64 `json:"misfits"`
	// Exported is the snapshot time of the last export into the source, or 0. See IsLiveCopy.
	Exported Time `json:"exported"`
}

// entry is a manifest's record of one item. A zero hash means that the item is absent.
type entry struct {
	key    []byte
	wanted uint64 // the item's hash in the source
	stored uint64 // the item's hash on the server, before the run wrote to it
	size   int    // of the key and the value, for sizing batches
	value  []byte // the item's value in the source; not stored in manifests

	written bool // set during verification if this run wrote or deleted the item
}

// append encodes the entry without its key and value. The XOR shortens unchanged items' entries.
func (e *entry) append(b []byte) []byte {
	b = pack.AppendUint(pack.AppendUint(b, e.wanted), e.stored^e.wanted)
	return pack.AppendInt(b, int64(e.size))
}

// nextEntry returns a list's next entry. It returns nil at the end, or if r.Err is set.
func nextEntry(r *spool.Reader) *entry {
	if !r.Next() {
		return nil
	}
	in := pack.NewCursor(r.Value)
	e := &entry{key: r.Key, wanted: in.Uint(), stored: in.Uint(), size: int(in.Int())}
	if r.Err = in.Err(); r.Err != nil {
		return nil
	}
	e.stored, e.value = e.stored^e.wanted, in.Rest()
	return e
}

// eachEntry calls f for each entry of a list, and stops at the first error.
func eachEntry(list *spool.List, f func(*entry) error) error {
	r := list.Reader()
	for e := nextEntry(r); e != nil; e = nextEntry(r) {
		if err := f(e); err != nil {
			return err
		}
	}
	return r.Err
}

func (x *run) loadState(ctx context.Context) (err error) {
	x.rawState, err = x.send(ctx, bulk.Request{Action: bulk.GetState})
	if err != nil || len(x.rawState) == 0 {
		return err
	}
	if err := json.Unmarshal(x.rawState, &x.state); err != nil {
		return fmt.Errorf("decode the server's import state: %w; check that --http-addr is "+
			"Throng's admin port, and not Nakama's console", err)
	}
	x.report.Resumed = x.state.Writing
	return nil
}

// saveState stores x.state. It fails if another run has changed the stored state.
func (x *run) saveState(ctx context.Context) error {
	raw, err := json.Marshal(x.state)
	if err == nil {
		_, err = x.send(ctx, bulk.Request{Action: bulk.SetState, Data: raw})
	}
	x.rawState = raw
	return err
}

// storedManifest returns a reader of the server's manifest for a set.
func (x *run) storedManifest(ctx context.Context, p *plan) *spool.Reader {
	return spool.NewReader(x.state.Blocks[p.Name], func(i int) ([]byte, error) {
		return x.send(ctx, bulk.Request{Action: bulk.GetBlock,
			Manifest: x.state.Manifest, Set: p.Name, Block: int64(i)})
	})
}

// saveManifest stops any other run, and then replaces the server's manifest atomically.
func (x *run) saveManifest(ctx context.Context) error {
	if x.state.Run = 1 + rand.Int64N(math.MaxInt64-1); x.state.Manifest == 0 {
		x.state.Source = x.source
	}
	if err := x.saveState(ctx); err != nil {
		return err
	}
	blocks := map[string]int{}
	for _, p := range x.plans {
		blocks[p.Name] = p.manifest.Blocks()
		for i := range p.manifest.Blocks() {
			data, err := p.manifest.Block(i)
			if err == nil {
				_, err = x.send(ctx, bulk.Request{Action: bulk.PutBlock,
					Manifest: x.state.Run, Set: p.Name, Block: int64(i), Data: data})
			}
			if err != nil {
				return err
			}
		}
	}
	x.state = state{Run: x.state.Run, Source: x.source, Manifest: x.state.Run, Blocks: blocks,
		Writing: true, Digest: x.digest, Misfits: new(Count(x.report.Misfits)),
		Exported: x.exported}
	return x.saveAndPrune(ctx)
}

// saveAndPrune stores x.state, and deletes all manifests except the current one.
func (x *run) saveAndPrune(ctx context.Context) error {
	if err := x.saveState(ctx); err != nil {
		return err
	}
	for {
		more, err := x.send(ctx, bulk.Request{Action: bulk.Prune, Manifest: x.state.Manifest})
		if len(more) == 0 || err != nil {
			return err
		}
	}
}

// Finish ends a move. It deletes the server's manifest, whose keys contain personal data, and makes
// later runs fail unless they set Options.Overwrite. From then on, passwords get hashes that Nakama
// cannot check. It does not use the source.
func Finish(ctx context.Context, o Options) error {
	x := newRun(o)
	switch err := x.loadState(ctx); {
	case err != nil:
		return err
	case len(x.rawState) == 0:
		return errors.New("nothing has been imported into this server")
	case x.state.Writing || x.state.Run != x.state.Manifest:
		return errors.New("the last import is incomplete: run 'throng import nakama' again first")
	}
	x.state.Finished, x.state.Run, x.state.Manifest, x.state.Blocks = true, 0, 0, nil
	if err := x.saveAndPrune(ctx); err != nil {
		return err
	}
	return x.markMove(ctx, false)
}

// markMove tells the server whether the game could still go back to Nakama.
func (x *run) markMove(ctx context.Context, moving bool) error {
	marker := account.MoveMarker()
	if !moving {
		marker.Value = nil
	}
	_, err := x.send(ctx, bulk.Request{Action: bulk.WriteItems,
		Set: account.ImportedTombstones.Name, Items: []bulk.Item{marker}})
	return err
}

// IsLiveCopy reports whether a server's export with the given snapshot time still follows the game.
// It does not once the server has imported it, because Nakama has then run on that database.
func IsLiveCopy(ctx context.Context, server record.Store, snapshot int64) (bool, error) {
	var s state
	raw, err := bulk.State(ctx, server)
	if len(raw) > 0 {
		err = json.Unmarshal(raw, &s)
	}
	return int64(s.Exported) != snapshot, err
}
