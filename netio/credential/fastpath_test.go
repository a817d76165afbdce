package credential

import (
	"reflect"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid"
)

// TestOwnTokensAreReadQuickly checks that the fast path accepts tokens that the server issued. It must reject tokens
// that are modified, expired or of the wrong type.
func TestOwnTokensAreReadQuickly(t *testing.T) {
	l, clock := someLogins(t, keyA)
	rotated, _ := someLogins(t, keyB, keyA)
	token := issueLogin(t, l, ann()).Session
	for _, v := range []*verifier{l.session, rotated.session} {
		quick, parsed := new(loginClaims), new(loginClaims)
		if !v.readFast(token, quick) {
			t.Fatal("it is not read")
		}
		_, _, err := jwt.NewParser().ParseUnverified(token, parsed)
		if err != nil || !reflect.DeepEqual(quick, parsed) {
			t.Errorf("%+v, want %+v, %v", quick, parsed, err)
		}
	}
	refused := func(v *verifier, token string) {
		t.Helper()
		if v.readFast(token, new(loginClaims)) {
			t.Errorf("%q was taken", token)
		}
	}
	for i := range token {
		other := byte('A')
		if token[i] == other {
			other = 'B'
		}
		refused(l.session, token[:i]+string(other)+token[i+1:])
		refused(l.session, token[:i])
		refused(l.session, token[:i]+"."+token[i:])
	}
	refused(l.session, token+"=")
	refused(l.refresh, token)
	clock.Time = clock.Add(SessionLifeMax)
	refused(l.session, token)
}

// checkScanLogin fails if scanLogin accepts claims that the full parser rejects or reads differently.
func checkScanLogin(t *testing.T, l *Logins, payload string) bool {
	got, ok := scanLogin(payload, l.options.Now().Unix())
	if ok {
		want, err := readLogin(l.session, l.sessionKeys.signJSON([]byte(payload)))
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("%q: got %+v, want %+v, %v", payload, got, want, err)
		}
	}
	return ok
}

func ordinaryClaims(l *Logins) string {
	g := Login{ID: grid.ID{0xab}, User: grid.ID{2}, Username: "ann", Vars: map[string]string{"a": "1"}, Version: 12}
	return string(g.encode(nil, l.options.Now(), l.options.Now().Add(time.Hour)))
}

// TestScanLogin tries every edit of one byte, which includes dates in the past and the future.
func TestScanLogin(t *testing.T) {
	l, _ := someLogins(t, keyA)
	payload := ordinaryClaims(l)
	if !checkScanLogin(t, l, payload) {
		t.Fatal("ordinary claims are not accepted")
	}
	for i := range payload {
		checkScanLogin(t, l, payload[:i])
		for c := range 256 {
			start := payload[:i] + string([]byte{byte(c)})
			checkScanLogin(t, l, start+payload[i:])
			checkScanLogin(t, l, start+payload[i+1:])
		}
	}
}

func FuzzScanLogin(f *testing.F) {
	l, _ := someLogins(f, keyA)
	f.Add(ordinaryClaims(l))
	f.Fuzz(func(t *testing.T, payload string) { checkScanLogin(t, l, payload[:min(len(payload), 500)]) })
}
