package jsonscan

import (
	"bytes"
	standard "encoding/json/jsontext"
	"testing"
)

// message is a typical request on a Nakama socket.
var message = []byte(`{"cid":"17","channel_message_send":{"channel_id":"2...lobby","content":"{\"text\":\"hello\"}"},` +
	`"user_ids":["3bba2a60-2e1f-5158-bc46-d12c023a70c2","b59fc885-94da-5d60-9d87-e2b594d280d6"],` +
	`"score":4711,"open":true}`)

// standardDecoder returns a function that resets one decoder to the message, with the rules of encoding/json. Reusing
// the decoder is the best case for the standard package, which then does not allocate.
func standardDecoder() func() *standard.Decoder {
	var d standard.Decoder
	var in bytes.Buffer
	options := []standard.Options{standard.AllowDuplicateNames(true), standard.AllowInvalidUTF8(true)}
	return func() *standard.Decoder {
		in = *bytes.NewBuffer(message)
		d.Reset(&in, options...)
		return &d
	}
}

func BenchmarkMembers(b *testing.B) {
	b.Run("throng", func(b *testing.B) {
		for b.Loop() {
			for value, rest := Next(message[1:]); value != nil; {
				value, rest = Next(rest)
			}
		}
	})
	b.Run("standard", func(b *testing.B) {
		reset := standardDecoder()
		for b.Loop() {
			d := reset()
			_, err := d.ReadToken()
			for err == nil && d.PeekKind() != '}' {
				_, err = d.ReadValue()
			}
			if err != nil {
				b.Fatal(err)
			}
		}
	})
}

func BenchmarkTokens(b *testing.B) {
	b.Run("throng", func(b *testing.B) {
		for b.Loop() {
			for tokens := Tokens(message); len(tokens) > 0; {
				tokens.Next()
			}
		}
	})
	b.Run("standard", func(b *testing.B) {
		reset := standardDecoder()
		for b.Loop() {
			d := reset()
			_, err := d.ReadToken()
			for err == nil && d.StackDepth() > 0 {
				_, err = d.ReadToken()
			}
			if err != nil {
				b.Fatal(err)
			}
		}
	})
}
