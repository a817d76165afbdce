package nk

import (
	"time"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/storage"
)

func objectID(collection, key, userID, version string) storage.ObjectID {
	expect(collection != "", "expects collection to be a non-empty string")
	expect(key != "", "expects key to be a non-empty string")
	return storage.ObjectID{Collection: collection, Key: key, Owner: optionalID(userID, "user"),
		Version: version}
}

func objectsOf(writes []*runtime.StorageWrite) []storage.Object {
	return each(writes, func(p **runtime.StorageWrite) storage.Object {
		w := *p
		id, write := objectID(w.Collection, w.Key, w.UserID, w.Version), w.PermissionWrite
		if write > 1 { // games often pass 2, which Nakama treats as "no client may write"
			write = 0
		}
		return storage.Object{Collection: id.Collection, Key: id.Key, Owner: id.Owner,
			Version: id.Version, Value: w.Value, Read: storage.AccessOf(int64(w.PermissionRead)),
			Write: storage.AccessOf(int64(write))}
	})
}

func deletesOf(deletes []*runtime.StorageDelete) []storage.ObjectID {
	return each(deletes, func(d **runtime.StorageDelete) storage.ObjectID {
		return objectID((*d).Collection, (*d).Key, (*d).UserID, (*d).Version)
	})
}

// Storage objects are converted by hand, because most modules read and write them on every call.

func timeOf(micros int64) *timestamppb.Timestamp { return timestamppb.New(time.UnixMicro(micros)) }

// objectList collects the objects that a backend.Visitor receives.
type objectList []*api.StorageObject

func (all *objectList) add(o *storage.Object) {
	*all = append(*all, &api.StorageObject{Collection: o.Collection, Key: o.Key,
		UserId: o.Owner.String(), Value: o.Value, Version: o.Version,
		PermissionRead: int32(o.Read.Number()), PermissionWrite: int32(o.Write.Number()),
		CreateTime: &timestamppb.Timestamp{Seconds: o.Created / 1e6},
		UpdateTime: &timestamppb.Timestamp{Seconds: o.Updated / 1e6}})
}

func acksOf(objects []storage.Object, acks []storage.Ack) []*api.StorageObjectAck {
	out := make([]*api.StorageObjectAck, len(acks))
	for i, a := range acks {
		o := &objects[i]
		out[i] = &api.StorageObjectAck{Collection: o.Collection, Key: o.Key, Version: a.Version,
			UserId: o.Owner.String(), CreateTime: timeOf(a.Created), UpdateTime: timeOf(a.Updated)}
	}
	return out
}

func (c *call) storageRead(reads []*runtime.StorageRead) []*api.StorageObject {
	ids := each(reads, func(r **runtime.StorageRead) storage.ObjectID {
		return objectID((*r).Collection, (*r).Key, (*r).UserID, "")
	})
	all := make(objectList, 0, len(ids))
	check(c.api.ReadObjects(c.ctx, ids, all.add))
	return all
}

func (c *call) storageWrite(writes []*runtime.StorageWrite) []*api.StorageObjectAck {
	objects := objectsOf(writes)
	return acksOf(objects, ok(c.api.WriteObjects(c.ctx, objects)))
}

func (c *call) storageDelete(deletes []*runtime.StorageDelete) {
	check(c.api.DeleteObjects(c.ctx, deletesOf(deletes)))
}

func (c *call) storageWriteRetry(
	reads []*runtime.StorageRead,
	update func([]*api.StorageObject) ([]*runtime.StorageWrite, error), retries int,
) []*api.StorageObjectAck {
	objects, acks, err := c.api.RetryWrite(c.ctx, between("max retries", retries, 0, 10),
		func() []storage.Object { return objectsOf(ok(update(c.storageRead(reads)))) })
	return acksOf(objects, ok(acks, err))
}

func (c *call) storageList(
	callerID, userID, collection string, limit int, cursor string,
) ([]*api.StorageObject, string) {
	expect(limit >= 0, "limit must not be negative")
	var owner *grid.ID
	if userID != "" {
		owner = new(idOf(userID, "user"))
	}
	by, all := callerOf(callerID), objectList{}
	r, valid := backend.NewObjectList(by, owner, collection, limit, cursor)
	expect(valid, "Malformed cursor was used.")
	next := ok(c.api.ListObjects(c.ctx, by, r, all.add))
	return all, alias.OfCursor(next)
}

func (c *call) storageIndexList(
	callerID, name, query string, limit int, order []string, cursor string,
) (*api.StorageObjects, string) {
	all := objectList{}
	next := ok(c.api.FindObjects(c.ctx, index.FindRequest{Index: name, Query: query, Order: order,
		Reader: optionalID(callerID, "caller"), Cursor: cursorOf(cursor, errCursor),
		Limit: between("limit", limit, 1, index.PageObjectsMax)}, all.add))
	return &api.StorageObjects{Objects: all}, alias.OfCursor(next)
}

func (c *call) multiUpdate(
	accounts []*runtime.AccountUpdate, writes []*runtime.StorageWrite,
	deletes []*runtime.StorageDelete, wallets []*runtime.WalletUpdate, ledger bool,
) ([]*api.StorageObjectAck, []*runtime.WalletUpdateResult) {
	b := backend.Batch{Writes: objectsOf(writes), Deletes: deletesOf(deletes),
		Wallets: c.changesOf(wallets, ledger)}
	result, err := c.api.MultiUpdate(c.ctx, &b, each(accounts,
		func(u **runtime.AccountUpdate) backend.AccountChange { return accountChange(*u) }))
	check(c.explainOverdraft(err, b.Wallets))
	return acksOf(b.Writes, result.Acks),
		each(ok(c.api.Balances(c.ctx, b.Wallets, result)), toBalance)
}
