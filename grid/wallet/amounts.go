package wallet

import (
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Amounts maps currency names to integer amounts.
//
//protocol:wire currency:string amount:number
type Amounts map[string]int64

// currencies returns the sorted currency names, in the given empty buffer if they fit.
func (a Amounts) currencies(names []string) []string {
	for currency := range a {
		names = append(names, currency)
	}
	slices.Sort(names)
	return names
}

// append encodes the amounts as [[currency, amount], …], sorted by currency.
func (a Amounts) append(b []byte) []byte {
	b = pack.AppendArray(b, len(a))
	for _, currency := range a.currencies(make([]string, 0, 8)) {
		b = pack.AppendInt(pack.AppendString(pack.AppendArray(b, 2), currency), a[currency])
	}
	return b
}

// readAmounts reads a list of [currency, amount] pairs. It applies no limits, because an imported
// wallet may exceed them.
func readAmounts(in *pack.Cursor) (Amounts, error) {
	n := in.Array()
	a := make(Amounts, min(n, 1024))
	for range n {
		more := in.Fields(2)
		currency := string(in.String())
		by := in.Int()
		if err := in.End(more); err != nil {
			return nil, err
		}
		if _, double := a[currency]; double {
			return nil, fault.New(fault.InvalidArgument, "%q is there twice", currency)
		}
		a[currency] = by
	}
	return a, in.Err()
}

func checkCurrency(name string) error {
	if name == "" || len(name) > CurrencyBytesMax || !utf8.ValidString(name) ||
		strings.Contains(name, "\x00") {
		return fault.InvalidOrOver(len(name) > CurrencyBytesMax,
			"invalid currency name %.100q: use 1 to %d bytes of UTF-8 without the "+
				"character U+0000", name, CurrencyBytesMax)
	}
	return nil
}

// appendMap appends the amounts as a msgpack map, the format used in the database.
func appendMap(b []byte, a Amounts) []byte {
	b = pack.AppendMap(b, len(a))
	for _, currency := range a.currencies(make([]string, 0, 8)) {
		b = pack.AppendInt(pack.AppendString(b, currency), a[currency])
	}
	return b
}

// readMap reads currency amounts from a msgpack map, the format used in the database.
func readMap(in *pack.Cursor) Amounts {
	a := Amounts{}
	for range in.Map() {
		currency := string(in.String())
		a[currency] = in.Int()
	}
	return a
}

// add adds the given amounts to the balances. It returns an error if a balance would be negative or
// exceed a limit. The currencies that a wallet already has stay usable even if an import has put
// their number or their names over the limit.
func (a Amounts) add(change Amounts, l limits) error {
	room := max(l.currencies, len(a))
	for _, currency := range change.currencies(make([]string, 0, 8)) {
		has, exists := a[currency]
		if err := checkCurrency(currency); err != nil && !exists {
			return err
		}
		by := change[currency]
		switch {
		case by > 0 && has > AmountMax-by:
			return fault.New(fault.OutOfRange, "%d of %q and %d more: a wallet has up to %d",
				has, currency, by, int64(AmountMax))
		case has+by < 0 || has < 0 && by < 0: // the sum of two negative numbers can overflow
			return fault.Define(fault.FailedPrecondition, "wallet.insufficient",
				"wallet update rejected negative value at path '%s': there are %d, and the "+
					"change is %d", currency, has, by)
		}
		a[currency] = has + by
	}
	if len(a) > room { // too many currencies: drop the ones with a zero balance
		maps.DeleteFunc(a, func(_ string, has int64) bool { return has == 0 })
	}
	if n := max(len(a), len(change)); n > room {
		return grid.CurrenciesBound.Exceeded(fault.ResourceExhausted, n, l.currencies)
	}
	return nil
}
