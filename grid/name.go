package grid

import (
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	// NameBytesMax is the maximum length of a new username. A username imported from Nakama can
	// have this many characters instead.
	NameBytesMax = 128
	// TextCharactersMax is the maximum length of a display name and of most profile fields.
	TextCharactersMax = 255
	// URLCharactersMax is the maximum length of a user's or group's avatar URL.
	URLCharactersMax = 512
)

// Names holds a user's username and display name.
type Names struct {
	Username    string // unique; empty if the user has no account
	DisplayName string // optional and not unique
}

// ReadNames reads one field, either a username or [username, display name]. The result aliases the
// input.
func ReadNames(in *pack.Cursor) (n Names) {
	more := 0
	if in.IsArray() {
		more = in.Fields(1)
	}
	n.Username = pack.View(in.String())
	if more > 0 {
		n.DisplayName = pack.View(in.String())
		more--
	}
	_ = in.End(more) // the caller gets any error from in.Err
	return n
}

// ReadLastNames decodes a username and display name from the optional last field of an array. The
// more argument is the number of unread fields in the array; if it is 0, the names are empty. The
// second result is the number of fields that are still unread.
func ReadLastNames(in *pack.Cursor, more int) (n Names, left int) {
	if more == 0 {
		return n, 0
	}
	return ReadNames(in), more - 1
}

// Check validates the username and display name. Either may be empty.
func (n Names) Check() error {
	if len(n.Username) > NameBytesMax && utf8.RuneCountInString(n.Username) > NameBytesMax {
		return NameTooLong(n.Username)
	}
	for i := range len(n.Username) {
		if c := n.Username[i]; c < ' ' || c == 0x7f {
			return fault.New(fault.InvalidArgument,
				"the name %q of a user has control characters", n.Username)
		}
	}
	return CheckText("display_name", n.DisplayName)
}

// NameTooLong returns the error for a username that exceeds NameBytesMax.
func NameTooLong(name string) error {
	return fault.OverLimit("the name of a user has %d bytes: at most %d", len(name), NameBytesMax)
}

// CheckText validates a short text that other users see. The first argument is the field's name,
// which determines the length limit.
func CheckText(what, text string) error {
	if !utf8.ValidString(text) || strings.Contains(text, "\x00") {
		return fault.New(fault.InvalidArgument,
			"the %s is not UTF-8, or has the character U+0000", what)
	}
	limit := TextCharactersMax
	if what == "avatar_url" {
		limit = URLCharactersMax
	}
	if n := utf8.RuneCountInString(text); n > limit {
		return fault.OverLimit("the %s has %d characters: use up to %d", what, n, limit)
	}
	return nil
}

// Append encodes n as one field: the username alone, or [username, display name].
func (n Names) Append(b []byte) []byte {
	if n.DisplayName == "" {
		return pack.AppendString(b, n.Username)
	}
	return pack.AppendString(pack.AppendString(pack.AppendArray(b, 2), n.Username), n.DisplayName)
}

// Fields returns the number of fields that AppendLast appends: 0 if both names are empty, else 1.
func (n Names) Fields() int { return min(len(n.Username)+len(n.DisplayName), 1) }

// AppendLast appends the username and display name as the optional last field of an array. It
// appends nothing if both are empty.
func (n Names) AppendLast(b []byte) []byte {
	if n.Fields() == 0 {
		return b
	}
	return n.Append(b)
}

// Clone returns a deep copy.
func (n Names) Clone() Names {
	return Names{strings.Clone(n.Username), strings.Clone(n.DisplayName)}
}
