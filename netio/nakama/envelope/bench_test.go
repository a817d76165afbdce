package envelope

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

// BenchmarkPush measures translating one chat push.
func BenchmarkPush(b *testing.B) {
	sender := grid.ID{1}
	body := grid.AppendStream(pack.AppendArray(nil, 2), grid.AppendKey(nil, grid.StreamRoom, "lobby"))
	body = pack.AppendUint(pack.AppendInt(pack.AppendUint(pack.AppendArray(body, 7), 7), 1_800_000_000_123_456), 0)
	body = grid.AppendSession(pack.AppendBytes(body, sender[:]), 5)
	body = pack.AppendString(body, `{"text":"`+strings.Repeat("hello ", 10)+`"}`)
	f := wire.Frame{Kind: chat.KindMessage, Body: grid.Names{Username: "ann"}.AppendLast(body)}
	eachFormat(b, func(b *testing.B, format Format) {
		text := format.AppendPush(nil, f)
		if len(text) == 0 {
			b.Fatal("it is not pushed")
		}
		for b.Loop() {
			text = format.AppendPush(text[:0], f)
		}
	})
}

// BenchmarkSend measures parsing one chat message.
func BenchmarkSend(b *testing.B) {
	theirs := realtime(b)
	text := []byte(`{"cid":"17","channel_message_send":{"channel_id":"2...lobby","content":"{\"text\":\"` +
		strings.Repeat("hello ", 10) + `\"}"}}`)
	binary, err := theirs.Bytes("Envelope", text)
	if err != nil {
		b.Fatal(err)
	}
	eachFormat(b, func(b *testing.B, format Format) {
		lobby := string(grid.AppendKey(nil, grid.StreamRoom, "lobby"))
		s := Socket{Format: format}
		s.streams.put(joined{key: lobby})
		message := text
		if format == Protobuf {
			message = binary
		}
		var frames []byte
		for b.Loop() {
			if frames, err = s.AppendRequest(frames[:0], message); err != nil || s.waiting[s.last].refusal != nil {
				b.Fatal(s.waiting[s.last], err)
			}
			delete(s.waiting, s.last)
		}
	})
}

func eachFormat(b *testing.B, bench func(*testing.B, Format)) {
	for name, format := range map[string]Format{"json": JSON, "protobuf": Protobuf} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			bench(b, format)
		})
	}
}
