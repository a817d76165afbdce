package chat

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Find returns the number of a message that was imported from Nakama, given its original id.
var Find = grid.Operation[*FindRequest, FindReply]{
	Kind: KindFind, Name: "chat.find", Decode: decodeFindReply}

// FindRequest identifies an imported message.
//
//codec:generate request read=readFind
type FindRequest struct {
	Key        string `is:"stream"`
	ImportedID grid.ID
}

// FindReply is the reply to a FindRequest.
//
//codec:generate append=appendFindReply decode=decodeFindReply
type FindReply struct {
	Seq uint64 // the message's number, or 0 if the channel has no such message
}

// Finder is implemented by an archive that can hold imported messages.
type Finder interface {
	// Find returns the number of a channel's message with the given ImportedID, or 0.
	Find(ctx context.Context, key string, id grid.ID) (uint64, error)
}

func serveFind(archive grid.Archive) grid.Op {
	return Find.ServedBy(readFind,
		func(ctx context.Context, _ *grid.Caller, r *FindRequest) (found FindReply, err error) {
			if f, ok := archive.(Finder); ok {
				if found.Seq, err = f.Find(ctx, r.Key, r.ImportedID); err != nil {
					err = errArchiveRead(err)
				}
			}
			return found, err
		}, appendFindReply)
}

// Compare orders messages as Nakama does: by Time, and then by ImportedID. Within a channel, this
// is also the order of their numbers.
func Compare(a, b *Message) int {
	return cmp.Or(cmp.Compare(a.Time, b.Time), bytes.Compare(a.ImportedID[:], b.ImportedID[:]))
}

// Marshal encodes a message for the archive.
func Marshal(m *Message) []byte { return m.encode() }

// Unmarshal decodes a message from the archive. The result aliases the input.
func Unmarshal(stored []byte) (Message, error) { return parse(stored) }

// CheckImported validates an imported message and the key of its channel.
func CheckImported(key string, m *Message) error {
	if !m.isImported() || m.Time <= 0 {
		return fault.New(fault.InvalidArgument, "an imported message needs an id and a time")
	}
	return cmp.Or(checkKey([]byte(key)), m.check())
}

func (m *Message) isImported() bool { return m.ImportedID != grid.ID{} }

// check validates a stored message's content and names.
func (m *Message) check() error {
	switch {
	case m.Removed || m.Note > 0:
	case m.isImported() && len(m.Content) > ImportedBytesMax:
		return errContentLength(len(m.Content), ImportedBytesMax)
	case !m.isImported() || m.Content == "" || !utf8.ValidString(m.Content):
		return cmp.Or(checkContent(m.Content), m.Names.Check())
	}
	return m.Names.Check()
}

// releaseCommand lists channels whose messages an import changes in the archive.
//
//codec:generate command
type releaseCommand struct{ channels []releasedChannel }

type releasedChannel struct {
	key []byte `codec:"view"`
}

// Release makes a slot treat the given channels as evicted, so that it takes their messages from
// the archive. An import calls it before and after changing the archive. It returns a retryable
// error if a channel has messages that are not archived yet.
func Release(ctx context.Context, calls grid.Calls, slot grid.Slot, keys []string) error {
	var r releaseCommand
	for _, key := range keys {
		r.channels = append(r.channels, releasedChannel{[]byte(key)})
	}
	body := appendReleaseCommand(nil, r)
	released, err := call.Reply[call.BoolReply](calls.Query(ctx, slot, kindReleased, body))
	if err == nil && !released.Yes {
		released, err = call.Reply[call.BoolReply](calls.Repeat(ctx, slot, kindRelease, body))
	}
	if err == nil && !released.Yes {
		return &fault.Error{Code: fault.Unavailable, Retry: retryArchive,
			Message: "a chat channel is in use: disconnect players from Throng during the import"}
	}
	return err
}

// released reports whether all the listed channels are evicted.
func (c *Channels) released(r releaseCommand) (call.BoolReply, error) {
	held := func(x releasedChannel) bool { return !c.MayBeEvicted(x.key) }
	return call.BoolReply{Yes: !slices.ContainsFunc(r.channels, held)}, nil
}

// release applies kindRelease. It evicts the channels that are fully archived, even if they have
// members, and schedules the others for archiving.
func (c *Channels) release(_ *grid.Turn, r releaseCommand) (call.BoolReply, error) {
	c.evictions.epoch++
	for _, named := range r.channels {
		switch x, found := c.byKey.Get(pack.View(named.key)); {
		case found && !c.ensureArchived(x):
		case found:
			c.remove(x)
		case !c.MayBeEvicted(named.key):
			c.evictions.add(string(named.key))
		}
	}
	return c.released(r)
}
