// Package revision keeps the text that a chat message had before its sender edited or removed it,
// so that a player cannot hide an insult from moderators. Players never receive these texts.
//
// A text is stored in its sender's slot until it is KeptFor old or the sender is deleted. Newer
// texts displace it earlier if the sender has more than UserBytesMax, or the slot more than
// SlotBytesMax. The slot's lock guards the state, which is small enough to search linearly.
package revision

import (
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
)

// The limits on earlier texts.
const (
	KeptFor      = 7 * 24 * time.Hour // how long moderators can read an edited or removed text
	TextBytesMax = 4 << 10            // the part of such a text that is kept
	UserBytesMax = 16 << 10           // all such texts of one player
	SlotBytesMax = 64 << 10           // all such texts in one slot
)

const (
	kindKeep grid.Kind = 0x3481
	kindList grid.Kind = 0x3491

	level          = 4
	unknownCommand = "revisions have no command"
)

// Feature declares the earlier texts of messages.
var Feature = grid.Feature{
	Kinds:    0x3400,
	Since:    level,
	Lacks:    unknownCommand,
	Ops:      func(grid.Services) []grid.Op { return nil },
	Internal: []grid.Op{{Kind: kindKeep, Name: "revision.keep", Write: true, Idempotent: true}},
	State:    grid.StateOf(func() *texts { return new(texts) }, decode),
	Things:   [2]string{"revisions"},
}

// Text is an earlier text of a message.
//
//codec:generate command
type Text struct {
	Sender   grid.ID `codec:"user"`
	Key      string  `codec:"bytes"` // the channel's stream key
	Seq      uint64
	Content  string
	Replaced int64 // when the text was edited or removed, in Unix microseconds
}

func (x *Text) bytes() int { return 80 + len(x.Key) + len(x.Content) }

// Keep sends a text that a command is about to replace to its sender's slot.
func Keep(t *grid.Turn, x Text) {
	if t.FeatureLevel >= level && t.Outbox != nil {
		x.Content = strings.ToValidUTF8(x.Content[:min(len(x.Content), TextBytesMax)], "")
		t.Outbox.Send(grid.SlotOf(x.Sender[:]), kindKeep, appendText(nil, x))
	}
}

// List holds earlier texts, oldest first.
//
//codec:generate reply
type List struct{ all []Text }

// Of returns the earlier texts of one message, oldest first.
func (l List) Of(key string, seq uint64) (contents []string) {
	for _, x := range l.all {
		if x.Seq == seq && x.Key == key {
			contents = append(contents, x.Content)
		}
	}
	return contents
}

// By returns the earlier texts of a player's messages.
func By(ctx context.Context, calls grid.Calls, sender grid.ID) (List, error) {
	return call.Query[List](ctx, calls, grid.SlotOf(sender[:]), kindList,
		call.UserQuery{User: sender})
}

// texts is a slot's state. Clones share the list, so it is replaced instead of modified.
type texts struct{ List }

var (
	commands = grid.Handlers[*texts]{kindKeep: grid.Action((*texts).keep)}
	queries  = grid.Handlers[*texts]{kindList: grid.Query((*texts).list)}
)

func (s *texts) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(s, unknownCommand, t, kind, body, out)
}

func (s *texts) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	return queries.Run(s, "revisions have no query", nil, kind, body, out)
}

func (s *texts) keep(t *grid.Turn, x Text) error {
	x.Replaced = t.Stamp
	all := slices.Clone(s.all)
	// A player's longest texts go first, so that a few long edits cannot push out an insult.
	for {
		own, longest := x.bytes(), -1
		for i := range all {
			if all[i].Sender == x.Sender {
				if own += all[i].bytes(); longest < 0 || all[i].bytes() > all[longest].bytes() {
					longest = i
				}
			}
		}
		if own <= UserBytesMax || longest < 0 {
			break
		}
		all = slices.Delete(all, longest, longest+1)
	}
	first := len(all)
	for total := x.bytes(); first > 0 && total+all[first-1].bytes() <= SlotBytesMax; first-- {
		total += all[first-1].bytes()
	}
	s.all = slices.Concat(all[first:], []Text{x})
	return nil
}

// without returns the texts for which drop is false.
func (s *texts) without(drop func(Text) bool) []Text {
	return append([]Text(nil), slices.DeleteFunc(slices.Clone(s.all), drop)...)
}

func (s *texts) list(q call.UserQuery) (List, error) {
	return List{s.without(func(x Text) bool { return x.Sender != q.User })}, nil
}

// Due implements grid.TimedState.
func (s *texts) Due() int64 {
	if len(s.all) == 0 {
		return math.MaxInt64
	}
	return s.all[0].Replaced + KeptFor.Microseconds()
}

// Tick implements grid.TimedState.
func (s *texts) Tick(t *grid.Turn) {
	s.all = s.without(func(x Text) bool { return x.Replaced+KeptFor.Microseconds() <= t.Stamp })
}

// HasUser implements grid.PersonalState.
func (s *texts) HasUser(user grid.ID) bool {
	return slices.ContainsFunc(s.all, func(x Text) bool { return x.Sender == user })
}

// DeleteUser implements grid.PersonalState.
func (s *texts) DeleteUser(_ *grid.Turn, user grid.ID) {
	s.all = s.without(func(x Text) bool { return x.Sender == user })
}

func (s *texts) Clone() *texts { return new(*s) }

func (s *texts) Sizes() (size, _ grid.Size) {
	for i := range s.all {
		size.Count, size.Bytes = size.Count+1, size.Bytes+int64(s.all[i].bytes())
	}
	return size, grid.Size{}
}

func (s *texts) Encode(e *pack.Encoder) { e.End(appendList(e.Begin(), s.List)) }

func decode(d *pack.Decoder) (*texts, error) {
	l, err := decodeList(d.Next())
	return &texts{l}, err
}

// Rewind implements grid.RewoundState.
func (s *texts) Rewind(t *grid.Turn, _ int64) {
	s.all = slices.Clone(s.all)
	for i, x := range s.all {
		s.all[i].Replaced = min(x.Replaced, t.Stamp)
	}
}
