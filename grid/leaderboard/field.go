package leaderboard

import (
	"bytes"
	"cmp"
	"math"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// boardName checks a request's field count, and reads the board's name from the first field.
func boardName(in *pack.Cursor, n, want int) ([]byte, error) {
	if err := grid.CheckFields(n, want); err != nil {
		return nil, err
	}
	name := in.String()
	if err := in.Err(); err != nil {
		return nil, err
	}
	return name, checkName(name)
}

// readBoardName reads a board's name or a stripe's key. The result aliases the input.
func readBoardName(in *pack.Cursor) (string, error) {
	name, err := boardName(in, 1, 1)
	return pack.View(name), err
}

// checkName checks a board's name, or the key of a stripe.
func checkName(name []byte) error {
	if len(name) == 0 || len(name) > BoardNameBytesMax && bytes.IndexByte(name, 0) < 0 {
		return errNameLength(len(name), BoardNameBytesMax)
	}
	for _, c := range name {
		if c < ' ' || c > '~' {
			return checkRunes(name)
		}
	}
	return nil
}

// refuseStripeKey returns an error if a decoded board name is the internal key of a stripe, which
// clients must not use. Otherwise it returns its arguments unchanged.
func refuseStripeKey(name []byte, err error) ([]byte, error) {
	if err == nil && bytes.IndexByte(name, 0) >= 0 {
		err = errControl(name)
	}
	return name, err
}

func errControl(name []byte) error {
	return fault.New(fault.InvalidArgument,
		"the board's name %q has a control character: use printable ones", name)
}

// checkRunes validates a board name that is not all printable ASCII. It is the slow path of
// checkName.
func checkRunes(name []byte) error {
	for rest := name; len(rest) > 0; {
		r, n := utf8.DecodeRune(rest)
		if r == utf8.RuneError && n == 1 {
			return fault.New(fault.InvalidArgument,
				"the board's name %q is not UTF-8: send text", name)
		}
		if unicode.IsControl(r) {
			if s, ok := parseStripe(pack.View(name)); ok {
				return checkName(name[:len(s.name)])
			}
			return errControl(name)
		}
		rest = rest[n:]
	}
	return nil
}

// ownerOrCaller reads an optional owner id. If the field is nil it returns the zero ID, which
// stands for the caller.
func ownerOrCaller(in *pack.Cursor) (id grid.ID, err error) {
	if in.Nil() {
		return id, nil
	}
	err = readOwner(in, &id)
	return id, err
}

func readOwnerID(in *pack.Cursor) (id grid.ID, err error) {
	err = readOwner(in, &id)
	return id, err
}

// readOwner reads an owner id, which must not be zero.
func readOwner(in *pack.Cursor, id *grid.ID) error {
	b := in.Bytes()
	if err := in.Err(); err != nil {
		return err
	}
	if len(b) != len(id) {
		return fault.New(fault.InvalidArgument,
			"an owner of %d bytes: an owner is a UUID of %d", len(b), len(id))
	}
	copy(id[:], b)
	if *id == (grid.ID{}) {
		return fault.New(fault.InvalidArgument,
			"the zero UUID owns no records: name an owner, or send nil for the caller")
	}
	return nil
}

// checkText validates the length and UTF-8 encoding of a game-defined string.
func checkText(what, text string, most int) error {
	if len(text) > most {
		return fault.OverLimit("%d bytes of a %s: use at most %d", len(text), what, most)
	}
	if !utf8.ValidString(text) {
		return fault.New(fault.InvalidArgument, "the %s is not UTF-8: send text", what)
	}
	return nil
}

// text reads a string without copying it. It returns "" for a msgpack nil.
func text(in *pack.Cursor) string {
	if in.Nil() {
		return ""
	}
	return pack.View(in.String())
}

// number reads a board setting that fits in a byte, such as the sort order. Larger values are
// clamped to 255, which is invalid for every setting and so is rejected later.
func number(in *pack.Cursor) uint8 { return uint8(min(in.Uint(), math.MaxUint8)) }

func limit(in *pack.Cursor) (int, error) {
	n := in.Int()
	if in.Err() == nil && (n < 1 || n > PageRecordsMax) {
		return 0, fault.New(fault.InvalidArgument,
			"invalid limit of %d records: use 1 to %d", n, PageRecordsMax)
	}
	return int(n), in.Err()
}

// A metadataKind names a kind of metadata in errors, and has its limit at feature level 3.
type metadataKind struct {
	name  string
	bytes int
}

var (
	ofBoard  = metadataKind{"board's metadata", 32 << 10}
	ofRecord = metadataKind{"record's metadata", 14 << 10}
)

// checkAtLevel applies the lower limits of older replicas to a board's name and to metadata of this
// kind. Replicas store the errors, so their order and texts must match the earlier releases.
func (m metadataKind) checkAtLevel(t *grid.Turn, name, metadata string) error {
	const bytesAtLevel2 = 4096
	switch {
	case t.FeatureLevel >= 4:
		return nil
	case t.FeatureLevel == 3 || len(metadata) > m.bytes:
		return checkText(m.name, metadata, m.bytes)
	}
	return cmp.Or(checkNameAtLevel(t, name), checkText(m.name, metadata, bytesAtLevel2))
}

// checkNameAtLevel limits board names to 128 bytes below feature level 3, as older replicas do.
func checkNameAtLevel(t *grid.Turn, name string) error {
	const nameBytes = 128
	// Stripe keys, which contain a zero byte, are exempt from the length limit.
	if t.FeatureLevel < 3 && len(name) > nameBytes && strings.IndexByte(name, 0) < 0 {
		return errNameLength(len(name), nameBytes)
	}
	return nil
}

func errNameLength(length, limit int) error {
	return fault.InvalidOrOver(length > 0,
		"a board's name of %d bytes: use 1 to %d", length, limit)
}
