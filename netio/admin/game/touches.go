package game

import (
	"cmp"
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/touch"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes that read the record of package touch, and repair scores.
var (
	FindTouches = route.New(route.Spec{Name: "storage.touches",
		Pattern: "GET /admin/storage/touches", Scope: route.StorageRead, Export: true,
		Doc: "Find the objects and scores that server code has changed"}, findTouches)
	FindTouchGaps = route.New(route.Spec{Name: "storage.touch_gaps",
		Pattern: "GET /admin/storage/touches/gaps", Scope: route.StorageRead, Slow: true,
		Doc: "Update the record of changes by server code, and list its gaps"}, findTouchGaps)
	RestoreScores = route.New(route.Spec{Name: "score.restore",
		Pattern: "POST /admin/scores/restore", Doc: "Replace scores with those in a backup",
		Scope: route.BoardsWrite, Changes: true, Slow: true, BodyBytes: 64 << 20}, restoreScores)

	touchRoutes = route.List(FindTouches, FindTouchGaps, RestoreScores)
)

// FlushTouches makes all live nodes store their touches, and waits for them for a limited time.
// It returns when it began, in Unix microseconds by the slowest clock.
type FlushTouches func(context.Context) int64

// TouchTarget names an object, or a score if Board is set; see touch.Target.
type TouchTarget struct {
	Collection string `json:"collection,omitempty"`
	Key        string `json:"key,omitempty"`
	Board      string `json:"board,omitempty"`
	Period     int    `json:"period,omitempty"`
}

func targetOf(t *touch.Touch) TouchTarget {
	return TouchTarget{t.Collection, t.Key, t.Board, int(t.Period)}
}

// FoundTouch sums up one source's writes to an object or score.
type FoundTouch struct {
	User     route.ID `json:"user_id"`
	Function string   `json:"function"`
	Version  int      `json:"version"`
	TouchTarget
	First time.Time `json:"first"` // the earliest possible time of a matching write
	// Uncertain says that the first and the last write are both outside the searched period.
	Uncertain bool `json:"uncertain,omitempty"`
	// Backup is when the backup was taken from which a restore has undone the writes, if one has.
	Backup time.Time `json:"backup,omitzero"`
}

// FoundTouches is a page of a search, ordered by player. An empty page need not be the last.
type FoundTouches struct {
	Touches []FoundTouch `json:"touches"`
	Cursor  string       `json:"cursor,omitempty"`
}

func findTouches(c *route.Call, q *FindRequest) (out FoundTouches, _ error) {
	filter, badFilter := q.writes()
	cursor, err := decodeCursor(q.Cursor)
	err = cmp.Or(badFilter, err)
	for until := time.Now().Add(2 * time.Second); err == nil; {
		var page []touch.Touch
		page, cursor, err = touch.Scan(c, c.Records, cursor)
		for i := range page {
			if t := &page[i]; t.Matches(&filter) {
				out.Touches = append(out.Touches, foundTouch(t, &filter))
			}
		}
		if cursor == nil || len(out.Touches) >= record.RowsMax || time.Now().After(until) {
			break
		}
	}
	out.Cursor = encodeCursor(cursor)
	return out, err
}

func foundTouch(t *touch.Touch, filter *grid.Writes) FoundTouch {
	found := FoundTouch{User: route.ID(t.Owner), Function: t.Function, Version: int(t.Version),
		TouchTarget: targetOf(t), First: timeOf(t.FirstIn(filter))}
	found.Uncertain = t.First < filter.From && filter.To != 0 && t.Last >= filter.To
	if t.Repaired(filter) {
		found.Backup = timeOf(t.Backup)
	}
	return found
}

// TouchGaps lists the periods in which the record may be incomplete, oldest first.
type TouchGaps struct {
	Gaps []TouchGap `json:"gaps"`
}

// TouchGap is a touch.Gap.
type TouchGap struct {
	Cause string    `json:"cause"` // "not_kept", "crashed", "silent" or "dropped"
	Node  int       `json:"node,omitempty"`
	From  time.Time `json:"from,omitzero"`
	To    time.Time `json:"to"`
}

func findTouchGaps(c *route.Call, _ *route.Empty) (TouchGaps, error) {
	gaps, err := touch.Gaps(c, c.Records, route.Service[FlushTouches](c)(c))
	return TouchGaps{convert(gaps, func(g touch.Gap) TouchGap {
		return TouchGap{string(g.Cause), int(g.Node), timeOf(g.From), timeOf(g.To)}
	})}, err
}
