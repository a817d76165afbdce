package envelope

import (
	"encoding/json"
	"os"
	"reflect"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/nakama/protobuf"
	"github.com/thronggrid/throng/netio/nakama/protobuf/prototest"
	"github.com/thronggrid/throng/netio/wire"
)

// realtime loads Nakama's message definitions into Google's protobuf library.
func realtime(t testing.TB) prototest.Messages {
	t.Helper()
	table, err := os.ReadFile("testdata/messages.txt")
	if err != nil {
		t.Fatal(err)
	}
	m, err := prototest.Describe(string(table))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// fill sets every protobuf field in v to a distinct value.
func fill(v reflect.Value, last *int) {
	*last++
	switch {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(int64(*last), 5000).UTC()))
		return
	case v.CanInt():
		v.SetInt(int64(*last))
		return
	case v.CanUint():
		v.SetUint(uint64(*last))
		return
	case v.CanFloat():
		v.SetFloat(float64(*last))
		return
	}
	switch v.Kind() {
	case reflect.String:
		v.SetString(string(rune('a' + *last)))
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), last)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		fill(v.Index(0), last)
		fill(v.Index(1), last)
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		fill(key, last)
		fill(value, last)
		v.SetMapIndex(key, value)
	case reflect.Struct:
		for _, f := range reflect.VisibleFields(v.Type()) {
			if f.IsExported() && !f.Anonymous && f.Tag.Get("pb") != "-" {
				fill(v.FieldByIndex(f.Index), last)
			}
		}
	}
}

// filled sets all fields of the struct that p points to and returns p. It fails the test if a pb tag is invalid.
func filled[T any](t *testing.T, p T) T {
	t.Helper()
	v, last := reflect.ValueOf(p).Elem(), 0
	if _, err := protobuf.New(v.Type()); err != nil {
		t.Errorf("testdata/messages.txt has the numbers, for tags like pb:\"1\":\n%v", err)
	}
	fill(v, &last)
	return p
}

// TestNumbers: every request field has the same protobuf number and type as in Nakama.
func TestNumbers(t *testing.T) {
	theirs := realtime(t)
	open := func(name string, m any) opened {
		text, err := json.Marshal(map[string]any{"cid": "é", name: m})
		if err != nil {
			t.Fatal(err)
		}
		b, err := theirs.Bytes("Envelope", text)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		e, err := Protobuf.open(b)
		if err != nil || e.name != name || e.cid != "é" {
			t.Errorf("%s is opened as %+v, %v", name, e, err)
		}
		return e
	}
	for _, name := range names {
		open(name, struct{}{})
	}
	for name, kind := range messages {
		m := filled(t, kind.create())
		e := open(name, m)
		if got, f := Protobuf.read(&e); f != nil || !reflect.DeepEqual(got, m) {
			t.Errorf("%s is read as %+v, %v; want %+v", name, got, f, m)
		}
	}
}

// TestNumbersOut checks that every reply and push field has the same protobuf number and type as in Nakama.
func TestNumbersOut(t *testing.T) {
	theirs := realtime(t)
	for _, x := range []struct {
		all, ours, other any // the original, and decoding targets for our codec and Google's
		codec            *protobuf.Codec
	}{
		{filled(t, new(reply)), new(reply), new(reply), replyCodec},
		{filled(t, new(push)), new(push), new(push), pushCodec},
	} {
		b := Protobuf.append(nil, x.all)
		if err := x.codec.Read(b, x.ours); err != nil {
			t.Fatal(err)
		}
		text, err := theirs.JSON("Envelope", b)
		if err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(text, x.other); err != nil || !reflect.DeepEqual(x.other, x.ours) {
			ours, _ := json.Marshal(x.ours)
			t.Errorf("Nakama's clients read\n%s, %v\nwant\n%s", text, err, ours)
		}
	}
}

// TestProtobuf checks that protobuf requests get the same replies and errors as JSON ones, and that malformed input
// closes the connection.
func TestProtobuf(t *testing.T) {
	theirs := realtime(t)
	for _, x := range []struct{ message, want string }{
		{"\x0a\x01a\x82\x02\x00", `{"cid":"a","pong":{}}`},
		{"\x0a\x01b", `{"cid":"b","error":{"code":2,"message":"There is no message beside the cid."}}`},
		{"", `{"error":{"code":2,"message":"There is no message beside the cid."}}`},
		{"\x0a\x01c\xea\x02\x00", `{"cid":"c","error":{"code":3,"message":"Invalid minimum count, must be >= 2"}}`},
		{"\x1a\x01\x0a", `{"error":{"code":3,"message":"The message channel_join cannot be read: unexpected EOF"}}`},
		{"\x3a\x00", `{"error":{"code":3,"message":"Invalid channel identifier"}}`},
	} {
		s := Socket{Format: Protobuf}
		f := ask(t, &s, x.message)
		f.Flags = wire.Reply
		got, err := theirs.JSON("Envelope", s.AppendFrame(nil, f))
		if err != nil || !sameJSON(got, []byte(x.want)) {
			t.Errorf("%q is answered with %s, %v; want %s", x.message, got, err, x.want)
		}
	}
	for _, message := range []string{
		"\x0a", "\x0a\x05a", "\x0a\x01\xff", "{}", "\x0a\x81\x01" + string(make([]byte, cidBytesMax+1))} {
		if b, err := new(Socket{Format: Protobuf}).AppendRequest(nil, []byte(message)); err == nil {
			t.Errorf("%q is taken: %x", message, b)
		}
	}
	if b, err := new(Socket{Format: Protobuf}).AppendRequest(nil, []byte("\x8a\x02\x00")); len(b) > 0 || err != nil {
		t.Errorf("a pong is answered with %x, %v", b, err)
	}
}

func sameJSON(a, b []byte) bool {
	var x, y any
	return json.Unmarshal(a, &x) == nil && json.Unmarshal(b, &y) == nil && reflect.DeepEqual(x, y)
}

// FuzzProtobuf sends arbitrary bytes as a protobuf envelope, and checks that a failed request gets a valid reply.
func FuzzProtobuf(f *testing.F) {
	theirs := realtime(f)
	for _, text := range []string{`{"cid":"1","ping":{}}`, `{"pong":{}}`, `{"channel_join":{"target":"lobby",
		"type":1,"hidden":true}}`, `{"status_follow":{"user_ids":["a"]}}`, `{"status_update":{"status":"a"}}`} {
		b, err := theirs.Bytes("Envelope", []byte(text))
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		s := Socket{Format: Protobuf}
		frames, err := s.AppendRequest(nil, b)
		if err != nil || len(frames) == 0 {
			if s.waiting != nil {
				t.Fatalf("%q: %v waits", b, s.waiting)
			}
			return
		}
		q, size, err := wire.Next(frames, wire.FrameBytesMax)
		if err != nil || size != len(frames) {
			t.Fatalf("%q: %x is not a frame: %v", b, frames, err)
		}
		answer := s.AppendFrame(nil, refused(q, fault.New(fault.Internal, "no")))
		if _, err := theirs.JSON("Envelope", answer); err != nil || len(answer) == 0 || s.waiting != nil {
			t.Errorf("%q: got %q, %v, and %v waits", b, answer, err, s.waiting)
		}
	})
}
