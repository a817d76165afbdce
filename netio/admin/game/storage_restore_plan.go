package game

import (
	"cmp"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/touch"
)

func (r *playerRestore) objects() (err error) {
	_, r.done.Skipped, err = r.checkAccount()
	if r.done.Skipped != "" || err != nil {
		return err
	}
	if err := r.load(); err != nil {
		return err
	}
	err = r.replaceObjects()
	if err != nil && isFinal(r, err) { // one player who is over a limit must not hold up the others
		r.done = RestoredPlayer{User: r.User, Skipped: fault.Of(err).Message}
		return nil
	} else if err != nil {
		return err
	}
	return r.mark()
}

func (r *playerRestore) replaceObjects() error {
	all, err := r.selectedObjects()
	if err != nil {
		return err
	}
	var batch backend.Batch
	for _, o := range all {
		if err := r.planObject(o, &batch); err != nil {
			return err
		}
	}
	r.done.Written = len(batch.Writes)
	r.done.Deleted = len(batch.Deletes)
	if len(r.done.Objects) > 0 {
		if err := r.loadStore(); err != nil {
			return err
		}
		r.done.Purchases = r.store.boughtSince(r.backup())
		r.done.Refunds = r.store.refundedSince(r.backup())
	}
	losses := touch.PlannedLosses(r.touches, r.outcomes, r.backup())
	r.done.Paid, err = paidGoods(r.Call, grid.ID(r.User), r.touches, losses)
	if err != nil || r.request.Preview {
		return err
	}
	_, err = backend.Client{Calls: r.Calls, Script: true}.Commit(r, &batch)
	return err
}

// objectStates holds an object as it is in the backup and now. Nil means that it does not exist.
type objectStates struct {
	touch.Target
	saved, current *storage.Object
}

func (o *objectStates) differs() bool {
	if o.saved == nil || o.current == nil {
		return o.saved != o.current
	}
	return o.saved.Value != o.current.Value || o.saved.Read != o.current.Read ||
		o.saved.Write != o.current.Write
}

// selectedObjects returns the objects to restore, ordered by name.
func (r *playerRestore) selectedObjects() ([]*objectStates, error) {
	selected := map[touch.Target]*objectStates{}
	collections := slices.Clone(r.request.Collections)
	for _, t := range r.Targets {
		if t.Collection != "" {
			selected[t.target()] = &objectStates{Target: t.target()}
			collections = append(collections, t.Collection)
		}
	}
	// find returns a discarded value for an object that is not selected.
	find := func(collection, key string) *objectStates {
		t := touch.Target{Collection: collection, Key: key}
		if selected[t] == nil && slices.Contains(r.request.Collections, collection) {
			selected[t] = &objectStates{Target: t}
		}
		return cmp.Or(selected[t], new(objectStates))
	}
	for _, t := range r.touches {
		find(t.Collection, t.Key) // it may be in neither state, and must still be marked
	}
	for _, s := range r.Objects {
		find(s.Collection, s.Key).saved = &storage.Object{Collection: s.Collection, Key: s.Key,
			Owner: grid.ID(r.User), Value: string(s.Value), Read: storage.Access(s.Read),
			Write: storage.Access(s.Write)}
	}
	server := backend.Client{Calls: r.Calls, Script: true}
	slices.Sort(collections)
	for _, name := range slices.Compact(collections) {
		q := storage.ListRequest{Owner: grid.ID(r.User), Collection: name}
		for more := true; more; more = q.Cursor != nil {
			page, err := backend.Do(r, server, storage.List, &q)
			if err != nil {
				return nil, err
			}
			for _, o := range page.Objects {
				find(o.Collection, o.Key).current = &o
			}
			q.Cursor = page.Next
		}
	}
	return slices.SortedFunc(maps.Values(selected), func(a, b *objectStates) int {
		return cmp.Or(cmp.Compare(a.Collection, b.Collection), cmp.Compare(a.Key, b.Key))
	}), nil
}

// planObject adds an object's change to the batch, the reply and the outcomes.
func (r *playerRestore) planObject(o *objectStates, batch *backend.Batch) error {
	h := r.historyOf(o.Target)
	if h.restored {
		return nil
	}
	if o.current != nil {
		h.changed = o.current.Updated
	}
	d, err := r.staff.Object(r, o.Collection, o.Key, h.changed)
	if err != nil {
		return err
	}
	differed := o.differs()
	verdict := r.judge(&d, &h, differed)
	stateFrom := r.backup()
	if verdict == DecisionReapplied { // only a deletion leaves a known state
		o.saved = nil
		stateFrom = d.Time.UnixMicro()
	}
	forStore := r.faulty.storeWrites(r.touches, o.Target, stateFrom)
	bought := len(forStore.grants) > 0
	keptForStore := forStore.exist() && o.differs() && !r.request.OverwritePurchases
	if keptForStore && verdict != "" {
		verdict = keptAfter(&d, &h)
	}
	outcome := outcomeOf(&d, verdict)
	outcome.Kept = outcome.Kept || keptForStore
	if verdict == DecisionKept { // staff have seen the earlier writes
		forStore = r.faulty.storeWrites(r.touches, o.Target, d.Time.UnixMicro())
	}
	if err := r.addStoreChanges(o, &forStore, h.damaged, &outcome); err != nil {
		return err
	}
	// A target of faulty code is never intact, because that code may have removed the goods.
	outcome.Intact = !o.differs() && len(r.request.Collections) > 0
	r.outcomes[o.Target] = outcome
	r.addDecision(o.Target, &d, verdict)

	action := "keep"
	if o.differs() && !outcome.Kept {
		action = o.addTo(batch)
	}
	if differed || o.differs() {
		r.done.Objects = append(r.done.Objects, RestoredObject{o.Collection, o.Key, action, bought})
	}
	return nil
}

// addStoreChanges names an object's conflicts with the writes for a store, and notes them in the
// outcome.
func (r *playerRestore) addStoreChanges(
	o *objectStates, w *storeWrites, damaged int64, outcome *touch.Outcome,
) error {
	if !w.exist() {
		return nil
	}
	if err := r.loadStore(); err != nil {
		return err
	}
	verdict := ""
	if outcome.Kept {
		verdict = DecisionKept
	} else if o.differs() {
		verdict = DecisionOverwritten
	}
	changes := w.changes(r.store, damaged, verdict)
	if len(changes) == 0 {
		return nil
	}
	r.done.StoreChanges = append(r.done.StoreChanges, changes...)
	outcome.StoreSince = w.since
	// If the faulty code has removed the goods, the object equals the backup but is not repaired.
	outcome.Kept = verdict != DecisionOverwritten
	return nil
}

// loadStore reads the player's purchases, unless that was done before.
func (r *playerRestore) loadStore() (err error) {
	if r.store == nil {
		r.store, err = readStoreRecord(r.Call, grid.ID(r.User))
	}
	return err
}

// addTo adds the change that brings back the saved state to a batch, and returns its name.
func (o *objectStates) addTo(batch *backend.Batch) string {
	if o.saved == nil {
		batch.Deletes = append(batch.Deletes,
			storage.ObjectID{Collection: o.Collection, Key: o.Key, Owner: o.current.Owner})
		return "delete"
	}
	batch.Writes = append(batch.Writes, *o.saved)
	return "write"
}
