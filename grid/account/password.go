package account

import (
	"context"
	"crypto/subtle"
	"time"

	"golang.org/x/crypto/argon2"

	"github.com/thronggrid/throng/grid/fault"
)

// Argon2id parameters. They meet OWASP's minimum and cost tens of milliseconds per hash.
const (
	hashMemory = 19 << 10 // KiB
	hashRounds = 2
	hashBytes  = 32
	saltBytes  = 16

	// PasswordBytesMin and PasswordBytesMax bound the length of a password.
	PasswordBytesMin = 8
	PasswordBytesMax = 1 << 10
)

// hashFormat is the version byte of a stored password hash. It lets a later release switch to
// stronger hashing parameters.
const hashFormat = 1

var (
	errPassword = fault.New(fault.Unauthenticated, "Invalid credentials.")
	errBusy     = &fault.Error{Code: fault.Unavailable, Retry: time.Second,
		Message: "Too many players log in with a password at once: try again in a moment."}
)

// CheckPassword validates the length of a password.
func CheckPassword(password string) error {
	switch {
	case len(password) < PasswordBytesMin:
		return fault.New(fault.InvalidArgument, "Password must be at least %d characters long.",
			PasswordBytesMin)
	case len(password) > PasswordBytesMax:
		return fault.New(fault.InvalidArgument, "Password must be at most %d bytes long.",
			PasswordBytesMax)
	}
	return nil
}

// HashPassword returns the salted hash to store for a player's password. During a move from Nakama
// it is a bcrypt hash, and otherwise the result of HashArgon2.
func (c *Client) HashPassword(ctx context.Context, password string) (secret []byte, err error) {
	switch moving, err := c.Moving(ctx); {
	case err != nil:
		return nil, err
	case moving:
		return c.hashBcrypt(ctx, password)
	}
	return c.HashArgon2(ctx, password)
}

// HashArgon2 returns a salted Argon2id hash of a password.
func (c *Client) HashArgon2(ctx context.Context, password string) (secret []byte, err error) {
	secret = make([]byte, 1+saltBytes, 1+saltBytes+hashBytes)
	secret[0] = hashFormat
	c.Calls.Random(secret[1:])
	hash, err := c.hash(ctx, password, secret[1:])
	return append(secret, hash...), err
}

// VerifyPassword returns an error if the password is wrong. The secret argument is the stored hash,
// as returned by HashPassword or imported from Nakama.
func (c *Client) VerifyPassword(ctx context.Context, password string, secret []byte) error {
	switch {
	case IsBcrypt(secret):
		return c.verifyBcrypt(ctx, password, secret)
	case isRehashed(secret):
		password = bcryptPrefix(password)
	case len(secret) != 1+saltBytes+hashBytes || secret[0] != hashFormat:
		return errPassword // the account has no password
	}
	hash, err := c.hash(ctx, password, secret[1:1+saltBytes])
	if err == nil && subtle.ConstantTimeCompare(hash, secret[1+saltBytes:]) != 1 {
		err = errPassword
	}
	return err
}

func (c *Client) hash(ctx context.Context, password string, salt []byte) (hash []byte, err error) {
	if !c.Calls.Compute(ctx, func() {
		hash = argon2.IDKey([]byte(password), salt, hashRounds, hashMemory, 1, hashBytes)
	}) {
		return nil, errBusy
	}
	return hash, nil
}
