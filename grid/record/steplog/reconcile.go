package steplog

import (
	"context"
	"errors"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/record"
)

// rollbackTable has a row for each rollback that a node has begun to reconcile.
var rollbackTable = rollback{}.table(record.Table{Name: "rollbacks"})

// Tables are all tables of the package.
var Tables = []*record.Table{Table, LostTable, rollbackTable}

//codec:generate row
type rollback struct {
	at     int64  `key:"rolled_back"` // Past.At
	node   uint64 `doc:"node"`        // the one that reconciles it
	until  int64  `doc:"until"`       // when its turn ends, in Unix µs
	isDone bool   `doc:"done,omitempty"`
}

const (
	reconcileTurn = 15 * time.Second
	renewEvery    = reconcileTurn / 5
)

// ErrOthersTurn means that another node is reconciling the rollback.
var ErrOthersTurn = errors.New("another node is doing that")

// Reconcile calls f, unless that has succeeded for the rollback on any node. Only one node at a
// time does, because a slower one would undo what has changed since the other's success.
func (p *Past) Reconcile(ctx context.Context, node uint32, f func(context.Context) error) error {
	isDone, err := p.takeTurn(ctx, node, false)
	if isDone || err != nil {
		return err
	}
	turn, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	go func() {
		for clock.Wait(p.Clock, renewEvery, turn.Done()) {
			if isDone, err := p.takeTurn(turn, node, false); isDone || err != nil {
				stop(err)
			}
		}
	}()
	if err := f(turn); err != nil {
		return err
	}
	_, err = p.takeTurn(ctx, node, true)
	return err
}

// takeTurn begins, extends or finishes a node's turn.
func (p *Past) takeTurn(ctx context.Context, node uint32, finishes bool) (isDone bool, err error) {
	ctx, cancel := clock.WithTimeout(ctx, p.Clock, reconcileTurn/2)
	defer cancel()
	err = p.Database.Update(ctx, func(tx record.Tx) error {
		row, err := tx.Get(rollbackTable, record.Int(p.At))
		if err != nil {
			return err
		}
		was, err := parseRollback(row)
		isDone = was.isDone
		if isDone || err != nil {
			return err
		}
		now := p.Clock.Micros()
		if was.node != uint64(node) && now < was.until {
			return ErrOthersTurn
		}
		next := rollback{p.At, uint64(node), now + reconcileTurn.Microseconds(), finishes}
		return tx.Put(rollbackTable, next.row())
	})
	return isDone, err
}
