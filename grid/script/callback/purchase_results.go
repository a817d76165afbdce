package callback

import (
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/nk"
)

func checkCount(n int) error {
	if n > purchase.BatchMax {
		return fmt.Errorf("a provider may return at most %d results", purchase.BatchMax)
	}
	return nil
}

// readResults converts the list that a purchase provider's script function has returned. nil counts
// as an empty list.
func readResults[T any](list nk.Value, read func(*resultFields) T) (all []T, _ error) {
	errList := errors.New("a provider must return a list of objects")
	switch {
	case list.Kind == nk.KindNil:
		return nil, nil
	case list.Kind != nk.KindTable:
		return nil, errList
	case !list.IsArray(): // an empty Lua table is not an array
		if key, _ := list.Table.Next(nk.Value{}); key.Kind != nk.KindNil {
			return nil, errList
		}
	}
	count := list.Table.Len()
	if err := checkCount(count); err != nil {
		return nil, err
	}
	for i := range count {
		item := list.Table.Index(i)
		if item.Kind != nk.KindTable {
			return nil, errList
		}
		f := resultFields{table: item.Table}
		all = append(all, read(&f))
		if f.err != nil {
			return nil, f.err
		}
	}
	return all, nil
}

// resultFields reads the fields of one result, and keeps the first error.
type resultFields struct {
	table nk.Table
	err   error
}

func (f *resultFields) expect(ok bool, name, want string) {
	if !ok && f.err == nil {
		f.err = fmt.Errorf("the field %s of a provider's result must be %s", name, want)
	}
}

// field returns a field of the given kind, or nil.
func (f *resultFields) field(name string, kind nk.Kind) nk.Value {
	v := f.table.Field(name)
	if v.Kind == kind {
		return v
	}
	f.expect(v.Kind == nk.KindNil, name, "a "+kind.String())
	return nk.Value{}
}

// text refuses numbers, because a large ID would be rounded and could equal another one.
func (f *resultFields) text(name string) string { return f.field(name, nk.KindString).Text() }

// micros converts Unix seconds.
func (f *resultFields) micros(name string) int64 {
	const year10000 = 253402300800
	seconds := f.field(name, nk.KindNumber).Number
	f.expect(seconds >= 0 && seconds < year10000, name, "a time in Unix seconds")
	return int64(seconds) * 1e6
}

func (f *resultFields) purchase(subscription bool) purchase.Purchase {
	p := purchase.Purchase{Subscription: subscription, Product: f.text("product_id"),
		Purchased: f.micros("purchase_time"), Refunded: f.micros("refund_time"),
		Response: f.text("raw_response")}
	if subscription {
		p.Transaction = f.text("original_transaction_id")
		p.Expires = f.micros("expiry_time")
	} else {
		p.Transaction = f.text("transaction_id")
		units := f.field("quantity", nk.KindNumber).Number
		isWhole := units == float64(int32(units))
		f.expect(isWhole && units >= 0, "quantity", "a whole number, at least 0")
		p.SetUnits(int(units))
	}
	if name := f.text("environment"); name != "" {
		var known bool
		p.Environment, known = nk.ParseEnvironment(name)
		f.expect(known, "environment", "SANDBOX or PRODUCTION")
	}
	return p
}

func (f *resultFields) notification() purchase.Notification {
	n := purchase.Notification{Type: f.text("type")}
	user := f.text("user_id")
	once, renewing := f.field("purchase", nk.KindTable), f.field("subscription", nk.KindTable)
	f.expect(once.Kind != renewing.Kind, "purchase or subscription", "set, but not both")
	// A forwarded message about a payment must not count as a refund.
	f.expect(once.Kind == nk.KindNil || n.Type != "", "type", "REFUNDED for a purchase")
	if f.err != nil {
		return n
	}
	f.table = once.Table
	if renewing.Kind == nk.KindTable {
		f.table = renewing.Table
	}
	n.Purchase = f.purchase(renewing.Kind == nk.KindTable)
	if id, err := grid.ParseID(user); err == nil { // the recorded owner is enough for a refund
		n.Purchase.User = id
	}
	return n
}
