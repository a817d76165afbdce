package nk

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/base64"
	"fmt"
	"strings"
)

// The encrypted format is a random 16-byte IV followed by AES-CFB ciphertext. It matches Nakama's,
// so either server can decrypt the other's data. It is not authenticated, so tampering goes
// undetected. JavaScript gets and passes the encrypted data in base64.

func (c Call) aesArguments(keyBytes int) (string, cipher.Block) {
	text, key := c.data(1, "string"), c.CheckString(2)
	if len(key) != keyBytes {
		c.require(false, 2, fmt.Sprintf("expects key %d bytes long", keyBytes))
	}
	block, err := aes.NewCipher([]byte(key))
	c.check("error creating cipher block", err)
	return text, block
}

// nk.aes128_encrypt(text: string, key: string): string - Encrypts text with a 16-byte key and
// returns base64.
// nk.aes256_encrypt(text: string, key: string): string - Encrypts text with a 32-byte key and
// returns base64.
func aesEncrypt(keyBytes int) func(Call) {
	return func(c Call) {
		text, block := c.aesArguments(keyBytes)
		text += strings.Repeat(" ", -len(text)&3) // Nakama pads to a multiple of 4 bytes
		out := make([]byte, aes.BlockSize+len(text))
		iv, rest := out[:aes.BlockSize], out[aes.BlockSize:]
		c.Calls.Random(iv)
		//lint:ignore SA1019 Nakama uses CFB
		cipher.NewCFBEncrypter(block, iv).XORKeyStream(rest, []byte(text))
		if c.JavaScript {
			c.returnText(base64.StdEncoding.EncodeToString(out))
		} else {
			c.returnBytes(out)
		}
	}
}

// nk.aes128_decrypt(encrypted: string, key: string): string - Reverses aes128Encrypt. The result is
// padded with spaces to a multiple of 4 bytes.
// nk.aes256_decrypt(encrypted: string, key: string): string - Reverses aes256Encrypt. The result is
// padded with spaces to a multiple of 4 bytes.
func aesDecrypt(keyBytes int) func(Call) {
	return func(c Call) {
		text, block := c.aesArguments(keyBytes)
		if c.JavaScript {
			data, err := base64.StdEncoding.DecodeString(text)
			c.check("error decoding cipher text", err)
			text = string(data)
		}
		if len(text) < aes.BlockSize {
			c.RaiseError("input too short")
		}
		iv, out := []byte(text[:aes.BlockSize]), []byte(text[aes.BlockSize:])
		//lint:ignore SA1019 Nakama uses CFB
		cipher.NewCFBDecrypter(block, iv).XORKeyStream(out, out)
		c.returnText(string(out))
	}
}
