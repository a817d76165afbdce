package chat

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Message is a chat message. Its content is encoded as a string, as nil if it was removed, or as a
// number if the message reports a group event.
//
//protocol:wire Seq:number Time:number Revision:number Sender:id Session:session Content:any
//protocol:wire | Names:names Changed:number Shadowed:bool ImportedID:id
type Message struct {
	Seq uint64 // the message's number in its channel, from 1 and without gaps
	// Time is when the message was sent, in Unix microseconds by the slot's clock. Time, Sender and
	// Session are zero in an amendment, which is a change to a message that is no longer in memory.
	Time int64
	// Revision identifies the message's latest edit or removal, or is 0 if there was none. All
	// edits and removals in a channel share one counter.
	Revision uint64
	Sender   grid.ID
	Session  grid.SessionID
	Content  string
	// Note is the group event that the message reports, or 0 for a text message.
	Note       Note `name:"group_event"`
	Removed    bool // the content was permanently removed
	grid.Names      // the sender's names at the time of sending
	// Changed is when the content was last edited, in Unix microseconds. It is 0 if the message was
	// never edited, or the time was not recorded.
	Changed int64
	// Shadowed is set if the sender was shadow-banned. Other players then see a removed message
	// without a sender. Only backends see this flag.
	Shadowed bool
	// ImportedID is the id that the message had on Nakama, or zero unless it was imported.
	ImportedID grid.ID
}

const messageFields = 6

// headBytesMax is the maximum encoded size of everything before a message's content: the array
// header, three numbers, two ids and the string header.
const headBytesMax = 1 + 3*9 + 18 + 10 + 3

// timeBytes is the most that the edit time (Message.Changed) adds to an encoded message. It
// includes one byte for an empty username, which can no longer be omitted once a field follows it.
const timeBytes = 1 + 9

// namesBytes returns an upper bound on the encoded size of a username and display name.
func namesBytes(n grid.Names) int {
	bytes := 2*n.Fields() + len(n.Username)
	if n.DisplayName != "" {
		bytes += 1 + 3 + len(n.DisplayName) // array header, string header and display name
	}
	return bytes
}

// append encodes the message. It is the inverse of readMessage.
func (m *Message) append(b []byte) []byte {
	return m.appendText(m.appendHead(b))
}

// appendText appends the message's content and the optional fields that follow the content.
func (m *Message) appendText(b []byte) []byte {
	switch {
	case m.Removed:
		b = pack.AppendNil(b)
	case m.Note > 0:
		b = pack.AppendUint(b, uint64(m.Note))
	default:
		b = pack.AppendString(b, m.Content)
	}
	n := m.fields()
	if n > messageFields {
		b = m.Names.Append(b)
	}
	if n > messageFields+1 {
		b = pack.AppendInt(b, m.Changed)
	}
	if n >= shadowedFields {
		b = pack.AppendBool(b, m.Shadowed)
	}
	if n > shadowedFields {
		b = pack.AppendBytes(b, m.ImportedID[:])
	}
	return b
}

// fields returns the number of encoded fields. Empty optional fields at the end are omitted.
func (m *Message) fields() int {
	switch {
	case m.isImported():
		return shadowedFields + 1
	case m.Shadowed:
		return shadowedFields
	case m.Changed != 0:
		return messageFields + 2
	}
	return messageFields + m.Names.Fields()
}

// appendHead appends the message's array header, number, time, revision, sender and session.
func (m *Message) appendHead(b []byte) []byte {
	b = pack.AppendArray(b, m.fields())
	b = pack.AppendUint(b, m.Seq)
	b = pack.AppendInt(b, m.Time)
	b = pack.AppendUint(b, m.Revision)
	b = pack.AppendBytes(b, m.Sender[:])
	return grid.AppendSession(b, m.Session)
}

// encode returns the encoded message in a new, tightly sized slice.
func (m *Message) encode() []byte {
	var buf [headBytesMax]byte
	head := m.appendHead(buf[:0])
	const nilOrHead = 3
	size := len(head) + nilOrHead + len(m.Content) + namesBytes(m.Names)
	if m.Changed != 0 || m.Shadowed {
		size += timeBytes
	}
	if m.isImported() {
		size += 5 + len(m.ImportedID) // with its header and up to three empty fields before it
	}
	return m.appendText(append(make([]byte, 0, size), head...))
}

// readMessage decodes a message. The content, username and display name alias the input and are not
// validated.
func readMessage(in *pack.Cursor) (m Message, err error) {
	more := in.Fields(messageFields)
	m.Seq, m.Time, m.Revision = in.Uint(), in.Int(), in.Uint()
	sender, session := in.Bytes(), in.Bytes()
	if m.Removed = in.Nil(); !m.Removed {
		var text []byte
		text, m.Note = readText(in)
		m.Content = pack.View(text)
	}
	if m.Names, more = grid.ReadLastNames(in, more); more > 0 {
		m.Changed = in.Int()
		more--
	}
	if more > 0 {
		m.Shadowed = in.Bool()
		more--
	}
	if more > 0 && in.Kind() == pack.KindBytes {
		copy(m.ImportedID[:], in.Bytes())
		more--
	}
	switch err := in.End(more); {
	case err != nil:
		return Message{}, fmt.Errorf("decode a message: %w", err)
	case len(sender) != len(m.Sender) || len(session) != 8:
		return Message{}, fmt.Errorf("decode a message: a sender of %d bytes and a session of %d, "+
			"want 16 and 8", len(sender), len(session))
	case m.Seq == 0 || m.Seq >= seqEnd || m.Time < 0:
		return Message{}, fmt.Errorf("decode a message: number %d at %d µs", m.Seq, m.Time)
	}
	m.Sender, m.Session = grid.ID(sender), grid.SessionID(binary.BigEndian.Uint64(session))
	return m, nil
}

// seqEnd is an exclusive upper bound on message numbers. It ensures that incrementing a message
// number cannot overflow.
const seqEnd = 1 << 63

// decodeMessage is like readMessage, but copies the strings so that the result can be retained.
func decodeMessage(in *pack.Cursor) (Message, error) {
	m, err := readMessage(in)
	m.Content, m.Names = strings.Clone(m.Content), m.Names.Clone()
	return m, err
}

// parse decodes a stored message. The result aliases the input.
func parse(stored []byte) (Message, error) {
	in := pack.NewCursor(stored)
	m, err := readMessage(&in)
	return m, cmp.Or(err, in.Done())
}

// seqOf returns the number of the encoded message at the start of b.
func seqOf(b []byte) uint64 {
	in := pack.NewCursor(b)
	in.Array()
	return in.Uint()
}

// revisionOf returns the revision of a valid encoded message.
func revisionOf(stored []byte) uint64 {
	in := pack.NewCursor(stored)
	in.Array()
	in.Uint()
	in.Int()
	return in.Uint()
}

// isAmendment reports whether m is an amendment: an edit or removal of a message that exists only
// in the archive.
func (m *Message) isAmendment() bool { return m.Time == 0 }

// anonymous reports whether m is a placeholder without content or sender. Placeholders stand for
// the messages of deleted and shadow-banned users.
func (m *Message) anonymous() bool { return m.Removed && !m.isAmendment() && m.Sender == grid.ID{} }

// revise updates m from another revision of the same message, and reports whether m changed. Older
// revisions are ignored. Once a message is removed, the only further change allowed is erasing its
// sender.
func (m *Message) revise(by *Message) bool {
	if by.Revision <= m.Revision || m.Removed && !by.anonymous() {
		return false
	}
	if by.isAmendment() {
		m.Note = 0
		m.Revision, m.Content, m.Removed = by.Revision, by.Content, by.Removed
		m.Changed = by.Changed
		return true
	}
	*m = *by
	return true
}

// Merge combines an archived message with an incoming version of that message (row). The stored
// argument is nil if the message is not archived yet. Merge returns the message to store, and
// whether the archive must be updated.
//
// The incoming version is ignored unless its revision is newer. If it holds only an edit and no
// message is stored, it is also ignored. Malformed input is an error.
func Merge(stored, row []byte) (merged []byte, changed bool, err error) {
	by, err := parse(row)
	if err != nil {
		return nil, false, fmt.Errorf("incoming archive row: %w", err)
	}
	if stored == nil {
		if by.isAmendment() {
			return nil, false, nil
		}
		return row, true, nil
	}
	m, err := parse(stored)
	if err != nil {
		return nil, false, fmt.Errorf("stored archive row: %w", err)
	}
	if m.Seq != by.Seq {
		return nil, false, errors.New("cannot merge rows with different message numbers")
	}
	if !m.revise(&by) {
		return stored, false, nil
	}
	return m.encode(), true, nil
}

func errContentLength(length, limit int) error {
	return fault.New(fault.InvalidArgument, "a content of %d bytes: use 1 to %d", length, limit)
}

// checkAtLevel applies earlier releases' stricter rules for message size and stream keys to the
// commands of their feature levels. It returns the same errors as those releases.
func checkAtLevel(t *grid.Turn, key, content []byte) error {
	const contentBytes = 4096
	if t.FeatureLevel < 4 && len(content) > ContentBytesMax {
		return errContentLength(len(content), ContentBytesMax)
	}
	if t.FeatureLevel < 3 && len(content) > contentBytes {
		return errContentLength(len(content), contentBytes)
	}
	return t.CheckStream(key)
}

// checkContent validates the content of a message or signal.
func checkContent(content string) error {
	if len(content) == 0 || len(content) > ImportedBytesMax {
		return errContentLength(len(content), ContentBytesMax) // replicas store this text
	}
	if !utf8.ValidString(content) {
		return fault.New(fault.InvalidArgument,
			"the content %.40q is not UTF-8: send text", content)
	}
	return nil
}
