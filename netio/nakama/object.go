package nakama

import (
	"encoding/json"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/storage"
)

// savedObject is a stored object as the SDKs read it.
type savedObject struct {
	Collection string    `json:"collection"`
	Key        string    `json:"key"`
	User       string    `json:"user_id"`
	Value      string    `json:"value"`
	Version    string    `json:"version"`
	Read       int       `json:"permission_read,omitempty"`
	Write      int       `json:"permission_write,omitempty"`
	CreateTime time.Time `json:"create_time"`
	UpdateTime time.Time `json:"update_time"`
}

type objectList struct {
	Objects []savedObject `json:"objects,omitempty"`
	Cursor  string        `json:"cursor,omitempty"`
}

// objectsOf returns objects with their values as Nakama gives them back.
func objectsOf(all []storage.Object) []savedObject {
	out := make([]savedObject, len(all))
	for i := range all {
		o := &all[i]
		out[i] = savedObject{
			Collection: o.Collection, Key: o.Key, User: o.Owner.String(),
			Value: arrangeAll(o.Value), Version: o.Version,
			Read: o.Read.Number(), Write: o.Write.Number(),
			CreateTime: timeOf(o.Created / microsPerSecond),
			UpdateTime: timeOf(o.Updated / microsPerSecond),
		}
	}
	return out
}

// objectAcks say what became of objects that a user has written.
type objectAcks struct {
	user    grid.ID
	objects []storage.Object
	acks    []storage.Ack
}

// appendTo implements quickAnswer: this is what games ask for most.
func (a objectAcks) appendTo(b []byte) []byte {
	if len(a.acks) == 0 {
		return append(b, "{}"...)
	}
	user := a.user.String()
	b = append(b, `{"acks":[`...)
	for i, ack := range a.acks {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendText(append(b, `{"collection":`...), a.objects[i].Collection)
		b = appendText(append(b, `,"key":`...), a.objects[i].Key)
		b = appendText(append(b, `,"version":`...), ack.Version)
		b = appendText(append(b, `,"user_id":`...), user)
		b = appendTime(append(b, `,"create_time":"`...), ack.Created)
		b = appendTime(append(b, `","update_time":"`...), ack.Updated)
		b = append(b, `"}`...)
	}
	return append(b, "]}"...)
}

// appendTime appends a time from µs since 1970.
func appendTime(b []byte, micros int64) []byte {
	return time.UnixMicro(micros).UTC().AppendFormat(b, time.RFC3339Nano)
}

// appendText appends a text as encoding/json does.
func appendText(b []byte, text string) []byte {
	start, done := len(b), 0
	b = append(b, '"')
	for i := range len(text) {
		switch c := text[i]; {
		case c == '"' || c == '\\': // as in each text that is JSON itself
			b, done = append(append(b, text[done:i]...), '\\'), i
		case c < ' ' || c >= 0x7f || c == '<' || c == '>' || c == '&':
			quoted, _ := json.Marshal(text) // never fails for a text
			return append(b[:start], quoted...)
		}
	}
	return append(append(b, text[done:]...), '"')
}
