package damage

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/touch"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

// touched is what the record of the modules' writes has for some filters.
type touched struct {
	touches []game.FoundTouch
	gaps    []string  // a sentence for each gap in the searched period
	doubt   time.Time // the earliest known time from which a gap may hide a write, or zero
}

// findTouched makes the nodes store their latest writes, and then searches the record.
func findTouched(
	ctx context.Context, t *adminclient.Client, filters ...game.WriteFilter,
) (found touched, _ error) {
	gaps, err := adminclient.Resend(ctx, t, game.FindTouchGaps, &route.Empty{})
	if err != nil {
		return found, err
	}
	for _, f := range filters {
		start, err := startOf(ctx, t, f)
		if err != nil {
			return found, err
		}
		found.addGaps(gaps.Gaps, start, f.To)
		for q := (game.FindRequest{WriteFilter: f}); ; {
			page, err := adminclient.Resend(ctx, t, game.FindTouches, &q)
			if err != nil {
				return found, err
			}
			found.touches = append(found.touches, page.Touches...)
			q.Cursor = page.Cursor
			if q.Cursor == "" {
				break
			}
		}
	}
	found.gaps = append(found.gaps, uncertain(found.touches)...)
	return found, nil
}

// uncertain returns a sentence about the touches that may lie outside the searched period, if any.
func uncertain(touches []game.FoundTouch) []string {
	var users []string
	for _, w := range touches {
		if w.Uncertain {
			users = append(users, grid.ID(w.User).String())
		}
	}
	if len(users) == 0 {
		return nil
	}
	slices.Sort(users)
	return []string{"some players are included because they have writes before and after the " +
		"period, although they may have none in it: " + some(slices.Compact(users))}
}

// startOf returns the earliest time of a write that f selects, or zero if that is unknown.
func startOf(ctx context.Context, t *adminclient.Client, f game.WriteFilter) (time.Time, error) {
	if f.Version == 0 {
		return f.From, nil
	}
	all, err := adminclient.Resend(ctx, t, admin.ListModuleVersions, &route.Empty{})
	if fault.CodeOf(err) == fault.Unavailable {
		return f.From, err
	}
	// Not every role may list the versions. Without the time, more gaps are reported.
	for _, v := range all.Versions {
		if v.Version == f.Version && v.Deployed.After(f.From) {
			return v.Deployed, nil
		}
	}
	return f.From, nil
}

// addGaps adds the gaps that overlap a period. A zero time leaves that end of it open.
func (d *touched) addGaps(gaps []game.TouchGap, from, to time.Time) {
	for _, g := range gaps {
		if g.To.Before(from) || !to.IsZero() && !g.From.Before(to) {
			continue
		}
		switch {
		case from.IsZero(): // the gap may be days older than the damage, so it only warns
		case g.From.After(from):
			d.doubt = earlier(d.doubt, g.From)
		default:
			d.doubt = earlier(d.doubt, from)
		}
		if text := describeGap(g); !slices.Contains(d.gaps, text) {
			d.gaps = append(d.gaps, text)
		}
	}
}

// earlier returns the earlier time, ignoring a zero one.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

func describeGap(g game.TouchGap) string {
	why := "dropped writes, because its buffer was full or the database lost data"
	switch touch.Cause(g.Cause) {
	case touch.NotKept:
		return "the record of writes has a gap before " + stamp(g.To) +
			", when it begins: players who were damaged earlier may be missing"
	case touch.Crashed:
		why = "stopped without storing its latest writes"
	case touch.Silent:
		why = "is down, or cannot store its latest writes"
	}
	return fmt.Sprintf("the record of writes has a gap from %s to %s, so players may be missing: "+
		"node %d %s", stamp(g.From), stamp(g.To), g.Node, why)
}

// sourceKey identifies a source.
type sourceKey struct {
	function          string
	version           int
	collection, board string
}

// tally counts writes by source and player.
type tally map[sourceKey]map[route.ID]int

func (t tally) add(key sourceKey, user route.ID, writes int) {
	if t[key] == nil {
		t[key] = map[route.ID]int{}
	}
	t[key][user] += writes
}

// tallyOf counts each touched object or score once.
func tallyOf(touches []game.FoundTouch) tally {
	all := tally{}
	for _, w := range touches {
		all.add(sourceKey{w.Function, w.Version, w.Collection, w.Board}, w.User, 1)
	}
	return all
}

// include merges another search for the same writes, and keeps the higher counts.
func (t tally) include(other tally) {
	for key, users := range other {
		for user, writes := range users {
			t.add(key, user, max(writes-t[key][user], 0))
		}
	}
}

func (t tally) sources() []*source {
	all := []*source{}
	for key, users := range t {
		s := &source{Function: key.function, Version: key.version, Collection: key.collection,
			Board: key.board}
		for user, writes := range users {
			s.Writes += writes
			s.Users = append(s.Users, user)
		}
		slices.SortFunc(s.Users, func(a, b route.ID) int { return bytes.Compare(a[:], b[:]) })
		all = append(all, s)
	}
	slices.SortFunc(all, func(a, b *source) int {
		return cmp.Or(cmp.Compare(a.Function, b.Function), a.Version-b.Version,
			cmp.Compare(a.Board, b.Board), cmp.Compare(a.Collection, b.Collection))
	})
	return all
}

func isOwnerless(w game.FoundTouch) bool { return w.User == route.ID{} }

// ownerless returns a sentence for each collection with touched objects that have no owner, and
// for each deleted board.
func ownerless(touches []game.FoundTouch) (sentences []string) {
	keys := map[string][]string{}
	for _, w := range touches {
		if isOwnerless(w) && w.Board != "" {
			sentences = append(sentences, fmt.Sprintf("%s has deleted the board %s, which this "+
				"restore cannot bring back", cli.Cell(w.Function), cli.Cell(w.Board)))
		} else if isOwnerless(w) {
			keys[w.Collection] = append(keys[w.Collection], cli.Cell(w.Key))
		}
	}
	for collection, all := range keys {
		slices.Sort(all)
		all = slices.Compact(all)
		sentences = append(sentences, fmt.Sprintf(
			"a restore cannot repair %s without an owner in %s: check %s by hand",
			cli.Plural(len(all), "object"), cli.Cell(collection), some(all)))
	}
	slices.Sort(sentences)
	return sentences
}
