package nk

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/bundle"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/wallet"
)

// batch is writes that are done together, all or none. Modules have more objects and wallets in one
// call than a request may have, so these become several writes of a bundle.
type batch struct {
	changes []wallet.Change
	gone    []storage.ObjectID
	objects []storage.Object
	others  []bundle.Part
}

// batched is what a batch has made of wallets and objects.
type batched struct {
	wallets []wallet.Amounts
	acks    []storage.Ack
}

// commit does a batch: wallets, objects to write, those to delete, and then all else.
func (m *Module) commit(b *batch) (done batched, err error) {
	var r bundle.Request
	changes := slices.DeleteFunc(slices.Clone(b.changes), isEmpty)
	for some := range slices.Chunk(changes, wallet.ChangesMax) {
		r.Writes = append(r.Writes, bundle.Of(wallet.Update, &wallet.UpdateRequest{Changes: some}))
	}
	wallets := len(r.Writes)
	for some := range slices.Chunk(b.objects, storage.BatchObjectsMax) {
		r.Writes = append(r.Writes, bundle.Of(storage.Write, &storage.WriteRequest{Objects: some}))
	}
	writes := len(r.Writes)
	for some := range slices.Chunk(b.gone, storage.BatchObjectsMax) {
		r.Writes = append(r.Writes,
			bundle.Of(storage.Delete, &storage.DeleteRequest{Objects: some}))
	}
	if r.Writes = append(r.Writes, b.others...); len(r.Writes) == 0 {
		return done, nil
	}
	reply, err := try(m, bundle.Write, &r)
	if err != nil || len(reply.Replies) < writes { // see job.ReplyDropped
		return done, err
	}
	done.wallets, err = joined(wallet.Update, reply.Replies[:wallets],
		func(r wallet.UpdateReply) []wallet.Amounts { return r.Wallets })
	if err == nil {
		done.acks, err = joined(storage.Write, reply.Replies[wallets:writes],
			func(r storage.WriteReply) []storage.Ack { return r.Acks })
	}
	return done, err
}

// joined returns the lists of some replies in a bundle as one.
func joined[Q grid.Request, R, T any](
	op grid.Operation[Q, R], replies [][]byte, of func(R) []T,
) (all []T, err error) {
	for _, reply := range replies {
		r, err := bundle.ReplyTo(op, reply)
		if err != nil {
			return nil, err
		}
		all = append(all, of(r)...)
	}
	return all, nil
}

// writeObjects writes objects, all or none.
func (m *Module) writeObjects(all []storage.Object) ([]storage.Ack, error) {
	if len(all) == 0 || len(all) > storage.BatchObjectsMax {
		done, err := m.commit(&batch{objects: all})
		return done.acks, err
	}
	r, err := try(m, storage.Write, &storage.WriteRequest{Objects: all})
	return r.Acks, err
}
