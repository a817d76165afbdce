package main

import (
	"cmp"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
)

// token is a test case for an invalid credential. The server must reject it both as an HTTP session
// token and in a binary protocol login.
type token struct {
	what  string
	shown string     // the credential, with fixture placeholders
	after *request   // an optional backend request that first invalidates the token
	hello fault.Code // the expected error on the binary protocol; default UNAUTHENTICATED
}

func tokens() []token {
	return []token{
		{what: "none"},
		{what: "a malformed token", shown: "x.y.z"},
		{what: "the server key", shown: "{key}"},
		{what: "a refresh token", shown: "{refresh}"},
		{what: "a token that has expired", shown: "{expired}"},
		{what: "a token of a player who has logged out", shown: "{token}",
			after: ask(account.LogoutAll, func(s *fixture) *account.LogoutRequest {
				return &account.LogoutRequest{User: s.user}
			})},
		{what: "a token of a player who was banned", shown: "{token}",
			hello: fault.PermissionDenied,
			after: ask(account.Ban, func(s *fixture) *account.BanRequest {
				return &account.BanRequest{User: s.user, Banned: true}
			})},
		{what: "a token of a player whose account was deleted", shown: "{token}",
			after: ask(account.Delete, func(s *fixture) *account.DeleteRequest {
				return &account.DeleteRequest{User: s.user}
			})},
	}
}

// documentTokens renders the list of rejected credentials.
func documentTokens(all []token) (list string) {
	for _, t := range all {
		if t.hello != fault.OK {
			t.what += " (" + code(t.answer().String()) + " in a hello)"
		}
		list += "- " + t.what + "\n"
	}
	return list
}

// answer returns the error code expected when this credential is used to log in over the binary
// protocol.
func (t *token) answer() fault.Code { return cmp.Or(t.hello, fault.Unauthenticated) }
