package config

import (
	"errors"
	"slices"
	"strings"
	"uuid"

	"github.com/thronggrid/throng/grid/purchase"
	stores "github.com/thronggrid/throng/netio/purchase"
)

// Purchases configures the app stores.
type Purchases struct {
	Sandbox []string

	AppleBundleIDs, AppleNotificationIDs []string
	AppleSecretFile                      string

	GooglePackages, GoogleNotificationIDs []string
	GoogleCredentialsFile                 string

	HuaweiPublicKey, HuaweiClientID, HuaweiSecretFile, HuaweiOrderURL string

	FacebookSecretFile string
	SamsungPackages    []string
}

func (p *Purchases) keys() []Key {
	all := slices.Concat([]Key{{
		Name: "iap_sandbox",
		Doc: "store `names` (apple, google, huawei, samsung) and user IDs whose test purchases " +
			"are accepted; App Review makes test purchases (default none)",
		value: &list{at: &p.Sandbox, plain: strings.ToLower, check: checkSandbox},
	}}, p.appleAndGoogleKeys(), p.otherKeys())
	for i := range all {
		all[i].Reloadable, all[i].Secret = true, all[i].File()
	}
	return all
}

func (p *Purchases) appleAndGoogleKeys() []Key {
	return []Key{{
		Name:  "iap_apple_bundle_ids",
		Doc:   "bundle `IDs` of the apps whose App Store purchases are accepted",
		value: &list{at: &p.AppleBundleIDs},
	}, {
		Name:  "iap_apple_shared_secret_file",
		Doc:   "`file` with the App Store shared secret, for receipts from before StoreKit 2",
		value: file(&p.AppleSecretFile),
	}, {
		Name:  "iap_apple_notification_ids",
		Doc:   "secret `IDs` that enable /v2/console/apple/notifications/ID on the client port",
		value: &list{at: &p.AppleNotificationIDs, secret: true, opaque: true},
	}, {
		Name:  "iap_google_packages",
		Doc:   "package `names` of the apps whose Google Play purchases are accepted",
		value: &list{at: &p.GooglePackages},
	}, {
		Name:  "iap_google_credentials_file",
		Doc:   "JSON key `file` of a service account that may manage the apps' Google Play orders",
		value: file(&p.GoogleCredentialsFile),
	}, {
		Name:  "iap_google_notification_ids",
		Doc:   "secret `IDs` that enable /v2/console/google/notifications/ID on the client port",
		value: &list{at: &p.GoogleNotificationIDs, secret: true, opaque: true},
	}}
}

func (p *Purchases) otherKeys() []Key {
	return []Key{{
		Name: "iap_huawei_public_key",
		Doc:  "the app's public `key` for Huawei purchases, in base64",
		value: &text{at: &p.HuaweiPublicKey, check: optional(func(text string) error {
			_, err := stores.ParseHuaweiKey(text)
			return err
		})},
	}, {
		Name:  "iap_huawei_client_id",
		Doc:   "the app's OAuth client `ID` at Huawei",
		value: &text{at: &p.HuaweiClientID},
	}, {
		Name:  "iap_huawei_client_secret_file",
		Doc:   "`file` with the app's OAuth client secret at Huawei",
		value: file(&p.HuaweiSecretFile),
	}, {
		Name:  "iap_huawei_order_url",
		Doc:   "root `URL` of Huawei's order service (default the site in Germany)",
		value: &text{at: &p.HuaweiOrderURL, check: optional(checkWebhook)},
	}, {
		Name: "iap_facebook_instant_secret_file",
		Doc: "`file` with the app secret that signs Facebook Instant Games purchases; with " +
			"several lines, each secret is accepted",
		value: file(&p.FacebookSecretFile),
	}, {
		Name:  "iap_samsung_packages",
		Doc:   "package `names` of the apps whose Galaxy Store purchases are accepted",
		value: &list{at: &p.SamsungPackages},
	}}
}

func checkSandbox(item string) error {
	id, _ := uuid.Parse(item) // invalid text differs from id.String()
	if id.String() != item && !slices.Contains(purchase.StoreNames[:], item) {
		return errors.New("want user IDs, or the store names " +
			strings.Join(purchase.StoreNames[:], ", "))
	}
	return nil
}

// check reports a Huawei configuration that has only some of its three required keys.
func (p *Purchases) check(c *Config) Mistakes {
	keys := []string{
		"iap_huawei_public_key", "iap_huawei_client_id", "iap_huawei_client_secret_file"}
	set := []bool{p.HuaweiPublicKey != "", p.HuaweiClientID != "", p.HuaweiSecretFile != ""}
	given, missing := slices.Index(set, true), slices.Index(set, false)
	if given < 0 || missing < 0 {
		return nil
	}
	return Mistakes{
		c.mistake(keys[given], " also requires %s", c.origins[keys[given]].spell(keys[missing]))}
}
