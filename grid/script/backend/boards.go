package backend

import (
	"cmp"
	"context"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
	"github.com/thronggrid/throng/grid/nakama/oldcursor"
	"github.com/thronggrid/throng/grid/script/job"
)

// Operators maps Nakama's names of score operators to their values. It must not be modified.
var Operators = map[string]leaderboard.Operator{"best": leaderboard.Best, "set": leaderboard.Set,
	"incr": leaderboard.Incr, "increment": leaderboard.Incr,
	"decr": leaderboard.Decr, "decrement": leaderboard.Decr}

// SortOrders maps Nakama's names of sort orders to their values. It must not be modified.
var SortOrders = map[string]leaderboard.Sort{
	"asc": leaderboard.Ascending, "ascending": leaderboard.Ascending,
	"desc": leaderboard.Descending, "descending": leaderboard.Descending}

const ignoredSettings = "a module's settings for an existing leaderboard or tournament are " +
	"ignored: use a new id, or delete the board and its records with 'throng admin board delete'"

const ignoredRanks = "a board's ranks stay as they are, although a module creates it with the " +
	"opposite setting: to change them, use 'throng admin board ranks'"

// DisableRanks turns a board's ranks off.
func (a *API) DisableRanks(ctx context.Context, board string) error {
	return run(ctx, a, leaderboard.SetRanks, &leaderboard.RanksRequest{Board: board})
}

// CreateBoard creates a leaderboard or a tournament. As on Nakama, an existing one keeps its
// settings and causes no error. If they differ from the request, warn is called.
func (a *API) CreateBoard(
	ctx context.Context, r *leaderboard.CreateRequest, warn func(message string, attributes ...any),
) error {
	r.Keep = leaderboard.NakamaKeep(r.Schedule, a.node.Clock.Micros()/1e6)
	exists := a.createAndWait(ctx, r)
	if fault.CodeOf(exists) != fault.AlreadyExists {
		return exists
	}
	if r.Tournament != nil {
		if _, err := a.Tournament(ctx, r.Board); err != nil {
			return cmp.Or(IgnoreMissing(err), exists)
		}
	}
	info, err := Do(ctx, a.Client, leaderboard.Info, &leaderboard.InfoRequest{Board: r.Board})
	if err != nil {
		warn(ignoredSettings, "board", r.Board, "error", err)
	} else if names := differentSettings(r, &info); slices.Equal(names, []string{"ranks"}) {
		warn(ignoredRanks, "board", r.Board)
	} else if len(names) > 0 {
		warn(ignoredSettings, "board", r.Board, "settings", strings.Join(names, ", "))
	}
	return nil
}

// How often, and at what interval, a module retries while stripes are being created or deleted.
const (
	stripeRetries = 500
	stripePause   = 20 * time.Millisecond
)

// createAndWait creates a board and waits for its stripes, which other slots create and delete in
// the background. Modules expect to write right after creating, and to create right after deleting.
func (a *API) createAndWait(ctx context.Context, r *leaderboard.CreateRequest) error {
	created := a.retryWhilePending(ctx, r.Board, func() error {
		return run(ctx, a, leaderboard.Create, r)
	})
	// Wait for an existing board too, because another node may just have created it.
	exists := created == nil || fault.CodeOf(created) == fault.AlreadyExists
	if !exists || r.Stripes < 2 {
		return created
	}
	err := a.retryWhilePending(ctx, r.Board, func() error {
		return leaderboard.CheckStripes(job.WithoutHistory(ctx), a.Calls, r.Board)
	})
	if job.Recorded(ctx) { // a job retries its writes, and must get the same result in every run
		return created
	}
	return cmp.Or(IgnoreMissing(err), created)
}

func (a *API) retryWhilePending(ctx context.Context, board string, try func() error) error {
	for retries := 0; ; retries++ {
		err := try()
		if !leaderboard.StripesPending(err, board) || retries == stripeRetries || ctx.Err() != nil {
			return err
		}
		a.vm.Wait(func() { clock.Wait(a.node.Clock, stripePause, ctx.Done()) })
	}
}

// differentSettings compares only the settings that a module has chosen, so never Keep.
func differentSettings(r *leaderboard.CreateRequest, has *leaderboard.InfoReply) (names []string) {
	for name, same := range map[string]bool{
		"authoritative":    r.Authoritative == has.Authoritative,
		"sort order":       r.Sort == has.Sort,
		"operator":         r.Operator == has.Operator,
		"reset schedule":   cron.Normalize(r.Schedule) == cron.Normalize(has.Schedule),
		"metadata":         sameMetadata(r.Metadata, has.Metadata),
		"ranks":            r.Unranked == has.Unranked,
		"stripes":          r.Stripes == 0 || r.Stripes == has.Stripes,
		"tournament rules": sameRules(r.Tournament, has.Tournament),
	} {
		if !same {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// sameMetadata ignores formatting, which differs on a board that was imported from Nakama.
func sameMetadata(a, b string) bool {
	var x, y any
	return a == b || json.Unmarshal([]byte(cmp.Or(a, "{}")), &x) == nil &&
		json.Unmarshal([]byte(cmp.Or(b, "{}")), &y) == nil && reflect.DeepEqual(x, y)
}

func sameRules(requested, has *leaderboard.Rules) bool {
	if requested == nil || has == nil {
		return requested == has
	}
	r := *requested
	r.Start, r.Created = cmp.Or(r.Start, has.Start), has.Created
	return r == *has
}

// Board is a leaderboard's definition.
type Board struct {
	Name string
	leaderboard.InfoReply
}

// PreviousReset returns when the current period began, in Unix seconds, or 0 without a schedule.
func (b *Board) PreviousReset() int64 {
	if b.End != 0 {
		if start, ok := cron.Prev(b.Schedule, b.End); ok {
			return start
		}
	}
	return 0
}

// findBoard returns a board's definition, or nil if it does not exist or the name is invalid.
func (a *API) findBoard(ctx context.Context, name string) (*Board, error) {
	info, err := Do(ctx, a.Client, leaderboard.Info, &leaderboard.InfoRequest{Board: name})
	if err == nil {
		return &Board{name, info}, nil
	} else if fault.CodeOf(err) == fault.InvalidArgument {
		return nil, nil
	}
	return nil, IgnoreMissing(err)
}

// Boards returns the named leaderboards that exist, without tournaments.
func (a *API) Boards(ctx context.Context, names ...string) (all []Board, _ error) {
	for _, name := range names {
		if b, err := a.findBoard(ctx, name); err != nil {
			return nil, err
		} else if b != nil && b.Tournament == nil {
			all = append(all, *b)
		}
	}
	return all, nil
}

// ListBoards lists leaderboards by name, without tournaments. A cursor that Nakama issued restarts
// the list, because Nakama uses another order.
func (a *API) ListBoards(
	ctx context.Context, limit int, cursor []byte,
) (all []Board, next []byte, _ error) {
	if _, old := oldcursor.Decode(cursor, "LeaderboardListCursor"); old {
		cursor = nil
	}
	for more := true; more; more = len(cursor) > 0 && len(all) < limit {
		page, err := Do(ctx, a.Client, leaderboard.List,
			&leaderboard.ListRequest{Limit: limit - len(all), After: string(cursor)})
		for i := 0; i < len(page.Boards) && err == nil; i++ {
			var found []Board
			found, err = a.Boards(ctx, page.Boards[i].Board)
			all = append(all, found...)
		}
		if cursor = []byte(page.Next); err != nil {
			return nil, nil, err
		}
	}
	return all, cursor, nil
}
