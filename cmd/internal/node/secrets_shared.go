package node

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/shard/meta"
)

// The server key and the token keys must be the same on all nodes. If no key files are configured,
// a node copies the cluster's keys into its data directory when it first joins. From then on it
// reads those files, so that a restart does not undo a key rotation.

// readSharedKeys reads the server key and the token keys. A missing file is an error only if its
// path was configured explicitly.
func (n *Node) readSharedKeys() (err error) {
	c, s := n.config, &n.secrets
	s.serverKeys, err = secret.Server.ReadAll(serverKeyFile(c))
	if err != nil && (c.Node.ServerKeyFile != "" || !errors.Is(err, fs.ErrNotExist)) {
		return err
	}
	s.tokenKeys, err = readTokenKeys(c)
	if c.Tokens.KeysFile == "" && errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// openSharedKeys loads the server key and the token keys from the data directory, generating any
// that are missing. It skips keys whose file was configured explicitly.
func (n *Node) openSharedKeys() (err error) {
	c, s := n.config, &n.secrets
	if c.Node.ServerKeyFile == "" {
		if s.serverKeys, err = secret.Server.Open(n.log, "", c.Node.DataDir); err != nil {
			return err
		}
	}
	if c.Tokens.KeysFile == "" {
		if s.tokenKeys, err = openTokenKeys(n.log, c); err != nil {
			return err
		}
	}
	n.tokens, err = credential.New(
		credential.Options{Keys: s.tokenKeys, Lifetimes: tokenLifetimes(&c.Tokens), Now: n.now})
	return err
}

// firstKeys returns the server key and token keys that the cluster should adopt if it has none yet.
// Only the cluster's first node generates missing keys.
func (n *Node) firstKeys() (keys meta.Keys, err error) {
	if !n.wasMember && !n.config.Cluster.OnlyJoins() {
		err = n.openSharedKeys()
	}
	return n.secrets.shared(), err
}

// adoptKeys copies the cluster's server key and token keys into the data directory, if the node has
// just joined or is missing those keys.
func (n *Node) adoptKeys(k *meta.Keys) error {
	c, s := n.config, &n.secrets
	if c.Node.ServerKeyFile == "" && (!n.wasMember || s.serverKeys == "") {
		if err := writeSecret(serverKeyFile(c), string(k.Server)); err != nil {
			return fmt.Errorf("store the cluster's server key: %w", err)
		}
	}
	if c.Tokens.KeysFile == "" && (!n.wasMember || s.tokenKeys.Lines() == nil) {
		text := string(bytes.Join(k.Tokens, []byte("\n")))
		if err := writeSecret(tokenKeysFile(c), text); err != nil {
			return fmt.Errorf("store the cluster's token keys: %w", err)
		}
	}
	return n.openSharedKeys()
}

// shared returns the server key and token keys in the format that the topology stores. The result
// is empty if there are no token keys.
func (s *secrets) shared() (k meta.Keys) {
	for _, line := range s.tokenKeys.Lines() {
		k.Server, k.Tokens = []byte(s.serverKeys), append(k.Tokens, []byte(line))
	}
	return k
}

// writeSecret writes a secret to file, unless the file already contains it.
func writeSecret(file, text string) error {
	was, err := os.ReadFile(file)
	switch {
	case err == nil && strings.TrimSpace(string(was)) == text:
		return nil
	case err == nil:
		err = os.Remove(file)
	case errors.Is(err, fs.ErrNotExist):
		err = nil
	}
	if err != nil {
		return err
	}
	_, err = secret.Create(file, text+"\n")
	return err
}
