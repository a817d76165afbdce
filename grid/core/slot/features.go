package slot

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/gate"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/features"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
	recordoutbox "github.com/thronggrid/throng/grid/record/outbox"
)

// Ops returns the operations of all features. It also sets the fields of s that call into several
// features, such as DeleteUser. If s.Records is nil, operations that need record tables return an
// error.
func Ops(s *grid.Services) (all []grid.Op) {
	if s.Records == nil {
		s.Records = record.None{}
	}
	s.DeleteUser = func(ctx context.Context, user grid.ID) error {
		return deleteUser(ctx, s, user)
	}
	s.Guesses = lobby.NewGuesses()
	s.Ops = func() []grid.Op { return all }
	s.ShadowUser = func(ctx context.Context, user grid.ID, shadowed bool) error {
		return shadowUser(ctx, s.Calls, user, shadowed)
	}
	s.Admit = func(ctx context.Context, c *grid.Caller, key []byte) error {
		return admit(ctx, s, c, key)
	}
	s.HoldSeat = func(ctx context.Context, c *grid.Caller, key []byte, join func() error) error {
		f := closedBy(key)
		if f == nil || f.HoldSeat == nil || c.Server {
			return join()
		}
		return f.HoldSeat(ctx, *s, c, key, join)
	}
	s.HasSeat = func(ctx context.Context, user grid.ID, key []byte) (bool, error) {
		return hasSeat(ctx, s.Calls, user, key)
	}
	s.Entered = func(ctx context.Context, c *grid.Caller, key []byte) {
		if f := closedBy(key); f != nil && f.Entered != nil {
			// Ignore the error. Entered is called again the next time the player joins.
			_ = f.Entered(ctx, *s, c, key)
		}
	}
	for i := range features.All {
		f := &features.All[i]
		for _, op := range f.Ops(*s) {
			if op.Scope == "" && f.Scopes != "" {
				if op.Scope = f.Scopes + ".read"; op.Mutates() {
					op.Scope = f.Scopes + ".write"
				}
			}
			all = append(all, untilFinalised(s, op))
		}
	}
	return all
}

// admit asks the feature that owns a closed stream whether the caller may join it.
func admit(ctx context.Context, s *grid.Services, c *grid.Caller, key []byte) error {
	kind := grid.StreamKind(key[0])
	if c.Server || !kind.Closed() {
		return nil
	}
	if f := closedBy(key); f != nil {
		return f.Admit(ctx, *s, c, key)
	}
	return fault.New(fault.Unimplemented, "streams of kind %d cannot be joined", kind)
}

// hasSeat reports whether any feature lists the user as a participant of a match or party.
func hasSeat(ctx context.Context, calls grid.Calls, user grid.ID, key []byte) (bool, error) {
	for i := range features.All {
		if ask := features.All[i].HasSeat; ask != nil {
			has, err := ask(ctx, calls, user, key)
			if has || err != nil {
				return has, err
			}
		}
	}
	return false, nil
}

// closedBy returns the feature that controls access to a stream, or nil.
func closedBy(key []byte) (by *grid.Feature) {
	for i := range features.All {
		switch f := &features.All[i]; {
		case !slices.Contains(f.Closed, grid.StreamKind(key[0])):
		case f.Owns == nil:
			by = f
		case f.Owns(key):
			return f
		}
	}
	return by
}

// Limits returns the configurable limits of all features, sorted by Bound.
func Limits() (all []grid.Limit) {
	for i := range features.All {
		all = append(all, features.All[i].Limits...)
	}
	slices.SortFunc(all, func(a, b grid.Limit) int { return cmp.Compare(a.Bound, b.Bound) })
	return all
}

// Events lists the types of events of all features.
func Events() (all []*event.Type) {
	for i := range features.All {
		all = append(all, features.All[i].Events...)
	}
	return all
}

// Tasks returns the tasks of all features, and StepIDsTask. See grid.Feature.Task.
func Tasks(s *grid.Services, log *slog.Logger) (all grid.Tasks) {
	for i := range features.All {
		if f := &features.All[i]; f.Task != nil {
			all = append(all, f.Task(s, log))
		}
	}
	return append(all, StepIDsTask(s, log))
}

// Pushes lists the pushes of all features.
func Pushes() (all []grid.PushType) {
	for i := range features.All {
		all = append(all, features.All[i].Pushes...)
	}
	return all
}

// Tables returns the record tables of all features and of packages commit, outbox and event.
func Tables() []*record.Table {
	all := append(slices.Clip(commit.Tables), recordoutbox.Table, event.Table)
	for i := range features.All {
		all = append(all, features.All[i].Tables...)
	}
	return all
}

// OpenArchive returns the message archive in store, or nil if no feature has one. At most one
// feature does.
func OpenArchive(store record.Store) grid.Archive {
	for i := range features.All {
		if open := features.All[i].OpenArchive; open != nil {
			return open(store)
		}
	}
	return nil
}

// Recover brings restored slots up to date with the newer data in the record tables. The callback
// looks up a slot by number, and returns nil if another node restores that slot.
func Recover(ctx context.Context, store record.Store, of func(grid.Slot) *Slot) error {
	for i := range features.All {
		f := &features.All[i]
		if f.Recover == nil {
			continue
		}
		state := func(at grid.Slot) grid.State {
			if s := of(at); s != nil {
				return s.writable(f.Kinds)
			}
			return nil
		}
		if err := f.Recover(ctx, store, state); err != nil {
			return err
		}
	}
	return nil
}

// Expire deletes the rows that features no longer need at the given time, in Unix microseconds.
func Expire(ctx context.Context, store record.Store, now int64) error {
	err := commit.Expire(ctx, store, now)
	for i := range features.All {
		if expire := features.All[i].Expire; expire != nil {
			err = errors.Join(err, expire(ctx, store, now))
		}
	}
	return err
}

// OnlyStored describes some data that exists only in the record tables and would be lost without
// them. It returns "" if there is none.
func OnlyStored(ctx context.Context, s grid.Services) (what string, err error) {
	for i := range features.All {
		f := &features.All[i]
		if f.OnlyStored != nil {
			what, err = f.OnlyStored(ctx, s)
		} else {
			what, err = anyRow(ctx, s.Records, f.Tables)
		}
		if what != "" || err != nil {
			return what, err
		}
	}
	return "", nil
}

// anyRow returns a phrase that names the first non-empty table, or "" if all tables are empty.
func anyRow(ctx context.Context, s record.Store, all []*record.Table) (what string, err error) {
	for _, t := range all {
		page, err := tables.Scan(ctx, s, t, record.Range{Limit: 1})
		if len(page.Rows) > 0 {
			what = "rows of the table " + t.Name
		}
		if what != "" || err != nil {
			return what, err
		}
	}
	return "", nil
}

// Commands lists the client operations, the features' internal commands and the slot's own
// commands.
func Commands() []grid.Op {
	all := slices.DeleteFunc(Ops(new(grid.Services)),
		func(op grid.Op) bool { return op.Commit != nil })
	for i := range features.All {
		all = append(all, features.All[i].Internal...)
	}
	return append(all,
		grid.Op{Kind: KindDeliver, Name: "slot.deliver", Write: true, Idempotent: true},
		grid.Op{Kind: KindAcknowledged, Name: "slot.carried", Write: true, Idempotent: true},
		grid.Op{Kind: KindSettle, Name: "slot.settle", Write: true, Idempotent: true},
		grid.Op{Kind: KindDue, Name: "slot.due", Write: true, Idempotent: true},
		grid.Op{Kind: KindSweep, Name: "slot.sweep", Write: true, Idempotent: true},
		grid.Op{Kind: kindRewind, Name: "slot.rewind", Write: true, Idempotent: true, Frees: true,
			Since: rewindLevel},
		grid.Op{Kind: kindForgetSteps, Name: "slot.forget_steps", Write: true, Idempotent: true,
			Frees: true, Since: grid.StepIDsLevel},
		grid.Op{Kind: call.KindRemember, Name: "slot.remember", Write: true,
			Since: grid.StepIDsLevel},
		step(KindMoveLoad, "load"),
		step(KindMoveBegin, "begin"), step(KindMoveSent, "sent"), step(KindMoveFreeze, "freeze"),
		step(KindMoveCancel, "cancel"), step(KindMoveDrop, "drop"), step(KindMovePart, "part"),
		step(KindMoveInstall, "install"), step(KindMoveActivate, "activate"),
		step(KindMoveDiscard, "discard"),
		grid.Op{Kind: KindDeleteUser, Name: "slot.delete_user", Write: true, Frees: true,
			Idempotent: true})
}

// step declares a slot migration command.
func step(kind grid.Kind, name string) grid.Op {
	return grid.Op{Kind: kind, Name: "slot.move_" + name, Write: true, Idempotent: true}
}

// Demands maps command kinds to their gate.Demand, which determines when a node low on resources
// rejects them. Kinds not in the map are gate.Grows.
func Demands() map[grid.Kind]gate.Demand {
	demands := make(map[grid.Kind]gate.Demand)
	for _, op := range Commands() {
		switch {
		case op.Enters:
			demands[op.Kind] = gate.Enters
		case op.Frees:
			demands[op.Kind] = gate.Frees
		}
	}
	return demands
}
