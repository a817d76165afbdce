package abuse

import (
	"crypto/rand"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"testing"
)

const (
	// secretPartBytes is how many leading and trailing bytes of a secret are searched for. Searching for parts also
	// detects partial leaks.
	secretPartBytes = 16
	// secretBytesMin is the length of the shortest searchable secret.
	secretBytesMin = 8
)

// A vault finds registered secrets in text, whether raw, in hex, in base64 or as a list of numbers.
type vault struct {
	forms map[uint64][]form // the strings to search for, keyed by their first eight bytes
}

// form is a string to search for: part of a secret in one encoding.
type form struct{ of, text string }

// draw generates a random secret and adds it to the vault.
func (v *vault) draw(name string) string {
	secret := rand.Text() + rand.Text()
	v.add(name, secret)
	return secret
}

// add registers a secret and, if it is hex or base64, its decoded bytes.
func (v *vault) add(name, secret string) {
	v.addBytes(name, []byte(secret))
	if raw, err := hex.DecodeString(secret); err == nil {
		v.addBytes(name+", decoded", raw)
	} else if raw, err := base64.RawURLEncoding.DecodeString(secret); err == nil {
		v.addBytes(name+", decoded", raw)
	}
}

// addToken registers a JWT's signature as a secret to search for. The header and claims are useless without the
// signature.
func (v *vault) addToken(name, token string) {
	v.add(name, token[strings.LastIndexByte(token, '.')+1:])
}

func (v *vault) addBytes(name string, secret []byte) {
	if len(secret) < secretBytesMin {
		panic(name + " is too short to be looked for")
	}
	n := min(len(secret), secretPartBytes)
	for _, part := range [][]byte{secret[:n], secret[len(secret)-n:]} {
		v.addForm(name, string(part))
		v.addForm(name+" in hex", hex.EncodeToString(part))
		v.addForm(name+" in hex", strings.ToUpper(hex.EncodeToString(part)))
		v.addForm(name+" as numbers", strings.Trim(fmt.Sprint(part), "[]"))
		v.addForm(name+" as numbers", strings.ReplaceAll(strings.Trim(fmt.Sprint(part), "[]"), " ", ","))
		for before := range 3 { // base64 encodes 3 bytes at a time, so a secret has three possible encodings
			whole := append(make([]byte, before), part...)
			from, to := (before*8+5)/6, len(whole)*8/6
			v.addForm(name+" in base64", base64.StdEncoding.EncodeToString(whole)[from:to])
			v.addForm(name+" in base64", base64.URLEncoding.EncodeToString(whole)[from:to])
		}
	}
}

func (v *vault) addForm(of, text string) {
	if v.forms == nil {
		v.forms = map[uint64][]form{}
	}
	key, f := binary.BigEndian.Uint64([]byte(text)), form{of, text}
	if !slices.Contains(v.forms[key], f) {
		v.forms[key] = append(v.forms[key], f)
	}
}

// find returns the names of the secrets that appear in text.
func (v *vault) find(text string) (names []string) {
	var last uint64
	for i := range len(text) {
		last = last<<8 | uint64(text[i])
		if i < 7 {
			continue
		}
		for _, f := range v.forms[last] {
			if strings.HasPrefix(text[i-7:], f.text) && !slices.Contains(names, f.of) {
				names = append(names, f.of)
			}
		}
	}
	return names
}

// TestVault checks that secrets are found in every encoding, even when truncated.
func TestVault(t *testing.T) {
	var v vault
	raw := []byte("0123456789\x00\xff\xfeabcdefghijklmnopqr")
	v.add("raw", string(raw))
	key := strings.Repeat("0a1b2c3d4e5f6071", 4)
	v.add("key", key)
	v.addToken("token", "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhbm4ifQ.c2lnbmF0dXJlLXNpZ25hdHVyZQ")
	decoded, _ := hex.DecodeString(key)
	for _, text := range []string{
		string(raw), string(raw[:16]), string(raw[len(raw)-16:]), hex.EncodeToString(raw),
		strings.ToUpper(hex.EncodeToString(raw)), fmt.Sprint(raw), fmt.Sprintf("%v", raw[:20]),
		base64.StdEncoding.EncodeToString(raw), base64.RawURLEncoding.EncodeToString(raw),
		base64.StdEncoding.EncodeToString(append([]byte("x"), raw...)),
		base64.StdEncoding.EncodeToString(append([]byte("xy"), raw[:17]...)),
		key, key[:20], string(decoded), base64.StdEncoding.EncodeToString(decoded),
		fmt.Sprintf("%x", key), fmt.Sprintf("%q", key), "e30.e30.c2lnbmF0dXJlLXNpZ25hdHVyZQ",
		"signature-signature",
	} {
		if v.find("a line with "+text+" in it") == nil || v.find(text) == nil {
			t.Errorf("%q was not found", text)
		}
	}
	for _, text := range []string{
		"", "0123", "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhbm4ifQ.", key[3:9], "a line with nothing in it",
	} {
		if names := v.find(text); names != nil {
			t.Errorf("in %q were found %q", text, names)
		}
	}
}
