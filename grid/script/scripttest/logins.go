package scripttest

import (
	"cmp"
	"context"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/nk"
)

// Logins is a fake nk.Logins that issues plain-text tokens.
type Logins struct{}

var _ nk.Logins = Logins{}

// Token returns the fake token "token of NAME VARS". If until is 0, the token expires at Unix time
// 3600.
func (Logins) Token(
	x *account.Account, name string, vars map[string]string, until int64,
) (token string, expires int64, err error) {
	return fmt.Sprint("token of ", name, " ", vars), cmp.Or(until, 3600), nil
}

// Logout succeeds only if both tokens are empty.
func (Logins) Logout(_ context.Context, _ grid.ID, session, refresh string) error {
	if session+refresh != "" {
		return fault.New(fault.InvalidArgument, "Session token invalid.")
	}
	return nil
}
