package credential

import (
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid"
)

func TestAccepted(t *testing.T) {
	var a Accepted
	if a.Has("") {
		t.Error("the zero value accepts an empty key")
	}
	a.Set(keyA + "\n\n" + keyB + "\n")
	for presented, want := range map[string]bool{
		keyA: true, keyB: true, keyA + "\n": true, "\ufeff" + keyB + "\r\n": true, " \t" + keyA + " \u200b": true,
		keyA + "\r\n" + keyC + "\r\n": true, keyA[:60] + "\n" + keyA[60:] + "\n": true,
		"": false, "\n": false, keyC: false, keyA[1:]: false, keyA + keyB: false, keyC + "\n" + keyA: false,
	} {
		if a.Has(presented) != want {
			t.Errorf("%q: want %v", presented, want)
		}
	}
}

// TestReplaceReachesDerivedKeys checks that replacing the keys affects every kind of token.
func TestReplaceReachesDerivedKeys(t *testing.T) {
	keys := keysOf(t, keyA)
	tokens, logins := must(New(Options{Keys: keys})), must(NewLogins(Options{Keys: keys}))
	matches := NewMatches(keys, time.Now)
	issueAll := func() (check func(valid bool)) {
		binary, login := issue(t, tokens), issueLogin(t, logins, ann())
		match := must(matches.Issue(grid.ID{1}, time.Now().Add(time.Hour)))
		return func(valid bool) {
			t.Helper()
			var errs [5]error
			_, errs[0] = tokens.Session(binary.Session)
			_, errs[1] = tokens.Refresh(binary.Refresh)
			_, errs[2] = logins.Session(login.Session)
			_, errs[3] = logins.Refresh(login.Refresh)
			_, errs[4] = matches.Match(match)
			for i, err := range errs {
				if (err == nil) != valid {
					t.Errorf("token %d: %v, want valid: %v", i, err, valid)
				}
			}
		}
	}
	checkOld := issueAll()
	keys.Replace(keysOf(t, keyB, keyA))
	checkOld(true)
	checkNew := issueAll()
	keys.Replace(keysOf(t, keyB))
	checkOld(false)
	checkNew(true)
}

// TestExtraStudioKey checks that configuring an HMAC secret as the extra key does not make the public key usable as an
// HMAC secret.
func TestExtraStudioKey(t *testing.T) {
	for _, old := range studios() {
		s := must(NewBackendJWT(BackendJWTOptions{Key: old.file, ExtraKey: []byte(keyC)}))
		accepts := func(secret []byte) bool {
			_, err := s.Verify(must(jwt.NewWithClaims(jwt.SigningMethodHS256,
				jwt.MapClaims{"sub": "ann", "exp": time.Now().Add(time.Hour).Unix()}).SignedString(secret)))
			return err == nil
		}
		if !accepts([]byte(keyC)) || accepts([]byte(keyB)) || old.file[0] == '-' && accepts(old.file) {
			t.Errorf("wrong keys are accepted next to %s", old.file)
		}
	}
}
