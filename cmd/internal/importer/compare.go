package importer

import (
	"bytes"
	"cmp"
	"context"
	"slices"
)

// candidate is an item that is in the source, in the server's manifest, or in both.
type candidate struct {
	entry // for the new manifest
	// expected holds the hashes that earlier runs may have left on the server. They differ only
	// after an interrupted run.
	expected [2]uint64
}

// conflicts reports whether the item must change although no import left it in its present state.
func (c *candidate) conflicts() bool {
	// An item that an interrupted run was about to replace may be absent. For example, deleting an
	// account frees its username before the new owner is written.
	halfDone := c.stored == 0 && c.expected[0] != c.expected[1]
	return c.stored != c.wanted && !slices.Contains(c.expected[:], c.stored) && !halfDone
}

// compare fills a plan's new manifest and its lists of changes, and reports conflicts.
func (x *run) compare(ctx context.Context, p *plan) error {
	b := batcher[candidate]{atOnce: batchesAtOnce}
	b.send = func(batch []candidate) error {
		var unknown []*entry
		for i := range batch {
			c := &batch[i]
			if c.stored = c.wanted; x.Overwrite || c.expected != [2]uint64{c.wanted, c.wanted} {
				unknown = append(unknown, &c.entry)
			}
		}
		return x.readHashes(ctx, p, unknown)
	}
	b.done = func(batch []candidate) {
		for i := range batch {
			c := &batch[i]
			if c.conflicts() {
				x.addFinding(&x.report.Conflicts, p.table, p.describe(c.key),
					"created, changed or deleted on Throng, and different in Nakama",
					"--overwrite replaces it with Nakama's data")
			}
			p.add(c)
		}
		x.progress.add(len(batch))
	}
	err := b.finish(x.eachCandidate(ctx, p, func(c candidate) error { return b.add(c, c.size) }))
	return cmp.Or(err, p.manifest.Flush(), p.deletes.Flush(), p.puts.Flush())
}

// eachCandidate merges the source's items with the server's manifest, in key order.
func (x *run) eachCandidate(ctx context.Context, p *plan, f func(candidate) error) error {
	manifest := x.storedManifest(ctx, p)
	old := nextEntry(manifest)
	takeOld := func() candidate {
		c := candidate{key: old.key, size: old.size,
			expected: [2]uint64{old.wanted, old.wanted}}
		if x.state.Writing {
			c.expected[1] = old.stored
		}
		old = nextEntry(manifest)
		return c
	}
	// vanished visits the manifest's entries before a key, or all remaining entries if it is nil.
	vanished := func(before []byte) error {
		for old != nil && (before == nil || bytes.Compare(old.key, before) < 0) {
			if c := takeOld(); c.expected != [2]uint64{} {
				if err := f(c); err != nil {
					return err
				}
			}
		}
		return manifest.Err
	}
	err := p.eachItem(func(key, value []byte) error {
		if err := vanished(key); err != nil {
			return err
		}
		var c candidate
		if old != nil && bytes.Equal(old.key, key) {
			c = takeOld()
		}
		c.key, c.value, c.wanted = key, value, p.Hash(key, value)
		c.size = max(c.size, len(key)+len(value))
		return f(c)
	})
	if err != nil {
		return err
	}
	return vanished(nil)
}

// add records an item in the new manifest. If the server's copy differs, it also lists the change.
func (p *plan) add(c *candidate) {
	p.buf = c.entry.append(p.buf[:0])
	p.manifest.Add(c.key, p.buf)
	if c.stored == c.wanted {
		return
	}
	list := p.puts
	if c.value == nil {
		list = p.deletes
	}
	p.buf = append(p.buf, c.value...)
	list.Add(c.key, p.buf)
	p.changes++
}
