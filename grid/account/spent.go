package account

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// socialLevel is the feature level that introduced social logins.
const socialLevel = 3

// KindSpend fails if a credential has been used before, and can record its use. It is sent to the
// slot of the credential's digest.
const KindSpend grid.Kind = 0x05a0

// spentMax is how many used credentials a slot remembers. Beyond that, it forgets the ones that
// expire soonest.
const spentMax = 1 << 14

// A used credential has two rows in Accounts.spent. The first byte of a row is its type.
const (
	byExpiry = "a" // followed by the expiry and the digest; the value is one unused byte
	byDigest = "d" // followed by the digest; the value is the time of the first use

	byDigestKeyBytes = 1 + len(grid.ID{})
	byExpiryKeyBytes = byDigestKeyBytes + 8
)

var errSpent = fault.New(fault.Unauthenticated, "the credential has already been used")

// SingleUse describes a credential that must not be replayed.
type SingleUse struct {
	Digest      grid.ID       // a hash of the credential
	Life        time.Duration // the time until the credential expires
	RetryWindow time.Duration // how long the credential stays usable after its first use
}

// spendCommand is the body of KindSpend. Its durations are in microseconds.
//
//codec:generate command append=.append
type spendCommand struct {
	digest grid.ID
	life   int64 // 0 checks the credential without recording a use
	window int64
}

// Spend records the use of a credential for the whole cluster. It returns UNAUTHENTICATED if the
// credential was first used more than u.RetryWindow ago. If u.Life is zero, it records nothing.
func (c *Client) Spend(ctx context.Context, u SingleUse) error {
	r := spendCommand{u.Digest, u.Life.Microseconds(), u.RetryWindow.Microseconds()}
	_, err := c.Calls.Command(ctx, grid.SlotOf(u.Digest[:]), KindSpend, r.append(nil))
	return err
}

func (a *Accounts) spend(t *grid.Turn, r spendCommand) error {
	digest := string(r.digest[:])
	first, used := a.spent.get(byDigest + digest)
	if used && t.Stamp-timeOf(first) >= r.window {
		return errSpent
	}
	if !used && r.life > 0 {
		a.pruneSpent(t.Stamp)
		a.spent.set(byDigest+digest, textOf(t.Stamp))
		a.spent.set(byExpiry+textOf(t.Stamp+r.life)+digest, "-")
	}
	return nil
}

// pruneSpent deletes some expired credentials, and makes room for one more.
func (a *Accounts) pruneSpent(now int64) {
	for range tickMax {
		var oldest string
		a.spent.all(func(row string) bool { oldest = row; return false })
		if oldest == "" || timeOf(oldest[1:]) > now && a.spent.rows.Len() < 2*spentMax {
			return
		}
		a.spent.set(oldest[:byExpiryKeyBytes], "")
		a.spent.set(byDigest+oldest[1+8:byExpiryKeyBytes], "")
	}
}

// spentKey returns the key length of a row of Accounts.spent, or 0 if the row is invalid.
func spentKey(row string) int {
	switch {
	case len(row) == byExpiryKeyBytes+1 && row[:1] == byExpiry:
		return byExpiryKeyBytes
	case len(row) == byDigestKeyBytes+8 && row[:1] == byDigest:
		return byDigestKeyBytes
	}
	return 0
}
