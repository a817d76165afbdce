package storage

import (
	"bytes"
	"errors"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// These error messages are identical to Nakama's.
var (
	errNotSet = fault.New(fault.InvalidArgument,
		"Invalid collection or key value supplied. They must be set.")
	errReadAccess = fault.New(fault.InvalidArgument,
		"Invalid Read permission supplied. It must be either 0, 1 or 2.")
	errWriteAccess = fault.New(fault.InvalidArgument,
		"Invalid Write permission supplied. It must be either 0 or 1.")
	errValue   = fault.New(fault.InvalidArgument, "Value must be a JSON object.")
	errVersion = fault.Define(fault.FailedPrecondition, "storage.version",
		"Storage write rejected - version check failed.")
	errDenied = fault.New(fault.InvalidArgument,
		"Storage write rejected - permission denied.")
	errDelete = fault.New(fault.InvalidArgument,
		"Storage delete rejected - not found, version check failed, or permission denied.")
	errLimit = fault.New(fault.InvalidArgument,
		"Invalid limit - limit must be between 1 and %d.", PageObjectsMax)
	errCursor = fault.New(fault.InvalidArgument, "Malformed cursor was used.")
)

// IsVersionError reports whether a write failed its version check.
func IsVersionError(err error) bool { return errors.Is(err, errVersion) }

var errReplySize = fault.Define(fault.ResourceExhausted, "storage.reply_size",
	"these objects have more than %d bytes: ask for fewer at a time", ReplyBytesMax)

// IsReplySizeError reports whether a read failed because its objects do not fit one reply.
func IsReplySizeError(err error) bool { return errors.Is(err, errReplySize) }

// checkNames validates an object's collection and key.
func checkNames(collection, key []byte) error {
	if len(collection) == 0 || len(key) == 0 {
		return errNotSet
	}
	if err := checkName("collection", collection); err != nil {
		return err
	}
	return checkName("key", key)
}

func checkName(what string, name []byte) error {
	switch n := utf8.RuneCount(name); {
	case n > NameCharactersMax:
		return fault.OverLimit("a %s of %d characters: use up to %d", what, n, NameCharactersMax)
	case !utf8.Valid(name) || bytes.IndexByte(name, 0) >= 0:
		return fault.New(fault.InvalidArgument,
			"the %s %q: use UTF-8 without the character U+0000", what, name)
	}
	return nil
}

// checkValue checks that value is a JSON object within the size limits.
func checkValue(value []byte, l *grid.Limits) error {
	if len(value) > ValueBytesMax {
		return fault.OverLimit("a value of %d bytes: use up to %d", len(value), ValueBytesMax)
	}
	if err := l.Check(grid.StorageValueBytesBound, len(value)); err != nil {
		return err
	}
	if !grid.IsObject(value) {
		return errValue
	}
	return nil
}

// beginBatch returns the number of objects in a storage request. It fails if there are more than
// most.
func beginBatch(in *pack.Cursor, n, most int) (objects int, err error) {
	if err := grid.CheckFields(n, 1); err != nil {
		return 0, err
	}
	objects = in.Array()
	if objects > most {
		return 0, fault.OverLimit("%d objects in one request: use up to %d", objects, most)
	}
	return objects, in.Err()
}

// ownerFor returns the owner of the object that a write or delete refers to. It also reports
// whether the caller may modify that owner's objects. Players may modify only their own.
func ownerFor(c *grid.Caller, owner grid.ID) (_ grid.ID, may bool) {
	if c.Server {
		return owner, true
	}
	return c.User, owner == (grid.ID{}) || owner == c.User
}
