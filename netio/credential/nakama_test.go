package credential

import (
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

// acceptedBy reports whether a server with only the key accepts a token.
func acceptedBy(key []byte, token string) bool {
	_, err := jwt.Parse(token, func(*jwt.Token) (any, error) { return key, nil },
		jwt.WithTimeFunc(func() time.Time { return start }))
	return err == nil
}

func TestSigningWithNakamasKeys(t *testing.T) {
	keys := NakamaKeys{Session: []byte("short"), Refresh: []byte("another"), Sign: true}
	l := must(NewLogins(Options{Keys: keysOf(t, keyA), Now: (&aClock{start}).now,
		NakamaKeys: func() NakamaKeys { return keys }}))
	for _, name := range []string{"plain", `needs "escapes"`} { // the fast and the slow path
		g := ann()
		g.Username, g.Version = name, 7
		w := issueLogin(t, l, g)
		if !acceptedBy(keys.Session, w.Session) || !acceptedBy(keys.Refresh, w.Refresh) {
			t.Errorf("Nakama's keys do not verify %+v", w)
		}
		keys.Sign = false
		session, refresh := must(l.Session(w.Session)), must(l.Refresh(w.Refresh))
		if session.Version != 7 || refresh.Version != 7 || session.ID != refresh.ID ||
			session.FromNakama || refresh.BeganOnNakama() {
			t.Errorf("the tokens are read as %+v and %+v", session, refresh)
		}
		_, asSession := l.Session(w.Refresh)
		if _, asRefresh := l.Refresh(w.Session); asSession == nil || asRefresh == nil {
			t.Error("a token is accepted as the other type")
		}
		if acceptedBy(keys.Session, issueLogin(t, l, g).Session) {
			t.Error("a key that only verifies has signed")
		}
		keys.Sign = true
	}

	old := issueLogin(t, l, ann())
	keys.Session = []byte("another key")
	if w := issueLogin(t, l, ann()); !acceptedBy(keys.Session, w.Session) || !acceptedBy(keys.Refresh, w.Refresh) {
		t.Error("the tokens are not signed with the current keys")
	}
	if _, err := l.Session(old.Session); err == nil {
		t.Error("a replaced key is still accepted")
	}
}
