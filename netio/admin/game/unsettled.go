package game

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record/steplog"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for steps that keep failing, and wait for an operator.
var (
	ListUnsettled = route.New(route.Spec{Name: "unsettled.list", Pattern: "GET /admin/unsettled",
		Doc: "List unsettled jobs, purchase notifications and matches", Scope: route.ModulesRead},
		listUnsettledWork)
	GetUnsettled = route.New(route.Spec{Name: "unsettled.get", Pattern: "GET /admin/unsettled/get",
		Doc: "Show unsettled work", Scope: route.ModulesRead}, getUnsettledWork)
	RetryUnsettled = route.New(route.Spec{Name: "unsettled.retry",
		Pattern: "POST /admin/unsettled/retry", Doc: "Run unsettled work once more",
		Scope: route.ModulesWrite, Changes: true, Slow: true}, retryUnsettled)
	DiscardUnsettled = route.New(route.Spec{Name: "unsettled.discard",
		Pattern: "POST /admin/unsettled/discard", Doc: "Delete unsettled work",
		Scope: route.ModulesWrite, Changes: true}, discardUnsettled)

	unsettledRoutes = route.List(ListUnsettled, GetUnsettled, RetryUnsettled, DiscardUnsettled)
)

// Workers is the value in route.Env.Services that starts retried work before the next poll.
type Workers struct {
	StartJobs     func()
	StartPurchase func(ctx context.Context, subject grid.ID)
	Past          *steplog.Past // has the lost matches; it may be nil
}

// UnsettledWork describes a step that waits for an operator.
type UnsettledWork struct {
	ID string `json:"id"`
	// Kind is "match", "purchase", "lost" for a match that a restore has lost, or the type of a
	// job, such as "cron" or "leaderboard_reset".
	Kind string `json:"kind"`
	// Subject is the match's module, the transaction, or the job's schedule, board or match.
	Subject string    `json:"subject"`
	Due     time.Time `json:"due"`
	Data    string    `json:"data,omitempty"` // describes the function's argument
	Error   string    `json:"error"`          // of the latest attempt; the game's code wrote it
}

// UnsettledListRequest asks for unsettled work.
type UnsettledListRequest struct {
	Kind string `json:"kind,omitempty"`
	route.Page
}

// UnsettledList is a page of unsettled work. A short page need not be the last.
type UnsettledList struct {
	Work   []UnsettledWork `json:"work"`
	Cursor string          `json:"cursor,omitempty"`
}

// UnsettledRequest names one item of UnsettledList.
type UnsettledRequest struct {
	ID string `json:"id" audit:"target"`
}

// An owner stores one type of step. The methods take ids without the owner's prefix.
type owner interface {
	// list returns a page, and the cursor of the next one or "".
	list(c *route.Call, cursor string, limit int) (_ []UnsettledWork, next string, _ error)
	get(c *route.Call, id string) (UnsettledWork, error)
	// retry runs one more attempt, and returns FAILED_PRECONDITION unless that has succeeded.
	retry(c *route.Call, id string) error
	discard(c *route.Call, id string) error
}

// The prefixes of ids and cursors. A match has its usual id.
const (
	jobPrefix      = "job-"
	purchasePrefix = "purchase-"
	matchPrefix    = "match-"
	lostPrefix     = "lost-"
)

// ownerOf splits an id or a cursor. It also returns the prefix of the next owner in the list.
func ownerOf(id string) (_ owner, rest, nextPrefix string) {
	if rest, is := strings.CutPrefix(id, jobPrefix); is {
		return jobOwner{}, rest, purchasePrefix
	}
	if rest, is := strings.CutPrefix(id, purchasePrefix); is {
		return purchaseOwner{}, rest, lostPrefix
	}
	if rest, is := strings.CutPrefix(id, lostPrefix); is {
		return lostOwner{}, rest, matchPrefix
	}
	return matchOwner{}, strings.TrimPrefix(id, matchPrefix), ""
}

func listUnsettledWork(c *route.Call, q *UnsettledListRequest) (list UnsettledList, _ error) {
	list.Cursor = cmp.Or(q.Cursor, jobPrefix)
	for list.Cursor != "" && len(list.Work) < q.Limit {
		o, after, nextPrefix := ownerOf(list.Cursor)
		prefix := strings.TrimSuffix(list.Cursor, after)
		var page []UnsettledWork
		var next string
		var err error
		// Skipping the other owners lets an operator see one kind while another is unavailable.
		if q.Kind == "" || o == ownerOfKind(q.Kind) {
			page, next, err = o.list(c, after, q.Limit-len(list.Work))
		}
		if err != nil {
			return list, err
		}
		isOther := func(w UnsettledWork) bool { return q.Kind != "" && w.Kind != q.Kind }
		list.Work = append(list.Work, slices.DeleteFunc(page, isOther)...)
		if next != "" {
			list.Cursor = prefix + next
			break
		}
		list.Cursor = nextPrefix
	}
	return list, nil
}

func ownerOfKind(kind string) owner {
	switch kind {
	case matchKind:
		return matchOwner{}
	case purchaseKind:
		return purchaseOwner{}
	case LostKind:
		return lostOwner{}
	}
	return jobOwner{}
}

func getUnsettledWork(c *route.Call, q *UnsettledRequest) (UnsettledWork, error) {
	o, id, _ := ownerOf(q.ID)
	return o.get(c, id)
}

func retryUnsettled(c *route.Call, q *UnsettledRequest) (route.Empty, error) {
	o, id, _ := ownerOf(q.ID)
	return route.Empty{}, o.retry(c, id)
}

func discardUnsettled(c *route.Call, q *UnsettledRequest) (route.Empty, error) {
	o, id, _ := ownerOf(q.ID)
	return route.Empty{}, o.discard(c, id)
}

const (
	attemptWait      = time.Minute // less than a slow route may take
	attemptPollEvery = 20 * time.Millisecond
)

var errNotUnsettled = fault.New(fault.FailedPrecondition,
	"it is not unsettled: it is running, or about to run")

// awaitAttempt waits for the attempt that a worker of any node makes. The function reads the work,
// and returns errNotUnsettled while it runs, or NOT_FOUND once it has succeeded.
func awaitAttempt(ctx context.Context, get func() (UnsettledWork, error)) error {
	for until := time.Now().Add(attemptWait); time.Now().Before(until); {
		w, err := get()
		switch {
		case err == nil:
			return fault.New(fault.FailedPrecondition, "it has failed again: %s", w.Error)
		case fault.CodeOf(err) == fault.NotFound:
			return nil
		case err != errNotUnsettled:
			return err
		}
		if clock.Sleep(ctx, clock.Real(), attemptPollEvery) != nil {
			break
		}
	}
	return fault.New(fault.FailedPrecondition,
		"it is still running, and returns to the list if it fails")
}
