package nk

import (
	"crypto/hmac"
	"crypto/md5"
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"golang.org/x/crypto/bcrypt"
)

const (
	bcryptCost    = 13   // the same cost as Nakama; a hash takes about half a second
	bcryptCostMax = 14   // the highest cost that bcrypt_compare accepts
	bcryptSteps   = 1000 // a hash is charged as bcryptSteps * 2^cost instructions
)

// nk.md5_hash(data: Bytes): string - Returns an MD5 hash in hexadecimal.
func md5Hash(c Call) {
	sum := md5.Sum([]byte(c.data(1, "input string")))
	c.ReturnString(hex.EncodeToString(sum[:]))
}

// nk.sha256_hash(data: Bytes): string - Returns a SHA-256 hash in hexadecimal.
func sha256Hash(c Call) {
	sum := sha256.Sum256([]byte(c.data(1, "input string")))
	c.ReturnString(hex.EncodeToString(sum[:]))
}

// nk.hmac_sha256_hash(data: Bytes, key: Bytes): ArrayBuffer - Returns an HMAC-SHA256 code.
func hmacHash(c Call) {
	text, key := c.data(1, "input string"), c.data(2, "key string")
	c.expect(key != "", 2, "expects key string")
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write([]byte(text))
	c.Return(mac.Sum(nil))
}

// runBcrypt runs a hash computation. A bcrypt hash cannot be interrupted, so a node runs only a few
// at a time.
func (c Call) runBcrypt(cost int, run func()) {
	c.Spend(bcryptSteps << cost)
	var err error
	ctx := c.CallContext()
	c.Wait(func() { err = c.Bcrypt.Do(ctx, func() error { run(); return nil }) })
	c.check("", err)
}

// nk.bcrypt_hash(password: string): string - Hashes a password.
// Differs: the cost is 13, as on Nakama; the default instruction limit allows six hashes per script
// call
func bcryptHash(c Call) {
	text := []byte(c.data(1, "string"))
	var hash []byte
	var err error
	c.runBcrypt(bcryptCost, func() { hash, err = bcrypt.GenerateFromPassword(text, bcryptCost) })
	c.check("error hashing input", err)
	c.ReturnString(string(hash))
}

// nk.bcrypt_compare(hash: string, password: string): boolean - Reports whether a password matches a
// hash.
// Differs: takes hashes with a cost of up to 14
func bcryptCompare(c Call) {
	hash, text := []byte(c.input(1, "string")), []byte(c.input(2, "string"))
	cost, err := bcrypt.Cost(hash)
	if err == nil && cost > bcryptCostMax {
		err = fmt.Errorf("a cost of %d, at most %d", cost, bcryptCostMax)
	}
	if err == nil {
		c.runBcrypt(cost, func() { err = bcrypt.CompareHashAndPassword(hash, text) })
	}
	if err != bcrypt.ErrHashTooShort && err != bcrypt.ErrMismatchedHashAndPassword {
		c.check("error comparing hash and plaintext", err)
	}
	c.Return(err == nil)
}
