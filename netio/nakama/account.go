package nakama

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/credential"
)

var errNoAccounts = fault.New(fault.NotFound, "Not Found: accounts come once the server's "+
	"upgrade is ended, with 'throng admin finalise'")

// hasAccounts says whether there are accounts: not before the upgrade of a cluster from a release
// without them is finalised.
func (s *Server) hasAccounts() bool { return s.options.Level() >= account.Feature.Since }

// findAccount returns the account of who logs in, which is there, or is created. Where there are no
// accounts, it is what the login says.
func (s *Server) findAccount(
	q *request, r account.Registration, create bool,
) (x *account.Account, created bool, err error) {
	if s.hasAccounts() {
		ctx := q.callContext()
		x, created, err = s.accounts.Login(ctx, r, create)
		if fault.CodeOf(err) != fault.Unimplemented { // a shard may learn of the level later
			return x, created, err
		}
	}
	if r.Name == "" {
		r.Name = account.LettersOf(r.User())
	}
	return &account.Account{User: r.User(), Names: grid.Names{Username: r.Name}}, false, nil
}

// accountOf returns the account that the token of a login is good for, to refresh or for all else;
// nil: for none, any more.
func (s *Server) accountOf(
	q *request, l *credential.Login, refresh bool,
) (*account.Account, error) {
	if !s.hasAccounts() {
		return &account.Account{User: l.User, Names: grid.Names{Username: l.Username}}, nil
	}
	ctx := q.callContext()
	x, err := s.accounts.Get(ctx, l.User)
	switch {
	case err == nil && !x.Good(l.Version, l.ID, refresh):
		return nil, nil
	case fault.CodeOf(err) != fault.NotFound:
		return x, err
	case l.Version > 0:
		return nil, nil
	}
	never, err := s.accounts.Never(ctx, l.User)
	if err != nil || !never {
		return nil, err
	}
	// The login was before there were accounts. The name that it chose may be another's now.
	return &account.Account{User: l.User}, nil
}

// ownAccount is an account as its player sees it.
type ownAccount struct {
	User     user     `json:"user"`
	Wallet   string   `json:"wallet"`
	Email    string   `json:"email,omitempty"`
	Devices  []device `json:"devices,omitempty"`
	CustomID string   `json:"custom_id,omitempty"`
}

type device struct {
	ID string `json:"id"`
}

func (s *Server) getAccount(q *request) (any, error) {
	if !s.hasAccounts() {
		return nil, errNoAccounts
	}
	u, err := s.ownUser(q)
	if err != nil {
		return nil, err
	}
	out := ownAccount{User: u}
	if out.Wallet, err = s.walletOf(q); err != nil {
		return nil, err
	}
	for _, i := range q.account.Identities {
		switch i.Provider {
		case account.Custom:
			out.CustomID = i.ID
		case account.Device:
			out.Devices = append(out.Devices, device{i.ID})
		case account.Email:
			out.Email = i.ID
		}
	}
	return out, nil
}

func (s *Server) deleteAccount(q *request) (any, error) {
	if !s.hasAccounts() {
		return nil, errNoAccounts
	}
	if _, err := do(s, q, account.Delete, &account.DeleteRequest{}); err != nil {
		return nil, err
	}
	return empty{}, nil
}
