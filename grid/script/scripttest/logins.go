package scripttest

import (
	"cmp"
	"context"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/backend"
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

// LogoutWith succeeds only if both tokens are empty. The user need not exist.
func (Logins) LogoutWith(
	ctx context.Context, c *account.Client, user grid.ID, session, refresh string,
) error {
	if session+refresh != "" {
		return fault.New(fault.InvalidArgument, "Session token invalid.")
	}
	return backend.IgnoreMissing(c.Logout(ctx, user, grid.ID{}, false, 0))
}
