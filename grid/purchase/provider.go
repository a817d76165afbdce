package purchase

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/thronggrid/throng/grid/fault"
)

const (
	// ProviderBytesMax is the maximum length of a purchase provider's name or endpoint ID.
	ProviderBytesMax = 128

	// Nakama stores a provider's code in the same 16-bit column as a store's number.
	lowestCode  = int(Custom)
	highestCode = math.MaxInt16
)

// Provider is a store that the game's own code implements.
type Provider struct {
	Name     string // selects the provider in requests
	Code     int    // identifies the provider's rows, so it must never change
	Endpoint string // the last part of the path for notifications; empty if there are none

	// Verify is like Stores.Verify. Each purchase has passed Accept.
	Verify func(context.Context, *Receipt) ([]Purchase, error)
	// Read authenticates a message and returns its notifications, which have passed
	// AcceptNotification. It must be set if Endpoint is.
	Read func(context.Context, *Message) ([]Notification, error)
}

// Message is an unverified HTTP request to a provider's endpoint.
type Message struct {
	Body          []byte
	Header, Query map[string][]string
}

// Providers holds the providers of one version of the modules.
type Providers []Provider

// With validates a provider, and returns a list that also contains it.
func (all Providers) With(p Provider) (Providers, error) {
	switch {
	case p.Name == "" || !isSegment(p.Name) || !isSegment(p.Endpoint):
		return all, invalid("a purchase provider's name and endpoint ID must be text of 1 to %d "+
			"bytes, without slashes or control characters", ProviderBytesMax)
	case slices.Contains(StoreNames[:], p.Name):
		return all, invalid("%q is a built-in store: choose another name for the provider", p.Name)
	case p.Code < lowestCode || p.Code > highestCode:
		return all, errCode(p.Code)
	}
	for _, other := range all {
		if other.Name == p.Name || other.Code == p.Code {
			return all, invalid("the purchase providers %q and %q need different names and codes",
				other.Name, p.Name)
		}
	}
	return append(slices.Clip(all), p), nil
}

func isSegment(s string) bool {
	return isText(s, ProviderBytesMax) && !strings.Contains(s, "/") &&
		!strings.ContainsFunc(s, unicode.IsControl)
}

func errCode(code int) error {
	return invalid("a purchase provider's code must be between %d and %d, not %d",
		lowestCode, highestCode, code)
}

// Named returns the provider with the given name, or nil.
func (all Providers) Named(name string) *Provider {
	for i := range all {
		if all[i].Name == name {
			return &all[i]
		}
	}
	return nil
}

// Verify passes a receipt of the store Custom to the provider that it names.
func (all Providers) Verify(ctx context.Context, r *Receipt) ([]Purchase, error) {
	p := all.Named(r.Provider)
	if p == nil {
		return nil, fault.New(fault.FailedPrecondition,
			"No purchase provider is registered under the name %.128q.", r.Provider)
	}
	return p.Verify(ctx, r)
}

// Accept marks a purchase that the provider has reported as the provider's own, and validates it.
func (p *Provider) Accept(x *Purchase) error {
	x.Store = Custom
	x.Provider = p.Name
	x.Code = p.Code
	if x.Subscription {
		x.Period = x.Purchased
	}
	switch {
	case x.Product == "" && (x.Subscription || x.Refunded == 0):
		return invalid("a purchase needs a product ID")
	case x.Subscription && x.Expires == 0 && x.Refunded == 0:
		return invalid("a subscription needs an expiry time")
	}
	return x.Check()
}

// AcceptNotification completes and validates a notification, of which the provider has set Type and
// Purchase. The body is the message that contained it, and now is in Unix microseconds.
func (p *Provider) AcceptNotification(n *Notification, body []byte, now int64) error {
	x := &n.Purchase
	if !x.Subscription {
		n.Type = cmp.Or(n.Type, Refunded)
	}
	switch {
	case !slices.Contains([]string{"", Subscribed, Renewed, Expired, Cancelled, Refunded}, n.Type):
		return invalid("unknown notification type %.40q", n.Type)
	case n.Type == Refunded:
		x.Refunded = cmp.Or(x.Refunded, now)
	case !x.Subscription:
		return invalid("a notification about a one-time purchase must be a refund")
	}
	// Prefer the provider's details, because the body may also describe other players' purchases.
	n.Payload = x.Response
	if n.Payload == "" && isText(string(body), ResponseBytesMax) {
		n.Payload = string(body)
	}
	n.Payload = cmp.Or(n.Payload, "{}")
	x.Response = ""
	x.Notification = n.Payload
	if err := p.Accept(x); err != nil {
		return err
	}
	// Providers report no IDs for payments or events. Each payment has its own expiry time.
	n.Payment = strconv.FormatInt(x.Expires, 10)
	n.ID = strings.Join([]string{x.rowKey(), n.Type, n.Payment}, " ")
	return nil
}
