package slottest

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// FuzzServed checks that no request to an operation that a function serves causes an internal
// error. The requests come from a backend, and the user Player has an account.
func FuzzServed(f *testing.F, seeds map[grid.Kind]grid.Request) {
	for kind, q := range seeds {
		f.Add(uint16(kind), q.Append(pack.AppendArray(nil, q.Fields())))
	}
	f.Fuzz(func(t *testing.T, kind uint16, body []byte) {
		in := pack.NewCursor(body)
		q := raw{in.Array(), in.Rest()}
		if seeds[grid.Kind(kind)] == nil {
			return
		}
		calls := New().Client()
		SignUp(t, calls, "player")
		_, err := calls.Call(t.Context(), grid.Caller{Server: true}, grid.Kind(kind), q)
		if code := fault.CodeOf(err); code == fault.Internal || code == fault.Unknown {
			t.Errorf("%x: %v", body, err)
		}
	})
}

type raw struct {
	n      int
	fields []byte
}

func (r raw) Fields() int            { return r.n }
func (r raw) Append(b []byte) []byte { return append(b, r.fields...) }

// Player returns the user id of the account that FuzzServed creates.
func Player() grid.ID { return grid.UserID(account.Email, "player@example.com") }

// SignUp creates an account with the address NAME@example.com, and returns it as a caller.
func SignUp(t testing.TB, calls grid.Calls, name string) grid.Caller {
	t.Helper()
	x, _, err := (&account.Client{Calls: calls}).Login(t.Context(), account.Registration{Name: name,
		Provider: account.Email, ID: name + "@example.com"}, true)
	if err != nil {
		t.Fatal(err)
	}
	return grid.Caller{User: x.User, Names: x.Names}
}
