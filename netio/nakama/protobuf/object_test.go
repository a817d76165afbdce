package protobuf_test

import (
	"reflect"
	"testing"

	"github.com/thronggrid/throng/netio/nakama/protobuf"
)

type withObject struct {
	Payload map[string]any `json:"payload" pb:"2"`
}

func TestObjectIsAStruct(t *testing.T) {
	codec, err := protobuf.New(reflect.TypeFor[withObject]())
	if err != nil {
		t.Fatal(err)
	}
	const flag = "\x12\x09\x0a\x07\x0a\x01a\x12\x02\x20\x01"
	if got := codec.Append(nil, &withObject{map[string]any{"a": true}}); string(got) != flag {
		t.Errorf("got %q, want %q", got, flag)
	}
	sent := withObject{map[string]any{"code": "x", "list": []any{1.5, nil, map[string]any{"b": false}}}}
	var got withObject
	if err := codec.Read(codec.Append(nil, &sent), &got); err != nil || !reflect.DeepEqual(got, sent) {
		t.Errorf("got %v, %v, want %v", got, err, sent)
	}
	for range 100 {
		sent.Payload = map[string]any{"inner": sent.Payload}
	}
	if err := codec.Read(codec.Append(nil, &sent), &got); err == nil {
		t.Error("a deeply nested object was accepted")
	}
}
