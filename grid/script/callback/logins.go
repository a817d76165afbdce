package callback

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/script/nk"
)

const (
	// ProviderFriendsMax is how many of the friends that a login provider returns are imported.
	ProviderFriendsMax = 5000
	// loginVarBytesMax bounds the JSON text of one variable. No token can hold more.
	loginVarBytesMax = 8 << 10
)

// Login is the argument of a login provider in Go, which sets Result.
type Login struct {
	Payload string // a JSON object
	Result  LoginResult

	unusable       error // why a part of the result is ignored
	friendsMissing bool  // Result.Friends is not the provider's whole list
}

// LoginResult is what a login provider returns. Only ID is required.
type LoginResult struct {
	ID           string
	Username     string
	Vars         map[string]string
	Friends      []string // their ids with the provider
	ResetFriends bool     // end all other friendships
}

// VerifyLogin implements signin.GameProviders.
func (s *Set) VerifyLogin(ctx context.Context, name, payload string) (signin.Player, error) {
	k := nk.Key{Mode: nk.LoginProvider, Name: name}
	if !s.Registered[k] {
		return signin.Player{}, signin.ErrNoProvider(name)
	}
	login := &Login{Payload: payload}
	err := s.callProvider(ctx, k, grid.ID{}, func(vm nk.VM, run Run) error {
		if err := login.call(k, vm, run); err != nil {
			return err
		}
		return login.checkID(name)
	})
	if err != nil {
		return signin.Player{}, err
	}
	budget.MarkChanged(ctx) // the provider may have used up the credential
	return login.player(), nil
}

func (l *Login) call(k nk.Key, vm nk.VM, run Run) error {
	if vm == nil {
		_, err := run(k, 0, l)
		return err
	}
	out, err := run(k, 1, nk.JSON(l.Payload))
	if err != nil {
		return err
	}
	if out[0].Kind != nk.KindTable {
		return errors.New("the login provider has returned no result")
	}
	result := out[0].Table
	for key, v := result.Next(nk.Value{}); key.Kind != nk.KindNil; key, v = result.Next(key) {
		l.readField(vm, key.Text(), v)
	}
	return nil
}

// readField reads one field of a script's result, under its name in Lua or JavaScript. A value of
// the wrong type is left out, which fails the login only for the id.
func (l *Login) readField(vm nk.VM, name string, v nk.Value) {
	if v.Kind == nk.KindNil {
		return
	}
	is := func(kind nk.Kind) bool {
		if v.Kind != kind {
			l.leaveOut("%s must be a %v", name, kind)
		}
		return v.Kind == kind
	}
	switch strings.ToLower(name) {
	case "provider_user_id", "provideruserid":
		if is(nk.KindString) { // a large number would be rounded, and could equal another id
			l.Result.ID = v.Text()
		}
	case "username":
		if is(nk.KindString) {
			l.Result.Username = v.Text()
		}
	case "vars":
		if is(nk.KindTable) {
			l.readVars(vm, v.Table)
		}
	case "friends":
		l.readFriends(v)
	case "reset_friends", "resetfriends":
		l.Result.ResetFriends = is(nk.KindBool) && v.Truthy
	}
}

// readVars reads the session variables. A value that is not a string becomes its JSON text, or ""
// if it has none. It is never left out, because the client could then set the variable.
func (l *Login) readVars(vm nk.VM, vars nk.Table) {
	l.Result.Vars = map[string]string{}
	for key, v := vars.Next(nk.Value{}); key.Kind != nk.KindNil; key, v = vars.Next(key) {
		text := v.Text()
		if v.Kind != nk.KindString && v.Kind != nk.KindNil {
			encoded, err := vm.EncodeJSON(v, loginVarBytesMax, true)
			if err != nil {
				l.leaveOut("the variable %.64q is invalid: %v", key.Text(), err)
				encoded = nil
			}
			text = string(encoded)
		}
		l.Result.Vars[key.Text()] = text
	}
}

func (l *Login) readFriends(list nk.Value) {
	complete := list.IsArray()
	if complete {
		// One more than the limit, so that Login.player notices the excess.
		for i := range min(list.Table.Len(), ProviderFriendsMax+1) {
			if id := list.Table.Index(i); id.Kind == nk.KindString {
				l.Result.Friends = append(l.Result.Friends, id.Text())
			} else {
				complete = false
			}
		}
	} else if list.Kind == nk.KindTable { // an empty Lua table is not an array
		key, _ := list.Table.Next(nk.Value{})
		complete = key.Kind == nk.KindNil
	}
	if !complete {
		l.leaveOut("friends must be a list of strings")
		l.friendsMissing = true
	}
}

// leaveOut records why a part of the result is ignored. The first reason is enough for the log.
func (l *Login) leaveOut(format string, args ...any) {
	if l.unusable == nil {
		l.unusable = fmt.Errorf(format, args...)
	}
}

func (l *Login) checkID(provider string) error {
	id := l.Result.ID
	_, err := account.NewGameIdentity(provider, id)
	if id == "" {
		err = errors.New("the provider user ID is required, and must be a string")
	}
	if err == nil && strings.ContainsRune(id, utf8.RuneError) {
		err = errors.New("the id is not valid Unicode") // two ids may have become the same
	}
	if err != nil {
		return fmt.Errorf("the login provider's result is invalid: %v", err)
	}
	return nil
}

func (l *Login) player() signin.Player {
	r := &l.Result
	if len(r.Friends) > ProviderFriendsMax {
		l.leaveOut("only the first %d friends are imported", ProviderFriendsMax)
		l.friendsMissing = true
		r.Friends = r.Friends[:ProviderFriendsMax]
	}
	p := signin.Player{ID: r.ID, Username: r.Username, Vars: r.Vars, Unusable: l.unusable}
	// A reset with a partial list would end friendships that the provider has confirmed.
	p.ResetFriends = r.ResetFriends && !l.friendsMissing
	if len(r.Friends) > 0 || p.ResetFriends {
		p.Friends = func(context.Context) ([]string, error) { return r.Friends, nil }
	}
	return p
}
