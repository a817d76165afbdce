package node

import (
	"errors"
	"io/fs"
	"os"
	"slices"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/netio/social"
)

// CheckSecrets validates the secret and certificate files that c refers to. It skips missing and
// inaccessible files, because c may be meant for another machine or user.
func CheckSecrets(c *config.Config) (wrong config.Mistakes) {
	secretIn := func(s secret.File) func(string) error {
		return func(file string) error { _, err := s.Read(file); return err }
	}
	socialSecret := func(file string) error { _, err := readProviderSecrets(file); return err }
	nakamaKey := func(file string) error { _, err := readNakamaKey(file); return err }
	for _, one := range []struct {
		key, file string
		read      func(file string) error
	}{
		{"server_key_file", c.Node.ServerKeyFile, secretIn(secret.Server)},
		{"admin_token_file", c.HTTP.AdminTokenFile, secretIn(secret.Admin)},
		{"cluster_secret_file", c.Cluster.SecretFile, secretIn(secret.Cluster)},
		{"nakama_session_key_file", c.Tokens.NakamaSessionKeyFile, nakamaKey},
		{"nakama_refresh_key_file", c.Tokens.NakamaRefreshKeyFile, nakamaKey},
		{"facebook_app_secret_file", c.Social.FacebookSecretFile, socialSecret},
		{"facebook_instant_secret_file", c.Social.InstantSecretFile, socialSecret},
		{"steam_publisher_key_file", c.Social.SteamKeyFile, socialSecret},
		{"google_credentials_file", c.Social.GoogleCredentialsFile, func(file string) error {
			_, err := readProviderFile(file, social.ParseGoogleClient)
			return err
		}},
		{"token_keys_file", c.Tokens.KeysFile, func(string) error {
			_, err := readTokenKeys(c)
			return err
		}},
		{"jwt_key_file", c.Tokens.JWTKeyFile, func(string) error {
			_, _, err := loadJWTVerifier(&c.Tokens)
			return err
		}},
		{"events_secret_file", c.Events.SecretFile, func(string) error {
			_, err := readEventKeys(&c.Events)
			return err
		}},
		{"tls_cert_file", c.Clients.TLSCertFile, func(string) error {
			_, err := openClientTLS(&c.Clients)
			return err
		}},
		{"peer_tls_cert_file", c.Cluster.TLSCertFile, func(string) error {
			_, _, err := peerTLS(&c.Cluster)
			return err
		}},
	} {
		if one.file == "" {
			continue
		}
		err := one.read(one.file)
		if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) {
			wrong = append(wrong, c.FileError(one.key, err))
		}
	}
	return slices.Concat(wrong, checkStoreSecrets(c), checkMailFiles(c))
}

// CheckFilesExist complements CheckSecrets, for a configuration that is meant for this machine.
func CheckFilesExist(c *config.Config) (wrong config.Mistakes) {
	for _, k := range c.Keys() {
		if isRead(&k) || k.Name == "script_dir" || k.Name == "mail_template_dir" {
			if _, err := os.Stat(k.Text()); err != nil && k.Text() != "" {
				wrong = append(wrong, c.FileError(k.Name, withoutPath(err)))
			}
		}
	}
	return wrong
}

// isRead reports whether a key names a file that the node reads.
func isRead(k *config.Key) bool { return k.File() && k.Name != "events_file" }
