package node

import (
	"cmp"
	"errors"
	"io/fs"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/netio/provider"
	"github.com/thronggrid/throng/netio/purchase"
)

// openStores creates the client for the app stores.
func (n *Node) openStores() error {
	n.stores = purchase.New(provider.NewHTTPClient(n.config.Providers.MockURL), n.budgets, n.log)
	return n.configureStores(n.config)
}

// configureStores reads the app stores' secrets and applies their settings.
func (n *Node) configureStores(c *config.Config) (err error) {
	s, key, err := storeSettings(&c.Purchases)
	if err != nil {
		return config.Mistakes{c.FileError(key, err)}
	}
	if s.AppleRoots, err = providerRoots(n.config); err != nil {
		return err
	}
	if len(s.AppleBundleIDs) == 0 && len(s.AppleSecret)+len(s.AppleNotificationIDs) > 0 {
		n.log.Warn("App Store purchases are refused until iap_apple_bundle_ids is set")
	}
	if (len(s.GooglePackages) == 0) != (s.Google.Secret == "") {
		n.log.Warn("Google Play purchases need iap_google_packages and iap_google_credentials_file")
	}
	n.stores.Configure(&s)
	n.secrets.stores = s
	return nil
}

// storeSettings builds the settings and reads their files. With an error it returns the file's key.
func storeSettings(c *config.Purchases) (s purchase.Settings, key string, err error) {
	s = purchase.Settings{Sandbox: c.Sandbox, SamsungPackages: c.SamsungPackages,
		AppleBundleIDs: c.AppleBundleIDs, AppleNotificationIDs: c.AppleNotificationIDs,
		GooglePackages: c.GooglePackages, GoogleNotificationIDs: c.GoogleNotificationIDs,
		HuaweiClientID: c.HuaweiClientID, HuaweiOrderURL: c.HuaweiOrderURL}
	s.HuaweiKey, _ = purchase.ParseHuaweiKey(c.HuaweiPublicKey) // already validated, or not set
	s.Google, err = readProviderFile(c.GoogleCredentialsFile, purchase.ParseGoogleCredentials)
	if err != nil {
		return s, "iap_google_credentials_file", err
	}
	read := func(name, file string) (lines []string) {
		if err == nil {
			key = name
			lines, err = readProviderSecrets(file)
		}
		return lines
	}
	s.AppleSecret = cmp.Or(read("iap_apple_shared_secret_file", c.AppleSecretFile)...)
	s.HuaweiSecret = cmp.Or(read("iap_huawei_client_secret_file", c.HuaweiSecretFile)...)
	s.FacebookSecrets = read("iap_facebook_instant_secret_file", c.FacebookSecretFile)
	return s, key, err
}

// checkStoreSecrets is the part of CheckSecrets that covers the app stores.
func checkStoreSecrets(c *config.Config) config.Mistakes {
	_, key, err := storeSettings(&c.Purchases)
	if err == nil || errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
		return nil
	}
	return config.Mistakes{c.FileError(key, err)}
}
