package envelope

import (
	"fmt"

	"github.com/thronggrid/throng/netio/internal/conns"
)

// Format is an envelope encoding. Each Format is a separate conns.Protocol.
type Format uint8

const (
	JSON     Format = iota // JSON in WebSocket text messages
	Protobuf               // protocol buffers in WebSocket binary messages
)

var _ conns.Protocol = JSON

// Binary implements conns.Protocol.
func (p Format) Binary() bool { return p == Protobuf }

// opened is a parsed client envelope whose message is not decoded yet.
type opened struct {
	cid   string
	count int    // number of messages in the envelope; must be 1
	name  string // the last message's name
	body  []byte // the last message's undecoded body
	pong  bool   // the message is a pong, which needs no reply
}

// open parses an envelope without decoding its message.
func (p Format) open(b []byte) (opened, error) {
	if p == Protobuf {
		return openProtobuf(b)
	}
	return openJSON(b)
}

// read validates and decodes an envelope's message.
func (p Format) read(e *opened) (message, *failure) {
	if e.count != 1 {
		if e.count == 0 {
			return nil, &failure{Code: codeMissing, Message: "There is no message beside the cid."}
		}
		return nil, badInput("There is more than one message: send them one by one.")
	}
	create := messages[e.name].create
	if create == nil && p == JSON {
		if name := string(appendSnake(nil, []byte(e.name))); messages[name].create != nil {
			create, e.name = messages[name].create, name
		}
	}
	if create == nil {
		return nil, &failure{Code: codeUnrecognised,
			Message: fmt.Sprintf("This server does not know the message %.64q.", e.name)}
	}
	if p == JSON {
		if field, found := unknown(e.name, e.body); found {
			e.body = snakeNames(e.body)
			if _, found = unknown(e.name, e.body); found {
				return nil, badInput(
					fmt.Sprintf("The message %s has no field %.64q.", e.name, field))
			}
		}
	}
	m, err := create(), error(nil)
	if p == Protobuf {
		err = codecs[e.name].Read(e.body, m)
	} else {
		err = decodeJSON(e.body, m)
	}
	if err != nil {
		return nil, badInput(fmt.Sprintf("The message %s cannot be read: %v", e.name, err))
	}
	return m, nil
}

// append appends an envelope: a reply or a push.
func (p Format) append(b []byte, envelope any) []byte {
	if p == Protobuf {
		return appendProtobuf(b, envelope)
	}
	return appendJSON(b, envelope)
}
