package game

import (
	"cmp"
	"fmt"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The values of UnsettledWork.Kind that are not the type of a job.
const (
	matchKind    = "match"
	purchaseKind = "purchase"
)

func invalidWork(id string) error {
	return invalid("%.80q is not an id or a cursor from the list of unsettled work", id)
}

// jobOwner implements owner for the job queue.
type jobOwner struct{}

func parseJobID(id string) (uint64, error) {
	n, err := strconv.ParseUint(id, 10, 63)
	if err != nil {
		return 0, invalidWork(jobPrefix + id)
	}
	return n, nil
}

func describeJob(c *route.Call, q job.Queued) UnsettledWork {
	j := q.Job
	w := UnsettledWork{ID: fmt.Sprint(jobPrefix, q.ID), Kind: j.Handler, Subject: j.Subject,
		Due: timeOfSeconds(j.At), Data: j.Data, Error: q.Failure}
	if j.Handler == turn.JobEnded && j.Data != "" {
		if m, err := turn.EndedMatch(c, c.Calls, j); err == nil {
			w.Data = fmt.Sprintf("game=%s players=%v", m.Game,
				convert(m.Players, func(p turn.Player) string { return p.User.String() }))
		}
	}
	if !utf8.ValidString(w.Data) {
		w.Data = strconv.Quote(w.Data)
	}
	return w
}

func (jobOwner) list(c *route.Call, cursor string, limit int) ([]UnsettledWork, string, error) {
	after, err := parseJobID(cmp.Or(cursor, "0"))
	if err != nil {
		return nil, "", err
	}
	page, err := job.ListUnsettled(c, c.Calls, after, limit)
	all := convert(page.Jobs, func(q job.Queued) UnsettledWork { return describeJob(c, q) })
	if !page.HasMore {
		return all, "", err
	}
	return all, fmt.Sprint(page.Jobs[len(page.Jobs)-1].ID), err
}

func findUnsettledJob(c *route.Call, id string) (q job.Queued, _ error) {
	n, err := parseJobID(id)
	if err != nil {
		return q, err
	}
	q, err = job.Find(c, c.Calls, n)
	if err == nil && !q.IsUnsettled {
		return q, errNotUnsettled
	}
	return q, err
}

func (jobOwner) get(c *route.Call, id string) (UnsettledWork, error) {
	q, err := findUnsettledJob(c, id)
	return describeJob(c, q), err
}

func (o jobOwner) retry(c *route.Call, id string) error {
	q, err := findUnsettledJob(c, id)
	if err != nil {
		return err
	}
	if err := job.Retry(c, c.Calls, q.ID); err != nil {
		return err
	}
	route.Service[Workers](c).StartJobs()
	return awaitAttempt(c, func() (UnsettledWork, error) { return o.get(c, id) })
}

func (jobOwner) discard(c *route.Call, id string) error {
	q, err := findUnsettledJob(c, id)
	if err != nil {
		return err
	}
	if q.Job.Handler == turn.JobDue { // the match would queue the job again
		match, _ := grid.ParseID(q.Job.Subject)
		if err := turn.Discard(c, c.Calls, match); err != nil {
			return err
		}
	}
	return job.Discard(c, c.Calls, q.ID)
}

// purchaseOwner implements owner for the stores' notifications.
type purchaseOwner struct{}

func backlogOf(c *route.Call) *purchase.Backlog {
	return &purchase.Backlog{Services: route.Service[*grid.Services](c)}
}

func describeTask(t *purchase.Task) UnsettledWork {
	w := UnsettledWork{ID: purchasePrefix + t.Name(), Kind: purchaseKind, Subject: t.Store.String(),
		Due: time.UnixMicro(t.Since).UTC(), Data: "a message that the store has not confirmed",
		Error: t.Failure}
	if n := t.Notification; n != nil {
		w.Subject = n.Purchase.Transaction
		w.Data = fmt.Sprintf("type=%s store=%s product=%s", n.Type,
			cmp.Or(n.Purchase.Provider, t.Store.String()), n.Purchase.Product)
	}
	return w
}

func (purchaseOwner) list(
	c *route.Call, cursor string, limit int,
) ([]UnsettledWork, string, error) {
	after, err := decodeCursor(cursor)
	if err != nil {
		return nil, "", err
	}
	page, next, err := backlogOf(c).Unsettled(c, after, limit)
	return convert(page, describeTask), encodeCursor(next), err
}

func findUnsettledTask(c *route.Call, id string) (*purchase.Task, error) {
	t, err := backlogOf(c).Find(c, id)
	if err == nil && !t.IsUnsettled() {
		return nil, errNotUnsettled
	}
	return t, err
}

func (purchaseOwner) get(c *route.Call, id string) (UnsettledWork, error) {
	t, err := findUnsettledTask(c, id)
	if err != nil {
		return UnsettledWork{}, err
	}
	return describeTask(t), nil
}

func (o purchaseOwner) retry(c *route.Call, id string) error {
	subject, err := backlogOf(c).Retry(c, id)
	if err != nil {
		return err
	}
	route.Service[Workers](c).StartPurchase(c, subject)
	return awaitAttempt(c, func() (UnsettledWork, error) { return o.get(c, id) })
}

func (purchaseOwner) discard(c *route.Call, id string) error {
	subject, err := backlogOf(c).Discard(c, id)
	if err == nil {
		route.Service[Workers](c).StartPurchase(c, subject) // for its later notifications
	}
	return err
}

// matchOwner implements owner for authoritative matches.
type matchOwner struct{}

func describeMatch(m LiveMatch) UnsettledWork {
	u := m.Unsettled
	return UnsettledWork{ID: m.ID, Kind: matchKind, Subject: m.Module, Due: u.EndedAt,
		Data: fmt.Sprintf("reason=%s version=%d", u.Reason, u.Version), Error: u.Error}
}

func (matchOwner) list(c *route.Call, cursor string, limit int) ([]UnsettledWork, string, error) {
	page, err := listUnsettled(c, &MatchesRequest{Limit: limit, Cursor: cursor})
	return convert(page.Matches, describeMatch), page.Cursor, err
}

func parseMatchWork(id string) (grid.ID, error) {
	match, err := parseAuthoritativeID(id)
	if err != nil {
		return match, invalidWork(id)
	}
	return match, nil
}

func (matchOwner) get(c *route.Call, id string) (UnsettledWork, error) {
	if _, err := parseMatchWork(id); err != nil {
		return UnsettledWork{}, err
	}
	m, err := getMatch(c, &MatchRequest{Match: id})
	switch {
	case err != nil:
		return UnsettledWork{}, err
	case m.Unsettled == nil:
		return UnsettledWork{}, fault.New(fault.FailedPrecondition,
			"the match is still running: see 'throng admin match end'")
	}
	return describeMatch(m), nil
}

func (matchOwner) retry(c *route.Call, id string) error {
	match, err := parseMatchWork(id)
	if err != nil {
		return err
	}
	return authoritative.Settle(c, route.Service[MatchHosts](c).Hosts, match)
}

func (matchOwner) discard(c *route.Call, id string) error {
	match, err := parseMatchWork(id)
	if err != nil {
		return err
	}
	return authoritative.Discard(c, route.Service[MatchHosts](c).Hosts, match)
}
