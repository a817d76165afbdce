package access

import (
	"crypto/sha256"
	"net/netip"
	"time"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

const (
	// PasswordLengthMin is the minimum number of characters in a staff password.
	PasswordLengthMin = 12
	// AttemptsMax is the number of failed logins after which a staff account allows only one
	// attempt per minute. A browser that has logged in to the account before gets twice as many.
	AttemptsMax = 5

	attemptInterval = time.Minute
)

var (
	addressLimit = rate.Every(3*time.Second, 20, "")
	nameLimit    = rate.Every(attemptInterval, AttemptsMax, "")

	errPassword  = fault.New(fault.Unauthenticated, "the name or the password is wrong")
	errThrottled = fault.New(fault.ResourceExhausted, "too many failed logins: retry in a minute")
)

func hashPassword(c *route.Call, password string) ([]byte, error) {
	if utf8.RuneCountInString(password) < PasswordLengthMin ||
		len(password) > account.PasswordBytesMax {
		return nil, fault.New(fault.InvalidArgument,
			"a password must have at least %d characters and at most %d bytes",
			PasswordLengthMin, account.PasswordBytesMax)
	}
	return (&account.Client{Calls: c.Calls}).HashArgon2(c, password)
}

// throttleAddress counts a login attempt from the caller's network. Call refund if it succeeds. A
// browser that has logged in before is counted under its account instead of its network.
func throttleAddress(c *route.Call) (refund func(), err error) {
	from, _ := netip.ParseAddrPort(c.Request.RemoteAddr) // invalid addresses share one bucket
	s, key := serviceOf(c), rate.Network(from.Addr())
	if name := browserAccount(c); name != "" {
		key = nameKey(name)
	}
	if s.byAddress.Take(key, &addressLimit, s.now().UnixNano()) != nil {
		return nil, c.Refuse(errThrottled)
	}
	return func() { s.byAddress.Refund(key, &addressLimit) }, nil
}

func nameKey(name string) rate.Key {
	sum := sha256.Sum256([]byte(name))
	return rate.Key(sum[:])
}

// chargeAttempt counts a login attempt as failed, and reports whether it may go ahead. If not,
// the caller must not store the account.
func (m *member) chargeAttempt(at time.Time, knownBrowser bool) bool {
	debt := max(m.Throttle.Sub(at), 0) + attemptInterval
	m.Throttle = at.Add(debt)
	if knownBrowser {
		return debt <= 2*AttemptsMax*attemptInterval
	}
	return debt <= AttemptsMax*attemptInterval
}

// refundAttempt undoes chargeAttempt for an attempt that succeeded.
func (m *member) refundAttempt() {
	if !m.Throttle.IsZero() {
		m.Throttle = m.Throttle.Add(-attemptInterval)
	}
}

// verifyPassword returns the named account if the password is correct. The attempt is stored before
// the check, so parallel guesses on many nodes gain nothing. The caller refunds it once every
// credential has been checked.
func verifyPassword(c *route.Call, name, password string) (found member, err error) {
	refund, err := throttleAddress(c)
	if err != nil {
		return found, err
	}
	err = members.update(c, name, func(m *member) error {
		if found = *m; !m.chargeAttempt(now(c), m.knowsBrowser(c)) {
			return c.Refuse(errThrottled)
		}
		return nil
	})
	c.Target(found.Name) // an unknown name is not recorded, because it may be a mistyped password
	hasher, s := account.Client{Calls: c.Calls}, serviceOf(c)
	if fault.CodeOf(err) == fault.NotFound {
		if s.byUnknownName.Take(nameKey(name), &nameLimit, s.now().UnixNano()) != nil {
			return found, c.Refuse(errThrottled)
		}
	} else if err != nil {
		return found, err
	}
	if found.Password == nil {
		_, _ = hasher.HashArgon2(c, password) // take as long as a real check
		return found, c.Refuse(errPassword)
	}
	err = hasher.VerifyPassword(c, password, found.Password)
	if fault.CodeOf(err) == fault.Unauthenticated {
		return found, c.Refuse(errPassword)
	}
	refund()
	return found, err
}
