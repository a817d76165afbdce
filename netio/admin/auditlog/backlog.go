package auditlog

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"sync"

	"github.com/thronggrid/throng/grid/core/audit"
)

// pending is an entry that is not stored yet.
type pending struct {
	Class audit.Class `json:"class"`
	audit.Entry
}

// backlog holds the entries that wait to be stored. It mirrors them to a file, because repairing a
// cluster usually restarts the node.
type backlog struct {
	file string
	log  *slog.Logger

	mu      sync.Mutex
	entries []pending // oldest first
	unsaved bool      // the file is out of date
	dropped int       // entries dropped since the last warning
}

func (b *backlog) empty() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.entries) == 0
}

// add queues an entry, replacing an earlier one with the same id. If the backlog is full, it drops
// the oldest entry of the least important class. A change is saved to the file before add returns.
// Other entries can be frequent, so they are saved by the next drain.
func (b *backlog) add(p pending) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.entries = slices.DeleteFunc(b.entries, func(old pending) bool { return old.ID == p.ID })
	if b.entries = append(b.entries, p); len(b.entries) > BacklogMax {
		i := slices.Index(b.entries, slices.MaxFunc(b.entries,
			func(x, y pending) int { return cmp.Compare(x.Class, y.Class) }))
		b.entries = slices.Delete(b.entries, i, i+1)
		b.dropped++
	}
	if b.unsaved = true; p.Class == audit.Changes {
		b.save()
	}
}

// drainBatch is the number of entries that drain stores concurrently.
const drainBatch = 32

// drain stores entries until the backlog is empty or an attempt fails.
func (b *backlog) drain(store func(pending) error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for failed := false; !failed && len(b.entries) > 0; {
		batch := slices.Clone(b.entries[:min(len(b.entries), drainBatch)])
		errs := make([]error, len(batch))
		b.mu.Unlock()
		var all sync.WaitGroup
		for i, p := range batch {
			all.Go(func() { errs[i] = store(p) })
		}
		all.Wait()
		b.mu.Lock()
		if failed = errors.Join(errs...) != nil; !failed {
			b.unsaved = true
			b.entries = slices.DeleteFunc(b.entries,
				func(p pending) bool { return slices.Contains(batch, p) })
		}
	}
	if b.dropped > 0 {
		b.log.Warn("the audit backlog is full, so some entries are only in this log and the "+
			"event stream", "dropped", b.dropped)
		b.dropped = 0
	}
	b.save()
}

// save brings the file up to date. The caller holds b.mu.
func (b *backlog) save() {
	if b.file == "" || !b.unsaved {
		return
	}
	b.unsaved = false
	text, err := json.Marshal(b.entries)
	if len(b.entries) == 0 {
		err = os.RemoveAll(b.file)
	} else if err = cmp.Or(err, os.WriteFile(b.file+".new", text, 0o600)); err == nil {
		err = os.Rename(b.file+".new", b.file)
	}
	if err != nil {
		b.log.Warn("failed to save the audit backlog; a restart would lose it", "error", err)
	}
}

func (b *backlog) load() {
	text, err := os.ReadFile(b.file)
	if err == nil {
		err = json.Unmarshal(text, &b.entries)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		b.entries = nil
		b.log.Warn("failed to read the audit backlog", "file", b.file, "error", err)
	}
}
