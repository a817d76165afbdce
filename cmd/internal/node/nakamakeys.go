package node

import (
	"bytes"
	"errors"
	"fmt"
	"os"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/netio/credential"
)

// loadNakamaKeys reads the keys with which Nakama signed its tokens before an import.
func (n *Node) loadNakamaKeys(c *config.Config) (err error) {
	k := credential.NakamaKeys{Sign: !c.Tokens.NakamaKeysVerifyOnly}
	if k.Session, err = readNakamaKey(c.Tokens.NakamaSessionKeyFile); err != nil {
		return fmt.Errorf("read nakama_session_key_file: %w", err)
	}
	if k.Refresh, err = readNakamaKey(c.Tokens.NakamaRefreshKeyFile); err != nil {
		return fmt.Errorf("read nakama_refresh_key_file: %w", err)
	}
	if k.Session != nil && bytes.Equal(k.Session, k.Refresh) {
		return errors.New("nakama_session_key_file and nakama_refresh_key_file hold the same " +
			"key: use Nakama's session.encryption_key and session.refresh_encryption_key")
	}
	n.secrets.nakamaKeys.Store(&k)
	return nil
}

// readNakamaKey returns a file's content without the final line end, or nil if file is "".
func readNakamaKey(file string) ([]byte, error) {
	if file == "" {
		return nil, nil
	}
	key, err := os.ReadFile(file)
	key = bytes.TrimSuffix(bytes.TrimSuffix(key, []byte("\n")), []byte("\r"))
	if err == nil && len(key) == 0 {
		err = fmt.Errorf("%s is empty", file)
	}
	if credential.IsNakamaDefault(string(key)) {
		return nil, errors.New("it holds Nakama's public default key, with which anyone could " +
			"log in as any player: remove the setting, and players log in again")
	}
	return key, withoutPath(err)
}
