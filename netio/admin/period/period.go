// Package period lets an operator list, restore and abandon the closed leaderboard periods whose
// files are damaged. The same rules serve a running cluster and a stopped node; see Store.
//
// # Invariants
//
//	I1  Only a damaged period is restored or abandoned.
//	I2  A period is neither abandoned nor replaced by an older copy while a replica can read it.
//	    If a replica is unavailable, the request must accept that it may have the last copy.
package period

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// Store is a running cluster, or the data directory of a stopped node.
type Store interface {
	// Gaps returns the damaged periods in order. Stripes of one period are separate gaps.
	Gaps(context.Context) ([]Gap, error)
	// PutBack ends a gap with an encoded closed.Copy, or with the copy in the checkpoint if
	// from is nil.
	PutBack(ctx context.Context, g Gap, from io.Reader, acceptOlder bool) error
	// CheckAbandon returns an error if the store cannot abandon a gap at present.
	CheckAbandon(Gap) error
	Abandon(context.Context, Gap) error
}

// Gap is a closed period, or one stripe of it, that a replica cannot read.
type Gap struct {
	Board       string    `json:"board"`
	End         time.Time `json:"end"`
	Key         string    `json:"key"` // tells the stripes of a board apart
	Records     int       `json:"records"`
	Shard       int       `json:"shard"`
	File        string    `json:"file"`        // its name on the first damaged node
	Damaged     []uint32  `json:"damaged"`     // the nodes that cannot read it
	Intact      []uint32  `json:"intact"`      // the up-to-date nodes that have found no damage
	Unavailable []uint32  `json:"unavailable"` // the nodes that are down or lagging
}

// NewGap describes a replica's gap. The lists of nodes are empty.
func NewGap(shard int, g closed.Gap) Gap {
	id := leaderboard.PeriodID(g.ID)
	return Gap{
		Board: id.Board(), End: time.Unix(id.End, 0).UTC(), Key: hex.EncodeToString([]byte(id.Key)),
		Records: g.Records, Shard: shard, File: g.File.Name.String() + ".seg",
		Damaged: []uint32{}, Intact: []uint32{}, Unavailable: []uint32{},
	}
}

// ID returns the name under which replicas and backups have the period.
func (g Gap) ID() leaderboard.PeriodID {
	key, _ := hex.DecodeString(g.Key) // an invalid key matches no period
	return leaderboard.PeriodID{Key: string(key), End: g.End.Unix()}
}

// checkLost returns an error if a replica has, or may have, an intact copy.
func (g Gap) checkLost(ignoreUnavailable bool) error {
	if len(g.Intact) > 0 {
		return fault.New(fault.FailedPrecondition, "node %d can still read %v, and the other "+
			"replicas repair themselves from it; see 'throng admin status'", g.Intact[0], g.ID())
	}
	if len(g.Unavailable) > 0 && !ignoreUnavailable {
		return fault.New(fault.FailedPrecondition, "node %d is down or lagging, and "+
			"may have the last intact copy of %v: bring it back, or add --ignore-unavailable to "+
			"give up that copy", g.Unavailable[0], g.ID())
	}
	return nil
}

// Selection names a period.
type Selection struct {
	Board string    `json:"board" audit:"target"`
	End   time.Time `json:"end" audit:"detail"`
}

// find returns the damaged stripes of the period, or an error if there are none.
func (q Selection) find(ctx context.Context, s Store) ([]Gap, error) {
	all, err := s.Gaps(ctx)
	if err != nil {
		return nil, err
	}
	isOther := func(g Gap) bool { return g.Board != q.Board || !g.End.Equal(q.End) }
	found := slices.DeleteFunc(all, isOther)
	if len(found) == 0 {
		return nil, notDamaged(leaderboard.PeriodID{Key: q.Board, End: q.End.Unix()})
	}
	return found, nil
}

func notDamaged(id leaderboard.PeriodID) error {
	return fault.New(fault.NotFound, "%v is not damaged; see 'throng admin period list'", id)
}

// RestoreRequest is the request of Restore.
type RestoreRequest struct {
	Selection
	Key string `json:"key"`
	// Checkpoint takes the period from the database's checkpoint instead of the request's body.
	Checkpoint        bool `json:"checkpoint,omitempty" audit:"detail"`
	AcceptOlder       bool `json:"accept_older,omitempty" audit:"detail"`
	IgnoreUnavailable bool `json:"ignore_unavailable,omitempty" audit:"detail"`
}

// Restore ends one gap with an encoded closed.Copy.
func Restore(ctx context.Context, s Store, q *RestoreRequest, from io.Reader) (Gap, error) {
	stripes, err := q.find(ctx, s)
	if err != nil {
		return Gap{}, err
	}
	i := slices.IndexFunc(stripes, func(g Gap) bool { return g.Key == q.Key })
	if i < 0 {
		return Gap{}, notDamaged(Gap{Key: q.Key, End: q.End}.ID())
	}
	g := stripes[i]
	if q.Checkpoint {
		from = nil
	}
	// A complete copy loses nothing, so the other replicas matter only for an older one.
	notLost := g.checkLost(q.IgnoreUnavailable)
	err = s.PutBack(ctx, g, from, q.AcceptOlder && notLost == nil)
	switch {
	case errors.Is(err, closed.ErrNoGap):
		return g, notDamaged(g.ID())
	case errors.Is(err, closed.ErrOlderCopy) && q.AcceptOlder:
		return g, notLost
	case errors.Is(err, closed.ErrOlderCopy):
		return g, fault.New(fault.FailedPrecondition, "this copy of %v is older than the damaged "+
			"file, so it may undo deletions of players, renames and corrections: use a "+
			"later backup, or add --accept-older", g.ID())
	case err != nil && !errors.As(err, new(*fault.Error)):
		return g, fault.New(fault.FailedPrecondition, "restore %v: %v", g.ID(), err)
	}
	return g, err
}

// AbandonRequest is the request of Abandon.
type AbandonRequest struct {
	Selection
	IgnoreUnavailable bool `json:"ignore_unavailable,omitempty" audit:"detail"`
}

// Abandoned describes what Abandon has deleted, or would delete.
type Abandoned struct {
	Board   string    `json:"board"`
	End     time.Time `json:"end"`
	Stripes int       `json:"stripes"` // the damaged ones; intact stripes stay
	Records int       `json:"records"`
}

// PlanAbandon returns the result of Abandon, and changes nothing.
func PlanAbandon(ctx context.Context, s Store, q *AbandonRequest) (Abandoned, error) {
	stripes, err := q.findLost(ctx, s)
	return q.describe(stripes), err
}

// Abandon deletes the damaged stripes of a period. It can be repeated after an error.
func Abandon(ctx context.Context, s Store, q *AbandonRequest) (Abandoned, error) {
	stripes, err := q.findLost(ctx, s)
	if err != nil {
		return Abandoned{}, err
	}
	for _, g := range stripes {
		if err := s.Abandon(ctx, g); err != nil {
			return Abandoned{}, fmt.Errorf("abandon %v: %w", g.ID(), err)
		}
	}
	return q.describe(stripes), nil
}

// findLost returns the damaged stripes of the period, if all of them may be abandoned.
func (q *AbandonRequest) findLost(ctx context.Context, s Store) ([]Gap, error) {
	stripes, err := q.find(ctx, s)
	if err != nil {
		return nil, err
	}
	for _, g := range stripes {
		if err := s.CheckAbandon(g); err != nil {
			return nil, err
		}
		if err := g.checkLost(q.IgnoreUnavailable); err != nil {
			return nil, err
		}
	}
	return stripes, nil
}

func (q *AbandonRequest) describe(stripes []Gap) Abandoned {
	a := Abandoned{Board: q.Board, End: q.End.UTC(), Stripes: len(stripes)}
	for _, g := range stripes {
		a.Records += g.Records
	}
	return a
}
