package credential

import (
	"encoding/base64"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/wire"
)

func someLogins(t testing.TB, lines ...string) (*Logins, *aClock) {
	t.Helper()
	clock := &aClock{start}
	l, err := NewLogins(Options{Keys: keysOf(t, lines...), Now: clock.now})
	if err != nil {
		t.Fatal(err)
	}
	return l, clock
}

func ann() Login {
	return Login{User: grid.UserID("custom", "custom-ann"), Username: "Ann Ø", Vars: map[string]string{"region": "eu"}}
}

func issueLogin(t testing.TB, l *Logins, g Login) wire.Tokens {
	t.Helper()
	w, err := l.Issue(g)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// claimsOf decodes a token's claims without verifying its signature, as a client SDK does.
func claimsOf(t *testing.T, token string) (c map[string]any) {
	t.Helper()
	b := must(base64.RawURLEncoding.DecodeString(strings.Split(token, ".")[1]))
	if err := json.Unmarshal(b, &c); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestLoginsRoundTrip(t *testing.T) {
	l, _ := someLogins(t, keyA)
	w, issued := issueLogin(t, l, ann()), l.options.Now()
	g, err := l.Session(w.Session)
	if err != nil || g.ID == (grid.ID{}) {
		t.Fatalf("%+v, %v", g, err)
	}
	want := ann()
	want.ID, want.Expires = g.ID, issued.Add(l.Lifetimes().Session).Unix()
	if !reflect.DeepEqual(g, want) {
		t.Errorf("the session token says %+v, want %+v", g, want)
	}
	want.Expires = issued.Add(l.Lifetimes().Refresh).Unix()
	if again, err := l.Refresh(w.Refresh); err != nil || !reflect.DeepEqual(again, want) {
		t.Errorf("the refresh token says %+v, %v", again, err)
	}
	next := issueLogin(t, l, g)
	if again, err := l.Session(next.Session); err != nil || again.ID != g.ID {
		t.Errorf("the next tokens are of the login %v, %v; want %v", again.ID, err, g.ID)
	}
}

// TestClaimsForSDKs: claims have the names and formats that Nakama's SDKs read.
func TestClaimsForSDKs(t *testing.T) {
	l, _ := someLogins(t, keyA)
	g := ann()
	w := issueLogin(t, l, g)
	for token, until := range map[string]time.Time{w.Session: w.SessionUntil, w.Refresh: w.RefreshUntil} {
		c := claimsOf(t, token)
		if c["uid"] != g.User.String() || c["usn"] != "Ann Ø" || c["exp"] != float64(until.Unix()) ||
			c["iat"] != float64(start.Unix()) || !reflect.DeepEqual(c["vrs"], map[string]any{"region": "eu"}) {
			t.Errorf("claims %v", c)
		}
		if names := slices.Sorted(maps.Keys(c)); !slices.Equal(names,
			[]string{"exp", "iat", "tid", "uid", "usn", "vrs"}) {
			t.Errorf("claims %v", names)
		}
	}
	g.Vars = nil
	if c := claimsOf(t, issueLogin(t, l, g).Session); c["vrs"] != nil {
		t.Errorf("no variables: claims %v", c)
	}
}

// nakama-js drops "-" and "_" from the base64 before decoding claims, so the encoded claims must not contain these
// characters for any username.
func TestClaimsSurviveNakamaJS(t *testing.T) {
	l, _ := someLogins(t, keyA)
	for _, name := range []string{"🦊", "ab~~", "aa?b", "🦊fox", "Müller", "<a>&", "\x7f", "日本語", "??>>~~"} {
		for shift := range 3 {
			g := Login{User: grid.ID{1}, Username: "aaa"[:shift] + name, Vars: map[string]string{name: name}}
			g.ASCII = true
			w := issueLogin(t, l, g)
			for _, token := range []string{w.Session, w.Refresh} {
				if payload := strings.Split(token, ".")[1]; strings.ContainsAny(payload, "-_") {
					t.Errorf("%q: %s", g.Username, payload)
				}
			}
			c := claimsOf(t, w.Session)
			if got := must(l.Session(w.Session)); got.Username != g.Username || c["usn"] != g.Username {
				t.Errorf("%q became %q, and %q for an SDK", g.Username, got.Username, c["usn"])
			}
		}
	}
}

func TestLoginsAreKeptApart(t *testing.T) {
	tokens, _ := someTokens(t)
	l, _ := someLogins(t, keyA, keyB)
	binary, login := issue(t, tokens), issueLogin(t, l, ann())
	for name, c := range map[string]struct {
		read  func(string) error
		taken string
	}{
		"login session":  {func(s string) error { _, err := l.Session(s); return err }, login.Session},
		"login refresh":  {func(s string) error { _, err := l.Refresh(s); return err }, login.Refresh},
		"binary session": {func(s string) error { _, err := tokens.Session(s); return err }, binary.Session},
		"binary refresh": {func(s string) error { _, err := tokens.Refresh(s); return err }, binary.Refresh},
	} {
		for _, token := range []string{login.Session, login.Refresh, binary.Session, binary.Refresh} {
			if err := c.read(token); (err == nil) != (token == c.taken) {
				t.Errorf("%s: %.60s…: %v", name, token, err)
			}
		}
	}
}

func TestLoginsExpire(t *testing.T) {
	l, clock := someLogins(t, keyA)
	w := issueLogin(t, l, ann())
	clock.Time = w.SessionUntil.Add(Leeway)
	_, err := l.Session(w.Session)
	wantRefused(t, err, "expired")
	if _, err := l.Refresh(w.Refresh); err != nil {
		t.Error(err)
	}
	clock.Time = w.RefreshUntil.Add(Leeway)
	_, err = l.Refresh(w.Refresh)
	wantRefused(t, err, "expired")
}

func TestKeysOfLoginsRotate(t *testing.T) {
	before, _ := someLogins(t, keyA)
	after, _ := someLogins(t, keyB, keyA)
	later, _ := someLogins(t, keyC, keyB)
	w := issueLogin(t, before, ann())
	if _, err := after.Session(w.Session); err != nil {
		t.Errorf("after one rotation: %v", err)
	}
	_, err := later.Session(w.Session)
	wantRefused(t, err, "or not any more")
}

// TestLongVars checks that Issue fails if the session variables would make the token too large to verify.
func TestLongVars(t *testing.T) {
	l, _ := someLogins(t, keyA)
	many := map[string]string{}
	for i := range MembersMax + 1 {
		many[strings.Repeat("x", i)] = ""
	}
	for _, vars := range []map[string]string{many, {"x": strings.Repeat("x", TokenBytesMax)}} {
		if _, err := l.Issue(Login{Vars: vars}); fault.CodeOf(err) != fault.InvalidArgument {
			t.Errorf("%d variables: %v", len(vars), err)
		}
	}
}

// FuzzLogin checks that only issued session tokens are accepted.
func FuzzLogin(f *testing.F) {
	l, _ := someLogins(f, keyA)
	w := issueLogin(f, l, ann())
	f.Add(w.Session)
	f.Add(w.Refresh)
	f.Add(hs256(goodHeader, `{"tid":"","uid":"","usn":"","vrs":{},"exp":1900000000}`,
		l.sessionKeys.current().list[0].secret))
	f.Fuzz(func(t *testing.T, token string) {
		if g, err := l.Session(token); err == nil && token != w.Session {
			t.Errorf("%q was taken for the session token of %+v", token, g)
		}
	})
}
