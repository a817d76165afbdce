package account

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid/fault"
)

// link applies both steps of a link, without the handlers' checks, as after a race.
func (w *world) link(r *body) error {
	r.handle = idHandle(r.identity.User())
	if w.places[r.handle.slot()] == nil {
		w.places[r.handle.slot()] = &place{Accounts: New()}
	}
	if err := w.reserve(r); err != nil {
		return err
	}
	return w.change(KindAddIdentity, r)
}

// TestAWorkingLoginRemains checks invariant I7 in doc.go.
func TestAWorkingLoginRemains(t *testing.T) {
	logins := rapid.SampledFrom([]Identity{ids[0], ids[1], {Email, "first"}, {Email, "second"}})
	rapid.Check(t, func(r *rapid.T) {
		w, _ := in(t, 1)
		w.level = 7
		user := ids[0].User()
		for range 30 {
			change := &body{user: user, identity: logins.Draw(r, "login")}
			if change.identity.Provider == Email && rapid.Bool().Draw(r, "with a password") {
				change.secret = []byte("hash")
			}
			if rapid.Bool().Draw(r, "link") {
				_ = w.link(change)
			} else {
				_ = w.change(KindRemoveIdentity, change)
			}
			x := w.accounts()[0]
			if len(x.Identities) == 0 || len(x.Identities) == 1 && x.Email() != "" && len(x.Secret) == 0 {
				r.Fatalf("nobody can log in with %v", x.Identities)
			}
		}
	})
}

// Replicas of an earlier release must get the same result from the same command.
func TestLastWorkingLoginByLevel(t *testing.T) {
	for level, want := range map[uint64]fault.Code{6: fault.OK, 7: fault.PermissionDenied} {
		w, refused := in(t, 1)
		w.level = level
		user := ids[0].User()
		refused(w.link(&body{user: user, identity: ids[3]}), fault.OK)
		refused(w.change(KindRemoveIdentity, &body{user: user, identity: ids[0]}), want)
	}
}

func TestImportedAddressReplacesNone(t *testing.T) {
	w, refused := in(t, 1)
	w.level = 7
	user := ids[0].User()
	refused(w.link(&body{user: user, identity: Identity{Email, "own"}, secret: []byte("hash")}), fault.OK)
	refused(w.link(&body{user: user, identity: Identity{Email, "imported"}, flag: true}), fault.AlreadyExists)
}
