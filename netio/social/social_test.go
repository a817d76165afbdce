package social

import (
	"context"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/provider"
	mock "github.com/thronggrid/throng/netio/social/socialtest"
)

const apple = "https://appleid.apple.com"

// world is a verifier with all providers configured, a mock of them, and a clock that only the test moves.
type world struct {
	*mock.Server
	t      testing.TB
	v      *Verifier
	millis atomic.Int64
}

func newWorld(t testing.TB) *world {
	w, roots, app := &world{Server: mock.New(t), t: t}, x509.NewCertPool(), []string{mock.App}
	w.millis.Store(time.Now().UnixMilli())
	roots.AddCert(w.Root)
	w.v = New(Options{HTTP: provider.NewHTTPClient(w.URL), Budgets: budget.NewSet(clock.Real(), 1),
		Log: slog.New(slog.NewTextHandler(w, nil)), Now: w.now,
	}, Settings{AppleClientIDs: []string{"web", mock.App},
		GoogleClient:   GoogleClient{ID: mock.App, Secret: mock.Secret},
		FacebookAppIDs: app, FacebookSecret: mock.Secret, InstantSecrets: []string{"next", mock.Secret},
		GameCenterBundleIDs: app, Roots: roots, SteamAppID: 480, SteamKey: mock.Secret,
		Issuers:         []Issuer{{"oidc-x", mock.Issuer, app}},
		SignatureAgeMax: 10 * time.Minute, RetryWindow: time.Minute,
		SingleUse: []string{"apple", "steam", "gamecenter", "facebookinstant"}})
	t.Cleanup(w.v.Close)
	return w
}

func (w *world) now() time.Time       { return time.UnixMilli(w.millis.Load()) }
func (w *world) pass(d time.Duration) { w.millis.Add(d.Milliseconds()) }

// Write fails the test if a log line or error contains the game's secret or a token.
func (w *world) Write(b []byte) (int, error) {
	for _, secret := range []string{mock.Secret, "480:", "eyJ", "bogus"} {
		if strings.Contains(string(b), secret) {
			w.t.Errorf("leaked %q: %s", secret, b)
		}
	}
	return len(b), nil
}

func token(provider, text string) signin.Credential {
	return signin.Credential{Provider: provider, Token: text}
}

func gameCenter(p signin.GameCenterProof) signin.Credential {
	return signin.Credential{Provider: "gamecenter", GameCenter: p}
}

func (w *world) accept(c signin.Credential) signin.Player {
	w.t.Helper()
	p, err := w.v.Verify(w.t.Context(), c)
	if err != nil || p.ID != "ann" {
		w.t.Errorf("%s: got %q, %v; want ann", c.Provider, p.ID, err)
	}
	return p
}

func (w *world) fail(c signin.Credential, code fault.Code, reason string) error {
	w.t.Helper()
	_, err := w.v.Verify(w.t.Context(), c)
	if fault.CodeOf(err) != code || !strings.Contains(err.Error(), reason) {
		w.t.Errorf("%s: got %v; want %v with %q", c.Provider, err, code, reason)
	}
	fmt.Fprint(w, err)
	return err
}

func (w *world) refuse(c signin.Credential, reason string) {
	w.t.Helper()
	_ = w.fail(c, fault.Unauthenticated, reason)
}

// requests checks the number of requests since its last call.
func (w *world) requests(want int64) {
	w.t.Helper()
	if got := w.Requests.Swap(0); got != want {
		w.t.Errorf("the provider got %d requests, want %d", got, want)
	}
}

func withHeader(jwt, header string) string {
	return base64.RawURLEncoding.EncodeToString([]byte(header)) + jwt[strings.Index(jwt, "."):]
}

func TestIDTokens(t *testing.T) {
	w := newWorld(t)
	for issuer, name := range map[string]string{apple: "apple", "accounts.google.com": "google",
		"https://accounts.google.com": "google", "https://www.facebook.com": "facebook", mock.Issuer: "oidc-x"} {
		with := func(claims mock.Object) signin.Credential { return token(name, w.IDToken(issuer, "ann", claims)) }
		w.accept(with(mock.Object{"aud": []string{"other", mock.App}}))
		for reason, claims := range map[string]mock.Object{
			`audience "other"`: {"aud": "other"}, `audience ""`: {"aud": nil}, "issuer": {"iss": "https://example.com"},
			"has expired": {"exp": w.now().Unix() - 61}, "no expiry": {"exp": nil}, "player ID": {"sub": ""},
			"not valid yet": {"iat": w.now().Unix() + 600}, "larger": {"name": strings.Repeat("x", CredentialBytesMax)},
			"authorized party": {"aud": []string{"other", mock.App}, "azp": "other"},
		} {
			w.refuse(with(claims), reason)
		}
		good, other := with(nil).Token, with(nil).Token
		unsigned := good[:strings.LastIndex(good, ".")+1]
		w.refuse(token(name, unsigned+other[len(unsigned):]), "signature")
		w.refuse(token(name, withHeader(unsigned, `{"alg":"none"}`)), "signature")
		w.refuse(token(name, withHeader(good, `{"alg":"HS256"}`)), "signature")
		w.refuse(token(name, "eyJ.bogus.x"), "malformed")
	}
	w.requests(5) // four key sets and one discovery document
	for verified, want := range map[any]string{true: "a@b.c", "true": "a@b.c", "false": "", nil: ""} {
		c := token("apple", w.IDToken(apple, "ann", mock.Object{"email": "a@b.c", "email_verified": verified}))
		if got := w.accept(c).Email; got != want {
			t.Errorf("email_verified %v: got the address %q", verified, got)
		}
	}
}

func TestKeyRotation(t *testing.T) {
	w := newWorld(t)
	old := token("apple", w.IDToken(apple, "ann", nil))
	var logins sync.WaitGroup
	for range 20 {
		logins.Go(func() { w.accept(old) })
	}
	logins.Wait()
	w.requests(1)
	w.Rotate()
	next := token("apple", w.IDToken(apple, "ann", nil))
	w.accept(next)
	for i := range 100 {
		w.refuse(token("apple", withHeader(old.Token, fmt.Sprintf(`{"alg":"RS256","kid":"%d"}`, i))), "unknown key")
	}
	w.requests(throttleBurst - 1)
	w.Rotate()
	w.pass(keysFreshFor)
	w.refuse(next, "unknown key") // a withdrawn key stops working
}

func TestKeysSurviveOutage(t *testing.T) {
	w := newWorld(t)
	known := token("apple", w.IDToken(apple, "ann", nil))
	w.accept(known)
	w.Override("*", mock.Reply(429, "", "Retry-After", "30"))
	w.Rotate()
	unknown := token("apple", w.IDToken(apple, "ann", nil))
	w.pass(time.Hour)
	for range 10 {
		w.accept(known)
		_ = w.fail(unknown, fault.Unavailable, "429")
	}
	w.requests(2)
	w.pass(keysKeptFor)
	_ = w.fail(known, fault.Unavailable, "429")
	w.Override("*", nil)
	w.pass(30 * time.Second)
	w.accept(unknown)
}

func TestOutagesAreRetryable(t *testing.T) {
	for reason, handler := range map[string]http.HandlerFunc{
		"503": mock.Reply(503, ""), "429": mock.Reply(429, ""), "unexpected": mock.Reply(200, "<html>"),
		"larger":     mock.Reply(200, strings.Repeat(" ", ReplyBytesMax+1)),
		"connection": func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
	} {
		w := newWorld(t)
		for _, c := range []signin.Credential{token("apple", w.IDToken(apple, "ann", nil)),
			token("oidc-x", w.IDToken(mock.Issuer, "ann", nil)), gameCenter(w.GameCenter("ann", w.now())),
			token("google", "480:ann"), token("facebook", "480:ann"), token("steam", "480:ann")} {
			w.Override("*", handler)
			if err := w.fail(c, fault.Unavailable, reason); fault.Of(err).Retry == 0 {
				t.Errorf("%v has no retry delay", err)
			}
			w.Override("*", nil)
			w.accept(c)
		}
		r := metrics.Read(w.v.Metrics)
		for name, want := range map[string]float64{
			"verified_total": 1, "failed_total": 1, "refused_total": 0, "replayed_total": 0, "skipped_total": 0,
			"rejecting": 0,
		} {
			if got := r.Get("throng_social_"+name, "apple").Value; got != want {
				t.Errorf("%s is %v, want %v", name, got, want)
			}
		}
	}
}

func TestHungProvider(t *testing.T) {
	w := newWorld(t)
	w.Override("*", func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	if _, err := w.v.Verify(ctx, token("steam", "480:ann")); fault.CodeOf(err) != fault.Unavailable {
		t.Errorf("got %v", err)
	}
}

func TestOpaqueTokens(t *testing.T) {
	w := newWorld(t)
	for _, name := range []string{"google", "facebook", "steam"} {
		w.refuse(token(name, "bogus"), "invalid")
		w.refuse(token(name, "7:ann"), "app")
	}
	s := *w.v.settings.Load()
	s.SteamKey, s.GoogleClient.Secret, s.FacebookSecret = "bogus", "bogus", "bogus"
	w.v.Configure(s)
	_ = w.fail(token("steam", "480:ann"), fault.FailedPrecondition, "steam_publisher_key_file")
	_ = w.fail(token("google", "480:ann"), fault.FailedPrecondition, "google_credentials_file")
	w.refuse(token("facebook", "480:ann"), "facebook_app_secret_file")
	w.Override("*", mock.Reply(400, `{"error":{"code":190,"error_subcode":463}}`))
	w.refuse(token("facebook", "480:ann"), "expired")
	w.Override("*", mock.Reply(403, `{"error":{"code":4}}`)) // the app's rate limit
	_ = w.fail(token("facebook", "480:ann"), fault.Unavailable, "error 4")
}

func TestPlayGamesCodeCanBeRetried(t *testing.T) {
	w, code, me := newWorld(t), token("google", "480:ann"), "/www.googleapis.com/games/v1/players/me"
	w.Override(me, mock.Reply(403, `{"error":{"errors":[{"domain":"usageLimits"}]}}`))
	_ = w.fail(code, fault.Unavailable, "quota")
	w.Override(me, nil)
	w.accept(code)
	w.pass(time.Minute)
	w.refuse(code, "already used")
}

func TestInstantGames(t *testing.T) {
	w := newWorld(t)
	at := func(d time.Duration) string { return mock.PlayerInfo("ann", w.now().Add(d)) }
	w.accept(token("facebookinstant", at(-9*time.Minute)))
	w.refuse(token("facebookinstant", at(-11*time.Minute)), "expired")
	w.refuse(token("facebookinstant", at(time.Hour)), "future")
	w.refuse(token("facebookinstant", at(0)[:43]+at(0)[43:]), "signature")
	w.refuse(token("facebookinstant", at(0)[43:]), "signature")
}

func TestReencodingKeepsDigest(t *testing.T) {
	w := newWorld(t)
	jwt, info, proof := w.IDToken(apple, "ann", nil), mock.PlayerInfo("ann", w.now()), w.GameCenter("ann", w.now())
	unpadded := proof
	unpadded.Salt = strings.TrimRight(proof.Salt, "=")
	for a, b := range map[signin.Credential]signin.Credential{
		token("apple", jwt):            token("apple", jwt+"\n"),
		token("facebookinstant", info): token("facebookinstant", strings.Replace(info, ".", "=.", 1)),
		token("steam", "480:ann:ab"):   token("steam", "480:ann:AB00"),
		gameCenter(proof):              gameCenter(unpadded),
	} {
		if use := w.accept(a).Use; use.Life == 0 || use != w.accept(b).Use {
			t.Errorf("a credential of %s can be replayed in another encoding", a.Provider)
		}
	}
}

func TestFriendLists(t *testing.T) {
	w, want := newWorld(t), []string{"f0", "f1", "f2"}
	limited := func(claims mock.Object) signin.Credential {
		return token("facebook", w.IDToken("https://www.facebook.com", "ann", claims))
	}
	for open, private := range map[signin.Credential]signin.Credential{
		token("facebook", "480:ann"):               token("facebook", "480:private"),
		token("steam", "480:ann"):                  token("steam", "480:private"),
		limited(mock.Object{"user_friends": want}): limited(nil),
	} {
		if got, err := w.accept(open).Friends(t.Context()); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, %v", open.Provider, got, err)
		}
		p, _ := w.v.Verify(t.Context(), private)
		if _, err := p.Friends(t.Context()); fault.CodeOf(err) != fault.FailedPrecondition {
			t.Errorf("%s, private list: got %v", open.Provider, err)
		}
	}
	p := w.accept(token("facebook", "480:ann"))
	w.Override("/graph.facebook.com/v22.0/me/friends",
		mock.Reply(200, `{"data":[],"paging":{"next":"https://example.com/"}}`))
	if _, err := p.Friends(t.Context()); fault.CodeOf(err) != fault.ResourceExhausted {
		t.Errorf("endless pages: got %v", err)
	}
}

func TestDiscoveryMustMatchIssuer(t *testing.T) {
	w := newWorld(t)
	for _, document := range []string{`{"issuer":"https://example.com","jwks_uri":"https://id.example.com/keys"}`,
		`{"issuer":"` + mock.Issuer + `","jwks_uri":"http://id.example.com/keys"}`} {
		w.Override("*", mock.Reply(200, document))
		_ = w.fail(token("oidc-x", w.IDToken(mock.Issuer, "ann", nil)), fault.FailedPrecondition, "discovery")
	}
	for _, text := range []string{"x https://example.com", "X https://example.com a", "x http://example.com a"} {
		if _, err := ParseIssuer(text); err == nil {
			t.Errorf("accepted the issuer %q", text)
		}
	}
}

// FuzzVerify checks that no altered credential logs in a different player.
func FuzzVerify(f *testing.F) {
	w := newWorld(f)
	f.Add(w.IDToken(apple, "ann", nil))
	f.Add(mock.PlayerInfo("ann", w.now()))
	f.Fuzz(func(t *testing.T, text string) {
		for _, name := range []string{"apple", "facebookinstant", w.v.IssuerOf(text)} {
			if p, err := w.v.Verify(t.Context(), token(name, text)); err == nil && p.ID != "ann" {
				t.Errorf("%s accepted %q", name, p.ID)
			}
		}
	})
}
