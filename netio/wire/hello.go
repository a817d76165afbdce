package wire

import (
	"encoding/binary"
	"fmt"
	"math"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Version is the current protocol version.
const Version = 1

// The credential types for Hello.Provider.
const (
	ProviderCustom  = "custom"  // an id that the game chose
	ProviderDevice  = "device"  // an id that the device keeps
	ProviderToken   = "token"   // a session token issued by Throng
	ProviderRefresh = "refresh" // a single-use refresh token issued by Throng
	ProviderLogin   = "login"   // a session token of Nakama's API
	ProviderJWT     = "jwt"     // a token signed by the backend
	ProviderServer  = "server"  // a backend, using the server key
)

// ServersUser returns the user id shared by all backends.
func ServersUser() grid.ID { return grid.ServersUser() }

// Limits of a hello's fields, in bytes.
const (
	CustomIDBytesMin   = account.CustomIDBytesMin
	CustomIDBytesMax   = account.CustomIDBytesMax
	DeviceIDBytesMin   = account.DeviceIDBytesMin
	DeviceIDBytesMax   = account.DeviceIDBytesMax
	ServerKeyBytesMax  = 1024
	TokenBytesMax      = 3 << 10 // applies to every provider except ProviderLogin
	NonceBytesMin      = 8
	NonceBytesMax      = 32
	AgentBytesMax      = 128
	providerBytesMax   = 32
	credentialBytesMax = TokenBytesMax
)

// ResumeToken resumes a session on a new connection. Only the session's client knows the secret.
type ResumeToken struct {
	Session grid.SessionID
	Secret  [16]byte
}

// resumeBytes is the size of a resume token on the wire, where it is one field.
const resumeBytes = 8 + 16

// Append appends the resume token as a single 24-byte binary field.
func (t *ResumeToken) Append(b []byte) []byte {
	var raw [resumeBytes]byte
	binary.BigEndian.PutUint64(raw[:], uint64(t.Session))
	copy(raw[8:], t.Secret[:])
	return pack.AppendBytes(b, raw[:])
}

// Decode decodes a resume token from its 24-byte binary field.
func (t *ResumeToken) Decode(c *pack.Cursor) error {
	raw := c.Bytes()
	if c.Err() != nil {
		return nil // the caller reports the cursor's error
	}
	if len(raw) != resumeBytes {
		return bad("a resume token of %d bytes: send back the %d that the server gave out",
			len(raw), resumeBytes)
	}
	t.Session = grid.SessionID(binary.BigEndian.Uint64(raw))
	copy(t.Secret[:], raw[8:])
	return nil
}

// Hello is the first frame of a connection.
type Hello struct {
	VersionMin uint16
	VersionMax uint16
	Provider   string
	Credential string
	Nonce      []byte // the namespace of the client's request ids
	Agent      string
	Resume     *ResumeToken // the session to resume, or nil for a new one
	// AnswersPings promises that the client responds to a server ping by sending its own ping.
	AnswersPings bool
	// ComesBack marks an automatic reconnect, which does not count as a login.
	ComesBack bool
	// GameVersion is the version of the game's build, such as "1.4.2". It may be empty.
	GameVersion string
	// CanMove asks for KindMove pushes, which offer a move to the node of the client's match.
	CanMove bool
	// Moves accepts such an offer. The resume token replaces the credential, and the hello never
	// opens a new session.
	Moves bool
	// Rejoins means that a restarted game has yet to join the resumed session's authoritative
	// matches again. The player is away in them until then.
	Rejoins bool
}

// Append appends the encoded hello. Trailing false fields are omitted.
func (h *Hello) Append(b []byte) []byte {
	n := 7
	switch {
	case h.Rejoins:
		n = 13
	case h.Moves:
		n = 12
	case h.CanMove:
		n = 11
	case h.GameVersion != "":
		n = 10
	case h.ComesBack:
		n = 9
	case h.AnswersPings:
		n = 8
	}
	b = pack.AppendArray(b, n)
	b = pack.AppendUint(b, uint64(h.VersionMin))
	b = pack.AppendUint(b, uint64(h.VersionMax))
	b = pack.AppendString(b, h.Provider)
	b = pack.AppendString(b, h.Credential)
	b = pack.AppendBytes(b, h.Nonce)
	b = pack.AppendString(b, h.Agent)
	if h.Resume == nil {
		b = pack.AppendNil(b)
	} else {
		b = h.Resume.Append(b)
	}
	if n > 7 {
		b = pack.AppendBool(b, h.AnswersPings)
	}
	if n > 8 {
		b = pack.AppendBool(b, h.ComesBack)
	}
	if n > 9 {
		b = pack.AppendString(b, h.GameVersion)
	}
	if n > 10 {
		b = pack.AppendBool(b, h.CanMove)
	}
	if n > 11 {
		b = pack.AppendBool(b, h.Moves)
	}
	if n > 12 {
		b = pack.AppendBool(b, h.Rejoins)
	}
	return b
}

// Decode decodes a hello. The result does not alias the input.
func (h *Hello) Decode(c *pack.Cursor) error {
	n, err := fields(c, 6, "hello")
	if err != nil {
		return err
	}
	h.VersionMin = uint16(small(c, 16))
	h.VersionMax = uint16(small(c, 16))
	h.Provider = string(c.String())
	h.Credential = string(c.String())
	h.Nonce = append([]byte(nil), c.Bytes()...)
	h.Agent = string(c.String())
	if n == 6 { // the resume token is optional
		return rest(c, 0, "hello")
	}
	if h.Resume = nil; !c.Nil() {
		h.Resume = new(ResumeToken)
		if err := h.Resume.Decode(c); err != nil {
			return err
		}
	}
	h.AnswersPings = n > 7 && c.Bool()
	h.ComesBack = n > 8 && c.Bool()
	// Among the later fields, a value of another type is skipped, as an unknown field is.
	left := n - min(n, 9)
	next := func(want pack.Kind) bool {
		if left == 0 {
			return false
		}
		left--
		if c.Kind() == want {
			return true
		}
		c.Skip()
		return false
	}
	h.GameVersion = ""
	if next(pack.KindString) {
		h.GameVersion = string(c.String())
	}
	h.CanMove = next(pack.KindBool) && c.Bool()
	h.Moves = next(pack.KindBool) && c.Bool()
	h.Rejoins = next(pack.KindBool) && c.Bool()
	return rest(c, left, "hello")
}

// Check validates a hello's fields; the error is a *fault.Error.
// It checks neither the credential itself nor the versions.
func (h *Hello) Check() error {
	// Only the frame's size limits a token of Nakama's API, which holds the session variables.
	tooLong := len(h.Credential) > credentialBytesMax && h.Provider != ProviderLogin
	switch {
	case len(h.Provider) > providerBytesMax || tooLong:
		return bad("provider and credential may have %d and %d bytes",
			providerBytesMax, credentialBytesMax)
	case len(h.GameVersion) > 64:
		return bad("the game's version may have 64 bytes")
	case len(h.Nonce) < NonceBytesMin || len(h.Nonce) > NonceBytesMax:
		return bad("the nonce has %d bytes: use %d to %d random bytes",
			len(h.Nonce), NonceBytesMin, NonceBytesMax)
	case len(h.Agent) > AgentBytesMax || !utf8.ValidString(h.Agent):
		return bad("the agent must be text of at most %d bytes", AgentBytesMax)
	}
	switch h.Provider {
	case ProviderCustom:
		return h.checkID("custom", CustomIDBytesMin, CustomIDBytesMax)
	case ProviderDevice:
		return h.checkID("device", DeviceIDBytesMin, DeviceIDBytesMax)
	}
	return nil
}

// checkID validates the length and encoding of a custom or device id.
func (h *Hello) checkID(what string, least, most int) error {
	if n := len(h.Credential); n < least || n > most {
		return bad("the %s id has %d bytes: it must have %d to %d", what, n, least, most)
	}
	if !utf8.ValidString(h.Credential) {
		return bad("the %s id is not valid UTF-8: send text", what)
	}
	return nil
}

func bad(format string, args ...any) error {
	return fault.New(fault.InvalidArgument, format, args...)
}

// fields reads an array header and checks that the array has at least the given number of elements.
func fields(c *pack.Cursor, want int, message string) (int, error) {
	n := c.Array()
	if err := c.Err(); err != nil {
		return 0, fmt.Errorf("decode %s: %w", message, err)
	}
	if n < want {
		return 0, bad("the %s has %d fields: want at least %d", message, n, want)
	}
	return n, nil
}

// small reads an unsigned integer and clamps it to the given number of bits. Truncating it instead
// could turn an unknown large code into a known small one.
func small(c *pack.Cursor, bits int) uint64 {
	return min(c.Uint(), math.MaxUint64>>(64-bits))
}

// rest skips n trailing fields, which a newer version may have added, and returns the cursor's
// error.
func rest(c *pack.Cursor, n int, message string) error {
	for range n {
		c.Skip()
	}
	if err := c.Err(); err != nil {
		return fmt.Errorf("decode %s: %w", message, err)
	}
	return nil
}
