package provider

import (
	"encoding/base64"
	"strings"

	"github.com/golang-jwt/jwt/v5"
)

var toRawURLAlphabet = strings.NewReplacer("+", "-", "/", "_", "=", "")

// Base64 decodes either base64 alphabet, with or without padding. It returns nil for invalid text.
func Base64(text string) []byte {
	data, err := base64.RawURLEncoding.DecodeString(toRawURLAlphabet.Replace(text))
	if err != nil {
		return nil
	}
	return data
}

// FacebookPayload returns the payload of a Facebook signed request, which consists of an HMAC, a
// dot and the payload. It reports false unless one of the secrets has signed the request.
func FacebookPayload(signed string, secrets []string) ([]byte, bool) {
	signature, payload, _ := strings.Cut(signed, ".")
	for _, secret := range secrets {
		if jwt.SigningMethodHS256.Verify(payload, Base64(signature), []byte(secret)) == nil {
			return Base64(payload), true
		}
	}
	return nil, false
}
