package importer

import (
	"encoding/binary"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/pack"
)

var messageTable = Table{Name: "message", Sets: []*bulk.Set{history.Imported}, Read: readMessages}

func readMessages(r *Reader) error {
	number := "0" // the number that the message gets in its channel
	if r.Has(markerTable) {
		number = `row_number() OVER (PARTITION BY stream_mode, stream_subject, stream_descriptor,
			stream_label ORDER BY create_time, id)`
	}
	query := `SELECT id, code, sender_id, username, stream_mode, stream_subject,
		stream_descriptor, stream_label, content, create_time, update_time, ` + number +
		` FROM message`
	var m chat.Message
	var stream alias.Stream
	var code int64
	var content JSON
	dest := []any{&m.ImportedID, &code, &m.Sender, &m.Username, &stream.Mode, &stream.Subject,
		&stream.Subcontext, &stream.Label, &content, (*Time)(&m.Time), (*Time)(&m.Changed),
		&m.Seq}
	return r.Each(query, dest, func() error {
		speaker := chat.Speaker(m.Sender, m.Names)
		m.Sender, m.Session, m.Content = speaker.User, speaker.Session, pack.View(content)
		if m.Changed == m.Time {
			m.Changed = 0
		}
		m.Time, m.Note = max(m.Time, 1), 0
		if code >= int64(chat.NoteJoined) && code <= int64(chat.NoteDemoted) && m.Content == "{}" {
			m.Note = chat.Note(code)
		}
		putMessage(r, stream, &m, code)
		return nil
	})
}

// putMessage adds a message to the import, and reports any difference from Nakama's row.
func putMessage(r *Reader, stream alias.Stream, m *chat.Message, code int64) {
	name := func() string { return fmt.Sprintf("%v in channel %q", m.ImportedID, stream) }
	channel, err := stream.Key()
	if err != nil || grid.StreamKind(channel[0]) == grid.StreamCustom {
		r.Misfit(name(), "the channel is not a valid room, group chat or direct chat",
			"move the messages to another channel in Nakama, or delete them")
		return
	}
	// An id that Throng made contains a number, which must not belong to another message.
	if was := alias.Message(pack.View(channel), m.ImportedID.String()); was != 0 && was != m.Seq {
		r.Note(name(), "the message was sent on Throng, and its place in the channel has changed",
			"it gets a new id")
		id := m.ImportedID[:]
		binary.BigEndian.PutUint64(id, binary.BigEndian.Uint64(id)^uint64(m.Time))
	}
	key, value, err := history.ImportedItem(pack.View(channel), m)
	if err != nil {
		r.Misfit(fmt.Sprintf("%s (%v)", name(), err), "the message has an unsupported value",
			"change or delete the message in Nakama")
		return
	}
	if code != int64(m.Note) {
		r.Note(name(), "the message is imported with code 0, because only empty group notices "+
			"keep their code", "store the code in the content if the game needs it")
	}
	if m.Content[0] != '{' {
		r.Note(name(), `the content is not a JSON object, so clients receive {"text": content}`,
			"make it an object in Nakama")
	}
	if len(m.Content) > chat.ContentBytesMax {
		r.Note(name(), "the message is imported, but exceeds the limit for new messages",
			"make the game store large data in storage objects")
	}
	r.Put(history.Imported, key, value)
}
