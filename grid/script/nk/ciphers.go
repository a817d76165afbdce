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
