package game

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/tombstone"
	"github.com/thronggrid/throng/netio/admin/game/export"
	"github.com/thronggrid/throng/netio/admin/route"
)

// account finds out what is known about a deletion, and creates a deleted account again.
func (r *restorer) account() (err error) {
	r.current, err = accounts(r.Call).Get(r, r.user)
	deleted, never := fault.CodeOf(err) == fault.NotFound, false
	if deleted { // an export from another server, where no later decision can be undone
		never, err = accounts(r.Call).Never(r, r.user)
	}
	if err == nil {
		r.stone, err = tombstone.Load(r, r.Records, r.user)
	}
	if err != nil {
		return err
	}
	// An import without a tombstone leaves an account without logins, for Trust to complete.
	r.unknown = !r.stone.Exists() && (deleted || len(r.current.Identities) == 0)
	r.trust = r.unknown && (r.trust || never)
	// The tombstone is out of date if the deletion failed, or staff have given the account a login.
	byStaff := func(i account.Identity) bool {
		return r.stone.Has(tombstone.Text(i.Provider, i.ID)) ||
			!slices.Contains(r.Identities, export.Identity(i))
	}
	if !deleted && (r.current.CreatedMicros() == r.stone.Created ||
		slices.ContainsFunc(r.current.Identities, byStaff)) {
		r.stone = tombstone.Tombstone{}
	}
	r.Recreated = deleted || r.stone.Pending()
	listed := inForce(account.Sanctions{Banned: r.Banned, Shadowed: r.Shadowed,
		BanUntil: max(r.BanUntil.UnixMicro(), 0), MutedUntil: r.MutedUntil.UnixMicro()})
	s := listed
	if !deleted {
		s = r.current.Sanctions()
	} else if !r.unknown {
		s = inForce(r.stone.Sanctions)
	}
	for _, what := range sanctionNames(listed) {
		if !slices.Contains(sanctionNames(s), what) {
			_ = r.skip(what, errOutdated)
		}
	}
	if !deleted {
		return nil
	}
	err = r.recreate(s)
	if fault.CodeOf(err) == fault.Aborted && accounts(r.Call).Check(r, r.user) == nil {
		return fault.New(fault.Aborted, "another import is restoring this player")
	}
	return err
}

// inForce drops the sanctions that have ended.
func inForce(s account.Sanctions) account.Sanctions {
	now := time.Now().UnixMicro()
	if s.Banned = s.Banned && (s.BanUntil == 0 || s.BanUntil > now); s.MutedUntil <= now {
		s.MutedUntil = 0
	}
	return s
}

func sanctionNames(s account.Sanctions) (all []string) {
	at := func(t int64) string { return time.UnixMicro(t).UTC().Format(time.RFC3339) }
	if s.Banned && s.BanUntil == 0 {
		all = append(all, "the permanent ban")
	} else if s.Banned {
		all = append(all, "the ban until "+at(s.BanUntil))
	}
	if s.MutedUntil != 0 {
		all = append(all, "the mute until "+at(s.MutedUntil))
	}
	if s.Shadowed {
		all = append(all, "the shadow ban")
	}
	return all
}

func (r *restorer) recreate(s account.Sanctions) error {
	if err := grid.CheckText("reason", r.BanReason); err != nil {
		return err
	}
	if r.unknown {
		r.skipped("other players' blocks, and later sanctions and group bans: there is no " +
			"tombstone. If the export is up to date, import it with the option trust")
	} else if !r.stone.Has(tombstone.Text(tombstone.BanReason, r.BanReason)) {
		r.BanReason = "banned before the account was deleted"
	}
	var first account.Identity
	if len(r.Identities) > 0 {
		first = account.Identity(r.Identities[0])
	}
	x := &account.Account{Username: r.Username}
	create := func() error {
		return accounts(r.Call).Restore(r, r.user, x.Username, first, s, r.BanReason)
	}
	outdated := !r.trust && !r.stone.Has(tombstone.Text(tombstone.Username, r.Username))
	err := r.taken(accounts(r.Call).Named(r, r.Username))
	if err == nil && !outdated {
		err = r.do(create)
	}
	if outdated || fault.CodeOf(err) == fault.AlreadyExists {
		x.Username = account.LettersOf(r.user)
		err = r.do(create)
	}
	if r.current = x; err == nil {
		r.changed("create the account again as %q, with a new creation time", x.Username)
		for _, what := range sanctionNames(s) {
			r.changed("restore %s", what)
		}
	}
	return err
}

// taken returns an error if the lookup of a name or login has found another account.
func (r *restorer) taken(x *account.Account, err error) error {
	if err == nil && x.User != r.user {
		return fault.New(fault.AlreadyExists, "another account has it (%v)", x.User)
	} else if fault.CodeOf(err) == fault.NotFound {
		return nil
	}
	return err
}

// names restores the names, unless somebody has chosen others for the restored account.
func (r *restorer) names() error {
	one := func(kind, name, is string, obstacle error, op renameOp) error {
		if name == is {
			return nil
		} else if r.current.Renamed != 0 {
			obstacle = errOutdated
		}
		return r.restore(fmt.Sprintf("%s %q", kind, name), tombstone.Text(kind, name), obstacle,
			func() error {
				return errorOf(route.Do(r.Call, op,
					&account.RenameRequest{User: r.user, Name: name}))
			})
	}
	taken := r.taken(accounts(r.Call).Named(r, r.Username))
	return cmp.Or(one(tombstone.Username, r.Username, r.current.Username, taken, account.Rename),
		one(tombstone.DisplayName, r.DisplayName, r.current.DisplayName, nil, account.DisplayName))
}

type renameOp = grid.Operation[*account.RenameRequest, account.Done]

// logins restores the logins that the deletion has removed. It numbers them, because an id may be
// enough to log in.
func (r *restorer) logins() (err error) {
	for n := 0; n < len(r.Identities) && err == nil; n++ {
		i := account.Identity(r.Identities[n])
		if slices.Contains(r.current.Identities, i) {
			continue
		}
		obstacle := r.taken(accounts(r.Call).Of(r, i))
		if !account.Known(i.Provider) || i.ID == "" {
			obstacle = invalid("the provider or the id is invalid")
		} else if i.Provider != account.Device && slices.ContainsFunc(r.current.Identities,
			func(has account.Identity) bool { return has.Provider == i.Provider }) {
			obstacle = errOutdated
		}
		before := len(r.Changes)
		err = r.restore(fmt.Sprintf("login %d (%.16s)", n+1, i.Provider),
			tombstone.Text(i.Provider, i.ID), obstacle,
			func() error { return accounts(r.Call).Link(r, r.user, i, nil) })
		if len(r.Changes) == before {
			continue
		}
		if r.current.Identities = append(r.current.Identities, i); i.Provider == account.Email {
			err = r.address(i)
		}
	}
	return err
}

// address completes a restored e-mail login.
func (r *restorer) address(i account.Identity) error {
	const what = "the verification of the address"
	r.skipped("the password: set a new one, or let the player reset it")
	at := r.stone.Verified
	if r.unknown {
		at = r.Verified.Unix()
	}
	if at > 0 {
		r.changed("restore " + what)
		return r.do(func() error { return accounts(r.Call).SetVerified(r, r.user, i, at) })
	} else if !r.Verified.IsZero() {
		return r.skip(what, r.outdated())
	}
	return nil
}
