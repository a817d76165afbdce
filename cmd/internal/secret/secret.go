// Package secret reads and creates a node's secret files: the server key, the admin token and the
// cluster secret. Files are created atomically and are readable only by the owner of their
// directory. Errors never contain a secret.
package secret

import (
	"cmp"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/spelling"
	"github.com/thronggrid/throng/durable/disk"
)

// keyBytes is the length of a secret before hex encoding.
const keyBytes = 32

// A File describes one kind of secret file.
type File struct {
	Name string // for messages, such as "server key"
	Base string // the file name in the data directory
}

// The server key authenticates the backend, and the admin token authenticates operators.
var (
	Server = File{"server key", "server.key"}
	Admin  = File{"admin token", "admin.token"}
	// Cluster authenticates the nodes of a cluster to each other.
	Cluster = File{"cluster secret", "cluster.secret"}
)

// TokenKeys is the name of the file in the data directory that holds the token signing keys.
const TokenKeys = "token.keys"

// In returns the given file name or, if that is "", the secret's default path in dataDir.
func (s File) In(file, dataDir string) string {
	return cmp.Or(file, filepath.Join(dataDir, s.Base))
}

// Open reads the keys in a secret file. If the file name is "", Open uses the default file in
// dataDir, and generates that file if it is missing.
func (s File) Open(log *slog.Logger, file, dataDir string) (string, error) {
	if file != "" {
		return s.ReadAll(file)
	}
	file = s.In("", dataDir)
	keys, err := s.ReadAll(file)
	if !errors.Is(err, fs.ErrNotExist) {
		return keys, err
	}
	made, err := Create(file, Generate())
	if err != nil {
		return "", fmt.Errorf("generate the %s: %w", s.Name, err)
	}
	if made {
		log.Info("generated the "+s.Name+": guard it like a password", "file", file)
	}
	return s.ReadAll(file)
}

// Read returns the first key in a secret file. If the file holds two keys during a rotation,
// clients send the first.
func (s File) Read(file string) (string, error) { return first(s.ReadAll(file)) }

// Parse is like Read, but takes the file's contents instead of reading them.
func (s File) Parse(file string, data []byte) (string, error) {
	return first(s.parseAll(file, data))
}

func first(keys string, err error) (string, error) {
	key, _, _ := strings.Cut(keys, "\n")
	return key, err
}

// ReadAll returns the keys of a file, one per line. There are two during a rotation.
func (s File) ReadAll(file string) (string, error) {
	if isKey(file) { // the key was passed as the path, so a "no such file" error would leak it
		return "", fmt.Errorf("read the %s: want the name of the file, not the key itself", s.Name)
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return "", fmt.Errorf("read the %s: %w", s.Name, err)
	}
	return s.parseAll(file, data)
}

func (s File) parseAll(file string, data []byte) (string, error) {
	lines, err := linesOf(file, data)
	if err != nil {
		return "", fmt.Errorf("read the %s: %w", s.Name, err)
	}
	var keys []string
	key := ""
	for _, line := range lines {
		if key += line; isKey(key) { // some tools wrap a key over several lines
			keys, key = append(keys, key), ""
		}
	}
	switch {
	case key != "" || len(keys) == 0:
		return "", fmt.Errorf("the %s in %s is not %d hexadecimal digits: "+
			"write one with 'openssl rand -hex %d'", s.Name, file, 2*keyBytes, keyBytes)
	case len(keys) > 2:
		return "", fmt.Errorf("%s has %d keys: want the %s and at most one more",
			file, len(keys), s.Name)
	}
	return strings.Join(keys, "\n"), nil
}

// ReadLines reads the lines of a file with secrets.
func ReadLines(file string) ([]string, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return linesOf(file, data)
}

// linesOf decodes a secret file and returns its trimmed, non-empty lines.
func linesOf(file string, data []byte) (lines []string, err error) {
	text, err := spelling.Text(data)
	if err != nil {
		return nil, fmt.Errorf("%s, %w", file, err)
	}
	for line := range strings.Lines(string(text)) {
		if line = spelling.Value(line); line != "" {
			lines = append(lines, line)
		}
	}
	return lines, nil
}

// isKey reports whether text is a hex-encoded key.
func isKey(text string) bool {
	raw, err := hex.DecodeString(text)
	return err == nil && len(raw) == keyBytes
}

// Generate returns a new random key as a line of hexadecimal digits.
func Generate() string {
	var raw [keyBytes]byte
	rand.Read(raw[:]) // never fails
	return hex.EncodeToString(raw[:]) + "\n"
}

// TempPrefix is the name prefix of a secret file that is being written. It has no leading dot, so
// that operators notice and protect a file left by a crash.
const TempPrefix = "unfinished-secret-"

// RemoveUnfinished removes partly written secret files left by a crash. The data directory must be
// locked.
func RemoveUnfinished(dataDir string) error {
	entries, err := os.ReadDir(dataDir)
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), TempPrefix) {
			err = errors.Join(err, os.Remove(filepath.Join(dataDir, e.Name())))
		}
	}
	return err
}

// Create atomically creates a file that only the owner of its directory can read. If the file
// already exists, Create leaves it unchanged and returns false.
func Create(file, text string) (made bool, err error) {
	dir := filepath.Dir(file)
	f, err := os.CreateTemp(dir, TempPrefix+"*") // readable by its owner only
	if err != nil {
		return false, err
	}
	defer os.Remove(f.Name())
	defer f.Close()
	if _, err := f.WriteString(text); err != nil {
		return false, err
	}
	if err := errors.Join(disk.ChownSecret(f), f.Sync()); err != nil {
		return false, err
	}
	err = os.Link(f.Name(), file)
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return false, err
	}
	return err == nil, disk.SyncDir(vfs.Default, dir)
}

// WarnWorldReadable logs a warning for each configured secret file that is world-readable.
func WarnWorldReadable(log *slog.Logger, c *config.Config) {
	for _, k := range c.Keys() {
		if !k.Secret || k.Text() == "" {
			continue
		}
		info, err := os.Stat(k.Text())
		if err == nil && info.Mode().Perm()&0o004 != 0 {
			log.Warn("a secret file is world-readable: fix it with chmod o-r",
				"key", k.Name, "file", k.Text())
		}
	}
}
