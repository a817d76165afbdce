package nakama

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/credential"
)

// logout makes the tokens void that a player shows; or all that the player has, if none is shown.
func (s *Server) logout(q *request) (any, error) {
	var token, refresh string
	if err := q.bodyFields(fields{"token": &token, "refresh_token": &refresh}); err != nil {
		return nil, err
	}
	if !s.hasAccounts() {
		return nil, errNoAccounts
	}
	ctx := q.callContext()
	if err := s.Logout(ctx, q.player.User, token, refresh); err != nil {
		return nil, err
	}
	return empty{}, nil
}

// Logout makes tokens of a user void; if both are "", all that the user has.
func (s *Server) Logout(ctx context.Context, user grid.ID, token, refresh string) error {
	if token == "" && refresh == "" {
		return s.void(ctx, credential.Login{User: user}, false)
	}
	for _, shown := range []struct {
		token   string
		read    func(string) (credential.Login, error)
		refresh bool
		what    string
	}{
		{token, s.logins.Session, false, "Session"}, {refresh, s.logins.Refresh, true, "Refresh"},
	} {
		if shown.token == "" {
			continue
		}
		login, err := shown.read(shown.token)
		if err != nil || login.User != user {
			return fault.New(fault.InvalidArgument, "%s token invalid.", shown.what)
		}
		if err := s.void(ctx, login, shown.refresh); err != nil {
			return err
		}
	}
	return nil
}

func (s *Server) void(ctx context.Context, login credential.Login, refresh bool) error {
	// What a refresh gives has the same login, and may last as long as any.
	until := s.options.Now().Add(s.logins.Lives().Refresh + credential.Leeway)
	return s.accounts.Logout(ctx, login.User, login.ID, refresh, until.UnixMicro())
}
