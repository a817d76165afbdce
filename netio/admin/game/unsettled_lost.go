package game

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record/steplog"
	"github.com/thronggrid/throng/netio/admin/route"
)

// LostKind is the UnsettledWork.Kind of a match that a restore has lost. It cannot be retried.
const LostKind = "lost"

const lostText = "a restore has lost the match: make up for its payments, and then discard it"

type lostOwner struct{}

func describeLost(l steplog.Lost) UnsettledWork {
	return UnsettledWork{ID: lostPrefix + l.Match.String(), Kind: LostKind, Subject: l.Module,
		Due: time.UnixMicro(l.LastWrite).UTC(), Data: l.Stakes, Error: lostText}
}

// list takes the first id of the page as its cursor.
func (lostOwner) list(c *route.Call, cursor string, limit int) ([]UnsettledWork, string, error) {
	var from grid.ID
	var err error
	if cursor != "" {
		if from, err = grid.ParseID(cursor); err != nil {
			return nil, "", invalidWork(cursor)
		}
	}
	all, err := route.Service[Workers](c).Past.ListLost(c, from, limit+1)
	if len(all) <= limit {
		return convert(all, describeLost), "", err
	}
	return convert(all[:limit], describeLost), all[limit].Match.String(), nil
}

func findLost(c *route.Call, id string) (steplog.Lost, error) {
	match, err := grid.ParseID(id)
	if err != nil {
		return steplog.Lost{}, invalidWork(id)
	}
	next, err := route.Service[Workers](c).Past.ListLost(c, match, 1)
	if err != nil {
		return steplog.Lost{}, err
	}
	if len(next) == 0 || next[0].Match != match {
		return steplog.Lost{}, fault.New(fault.NotFound, "no such match is listed as lost")
	}
	return next[0], nil
}

func (lostOwner) get(c *route.Call, id string) (UnsettledWork, error) {
	l, err := findLost(c, id)
	return describeLost(l), err
}

func (lostOwner) retry(c *route.Call, id string) error {
	if _, err := findLost(c, id); err != nil {
		return err
	}
	return fault.New(fault.FailedPrecondition, lostText)
}

func (lostOwner) discard(c *route.Call, id string) error {
	l, err := findLost(c, id)
	if err != nil {
		return err
	}
	return route.Service[Workers](c).Past.DiscardLost(c, l.Match)
}
