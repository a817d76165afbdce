package envelope

import (
	"reflect"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/thronggrid/throng/netio/nakama/protobuf"
)

// Numbers of the envelope fields that are not requests.
const cidNumber, pongNumber = 1, 33

var (
	names, codecs = indexMessages()
	replyCodec    = codecOf(new(reply))
	pushCodec     = codecOf(new(push))
)

// codecOf returns the codec for the struct that p points to. It ignores invalid tags, which
// TestNumbers catches.
func codecOf(p any) *protobuf.Codec {
	c, _ := protobuf.New(reflect.TypeOf(p).Elem())
	return c
}

// indexMessages returns the client messages' names by field number, and their codecs by name.
func indexMessages() (map[protowire.Number]string, map[string]*protobuf.Codec) {
	byNumber := map[protowire.Number]string{pongNumber: "pong"}
	byName := make(map[string]*protobuf.Codec)
	for name, m := range messages {
		byNumber[m.number], byName[name] = name, codecOf(m.create())
	}
	return byNumber, byName
}

// openProtobuf parses a protobuf envelope. As usual in protobuf, the last message wins and unknown
// fields are skipped.
func openProtobuf(b []byte) (e opened, err error) {
	for len(b) > 0 {
		v, rest, err := protobuf.Next(b)
		if err != nil {
			return e, err
		}
		b = rest
		if v.Type != protowire.BytesType {
			continue
		}
		if v.Number == cidNumber {
			if e.cid = string(v.Bytes); !utf8.ValidString(e.cid) {
				return e, errMalformed
			}
		} else if name, is := names[v.Number]; is {
			e.name, e.body, e.count = name, v.Bytes, 1
			e.pong = name == "pong"
		}
	}
	return e, nil
}

func appendProtobuf(b []byte, envelope any) []byte {
	if r, is := envelope.(*reply); is {
		return replyCodec.Append(b, r)
	}
	return pushCodec.Append(b, envelope)
}
