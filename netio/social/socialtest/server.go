// Package socialtest runs a local server that imitates all login providers, for tests. It expects
// requests in the form that provider_mock_url produces.
package socialtest

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// The settings of the game that the server knows.
const (
	App    = "480"              // its ID with every provider
	Secret = "secret-of-a-game" // its secret with every provider
	Issuer = "https://id.example.com/realm"
)

// Server imitates the providers. Facebook access tokens, Steam tickets and Play Games codes have
// the form APP:PLAYER:ANYTHING. Every player's friends are "f0", "f1" and "f2", except that the
// player "private" hides them. Tokens of Facebook Login for Gaming have the prefix GG.
type Server struct {
	URL      string
	Requests atomic.Int64
	*Signer

	overrides sync.Map // path → http.HandlerFunc
	codes     sync.Map // the redeemed Play Games codes
}

// Object is a JSON object.
type Object = map[string]any

// New starts a server that stops when the test ends.
func New(t testing.TB) *Server {
	s, mux := &Server{Signer: newSigner()}, http.NewServeMux()
	keys := func(*http.Request) (int, Object) { return 200, s.KeySet() }
	for route, serve := range map[string]func(*http.Request) (int, Object){
		"GET /appleid.apple.com/auth/keys":                                     keys,
		"GET /www.googleapis.com/oauth2/v3/certs":                              keys,
		"GET /limited.facebook.com/.well-known/oauth/openid/jwks/":             keys,
		"GET /id.example.com/keys":                                             keys,
		"GET /id.example.com/realm/.well-known/openid-configuration":           discovery,
		"POST /oauth2.googleapis.com/token":                                    s.exchange,
		"GET /www.googleapis.com/games/v1/players/me":                          playGamesPlayer,
		"GET /graph.facebook.com/v22.0/{path...}":                              graph,
		"GET /graph.fb.gg/v22.0/{path...}":                                     graph,
		"GET /partner.steam-api.com/ISteamUserAuth/AuthenticateUserTicket/v1/": steamTicket,
		"GET /partner.steam-api.com/ISteamUser/GetFriendList/v1/":              steamFriends,
	} {
		mux.HandleFunc(route, func(w http.ResponseWriter, r *http.Request) {
			status, body := serve(r)
			w.WriteHeader(status)
			_ = json.NewEncoder(w).Encode(body)
		})
	}
	mux.Handle(KeyPath, Reply(200, string(s.Certificate(nil))))
	mux.Handle("/cacerts.digicert.com/ca.crt", Reply(200, string(s.intermediate.Raw)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.Requests.Add(1)
		for _, path := range []string{r.URL.Path, "*"} {
			if h, _ := s.overrides.Load(path); h != nil && h.(http.HandlerFunc) != nil {
				h.(http.HandlerFunc)(w, r)
				return
			}
		}
		mux.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	s.URL = server.URL
	return s
}

// Override replaces the handler of a path, or of all paths for "*". A nil handler restores it.
func (s *Server) Override(path string, h http.HandlerFunc) { s.overrides.Store(path, h) }

// Reply returns a handler with a fixed response. The headers are pairs of name and value.
func Reply(status int, body string, headers ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		for i := 0; i < len(headers); i += 2 {
			w.Header().Set(headers[i], headers[i+1])
		}
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	}
}

func split(token string) (app, player string) {
	parts := append(strings.Split(token, ":"), "")
	return parts[0], parts[1]
}

func discovery(*http.Request) (int, Object) {
	return 200, Object{"issuer": Issuer, "jwks_uri": "https://id.example.com/keys"}
}

func (s *Server) exchange(r *http.Request) (int, Object) {
	if r.PostFormValue("client_id") != App || r.PostFormValue("client_secret") != Secret {
		return 401, Object{"error": "invalid_client"}
	}
	app, player := split(r.PostFormValue("code"))
	if _, used := s.codes.LoadOrStore(r.PostFormValue("code"), true); used || app != App {
		return 400, Object{"error": "invalid_grant"}
	}
	return 200, Object{"access_token": "ya29." + player, "token_type": "Bearer"}
}

// playGamesPlayer reports that the player "new-X" used to have the ID "X".
func playGamesPlayer(r *http.Request) (int, Object) {
	player, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ya29.")
	if !ok {
		return 401, Object{"error": Object{"code": 401}}
	}
	me := Object{"playerId": player, "displayName": "Gamer"}
	if old, ok := strings.CutPrefix(player, "new-"); ok {
		me["originalPlayerId"] = old
	}
	return 200, me
}

func graph(r *http.Request) (int, Object) {
	fail := func(code int, message string) (int, Object) {
		return 400, Object{"error": Object{"code": code, "message": message}}
	}
	token := r.FormValue("access_token")
	bare, gaming := strings.CutPrefix(token, "GG")
	switch app, player := split(bare); {
	case player == "" || gaming != strings.HasPrefix(r.URL.Path, "/graph.fb.gg/"):
		return fail(190, "Malformed access token "+token)
	case r.FormValue("appsecret_proof") != hex.EncodeToString(mac(token)):
		return fail(100, "Invalid appsecret_proof provided in the API argument")
	case r.PathValue("path") == "app":
		return 200, Object{"id": app}
	case r.PathValue("path") == "me":
		return 200, Object{"id": player, "name": "Name of " + player,
			"email":   player + "@example.com",
			"picture": Object{"data": Object{"url": "https://example.com/a.png"}}}
	case player == "private":
		return fail(200, "Permissions error")
	}
	n, _ := strconv.Atoi(r.FormValue("after"))
	paging := Object{}
	if n < 2 {
		paging["next"] = fmt.Sprint("https://graph.facebook.com/v22.0/1/friends?after=", n+1)
	}
	return 200, Object{"data": []Object{{"id": fmt.Sprint("f", n)}}, "paging": paging}
}

func steamTicket(r *http.Request) (int, Object) {
	app, player := split(r.FormValue("ticket"))
	response := Object{"params": Object{"result": "OK", "steamid": player}}
	switch {
	case r.FormValue("key") != Secret:
		return 403, nil
	case player == "":
		response = Object{"error": Object{"errorcode": 101, "errordesc": "Invalid ticket"}}
	case app != r.FormValue("appid"):
		response = Object{"error": Object{"errorcode": 102, "errordesc": "Ticket for other app"}}
	}
	return 200, Object{"response": response}
}

func steamFriends(r *http.Request) (int, Object) {
	if r.FormValue("steamid") == "private" || r.FormValue("key") != Secret {
		return 401, Object{}
	}
	return 200, Object{"friendslist": Object{
		"friends": []Object{{"steamid": "f0"}, {"steamid": "f1"}, {"steamid": "f2"}}}}
}
