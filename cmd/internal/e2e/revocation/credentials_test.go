package revocation_test

import (
	"crypto/rand"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/recovery"
	"github.com/thronggrid/throng/netio/social/socialtest"
	"github.com/thronggrid/throng/netio/wire"
)

// credential is a way to act as a player.
type credential struct {
	name   string
	class  class
	covers string // see TestEveryCredentialIsListed
	// get obtains the credential, and returns a function that tries it.
	get func(*player) (works func() bool)
}

var credentials = slices.Concat(
	httpTokens("a login", loginToken, loginRenewal, func(p *player) nakama.Session { return p.login }),
	httpTokens("a refreshed login", loginToken, loginRenewal, func(p *player) nakama.Session {
		return p.post("", "account/session/refresh", `{"token":%q}`, p.login.Refresh)
	}),
	httpTokens("a login on Nakama", otherToken, otherToken, func(p *player) nakama.Session {
		claims := jwt.MapClaims{"uid": p.user.String(), "tid": "1"}
		return nakama.Session{Token: p.sign("session", claims), Refresh: p.sign("refresh", claims)}
	}),
	httpTokens("a script", otherToken, 0, func(p *player) nakama.Session {
		return p.post(p.login.Token, "rpc/token?unwrap", "{}")
	})[1:],
	sessionOf("a login", loginRenewal, func(p *player) *socket { return p.hello("login", p.login.Token, nil) }),
	sessionOf("a login's later tokens", loginRenewal, func(p *player) *socket {
		second := p.hello("refresh", p.hello("login", p.login.Token, nil).tokens().Refresh, nil)
		return p.hello("token", second.Tokens.Session, nil)
	}),
	sessionOf("a device", otherToken, func(p *player) *socket { return p.hello("device", p.name, nil) }),
	[]credential{
		{"Nakama's socket", connection, "", func(p *player) func() bool {
			c := p.dialNakama(p.login.Token)
			if !answers(c) {
				p.Fatal("the socket does not open")
			}
			return func() bool { return answers(c) }
		}},
		{"a resume token beside a device id", otherToken | device, "", func(p *player) func() bool {
			s := p.hello("device", p.name, nil)
			return func() bool { return p.hello("device", p.name, &s.Resume).Resumed }
		}},
		{"a resume token beside an expired JWT", otherToken, "", func(p *player) func() bool {
			s := p.hello("jwt", p.jwt(), nil)
			return p.connects("jwt", p.sign("jwt", jwt.MapClaims{"sub": p.name, "exp": 1}), &s.Resume)
		}},
		{"a device id in hello", device, "Provider.Device", func(p *player) func() bool {
			return p.connects("device", p.name, nil)
		}},
		{"a custom id in hello", linked, "Provider.Custom", func(p *player) func() bool {
			return p.connects("custom", p.name, nil)
		}},
		{"a JWT in hello", accountService, "Provider.JWT BackendJWT.Verify", func(p *player) func() bool {
			return p.connects("jwt", p.jwt(), nil)
		}},
		{"a JWT over HTTP", accountService, "", func(p *player) func() bool {
			return func() bool { return p.logsIn("authenticate/custom", object{"id": p.jwt()}) }
		}},
		login("Device", device, func(p *player) object { return object{"id": p.name} }),
		login("Custom", linked, func(p *player) object { return object{"id": p.name} }),
		login("Custom", linked, idToken("id", socialtest.Issuer)),
		login("Apple", linked, idToken("token", "https://appleid.apple.com")),
		login("Google", linked, idToken("token", "https://accounts.google.com")),
		login("Facebook", linked, ticket),
		login("Steam", linked, ticket),
		login("FacebookInstantGame", linked, func(p *player) object {
			return object{"signed_player_info": socialtest.PlayerInfo(p.name, time.Now())}
		}),
		login("GameCenter", linked, func(p *player) object {
			g := p.providers.GameCenter(p.name, time.Now())
			return object{"player_id": g.PlayerID, "bundle_id": g.BundleID, "timestamp_seconds": g.Timestamp,
				"salt": g.Salt, "signature": g.Signature, "public_key_url": g.KeyURL}
		}),
		{"a login with the game's own provider", linked, "Authenticate", func(p *player) func() bool {
			proof := object{"provider": "mock", "payload": object{"id": p.name}}
			p.post(p.login.Token, "account/link", "%s", proof)
			return func() bool { return p.logsIn("authenticate", proof) }
		}},
		login("Email", password, func(p *player) object { return object{"email": p.email(), "password": p.name} }),
		// This one is last, because using it revokes the others.
		{"a reset code", password, "recovery.reset recovery.reclaim", func(p *player) func() bool {
			r := recovery.ResetRequest{Email: p.email(), Code: p.code(), Password: "the intruder's"}
			return func() bool {
				return p.backend().RecoveryReset(p.Context(), r) == nil &&
					p.logsIn("authenticate/email", object{"email": r.Email, "password": r.Password})
			}
		}},
	},
)

// httpTokens returns the uses of the HTTP API's tokens. The first is the refresh token.
func httpTokens(of string, session, refresh class, get func(*player) nakama.Session) []credential {
	use := func(name string, c class, covers string, works func(*player, nakama.Session) bool) credential {
		return credential{of + ": " + name, c, covers, func(p *player) func() bool {
			s := get(p)
			return func() bool { return works(p, s) }
		}}
	}
	return []credential{
		use("refresh token", refresh, "SessionRefresh Logins.Refresh", func(p *player, s nakama.Session) bool {
			return p.logsIn("session/refresh", object{"token": s.Refresh})
		}),
		use("REST", session, "Logins.Session", func(p *player, s nakama.Session) bool { return p.owns(s.Token) }),
		use("gRPC", session, "", func(p *player, s nakama.Session) bool { return p.overGRPC(s.Token) }),
		use("new socket", session, "", func(p *player, s nakama.Session) bool {
			return answers(p.dialNakama(s.Token))
		}),
		use("hello", session, "Provider.Login", func(p *player, s nakama.Session) bool {
			return p.connects("login", s.Token, nil)()
		}),
	}
}

// sessionOf returns everything that a session of the binary protocol gives its client.
func sessionOf(of string, c class, open func(*player) *socket) []credential {
	use := func(name string, c class, covers string, get func(*player, *socket) func() bool) credential {
		return credential{"a session of " + of + ": " + name, c, covers, func(p *player) func() bool {
			if p.sessions[of] == nil {
				p.sessions[of] = open(p)
			}
			return get(p, p.sessions[of])
		}}
	}
	return []credential{
		use("connection", connection, "", func(_ *player, s *socket) func() bool {
			return func() bool { return s.ask(wire.KindPing, []byte{wire.EmptyArray}) != nil }
		}),
		use("asking for tokens", c, "", func(_ *player, s *socket) func() bool {
			return func() bool { return s.tokens().Session != "" }
		}),
		use("linking", c, "", func(p *player, s *socket) func() bool {
			r := &account.LinkRequest{Identity: account.Identity{Provider: "device", ID: rand.Text()}}
			return func() bool { return s.request(account.Link.Kind, r) }
		}),
		use("unlinking", c, "", func(p *player, s *socket) func() bool {
			r := &account.UnlinkRequest{Identity: account.Identity{Provider: "device", ID: rand.Text()}}
			p.post(p.login.Token, "account/link/device", `{"id":%q}`, r.Identity.ID)
			return func() bool { return s.request(account.Unlink.Kind, r) }
		}),
		use("session token", c, "Provider.Token Tokens.Session", func(p *player, s *socket) func() bool {
			return p.connects("token", s.tokens().Session, nil)
		}),
		use("refresh token", c, "Provider.Refresh Tokens.Refresh", func(p *player, s *socket) func() bool {
			return p.connects("refresh", s.tokens().Refresh, nil)
		}),
		use("refresh token after a lost welcome", c, "", func(p *player, s *socket) func() bool {
			token := s.tokens().Refresh
			p.hello("refresh", token, nil)
			return p.connects("refresh", token, nil)
		}),
		use("resume token", c, "", func(p *player, s *socket) func() bool {
			return p.connects("token", s.tokens().Session, &s.Resume)
		}),
	}
}

// login links a login over the HTTP API, and authenticates with it later.
func login(method string, c class, proof func(*player) object) credential {
	return credential{method + " login", c, "Authenticate" + method, func(p *player) func() bool {
		link := proof(p)
		if method == "Steam" {
			link = object{"account": link}
		}
		p.post(p.login.Token, "account/link/"+strings.ToLower(method), "%s", link)
		return func() bool { return p.logsIn("authenticate/"+strings.ToLower(method), proof(p)) }
	}}
}

func idToken(field, issuer string) func(*player) object {
	return func(p *player) object { return object{field: p.providers.IDToken(issuer, p.name, nil)} }
}

func ticket(p *player) object { return object{"token": socialtest.App + ":" + p.name + ":x"} }
