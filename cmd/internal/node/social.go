package node

import (
	"cmp"
	"time"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/netio/provider"
	"github.com/thronggrid/throng/netio/social"
)

// defaultSingleUse lists the providers whose SDKs create a new credential for each login. The other
// providers' SDKs return the same token until it expires.
var defaultSingleUse = []string{
	account.Apple, account.FacebookInstant, account.GameCenter, account.Steam}

// openSocial creates the verifier for social logins.
func (n *Node) openSocial() error {
	mock := n.config.Providers.MockURL
	if mock != "" {
		n.log.Warn("logins and purchases are verified by a mock: remove provider_mock_url in " +
			"production")
	}
	n.social = social.New(social.Options{HTTP: provider.NewHTTPClient(mock),
		Budgets: n.budgets, Log: n.log, Now: time.Now}, social.Settings{})
	return n.configureSocial(n.config)
}

// configureSocial reads the providers' secrets and applies their settings.
func (n *Node) configureSocial(all *config.Config) error {
	c := &all.Social
	s := social.Settings{AppleClientIDs: c.AppleClientIDs, GoogleClientIDs: c.GoogleClientIDs,
		FacebookAppIDs: c.FacebookAppIDs, GameCenterBundleIDs: c.GameCenterBundleIDs,
		SteamAppID: c.SteamAppID, SteamIdentity: c.SteamIdentity,
		SignatureAgeMax: c.SignatureAgeMax, SingleUse: c.SingleUse, RetryWindow: c.RetryWindow}
	if len(s.SingleUse) == 0 {
		s.SingleUse = defaultSingleUse
	}
	for _, text := range c.Issuers {
		issuer, _ := social.ParseIssuer(text) // validated with the configuration
		s.Issuers = append(s.Issuers, issuer)
	}
	var err error
	if s.Roots, err = providerRoots(all); err != nil {
		return err
	}
	s.GoogleClient, err = readProviderFile(c.GoogleCredentialsFile, social.ParseGoogleClient)
	if err != nil {
		return config.Mistakes{all.FileError("google_credentials_file", err)}
	}
	secrets := map[string][]string{
		"google_credentials_file": nonEmpty([]byte(s.GoogleClient.Secret))}
	read := func(key, file string) []string {
		lines, failure := readProviderSecrets(file)
		if failure != nil {
			err = config.Mistakes{all.FileError(key, failure)}
		}
		secrets[key] = lines
		return lines
	}
	s.InstantSecrets = read("facebook_instant_secret_file", c.InstantSecretFile)
	s.FacebookSecret = cmp.Or(read("facebook_app_secret_file", c.FacebookSecretFile)...)
	s.SteamKey = cmp.Or(read("steam_publisher_key_file", c.SteamKeyFile)...)
	if err != nil {
		return err
	}
	n.secrets.social = secrets
	n.social.Configure(s)
	return nil
}
