// Package credential issues and verifies the JSON Web Tokens that clients authenticate with. The
// server issues them for the binary protocol (Tokens), Nakama's API (Logins) and matches (Matches).
// A backend can also sign its own (BackendJWT).
//
// golang-jwt parses tokens and checks signatures and times; claims.go adds stricter checks. Valid
// server-issued tokens take the fast path in fastpath.go.
//
// # Binary protocol tokens
//
// By default, a session token allows reconnecting for an hour. A refresh token opens one session
// within a week and yields the next pair. Both use HMAC-SHA-256 with the node's key:
//
//	header   alg HS256 · kid the key's id
//	claims   iss, aud "throng" · sub user id · typ "session" or "refresh" · iat, exp
//	         jti the issuing session and 8 random bytes, base64url
//	         tid the login token's tid, if the session descends from one
//	         vrs the session's variables, if it has any
//
// Two keys allow rotation: the first signs and both verify. The user's slot decides from jti and
// tid whether a token is revoked, and records each refresh token's jti to enforce single use.
//
// # Login tokens
//
// Nakama's SDKs read these claims without verifying them:
//
//	claims   tid login id · uid user id · usn username · vrs session variables
//	         iat, exp · pvr the names of a provider's variables, only in a refresh token
//
// No claim tells session and refresh tokens apart, so each type has its own key: the HMAC-SHA-256
// of its purpose under the node's key. A refresh token is reusable until it expires, as the SDKs
// expect.
//
// After an import, Logins can also verify the tokens that Nakama issued, and sign with Nakama's
// keys; see NakamaKeys.
//
// # Match tokens
//
// A match token lets matched players join their match. Its key is derived in the same way:
//
//	claims   mid match id · exp
//
// # Backend tokens
//
// These are verified with one key, or two during rotation, and only with algorithms that suit the
// key. exp and sub are required. iss and aud are checked if configured, nbf and iat if present. The
// user id is derived from sub.
//
// # Invariants
//
//	I1  A token is trusted only after its signature is verified with an allowed
//	    algorithm. "none" is never allowed.
//	I2  A token of one type is never accepted as another type.
//	I3  A public key is never used as an HMAC secret.
//	I4  Token.Until is later than the last moment the token is accepted, so a slot
//	    that remembers it until then detects every reuse.
//	I5  Duplicate claims are rejected, and claim names are case-sensitive.
//
// # Limits
//
// A token has at most TokenBytesMax bytes, which is checked first, and MembersMax claims.
// Verification takes about 6 µs for server-issued tokens, 100 µs for RSA, Ed25519 or P-256, and
// milliseconds for P-384 or P-521, which is too slow for an event loop.
//
// All methods are safe for concurrent use. Verification errors are or wrap an UNAUTHENTICATED
// *fault.Error. Errors from New, NewBackendJWT and ParseKeys are meant for the operator.
package credential
