package nk_test

import (
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/pem"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/lua/luatest"
	"github.com/thronggrid/throng/lua/sandbox"
)

// refuse defines a Lua helper that asserts that a call fails with a given message.
const refuse = `
	local function refuse(text, f, ...)
		local ok, err = pcall(f, ...)
		assert(not ok, "no error, want: " .. text)
		assert(string.find(err, text, 1, true), err .. ", want: " .. text)
	end
`

func TestTexts(t *testing.T) {
	luatest.Run(t, refuse+`
		for _, c in ipairs({
			{"base64_encode", "SGk/Pg==", "Hi?>"}, {"base64_encode", "SGk/Pg", "Hi?>", false},
			{"base64_decode", "Hi?>", "SGk/Pg=="}, {"base64_decode", "Hi?>", "SGk/Pg"},
			{"base64_decode", "Hi?>", "SGk/Pg", false},
			{"base64url_encode", "SGk_Pg==", "Hi?>"}, {"base64url_encode", "SGk_Pg", "Hi?>", false},
			{"base64url_decode", "Hi?>", "SGk_Pg=="}, {"base64url_decode", "Hi?>", "SGk_Pg"},
			{"base64url_decode", "Hi?>", "SGk_Pg", true},
			{"base16_encode", "48656c6c6f00", "Hello\0"}, {"base16_decode", "Hello\0", "48656C6c6f00"},
			{"uuid_string_to_bytes", "L*\229\146\178\167D^\152\236iv\148G\139\028",
				"4c2ae592-b2a7-445e-98ec-697694478b1c"},
			{"uuid_bytes_to_string", "4c2ae592-b2a7-445e-98ec-697694478b1c",
				"L*\229\146\178\167D^\152\236iv\148G\139\028"},
			{"md5_hash", "900150983cd24fb0d6963f7d28e17f72", "abc"},
			{"sha256_hash", "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad", "abc"},
		}) do
			local got = nk[c[1]](c[3], c[4])
			assert(got == c[2], c[1] .. " of " .. c[3] .. ": " .. got)
			refuse("expects", nk[c[1]], "")
			refuse("string expected", nk[c[1]], {})
		end
		assert(nk.base16_encode(nk.hmac_sha256_hash("what do ya want for nothing?", "Jefe")) ==
			"5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843")
		refuse("expects key string", nk.hmac_sha256_hash, "text", "")
		refuse("not a valid base64 string", nk.base64_decode, "SGk_Pg==")
		refuse("not a valid base64 url string", nk.base64url_decode, "SGk/Pg==")
		refuse("not a valid base16 string", nk.base16_decode, "4")
		refuse("not a valid UUID byte string", nk.uuid_bytes_to_string, "short")
		refuse("not a valid UUID string", nk.uuid_string_to_bytes, "nobody")

		local one, other = nk.uuid_v4(), nk.uuid_v4()
		assert(one ~= other and one:match("^%x+%-%x%x%x%x%-4%x%x%x%-[89ab]%x%x%x%-%x+$"), one)

		refuse("at most", nk.base16_encode, nk.base64_encode(string.rep("x", 7e6)))
	`)
}

func TestCiphers(t *testing.T) {
	luatest.Run(t, refuse+`
		for name, key in pairs({aes128 = "goldenbridge_key", aes256 = "goldenbridge_keygoldenbridge_key"}) do
			local encrypt, decrypt = nk[name .. "_encrypt"], nk[name .. "_decrypt"]
			local secret = encrypt("attack at dawn", key)
			assert(#secret == 16 + 16 and secret ~= encrypt("attack at dawn", key))
			assert(decrypt(secret, key) == "attack at dawn  ", "it is filled up to 4 bytes")
			assert(decrypt(encrypt("12345678", key), key) == "12345678")
			refuse("bytes long", encrypt, "text", "key")
			refuse("bytes long", decrypt, secret, "key")
			refuse("input too short", decrypt, "short", key)
			refuse("expects string", encrypt, "", key)
		end
		-- NIST SP 800-38A, F.3.13
		local text = nk.aes128_decrypt(nk.base16_decode("000102030405060708090a0b0c0d0e0f" ..
			"3b3fd92eb72dad20333449f8e83cfb4a"), nk.base16_decode("2b7e151628aed2a6abf7158809cf4f3c"))
		assert(nk.base16_encode(text) == "6bc1bee22e409f96e93d7e117393172a")
	`)
}

func TestPasswords(t *testing.T) {
	luatest.Run(t, refuse+`
		local hash = nk.bcrypt_hash("Hello World")
		assert(hash:sub(1, 7) == "$2a$13$")
		assert(nk.bcrypt_compare(hash, "Hello World"))
		local low = "$2a$04$bl3tac7Gwbjy04Q8H2QWLuUOEkpoNiAeTxazxi4fVQQRMGbMaUHQ2"
		assert(nk.bcrypt_compare(low, "123456") and not nk.bcrypt_compare(low, "1234567"))
		assert(nk.bcrypt_compare("no hash", "123456") == false)
		refuse("a cost of 31", nk.bcrypt_compare, "$2a$31$" .. low:sub(8), "123456")
		refuse("error comparing", nk.bcrypt_compare, "$9a$04$" .. low:sub(8), "123456")
		refuse("error hashing input", nk.bcrypt_hash, string.rep("x", 73))
		refuse("expects string", nk.bcrypt_hash, "")
	`, func(o *script.Options) { // the race detector makes bcrypt ten times slower
		o.Limits = sandbox.Limits{Time: time.Minute, Steps: 50_000_000, Bytes: 32 << 20}
	})
}

// TestSignatures verifies the signatures that scripts create.
func TestSignatures(t *testing.T) {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	pkcs8, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	block := func(der []byte) string {
		return "[[" + string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})) + "]]"
	}
	texts := "local pkcs1, pkcs8 = " + block(x509.MarshalPKCS1PrivateKey(key)) + ", " + block(pkcs8)

	signed := luatest.Run(t, texts+refuse+`
		refuse("no valid blocks found", nk.rsa_sha256_hash, "text", "no key")
		refuse("could not parse private key", nk.rsa_sha256_hash, "text", pkcs8)
		refuse("at most", nk.rsa_sha256_hash, "text", string.rep(pkcs1, 10))
		return nk.rsa_sha256_hash("text", pkcs1)`)
	sum := sha256.Sum256([]byte("text"))
	if err := rsa.VerifyPKCS1v15(&key.PublicKey, crypto.SHA256, sum[:], []byte(signed)); err != nil {
		t.Error(err)
	}

	for method, verify := range map[string]any{"HS256": []byte("secret"), "RS256": &key.PublicKey} {
		text := luatest.Run(t, texts+refuse+`
			refuse("only allowed 'HS256', 'RS256'", nk.jwt_generate, "none", "secret", {})
			refuse("could not parse private key", nk.jwt_generate, "RS256", "secret", {})
			refuse("expects string", nk.jwt_generate, "HS256", "", {})
			refuse("table expected", nk.jwt_generate, "HS256", "secret")
			refuse("expects claims", nk.jwt_generate, "HS256", "secret", {"sub"})
			return nk.jwt_generate("`+method+`", "`+method+`" == "HS256" and "secret" or pkcs8,
				{sub = "me", exp = 4102444800})`)
		claims := jwt.MapClaims{}
		token, err := jwt.ParseWithClaims(text, claims, func(*jwt.Token) (any, error) { return verify, nil })
		if err != nil || token.Method.Alg() != method || claims["sub"] != "me" || claims["exp"] != 4102444800.0 {
			t.Errorf("%s: %s, %v, %v", method, text, claims, err)
		}
	}
}
