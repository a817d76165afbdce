// Package decision finds out from the audit log which objects and scores staff have changed, so
// that a restore does not undo that. A decision is any change through the admin API, except a
// restore. Changes by backends and server code are not decisions.
//
// The audit log has each change before it is made, also under earlier releases. It has no
// contents, so only a removal or a corrected score says which state staff have left.
//
// # Invariants
//
//	I1  A change that may have taken effect is found, or lies before Log.CompleteFrom.
//	I2  A state is reported only if the change is known to have succeeded.
//
// A Reader, a Log and a Player are safe for concurrent use.
package decision

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/admin/route"
)

// Effect is what a decision has done to an object or score.
type Effect int

// The effects of decisions.
const (
	None     Effect = iota
	Possible        // the audit entry does not say whether it concerns this object or score
	Changed         // to a state that is not known
	Removed
	Scored // the score was set
)

// Decision is the latest change by staff to an object or score.
type Decision struct {
	Effect          Effect
	Time            time.Time
	Action          string // as in the audit log
	Score, Subscore int64  // if the effect is Scored
}

// HasState reports whether the state that staff have left is known.
func (d *Decision) HasState() bool { return d.Effect == Removed || d.Effect == Scored }

// Log holds the decisions since some time.
type Log struct {
	// CompleteFrom is set if decisions before it may be missing.
	CompleteFrom time.Time

	calls grid.Calls
	named map[grid.ID][]*audit.Entry // by the owners in their targets
	bulk  []*audit.Entry             // whose targets do not name all owners
}

// checkItemised advances CompleteFrom to the last import that has lost a part of its list.
func (l *Log) checkItemised(ctx context.Context) error {
	for _, e := range l.bulk {
		if detail(e, itemised) == "" {
			continue
		}
		whole, err := audit.HasPlayer(ctx, l.calls, e, listStart)
		if err != nil {
			return err
		}
		if !whole && e.Time.After(l.CompleteFrom) {
			l.CompleteFrom = e.Time
		}
	}
	return nil
}

func (l *Log) addPeriod(p *period) {
	if p.completeFrom.After(l.CompleteFrom) {
		l.CompleteFrom = p.completeFrom
	}
	for _, e := range p.entries {
		l.add(e)
	}
}

func (l *Log) add(e *audit.Entry) {
	if e.Action == "storage.import" || e.Action == "board.delete" || isTruncated(e) {
		l.bulk = append(l.bulk, e)
		return
	}
	for _, owner := range e.IDs() {
		l.named[owner] = append(l.named[owner], e)
	}
}

// Player holds the decisions about one owner.
type Player struct {
	calls   grid.Calls
	owner   grid.ID
	entries []*audit.Entry // newest first
}

// Of returns the decisions about one owner.
func (l *Log) Of(ctx context.Context, owner grid.ID) (p Player, err error) {
	p = Player{l.calls, owner, slices.Clone(l.named[owner])}
	for _, e := range l.bulk {
		concerned := e.Action == "board.delete" || slices.Contains(e.IDs(), owner)
		if !concerned {
			concerned, err = audit.HasPlayer(ctx, l.calls, e, owner)
		}
		if err != nil {
			return p, err
		}
		if concerned {
			p.entries = append(p.entries, e)
		}
	}
	slices.SortFunc(p.entries, func(a, b *audit.Entry) int { return strings.Compare(b.ID, a.ID) })
	return p, nil
}

// Object returns the latest decision about an object. If the caller knows when the object last
// changed, in Unix microseconds, that rules out later decisions that are only Possible.
func (p Player) Object(
	ctx context.Context, collection, key string, changed int64,
) (Decision, error) {
	id := storage.ObjectID{Collection: collection, Key: key, Owner: p.owner}
	for _, e := range p.entries {
		effect := effectOnObject(e, id)
		if effect == Possible && detail(e, itemised) != "" {
			listed, err := audit.HasPlayer(ctx, p.calls, e, itemID(id))
			if err != nil {
				return Decision{}, err
			}
			if !listed {
				continue
			}
			effect = Changed
		}
		ruledOut := effect == Possible && changed != 0 && changed < e.Time.UnixMicro()
		if effect != None && !ruledOut {
			return decisionOf(e, effect), nil
		}
	}
	return Decision{}, nil
}

// Score returns the latest decision about a score in the period with the given end. The function
// wasCurrent reports whether that period was the board's current one at a time.
func (p Player) Score(board string, end int64, wasCurrent func(time.Time) bool) Decision {
	for _, e := range p.entries {
		effect := effectOnScore(e, board, p.owner)
		inPeriod := wasCurrent(e.Time)
		if period := detail(e, "period"); period != "" {
			inPeriod = period == strconv.FormatInt(end, 10)
		}
		if effect != None && (inPeriod || concernsAllPeriods(e)) {
			return decisionOf(e, effect)
		}
	}
	return Decision{}
}

// itemised is the detail of an import whose entry lists its objects among its players.
const itemised = "itemised"

// listStart is the lowest id in an itemised list, and so the first that the audit log evicts.
var listStart = grid.ID{15: 1}

// Itemise adds the objects of an import to its audit entry, whose target has no room for them.
func Itemise(c *route.Call, objects []storage.Object) {
	c.Detail(itemised, true)
	c.Concerns(listStart)
	for i := range objects {
		c.Concerns(itemID(objects[i].ID()))
	}
}

func itemID(id storage.ObjectID) grid.ID {
	return grid.ClientID(id.Owner, []byte(id.Collection+"\x00"+id.Key)) // no name has U+0000
}
