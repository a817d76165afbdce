// Package bundle executes several writes to record tables atomically. For example, a backend can
// deduct coins and store the purchased item in one step.
//
// Each write is a storage, profile, wallet or purchase request, wrapped with Of. The writes run in
// order in one record transaction, and each sees the effects of the earlier ones. If one fails, the
// bundle returns its error and package record/commit rolls back the others. A bundle holds up to
// WritesMax writes, each subject to its usual limits. The package is stateless.
package bundle

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/wallet"
)

// WritesMax is the maximum number of writes in a backend's bundle. A script's bundle is limited
// only by its size.
const WritesMax = 100

// KindWrite is the message kind of a bundle.write request.
const KindWrite grid.Kind = 0x1201

// Write executes several writes atomically.
var Write = grid.Operation[*Request, Reply]{
	Kind: KindWrite, Name: "bundle.write", Write: true, ServerOnly: true,
	Scope:  "players.write storage.write wallets.write",
	Decode: decodeReply,
}

// Feature declares the bundle feature.
var Feature = grid.Feature{
	Kinds: 0x1200,
	Since: 2,
	Ops: func(s grid.Services) []grid.Op {
		b := bundles{parts(s)}
		op := Write.CommittedBy(b.prepare, b.commit)
		op.Reads, op.SharedReads = b.reads, b.sharedReads
		return []grid.Op{op}
	},
}

// parts returns the operations allowed in a bundle, by kind.
func parts(s grid.Services) map[grid.Kind]grid.Op {
	all := make(map[grid.Kind]grid.Op)
	for _, f := range []*grid.Feature{
		&storage.Feature, &profile.Feature, &wallet.Feature, &purchase.Feature,
	} {
		for _, op := range f.Ops(s) {
			if op.Commit != nil {
				all[op.Kind] = op
			}
		}
	}
	return all
}

// Takes reports whether a bundle may contain writes of the given kind.
func Takes(kind grid.Kind) bool {
	_, is := parts(grid.Services{})[kind]
	return is
}

// bundles implements bundle.write, which executes several writes in one transaction.
type bundles struct{ parts map[grid.Kind]grid.Op }

// prepare validates each write in a bundle and builds the command body. The body is a flat array
// with each write's kind followed by its encoded fields.
func (b bundles) prepare(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	if err := grid.CheckFields(n, 1); err != nil {
		return nil, out, err
	}
	count := in.Array()
	if in.Err() == nil && (count == 0 || count > WritesMax && !c.Script) {
		return nil, out, fault.OverLimit("%d writes in one request: use 1 to %d", count, WritesMax)
	}
	body = pack.AppendArray(out, 2*count)
	for range count {
		more := in.Fields(2)
		kind := grid.Kind(min(in.Uint(), 0xffff))
		fields := pack.NewCursor(in.Raw())
		if err := in.End(more); err != nil {
			return nil, out, err
		}
		op, is := b.parts[kind]
		if !is {
			return nil, out, fault.New(fault.InvalidArgument,
				"requests of kind %#04x cannot be in a bundle: only storage, profile, "+
					"wallet and purchase writes can", uint16(kind))
		}
		size := fields.Array()
		if err := fields.Err(); err != nil {
			return nil, out, err
		}
		body = pack.AppendUint(body, uint64(kind))
		if kind == purchase.KindRecord && c.Source.Function == "" && c.Cause != grid.CauseImport {
			// A backend's later wallet changes are the purchase's grant, not corrections by hand.
			granting := *c
			granting.Cause = grid.CausePurchase
			c = &granting
		}
		if _, body, err = op.Accept(c, &fields, size, body); err != nil {
			return nil, out, err
		}
	}
	return c.User[:], body, in.Err()
}

// each calls f for each write in a bundle's command body, stopping at the first error.
func (b bundles) each(body []byte, f func(op *grid.Op, body []byte) error) error {
	in := pack.NewCursor(body)
	for range in.Array() / 2 {
		op := b.parts[grid.Kind(in.Uint())]
		if err := f(&op, in.Raw()); err != nil {
			return err
		}
	}
	return in.Err()
}

func (b bundles) commit(tx record.Tx, now int64, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	reply := pack.AppendArray(pack.AppendArray(out, 1), in.Array()/2)
	err := b.each(body, func(op *grid.Op, body []byte) (err error) {
		reply, err = op.Commit(tx, now, body, reply)
		return err
	})
	if err != nil {
		return out, err
	}
	return reply, nil
}

func (b bundles) sharedReads(now int64, body []byte, want func(*record.Table, ...record.Value)) {
	_ = b.each(body, func(op *grid.Op, body []byte) error {
		if op.SharedReads != nil {
			op.SharedReads(now, body, want)
		}
		return nil
	})
}

func (b bundles) reads(body []byte, want func(t *record.Table, key ...record.Value)) {
	_ = b.each(body, func(op *grid.Op, body []byte) error {
		if op.Reads != nil {
			op.Reads(body, want)
		}
		return nil
	})
}
