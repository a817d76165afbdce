package purchase

import (
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid/record"
)

// The key of a provider's row is the transaction ID, codeMark and the provider's code. No
// transaction ID contains codeMark, so the key differs from the keys of all stores and all other
// providers. The rows that have the same transaction ID are still close to each other.
const codeMark = "\x1f"

// rowKey returns the key of the row that stores p.
func (p *Purchase) rowKey() string {
	if p.Store != Custom {
		return p.Transaction
	}
	return p.Transaction + codeMark + strconv.Itoa(p.Code)
}

// Row returns p as a row of Purchases or Subscriptions.
func (p *Purchase) Row() *record.Row {
	row := p.row()
	row.Key[0] = record.String(p.rowKey())
	return row
}

// Exported decodes a row of Purchases or Subscriptions.
func Exported(row *record.Row) (Purchase, error) {
	p, err := parsePurchase(row)
	if p.Store == Custom {
		p.Transaction, _, _ = strings.Cut(p.Transaction, codeMark)
	}
	return p, err
}

// keysOf returns inclusive bounds for the keys of a transaction ID's rows. The bounds also include
// longer IDs that continue with a control character.
func keysOf(transaction string) (from, to []record.Value) {
	const afterDigits = ":"
	return []record.Value{record.String(transaction)},
		[]record.Value{record.String(transaction + codeMark + afterDigits)}
}

// StoreNumber returns Nakama's number for p's store, which for a provider is its code.
func (p *Purchase) StoreNumber() int {
	if p.Store == Custom {
		return p.Code
	}
	return int(p.Store)
}

// SetStore reverses StoreNumber. Check refuses the purchase if the number is out of range.
func (p *Purchase) SetStore(number int) {
	if number >= 0 && number < lowestCode {
		p.Store = Store(number)
		p.Code = 0
		return
	}
	p.Store = Custom
	p.Code = number
}

// StoreTitle returns the name of p's store or provider, for display.
func (p *Purchase) StoreTitle() string {
	switch {
	case p.Store != Custom:
		return p.Store.Title()
	case p.Provider == "":
		return "Provider " + strconv.Itoa(p.Code)
	}
	return p.Provider
}

// checkOrigin validates the fields that select p's row.
func (p *Purchase) checkOrigin() error {
	switch {
	case strings.Contains(p.Transaction, codeMark):
		return invalid("a transaction ID must not contain the character U+001F")
	case p.Store != Custom && (p.Provider != "" || p.Code != 0):
		return invalid("a purchase from a provider must have the store custom")
	case p.Store == Custom && (p.Code < lowestCode || p.Code > highestCode):
		return errCode(p.Code)
	case !isSegment(p.Provider):
		return invalid("%.40q is not a valid name for a purchase provider", p.Provider)
	}
	return nil
}
