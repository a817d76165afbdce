package credential

import (
	"encoding/base64"
	"encoding/json"
	"strings"
	"testing"
)

// TestClaimsHaveNoEscapes checks that claims avoid Unicode escapes, which the .NET SDK cannot decode, and avoid "-" and
// "_" in base64, which the Defold SDK drops.
func TestClaimsHaveNoEscapes(t *testing.T) {
	l, _ := someLogins(t, keyA)
	for name, alignable := range map[string]bool{
		"Jürgen": true, "a?b~": true, "<a>&": true, "日本語": true, "🦊": true, "Иван": true, "???": false,
	} {
		for shift := range 3 {
			g := ann()
			g.Username, g.Vars = "aa"[:shift]+name, map[string]string{"v": name, name: "x", "q": `\":"`}
			token := issueLogin(t, l, g).Session
			encoded := strings.Split(token, ".")[1]
			payload := string(must(base64.RawURLEncoding.DecodeString(encoded)))
			for _, want := range []string{`"usn":"` + g.Username + `"`, `"v":"` + name + `"`, `"` + name + `":"x"`} {
				if !strings.Contains(payload, want) {
					t.Errorf("%s is missing %s", payload, want)
				}
			}
			if alignable && strings.ContainsAny(encoded, "-_") {
				t.Errorf("%q: Defold cannot decode %s", name, encoded)
			}
			if got := must(l.Session(token)); got.Username != g.Username || got.Vars["q"] != g.Vars["q"] {
				t.Errorf("read back as %+v", got)
			}
		}
	}
}

// TestClaimsNeedNoBase64Padding decodes claims as the Swift SDK does: as standard base64, without adding "=".
func TestClaimsNeedNoBase64Padding(t *testing.T) {
	l, _ := someLogins(t, keyA)
	for _, g := range []Login{
		{Username: "ann"}, {Username: "ann", Version: 12}, {Username: "ann", Vars: map[string]string{"a": "b "}},
		{Username: "Jürgen"}, {Username: "Jürgen", ASCII: true},
	} {
		for range 3 {
			g.User, g.Username = ann().User, g.Username+"a"
			tokens := issueLogin(t, l, g)
			for _, token := range []string{tokens.Session, tokens.Refresh} {
				payload, err := base64.StdEncoding.DecodeString(strings.Split(token, ".")[1])
				if err != nil || !json.Valid(payload) {
					t.Errorf("%+v: got %q, %v", g, payload, err)
				}
			}
			// The general parser must accept the padding too.
			if got, err := readLogin(l.session, tokens.Session); err != nil || got.Username != g.Username {
				t.Errorf("%+v: read back as %+v, %v", g, got, err)
			}
		}
	}
}

// TestPaddingIsOptionalAndFree checks that the unpadded tokens of earlier releases also stay on the fast path.
func TestPaddingIsOptionalAndFree(t *testing.T) {
	l, _ := someLogins(t, keyA)
	unpadded := strings.TrimRight(ordinaryClaims(l), " ")
	want := testing.AllocsPerRun(10, func() { scanLogin(unpadded, 0) })
	for spaces := range 3 {
		payload := unpadded + "  "[:spaces]
		if !checkScanLogin(t, l, payload) {
			t.Errorf("%q is not on the fast path", payload)
		}
		if got := testing.AllocsPerRun(10, func() { scanLogin(payload, 0) }); got != want {
			t.Errorf("%q: %v allocations, want %v", payload, got, want)
		}
	}
}
