package nakama

import (
	"context"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/function"
)

func TestRefusedFunctionHasRetryAfter(t *testing.T) {
	var failure error
	w := newWorld(t)
	w.SetServerKeys("secret")
	w.options.Calls = call.New(call.Options{Now: w.calls.Now, Ops: func(*grid.Services) []grid.Op {
		return []grid.Op{{Kind: function.KindCall, Name: "function.call",
			Serve: func(context.Context, *grid.Caller, *pack.Cursor, int, []byte) ([]byte, error) {
				return nil, failure
			}}}
	}})
	for err, want := range map[error]string{
		budget.Refusal("rpc buy", 0):                                   "Retry-After 1",
		&fault.Error{Code: fault.Unavailable, Retry: 1, Unknown: true}: " ",
		&fault.Error{Code: fault.Unavailable, Thrown: true}:            " ",
	} {
		failure = err
		h := w.answered(w.request("GET /v2/rpc/buy?http_key=secret", "")).Header()
		if got := h.Get("Access-Control-Expose-Headers") + " " + h.Get("Retry-After"); got != want {
			t.Errorf("%v has the headers %q, want %q", err, got, want)
		}
	}
}

// noHashes refuses every password hash.
type noHashes struct{ grid.Calls }

func (noHashes) Compute(context.Context, func()) bool { return false }

// TestRefusedLoginIsNotAGuess checks that logins rejected during overload do not count as wrong passwords, which would
// lock the player out.
func TestRefusedLoginIsNotAGuess(t *testing.T) {
	w := newWorld(t)
	const mail = `{"email":"ann@example.com","password":"correct horse"}`
	w.player("ann").does("POST /v2/account/link/email", mail, 200, nil)
	w.service.Accounts.Calls = noHashes{w.service.Accounts.Calls}
	for range 50 {
		r := w.request("POST /v2/account/authenticate/email", mail)
		r.Header.Set("Authorization", basic(apiKey))
		if out := w.answered(r); out.Code != 503 || out.Header().Get("Retry-After") == "" {
			t.Fatalf("%d %s", out.Code, out.Body)
		}
	}
}
