package purchase

import (
	"math"
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

const (
	// IDBytesMax is the maximum length of a transaction ID or a product ID.
	IDBytesMax = 1024
	// ResponseBytesMax is the maximum size of a store's response or notification in a purchase.
	ResponseBytesMax = 256 << 10
	// BatchMax is the maximum number of purchases in one receipt or request.
	BatchMax = 1000
	// PageMax is the maximum number of purchases in one page of a list.
	PageMax = 100

	quantityMax = math.MaxInt32
)

// Store identifies an app store. The numbers of the built-in stores match Nakama's.
type Store uint8

// The supported stores.
const (
	Apple Store = iota
	Google
	Huawei
	FacebookInstant
	Samsung
	Custom // any of the game's own stores; see Provider
)

// StoreNames holds each built-in store's name in the configuration, in events and in metrics.
var StoreNames = [...]string{"apple", "google", "huawei", "facebook_instant", "samsung"}

// String returns the store's entry in Words.
func (s Store) String() string { return s.Words()[s] }

// Words returns the names of the stores, indexed by value.
func (Store) Words() []string { return append(StoreNames[:], "custom") }

// Title returns the store's name for use in a sentence.
func (s Store) Title() string {
	return [...]string{"Apple", "Google", "Huawei", "Facebook Instant", "Samsung", "Custom"}[s]
}

// Environment distinguishes test purchases from paid ones. The numbers match Nakama's.
type Environment uint8

// The environments.
const (
	Unknown Environment = iota
	Sandbox
	Production
)

// String returns the environment's name in lower case.
func (e Environment) String() string { return e.Words()[e] }

// Words returns the names of the environments, indexed by value.
func (Environment) Words() []string { return []string{"unknown", "sandbox", "production"} }

// Purchase is a one-time purchase or a subscription. Times are Unix microseconds, or 0 if unset.
//
//codec:generate row append=.append decode=readPurchase
type Purchase struct {
	Subscription bool
	// Transaction is the store's ID of the purchase. A subscription keeps it across renewals.
	Transaction string `key:"transaction_id"`
	// zero if the owner is unknown or was deleted
	User        grid.ID     `codec:"user,nil" column:"user_id"`
	Product     string      `column:"product_id"`
	Store       Store       `column:"store"`
	Environment Environment `column:"environment"`

	Purchased int64 `column:"purchased"`
	Created   int64 `column:"created"` // when the purchase was first recorded; set by the server
	Updated   int64 `column:"updated"` // when the record last changed; set by the server
	Refunded  int64 `column:"refunded"`
	Reversed  int64 `column:"reversed"` // when the store last reversed a refund
	Expires   int64 `column:"expires"`  // when a subscription ends unless it is renewed
	// Period is the start of the billing period (Apple) or plan (Google) that Expires refers to.
	Period int64 `column:"period"`
	// AsOf is when the store reported this state. It is 0 for an unchanged import from Nakama.
	AsOf int64 `column:"as_of"`
	// Response is the store's JSON response to the validation. It is empty if the purchase is known
	// only from notifications.
	Response     string `doc:"response"`
	Notification string `doc:"notification"` // the body of the store's latest notification
	SeenBefore   bool   // in the reply to a write: the purchase was already recorded

	// Provider names the provider of a Custom purchase. An import from Nakama leaves it empty.
	Provider string `codec:"omitempty" doc:"provider,omitempty" json:",omitempty"`
	// Code identifies the provider of a Custom purchase. Each code has its own transaction IDs.
	Code int `codec:"omitempty" doc:"code,omitempty" json:",omitempty"`
	// Variant tells apart the purchases that share a transaction. The server sets it, and leaves
	// it empty for the first.
	Variant string `codec:"omitempty" json:",omitempty"`

	// Quantity is the number of units of a one-time purchase. It is omitted for a single unit.
	Quantity int `codec:"omitempty" doc:"quantity,omitempty" json:",omitempty"`
	// Ungranted is set by the server for a one-time purchase that is recorded without its goods.
	// A purchase that was stored before feature level 8, or imported, counts as granted.
	Ungranted bool `codec:"omitempty" doc:"ungranted,omitempty" json:",omitempty"`

	// unseen makes the owner's next validation report the purchase as new. It is for games that
	// grant the goods themselves, after a restore has removed those goods.
	unseen bool `codec:"-" doc:"unseen,omitempty"`
	// refundedAlone is set if a refund named this product, and not its whole order. Earlier
	// releases knew only refunds of whole orders.
	refundedAlone bool `codec:"-" doc:"refunded_alone,omitempty"`
	parallel      bool `codec:"-"` // see markParallel
}

// Active reports whether a subscription is paid for at the given time.
func (p *Purchase) Active(now int64) bool { return p.Expires > now && p.Refunded == 0 }

// Units returns how many units of the product were bought.
func (p *Purchase) Units() int { return max(1, p.Quantity) }

// SetUnits sets the quantity. A number below 2 means one unit.
func (p *Purchase) SetUnits(n int) {
	p.Quantity = 0
	if n > 1 {
		p.Quantity = n
	}
}

// Check validates the fields of a purchase.
func (p *Purchase) Check() error {
	switch {
	case p.Transaction == "" || !isText(p.Transaction, IDBytesMax):
		return invalid("a transaction ID must be text of 1 to %d bytes", IDBytesMax)
	case !isText(p.Product, IDBytesMax):
		return fault.OverLimit("a product ID must be text of at most %d bytes", IDBytesMax)
	case p.Store > Custom || p.Environment > Production:
		return invalid("unknown store %d or environment %d", p.Store, p.Environment)
	case p.Quantity < 0 || p.Quantity > quantityMax:
		return invalid("the quantity of a purchase must be between 1 and %d", quantityMax)
	case !isText(p.Response, ResponseBytesMax) || !isText(p.Notification, ResponseBytesMax):
		return fault.OverLimit(
			"a store's response must be text of at most %d bytes", ResponseBytesMax)
	}
	for _, t := range []int64{
		p.Purchased, p.Created, p.Updated, p.Refunded, p.Reversed, p.Expires, p.Period, p.AsOf,
	} {
		if year10000 := int64(253402300800e6); t < 0 || t >= year10000 {
			return invalid("the time %d of a purchase must be between the years 1970 and 9999", t)
		}
	}
	return p.checkOrigin()
}

func isText(s string, limit int) bool {
	return len(s) <= limit && utf8.ValidString(s) && !strings.Contains(s, "\x00")
}

func invalid(format string, args ...any) error {
	return fault.New(fault.InvalidArgument, format, args...)
}
