package abuse

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"strings"

	"github.com/thronggrid/throng/bench/process/program"
)

// configureProviders generates the secret files for login providers and app stores, and returns their configuration
// lines. Requests to providers go to the test's own HTTP server.
func (k *secretServer) configureProviders() []string {
	k.Helper()
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	program.Must(k, err)
	public, err := x509.MarshalPKIXPublicKey(&key.PublicKey)
	program.Must(k, err)
	private := string(pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)}))
	// Search for a line from the middle, because the first lines hold the public part of the key.
	k.add("the service account's private key", strings.Split(private, "\n")[12])

	files := map[string]string{
		"iap_google_credentials_file": fmt.Sprintf(`{"client_email":"a@example.com","private_key":%q}`, private),
		"google_credentials_file": fmt.Sprintf(`{"web":{"client_id":"1","client_secret":%q}}`,
			k.draw("the Google client secret")),
	}
	for _, name := range []string{
		"facebook_app_secret_file", "facebook_instant_secret_file", "steam_publisher_key_file",
		"iap_apple_shared_secret_file", "iap_huawei_client_secret_file", "iap_facebook_instant_secret_file",
	} {
		files[name] = k.draw(name)
	}
	lines := []string{
		"provider_mock_url: " + k.webhook, "facebook_app_ids: 1", "steam_app_id: 1", "iap_huawei_client_id: 1",
		"iap_huawei_public_key: " + base64.StdEncoding.EncodeToString(public),
	}
	for name, text := range files {
		k.write(k.key(name), text)
		lines = append(lines, name+": "+k.key(name))
	}
	return lines
}
