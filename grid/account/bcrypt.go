package account

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"golang.org/x/crypto/bcrypt"

	"github.com/thronggrid/throng/grid"
)

// This file handles the bcrypt password hashes of accounts imported from Nakama.

const (
	// BcryptCostMax is the highest cost of an imported bcrypt hash. Each step doubles the CPU time
	// of a login attempt. Nakama uses 10 or 13.
	BcryptCostMax = 15
	// bcryptCost is the cost of the hashes that are made during a move. It is OWASP's minimum.
	bcryptCost = 10
	// bcryptPasswordBytes is how much of a password bcrypt uses.
	bcryptPasswordBytes = 72
	// rehashedFormat is the version byte of an Argon2id hash that replaced a bcrypt hash. Like
	// bcrypt, it ignores the end of a long password. Otherwise a login with a typing error in that
	// part would change the password.
	rehashedFormat = 2
)

// kindRehash replaces a user's bcrypt hash with body.secret, unless the password has changed.
const kindRehash grid.Kind = 0x059c

// CheckBcrypt returns an error unless hash is a bcrypt hash that logins can verify.
func CheckBcrypt(hash []byte) error {
	switch cost, err := bcrypt.Cost(hash); {
	case err != nil || len(hash) > SecretBytesMax:
		return errors.New("the password is not a bcrypt hash")
	case cost > BcryptCostMax:
		return fmt.Errorf("the password's bcrypt cost is above %d", BcryptCostMax)
	}
	return nil
}

// IsBcrypt reports whether a stored password hash is one that Nakama can check.
func IsBcrypt(secret []byte) bool { return len(secret) > 0 && secret[0] == '$' }

func isRehashed(secret []byte) bool {
	return len(secret) == 1+saltBytes+hashBytes && secret[0] == rehashedFormat
}

func bcryptPrefix(password string) string {
	return password[:min(len(password), bcryptPasswordBytes)]
}

// passwordID returns a value that is the same for a bcrypt hash and for the hash that replaces it.
// The value is the replacement's version byte and salt, which is derived from the bcrypt hash.
func passwordID(secret []byte) []byte {
	switch {
	case IsBcrypt(secret):
		sum := sha256.Sum256(secret)
		return append([]byte{rehashedFormat}, sum[:saltBytes]...)
	case isRehashed(secret):
		return secret[:1+saltBytes]
	}
	return secret
}

func (c *Client) hashBcrypt(ctx context.Context, password string) (secret []byte, err error) {
	if !c.Calls.Compute(ctx, func() {
		secret, err = bcrypt.GenerateFromPassword([]byte(bcryptPrefix(password)), bcryptCost)
	}) {
		return nil, errBusy
	}
	return secret, err
}

func (c *Client) verifyBcrypt(ctx context.Context, password string, secret []byte) error {
	err := CheckBcrypt(secret)
	if err == nil && !c.Calls.Compute(ctx, func() {
		err = bcrypt.CompareHashAndPassword(secret, []byte(bcryptPrefix(password)))
	}) {
		return errBusy
	}
	if err != nil {
		return errPassword
	}
	return nil
}

// Authenticate returns an error if the password is wrong for the account. If it is right and the
// account has a bcrypt hash, Authenticate replaces that hash with an Argon2id hash, unless the
// move from Nakama is unfinished.
func (c *Client) Authenticate(ctx context.Context, x *Account, password string) error {
	if err := c.VerifyPassword(ctx, password, x.Secret); err != nil || !IsBcrypt(x.Secret) {
		return err
	}
	// A failure from here on does not prevent the login. The next login tries again.
	if moving, err := c.Moving(ctx); moving || err != nil {
		return nil
	}
	id := passwordID(x.Secret)
	if hash, err := c.hash(ctx, bcryptPrefix(password), id[1:]); err == nil {
		r := body{user: x.User, secret: append(id, hash...)}
		_, _ = c.Calls.Repeat(ctx, grid.SlotOf(x.User[:]), kindRehash, r.append(nil))
	}
	return nil
}

// rehash applies kindRehash.
func (a *Accounts) rehash(t *grid.Turn, r body) error {
	if x := a.account(r.user); x != nil && bytes.Equal(passwordID(x.Secret), passwordID(r.secret)) {
		x.Secret = r.secret
		a.setAccount(t, x)
	}
	return nil
}
