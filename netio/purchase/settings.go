package purchase

import (
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid/purchase"
)

// Settings holds the app IDs and credentials of the stores. A store without them is disabled.
type Settings struct {
	// Sandbox lists the store names and user IDs whose test purchases are accepted.
	Sandbox []string

	AppleBundleIDs       []string
	AppleSecret          string         // the shared secret; optional
	AppleRoots           *x509.CertPool // nil selects Apple Root CA - G3
	AppleNotificationIDs []string       // the accepted last segments of the notification URL

	GooglePackages        []string
	Google                purchase.Credentials
	GoogleNotificationIDs []string

	HuaweiKey                    *rsa.PublicKey
	HuaweiClientID, HuaweiSecret string
	HuaweiOrderURL               string // empty selects the site in Germany

	FacebookSecrets []string // any of them may sign a purchase
	SamsungPackages []string
}

// ParseGoogleCredentials parses the JSON key file of a Google service account.
func ParseGoogleCredentials(file []byte) (c purchase.Credentials, err error) {
	var account struct {
		Email  string `json:"client_email"`
		Secret string `json:"private_key"`
	}
	if json.Unmarshal(file, &account) != nil || account.Email == "" {
		return c, errors.New("want a service account's JSON key, with client_email and private_key")
	}
	if _, err := jwt.ParseRSAPrivateKeyFromPEM([]byte(account.Secret)); err != nil {
		return c, errors.New("private_key must be an RSA key in PEM format")
	}
	return purchase.Credentials(account), nil
}

// ParseHuaweiKey parses an app's public key, in the form that AppGallery Connect shows.
func ParseHuaweiKey(text string) (*rsa.PublicKey, error) {
	der, _ := base64.StdEncoding.DecodeString(text) // invalid input fails the check below
	key, _ := x509.ParsePKIXPublicKey(der)
	if key, ok := key.(*rsa.PublicKey); ok {
		return key, nil
	}
	return nil, errors.New("want the app's RSA public key in base64, from AppGallery Connect")
}
