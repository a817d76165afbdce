package node

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/text/encoding/unicode"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/netio/credential"
)

// encodings returns text in the encodings that various editors and shells produce.
func encodings(t *testing.T, text string) map[string]string {
	t.Helper()
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
	program.Must(t, err)
	return map[string]string{
		"as it is": text, "a byte-order mark": "\ufeff" + text, "PowerShell": wide,
		"Windows": strings.ReplaceAll(text, "\n", "\r\n"), "no line end": strings.TrimSuffix(text, "\n"),
		"empty lines": "\n" + text + "\n \n",
	}
}

// TestSecretsOfOtherTools checks that a secret is read correctly whichever tool saved its file.
func TestSecretsOfOtherTools(t *testing.T) {
	file := filepath.Join(t.TempDir(), "secret")
	key := secret.Generate()
	c := config.Default()
	c.Tokens.KeysFile = file
	flags := program.PeerCertificate(t)
	for i, name := range []*string{&c.Cluster.TLSCertFile, &c.Cluster.TLSCAFile, &c.Cluster.TLSKeyFile} {
		*name = flags[2*i+1]
	}
	certificate, err := os.ReadFile(c.Cluster.TLSCertFile)
	program.Must(t, err)
	c.Cluster.TLSCertFile, c.Cluster.TLSCAFile = file, file
	for _, secret := range []struct {
		text string
		read func() error
	}{
		{key, func() error {
			got, err := secret.Server.Read(file)
			if got != strings.TrimSpace(key) {
				t.Error("another key")
			}
			return err
		}},
		{credential.GenerateKeys(), func() error { _, err := readTokenKeys(c); return err }},
		{string(certificate), func() error { _, _, err := peerTLS(&c.Cluster); return err }},
	} {
		for how, text := range encodings(t, secret.text) {
			program.Must(t, os.WriteFile(file, []byte(text), 0o600))
			if err := secret.read(); err != nil {
				t.Errorf("%s: %v", how, err)
			}
		}
	}
	program.Must(t, os.WriteFile(file, certificate, 0o600))
	c.Cluster.TLSKeyFile = file
	if _, _, err := peerTLS(&c.Cluster); err == nil ||
		!strings.Contains(err.Error(), "found a certificate rather than a key") {
		t.Errorf("a certificate for a key: %v", err)
	}
}

// TestStudioSecretsOfOtherTools saves a JWT secret in various text encodings. A JWT must be accepted whether it is
// signed with the decoded text or with the file's raw bytes.
func TestStudioSecretsOfOtherTools(t *testing.T) {
	secret := strings.Repeat("secret, ", 8) + "secret"
	c := config.Default()
	c.Tokens.JWTKeyFile = filepath.Join(t.TempDir(), "secret")
	for how, text := range encodings(t, secret+"\n") {
		program.Must(t, os.WriteFile(c.Tokens.JWTKeyFile, []byte(text), 0o600))
		studio, _, err := loadJWTVerifier(&c.Tokens)
		if err != nil {
			t.Fatalf("%s: %v", how, err)
		}
		keys := []string{secret}
		if how == "PowerShell" || how == "a byte-order mark" {
			keys = append(keys, text)
		}
		for _, key := range keys {
			token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{
				"sub": "ada", "exp": time.Now().Add(time.Hour).Unix(),
			}).SignedString([]byte(key))
			if err == nil {
				_, err = studio.Verify(token)
			}
			if err != nil {
				t.Errorf("%s, signed with %q: %v", how, key, err)
			}
		}
	}
}
