package grid

import "github.com/thronggrid/throng/grid/fault"

// GrantLevel is the feature level from which slots check the Grant of every credential. Below it,
// they check only the HTTP API's tokens and refresh tokens, and only when a session opens.
const GrantLevel = 5

// Grant says where a player's credential or connection got its authority. The account decides from
// it whether the credential has been revoked (account.Account.Accepts). At least one of Version,
// Opened and Identity is set, and each one that is set must hold.
type Grant struct {
	// Login is the login over the HTTP API that the credential descends from, or zero. It is passed
	// on from token to session to token, so that a logout reaches all of them.
	Login ID `codec:"user,nil"`
	// Version is the account version in a token of the HTTP API.
	Version uint64
	// Opened is the logical time at which a session opened. It is set for the session's connection,
	// its resume token and the tokens that were issued to it.
	Opened int64
	// Identity is the UserID of the login identity, such as a device id, that the client presented.
	Identity ID `codec:"user,nil"`
	// Refresh is set for a refresh token of the HTTP API.
	Refresh bool
}

// ErrRevoked rejects a credential or a connection whose Grant the account does not accept.
var ErrRevoked = fault.Define(fault.Unauthenticated, "session.revoked",
	"the token was revoked because the player logged out, or logged in elsewhere: log in again")
