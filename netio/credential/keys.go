package credential

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

// Limits of signing keys.
const (
	KeyBytes = 32 // size of one key
	KeysMax  = 2  // the signing key, plus one more during a rotation
)

// Keys holds the keys for the server's own tokens. Tokens are signed with the first key and may be
// verified with any key. Copies of a Keys value share the same keys, so Replace also affects every
// copy, and every token issuer that was built from a copy.
type Keys struct {
	set *atomic.Pointer[keySet]
	// These fields are set if the keys are derived from parent for one purpose, such as match
	// tokens. Derived keys change whenever the parent's keys do.
	parent  *Keys
	purpose string
}

// keySet is an immutable list of signing keys. Keys.Replace swaps in a new keySet.
type keySet struct {
	list   []signingKey
	parent *keySet // the set from which this one was derived, or nil
}

type signingKey struct {
	id     string // the kid header of tokens; reveals nothing about the secret
	secret []byte
	header string // the encoded JWT header of tokens signed with this key

	signers *sync.Pool
}

// GenerateKeys generates random keys in the format that ParseKeys reads.
func GenerateKeys() string {
	var b strings.Builder
	for range KeysMax {
		var secret [KeyBytes]byte
		rand.Read(secret[:]) // never fails
		b.WriteString(hex.EncodeToString(secret[:]))
		b.WriteByte('\n')
	}
	return b.String()
}

// ParseKeys parses one hexadecimal key per line. The first key is the signing key.
func ParseKeys(text string) (Keys, error) {
	k := new(keySet)
	for line := range strings.Lines(text) {
		secret, err := hex.DecodeString(strings.TrimSpace(line))
		if err != nil || len(secret) != KeyBytes {
			return Keys{}, fmt.Errorf("line %d is not a key of %d hexadecimal digits: make one "+
				"with 'openssl rand -hex %d'", len(k.list)+1, 2*KeyBytes, KeyBytes)
		}
		k.add(secret)
	}
	if n := len(k.list); n < 1 || n > KeysMax {
		return Keys{}, fmt.Errorf(
			"found %d keys: want the signing key and at most %d more, one per line", n, KeysMax-1)
	}
	keys := Keys{set: new(atomic.Pointer[keySet])}
	keys.set.Store(k)
	return keys, nil
}

// Replace switches to the keys in next. From then on, tokens signed with a removed key are
// rejected.
func (k Keys) Replace(next Keys) { k.set.Store(next.current()) }

// Lines returns the keys in the format that ParseKeys reads, or nil for the zero Keys.
func (k Keys) Lines() (lines []string) {
	if k.set == nil {
		return nil
	}
	for _, key := range k.current().list {
		lines = append(lines, hex.EncodeToString(key.secret))
	}
	return lines
}

func (k *keySet) add(secret []byte) {
	sum := sha256.Sum256(secret)
	id := hex.EncodeToString(sum[:8])
	k.list = append(k.list, newSigningKey(id, secret, `{"alg":"HS256","kid":"`+id+`","typ":"JWT"}`))
}

func newSigningKey(id string, secret []byte, header string) signingKey {
	return signingKey{id: id, secret: secret,
		signers: &sync.Pool{New: func() any { return &signer{mac: hmac.New(sha256.New, secret)} }},
		header:  base64.RawURLEncoding.EncodeToString([]byte(header))}
}

// derive returns separate keys for one purpose, such as match tokens. A token signed with them is
// rejected by the parent keys and by the keys for any other purpose.
func (k Keys) derive(purpose string) Keys {
	return Keys{set: new(atomic.Pointer[keySet]), parent: &k, purpose: purpose}
}

// current returns the active keys. Derived keys are recomputed if their parent keys were replaced.
func (k Keys) current() *keySet {
	set := k.set.Load()
	if k.parent == nil {
		return set
	}
	if parent := k.parent.current(); set == nil || set.parent != parent {
		set = &keySet{parent: parent}
		for _, key := range parent.list {
			mac := hmac.New(sha256.New, key.secret)
			mac.Write([]byte(k.purpose))
			set.add(mac.Sum(nil))
		}
		k.set.Store(set)
	}
	return set
}

// sign returns a token with the given claims, signed with the current signing key.
func (k Keys) sign(c jwt.Claims) (string, error) {
	payload, err := json.Marshal(c)
	if err != nil {
		return "", fmt.Errorf("sign a token: %w", err)
	}
	return k.signJSON(payload), nil
}

// signJSON returns a signed token whose claims are exactly the given JSON. Package jwt would
// reformat the JSON.
func (k Keys) signJSON(payload []byte) string {
	key := &k.current().list[0]
	s := key.signers.Get().(*signer)
	defer key.signers.Put(s)
	b := append(append(s.token[:0], key.header...), '.')
	return string(s.appendSignature(base64.RawURLEncoding.AppendEncode(b, payload)))
}

// verifier returns a verifier for tokens signed with k.
func (k Keys) verifier(
	what, remedy string, now func() time.Time, more ...jwt.ParserOption,
) *verifier {
	key := func(id string) any {
		for _, key := range k.current().list {
			if key.id == id {
				return key.secret
			}
		}
		return nil
	}
	v := newVerifier(what, remedy, key, now, []string{jwt.SigningMethodHS256.Alg()}, more...)
	v.own = &k
	return v
}
