package backend

import (
	"reflect"
	"testing"

	"github.com/thronggrid/throng/grid/chat"
)

func TestMessagesAreListedOnce(t *testing.T) {
	m := func(channel string, n uint64) chat.SentMessage {
		return chat.SentMessage{Key: channel, Seq: n}
	}
	listed := ListedMessages{}
	got := listed.Add([]chat.SentMessage{m("a", 2)})
	got = append(got, listed.Add([]chat.SentMessage{m("a", 1), m("a", 2), m("b", 2)})...)
	if want := []chat.SentMessage{m("a", 2), m("a", 1), m("b", 2)}; !reflect.DeepEqual(got, want) {
		t.Errorf("listed %v, want %v", got, want)
	}
}
