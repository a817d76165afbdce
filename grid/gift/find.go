package gift

import (
	"context"
	"math"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/script/module"
)

// loadingMax is how long before their activation modules can send a gift, while they load.
const loadingMax = 2 * time.Minute

// findPageMax is small, because the caller may read the list of each gift on a page.
const findPageMax = 20

// Pays reports whether players can still receive the gift.
func (g *Gift) Pays(now int64) bool { return !g.Stopped && g.Ends > now }

// earliestSend returns the earliest time at which one of the chosen deploys can have sent a gift.
// It returns math.MaxInt64 if none is chosen.
func earliestSend(log module.Log, chosen func(module.Kept) bool) int64 {
	earliest := int64(math.MaxInt64)
	for _, k := range log {
		if chosen(k) {
			earliest = min(earliest, loadingStart(log, k))
		}
	}
	return earliest
}

// loadingStart returns the earliest time at which a deploy can have loaded. A deploy replaces the
// version that is active when it starts, so it is not older than that version.
func loadingStart(log module.Log, k module.Kept) int64 {
	start := k.Time - loadingMax.Microseconds()
	for _, earlier := range log {
		if earlier.Version < k.Version {
			start = max(start, earlier.Time)
		}
	}
	return min(start, k.Time) // the clocks of two nodes can differ
}

// Find returns a page of the gifts that the selected server code has sent, oldest first, and the
// next page's cursor or nil. It includes the gifts without an origin that the code may have sent.
func Find(
	ctx context.Context, s *grid.Services, w grid.Writes, cursor []byte,
) (found []Record, next []byte, _ error) {
	page, err := tables.Scan(ctx, s.Records, gifts,
		record.Range{Index: byNumber, After: cursor, Limit: findPageMax})
	if err != nil || len(page.Rows) == 0 {
		return nil, nil, err
	}
	log, err := module.Client{Calls: s.Calls}.History(ctx)
	if err != nil {
		return nil, nil, err
	}
	for _, row := range page.Rows {
		g, err := parseRecord(row)
		if err != nil {
			return nil, nil, err
		}
		if g.matches(w, log) {
			found = append(found, g)
		}
	}
	return found, page.Next, nil
}

func (g *Record) matches(w grid.Writes, log module.Log) bool {
	checksum := log.ChecksumOf(w.Version) // empty if w has no version, or one that is not logged
	if !g.Sourced {
		start := earliestSend(log, func(k module.Kept) bool { return k.Version == w.Version })
		return w.Has(w.Source, g.Sent) && (checksum == "" || g.Sent >= start)
	}
	source := g.Source()
	// Modules have no number yet while a node starts with new files.
	if source.Version == 0 && checksum != "" && checksum == g.Checksum {
		source.Version = w.Version
	}
	return g.Function != "" && w.Has(source, g.Sent)
}
