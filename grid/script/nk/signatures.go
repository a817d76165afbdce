package nk

import (
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"

	"github.com/golang-jwt/jwt/v5"
)

const (
	rsaBitsMax     = 4096
	rsaKeyBytesMax = 8 << 10 // maximum size of a PEM-encoded key
	rsaSteps       = 100_000 // instructions charged for a signature, about 5 ms
)

// rsaKey parses a PEM-encoded private key, and charges the script for one signature.
func rsaKey[K any](c Call, text string, parse func(der []byte) (K, error)) *rsa.PrivateKey {
	const failure = "could not parse private key"
	c.Spend(rsaSteps)
	if len(text) > rsaKeyBytesMax {
		c.RaiseError("%s: it has %d bytes, at most %d", failure, len(text), rsaKeyBytesMax)
	}
	block, _ := pem.Decode([]byte(text))
	if block == nil {
		c.RaiseError("%s: no valid blocks found", failure)
		return nil
	}
	parsed, err := parse(block.Bytes)
	c.check(failure, err)
	key, ok := any(parsed).(*rsa.PrivateKey)
	if !ok {
		c.RaiseError("%s: it is not an RSA key", failure)
	}
	if bits := key.N.BitLen(); bits > rsaBitsMax {
		c.RaiseError("%s: it has %d bits, at most %d", failure, bits, rsaBitsMax)
	}
	return key
}

// nk.rsa_sha256_hash(data: Bytes, pemKey: string): string - Signs data. Pass the result unchanged
// to an encoder such as base64Encode.
// Differs: RSA keys are limited to 4,096 bits
func rsaHash(c Call) {
	text := c.data(1, "input string")
	key := rsaKey(c, c.input(2, "key string"), x509.ParsePKCS1PrivateKey)
	signature, err := jwt.SigningMethodRS256.Sign(text, key) // SHA-256 with PKCS #1 v1.5
	c.check("error signing input", err)
	// Nakama returns a string in JavaScript too. Its bytes survive if it is passed on unchanged,
	// for example to base64Encode.
	c.ReturnString(string(signature))
}

// nk.jwt_generate(algorithm: "HS256" | "RS256", key: string, claims: Data): string - Returns a
// signed JSON Web Token.
// Differs: RSA keys are limited to 4,096 bits
func jwtGenerate(c Call) {
	var key any
	algorithm := c.input(1, "string")
	switch algorithm {
	case "HS256":
		key = []byte(c.input(2, "string"))
	case "RS256":
		key = rsaKey(c, c.input(2, "string"), x509.ParsePKCS8PrivateKey)
	default:
		c.ArgError(1, "unsupported algo type - only allowed 'HS256', 'RS256'.")
	}
	claims, part := c.table(3), base64.RawURLEncoding.EncodeToString
	c.expect(!claims.IsArray(), 3, "expects claims by their names")
	text := part([]byte(`{"alg":"`+algorithm+`","typ":"JWT"}`)) + "." +
		part([]byte(c.encode(claims)))
	c.spendBytes(len(text))
	signature, err := jwt.GetSigningMethod(algorithm).Sign(text, key)
	c.check("failed to sign token", err)
	c.returnText(text + "." + part(signature))
}
