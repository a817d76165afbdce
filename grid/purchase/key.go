package purchase

import (
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid/record"
)

// A row's key has one of these forms, where | is codeMark and STORE is StoreNumber:
//
//	ID                the plain key for the built-in stores
//	ID|STORE          the plain key for a provider
//	ID|STORE|VARIANT  any further purchase with that ID; see identity.go
//
// No transaction ID contains codeMark, so the forms cannot collide. The rows that have the same
// transaction ID are close to each other.
const codeMark = "\x1f"

// rowKey returns the key of the row that stores p.
func (p *Purchase) rowKey() string {
	if p.Store != Custom && p.Variant == "" {
		return p.Transaction
	}
	return p.Transaction + p.keySuffix()
}

func (p *Purchase) keySuffix() string {
	suffix := codeMark + strconv.Itoa(p.StoreNumber())
	if p.Variant == "" {
		return suffix
	}
	return suffix + codeMark + p.Variant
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
	p.SetUniqueID(p.Transaction)
	return p, err
}

// UniqueID returns an ID that no other purchase of p's store has. It is the transaction ID, unless
// p has a Variant.
func (p *Purchase) UniqueID() string {
	if p.Variant == "" {
		return p.Transaction
	}
	return p.rowKey()
}

// SetUniqueID sets Transaction and Variant from a UniqueID or a row's key. The store, environment
// and product must be set. If the ID does not fit them, Check refuses the purchase.
func (p *Purchase) SetUniqueID(id string) {
	transaction, _, marked := strings.Cut(id, codeMark)
	if marked {
		p.Transaction = transaction
		for _, variant := range []string{"", p.hashVariant(p.Product), p.hashVariant("")} {
			p.Variant = variant
			if p.rowKey() == id {
				return
			}
		}
	}
	p.Transaction = id
	p.Variant = ""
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
