package node

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/config"
)

func TestSecretInPlaceOfAFileNameIsNotQuoted(t *testing.T) {
	c, n := config.Default(), new(Node)
	for file, load := range map[*string]func(*config.Config) error{
		&c.Purchases.GoogleCredentialsFile: n.configureStores,
		&c.Purchases.AppleSecretFile:       n.configureStores,
		&c.Social.GoogleCredentialsFile:    n.configureSocial,
		&c.Social.SteamKeyFile:             n.configureSocial,
		&c.Tokens.NakamaSessionKeyFile:     n.loadNakamaKeys,
	} {
		*file = "hush"
		if err := load(c); err == nil || strings.Contains(err.Error(), "hush") {
			t.Errorf("got %v, want an error without the secret", err)
		}
		*file = ""
	}
}
