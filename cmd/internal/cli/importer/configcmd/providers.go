package configcmd

import (
	"encoding/json"
	"slices"
	"strings"
)

// convertProviders handles the keys for logins and purchases that do not map one to one.
func (c *conversion) convertProviders() {
	const bundle, email, key = "social.apple.bundle_id", "iap.google.client_email",
		"iap.google.private_key"
	if id := c.from.text(bundle); id != "" {
		c.set(bundle, "gamecenter_bundle_ids", id)
		c.set(bundle, "iap_apple_bundle_ids", id)
	}
	if c.from.text(email)+c.from.text(key) != "" {
		account, _ := json.Marshal(map[string]string{ // cannot fail
			"type": "service_account", "client_email": c.take(email), "private_key": c.take(key),
		})
		c.from.put(key, string(account))
	}
}

// checkProviders adds notes on the checks that Throng makes and Nakama does not.
func (c *conversion) checkProviders() {
	isSet := func(key string) bool { return c.to.Key(key).Text() != "" }
	missing := slices.DeleteFunc([]string{
		"google_client_ids", "facebook_app_ids", "gamecenter_bundle_ids",
		"iap_apple_bundle_ids", "iap_google_packages", "iap_samsung_packages",
	}, isSet)
	c.warn("%s: set the ones that your game uses. Throng checks which app a login or receipt is "+
		"for, and refuses it until then", strings.Join(missing, ", "))
	c.warn("iap_sandbox: test purchases, including App Review's, are refused unless you set it")
	if isSet("iap_apple_notification_ids") || isSet("iap_google_notification_ids") {
		c.warn("notifications_endpoint_id: the stores' notifications keep their paths, but must " +
			"now reach the client port instead of the console's port")
	}
}
