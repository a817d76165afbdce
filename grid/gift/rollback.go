package gift

import (
	"cmp"
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/script/module"
)

// A rollback marks versions in the log of deploys, which is in a slot, whereas gifts are in record
// tables. No transaction covers both, so the marks decide, and three places act on them: a sender,
// each node's poll, and the rollback itself.

// isMarked reports whether a rollback has marked the deploy that sent the gift. A later deploy of
// the same files has a higher number than the marks, so its gifts are delivered.
func (g *Record) isMarked(log module.Log) bool {
	marked := log.RolledBack(g.Checksum)
	return marked != 0 && marked >= g.Version
}

// setOrigin records the sender of a new gift, and whether its modules were rolled back.
func (s service) setOrigin(ctx context.Context, g *Record, source grid.Source) error {
	g.Sourced = true
	g.Function = source.Function
	g.Version = source.Version
	g.Checksum = module.ChecksumIn(ctx)
	if g.Version == 0 && g.Checksum == "" {
		return nil
	}
	log, err := module.Client{Calls: s.Calls}.History(ctx)
	if err != nil {
		return err
	}
	// Prefer the log, because a resumed job can send the gift of another version than its own.
	g.Checksum = cmp.Or(log.ChecksumOf(g.Version), g.Checksum)
	g.RolledBack = g.isMarked(log)
	return nil
}

// withoutRolledBack returns a roster without the gifts of marked versions, or r if it has none.
func (r *roster) withoutRolledBack(ctx context.Context, calls grid.Calls) (*roster, error) {
	if !slices.ContainsFunc(r.entries, func(e entry) bool { return e.Checksum != "" }) {
		return r, nil
	}
	log, err := module.Client{Calls: calls}.History(ctx)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(r.entries, func(e entry) bool { return e.isMarked(log) }) {
		return r, nil
	}
	rest := &roster{version: r.version, served: r.served, rolledBack: slices.Clone(r.rolledBack)}
	for _, e := range r.entries {
		if e.isMarked(log) {
			rest.rolledBack = append(rest.rolledBack, e.Name)
		} else {
			rest.entries = append(rest.entries, e)
		}
	}
	return rest, nil
}

// StopRolledBack stops the gifts of all marked versions. It returns the stopped gifts of the
// versions that a rollback to target has skipped, even if a node's poll was first to stop them. It
// also returns the active gifts without an origin that a skipped version may have sent.
func StopRolledBack(
	ctx context.Context, s *grid.Services, target uint64,
) (stopped, unknown []Record, _ error) {
	log, err := module.Client{Calls: s.Calls}.History(ctx)
	if err != nil {
		return nil, nil, err
	}
	now := s.Clock.Micros()
	since := earliestSend(log, func(k module.Kept) bool {
		return k.RolledBack && log.RolledBack(k.SHA256) > target
	})
	var all []Record
	err = s.Records.View(ctx, func(r record.Reader) (err error) {
		all, err = endingAfter(r, min(since, now), func(g *Record) bool {
			return g.isMarked(log) || !g.Sourced && g.Sent >= since
		})
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	slices.SortFunc(all, func(a, b Record) int { return cmp.Compare(a.Number, b.Number) })
	for _, g := range all {
		switch {
		case !g.Pays(now):
		case !g.Sourced:
			unknown = append(unknown, g)
		default:
			if _, err := end(ctx, s, g.Name, byRollback); err != nil {
				return stopped, unknown, err
			}
			g.RolledBack = true
		}
		if g.RolledBack && log.RolledBack(g.Checksum) > target {
			stopped = append(stopped, g)
		}
	}
	return stopped, unknown, nil
}
