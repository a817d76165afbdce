package callback

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/storage"
)

// SetIndexes replaces a node's storage indexes with the indexes that the scripts registered. On
// error it changes nothing.
func (s *Set) SetIndexes(indexes *index.Indexes) error {
	all, err := s.Indexes()
	if err != nil {
		return err
	}
	return indexes.Set(all)
}

// Indexes validates the registered storage indexes and returns them with their filters.
func (s *Set) Indexes() ([]index.Definition, error) {
	all := slices.Clone(s.Definitions)
	slices.SortFunc(all, func(a, b index.Definition) int { return strings.Compare(a.Name, b.Name) })
	for i := range all {
		all[i].Only = all[i].Only && !s.WholeObjects
	}
	for k := range s.Registered {
		if k.Mode != nk.IndexFilter {
			continue
		}
		i := slices.IndexFunc(all, func(d index.Definition) bool { return d.Name == k.Name })
		if i < 0 {
			return nil, fmt.Errorf("the modules have a filter for the storage index %q, and no "+
				"such index: register it with register_storage_index", k.Name)
		}
		all[i].Filter = s.filter(k)
	}
	return all, index.Check(all...)
}

// filter wraps the script function that decides whether a storage object belongs in an index. The
// filter runs on the index's goroutine. If the script fails, the object is left out of the index.
func (s *Set) filter(k nk.Key) func(context.Context, *storage.Object) bool {
	var failures atomic.Uint64
	return func(ctx context.Context, o *storage.Object) (include bool) {
		err := s.Runtime.Enter(ctx, k, func(vm nk.VM, run Run) error {
			var arg any = o
			if vm != nil {
				arg = nk.StorageObject(o)
			}
			out, err := run(k, 1, arg)
			if err == nil && out[0].Kind != nk.KindBool {
				err = fmt.Errorf("it returned a %s instead of a boolean", out[0].Kind)
			}
			include = err == nil && out[0].Truthy
			return err
		})
		if err != nil && ctx.Err() == nil {
			// The filter may fail for millions of objects, so log only failures 1, 2, 4, 8, etc.
			n := failures.Add(1)
			if n&(n-1) == 0 {
				s.Host.Log.Warn("the filter of a storage index failed; the object is not indexed",
					"index", k.Name, "key", o.Key, "user", o.Owner, "error", err, "times", n)
			}
		}
		return include
	}
}
