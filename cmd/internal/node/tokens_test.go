package node

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/credential"
)

var quiet = slog.New(slog.DiscardHandler)

// configIn returns the default configuration with dir as the data directory.
func configIn(dir string) *config.Config {
	c := config.Default()
	c.Node.DataDir = dir
	return c
}

func tokensIn(t *testing.T, dir string) *credential.Tokens {
	t.Helper()
	keys, err := openTokenKeys(quiet, configIn(dir))
	if err != nil {
		t.Fatal(err)
	}
	tokens, err := credential.New(credential.Options{Keys: keys})
	if err != nil {
		t.Fatal(err)
	}
	return tokens
}

// TestTokenKeysAreMadeOnce checks that a token stays valid across a restart.
func TestTokenKeysAreMadeOnce(t *testing.T) {
	dir := t.TempDir()
	user := grid.UserID("custom", "player-0001")
	issued, err := tokensIn(t, dir).Issue(&grid.Caller{User: user}, grid.ID{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := tokensIn(t, dir).Session(issued.Session); err != nil || got.User != user {
		t.Errorf("after a restart the token is of %v, %v", got, err)
	}
	info, err := os.Stat(filepath.Join(dir, "token.keys"))
	if err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the file of the keys is %v, want -rw------- (%v)", info.Mode(), err)
	}
	if files, _ := os.ReadDir(dir); len(files) != 1 {
		t.Errorf("%d files are left, want the keys alone", len(files))
	}
}

// TestTokenKeysRotate checks the documented procedure for rotating the token signing keys.
func TestTokenKeysRotate(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "token.keys")
	issued, err := tokensIn(t, dir).Issue(&grid.Caller{User: grid.ID{1}}, grid.ID{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, good := range []bool{true, false} {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		current, _, _ := strings.Cut(string(text), "\n")
		fresh, _, _ := strings.Cut(credential.GenerateKeys(), "\n")
		if err := os.WriteFile(file, []byte(fresh+"\n"+current+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := tokensIn(t, dir).Session(issued.Session); (err == nil) != good {
			t.Errorf("a token of the key before: %v", err)
		}
	}
	if err := os.WriteFile(file, []byte("secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := openTokenKeys(quiet, configIn(dir)); err == nil ||
		!strings.Contains(err.Error(), file+": line 1 is not a key") {
		t.Errorf("a broken file: %v", err)
	}
}
