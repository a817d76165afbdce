package chat

import (
	"encoding/hex"
	"reflect"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// hexed concatenates and decodes hex strings.
func hexed(fields ...string) []byte {
	b, err := hex.DecodeString(strings.Join(fields, ""))
	if err != nil {
		panic(err)
	}
	return b
}

const (
	goldenUser    = "c41000112233445566778899aabbccddeeff"
	goldenSession = "c4080000000000000abc"
	goldenRoom    = "9202a56c6f626279"
)

var goldenMessage = Message{Seq: 300, Time: 1_700_000_000_000_000, Revision: 2,
	Sender:  grid.ID{0x00, 0x11, 0x22, 0x33, 0x44, 0x55, 0x66, 0x77, 0x88, 0x99, 0xaa, 0xbb, 0xcc, 0xdd, 0xee, 0xff},
	Session: 0xabc, Content: "hi", Username: "Ada", DisplayName: "A", Changed: 7}

// TestGoldenReplies pins the wire format of replies. The samples include unknown trailing fields wherever these are
// allowed.
func TestGoldenReplies(t *testing.T) {
	const named = "92" + "a3416461" + "a141"
	who, behind := goldenUser+goldenSession, named+"07"+"c2"+"c0"
	message := "9a" + "cd012c" + "cf00060a24181e4000" + "02" + who + "a26869" + behind
	removed := "9a" + "cd012d" + "cf00060a24181e4000" + "03" + who + "c0" + behind
	gone := goldenMessage
	gone.Seq, gone.Revision, gone.Content, gone.Removed = 301, 3, "", true
	for name, x := range map[string]struct {
		data   []byte
		decode func(*pack.Cursor) (any, error)
		want   any
	}{
		"send":   {hexed("93", "cd012c", "07", "c0"), boxed(DecodeSendReply), SendReply{300, 7}},
		"change": {hexed("92", "05", "c0"), boxed(DecodeChangeReply), ChangeReply{5}},
		"info":   {hexed("94", "01", "05", "03", "c0"), boxed(DecodeInfoReply), InfoReply{1, 5, 3}},
		"history": {hexed("95", "01", "cd012d", "92", message, removed, "03", "c0"), boxed(DecodeHistoryReply),
			HistoryReply{1, 301, []Message{goldenMessage, gone}, 3}},
		"message": {hexed("93", goldenRoom, message, "c0"), boxed(DecodeMessageEvent),
			MessageEvent{lobby, goldenMessage}},
		"at": {hexed("95", goldenRoom, "07", "02", "c3", "c0"), boxed(DecodeAtEvent), AtEvent{lobby, 7, 2, true}},
		"signal": {hexed("97", goldenRoom, goldenSession, goldenUser, "a26869", named, "09", "c0"),
			boxed(DecodeSignalEvent),
			SignalEvent{lobby, 0xabc, goldenMessage.Sender, "hi", goldenMessage.Names, 9, 0, false}},
	} {
		in := pack.NewCursor(x.data)
		got, err := x.decode(&in)
		if err != nil || in.Done() != nil || !reflect.DeepEqual(got, x.want) {
			t.Errorf("%s: %v, %v\ngot  %+v\nwant %+v", name, err, in.Done(), got, x.want)
		}
		for n := range x.data {
			cut := pack.NewCursor(x.data[:n])
			if _, err := x.decode(&cut); err == nil {
				t.Errorf("%s: no error for %d bytes of it", name, n)
			}
		}
		clear(x.data) // zero the input to check that the result does not alias it
		if !reflect.DeepEqual(got, x.want) {
			t.Errorf("%s: has a view", name)
		}
	}
	nameless := goldenMessage
	nameless.Names = grid.Names{}
	shadowed := goldenMessage
	shadowed.Shadowed = true
	// Strip the array header and the last two fields (the shadow ban flag and the unknown field).
	until := message[2 : len(message)-4]
	for want, m := range map[string]Message{
		"98" + until: goldenMessage,
		"98" + until[:len(until)-2-len(named)] + "a0" + "07": nameless,
		"99" + until + "c3": shadowed,
	} {
		if got := hex.EncodeToString(m.encode()); got != want {
			t.Errorf("a message:\ngot  %s\nwant %s", got, want)
		}
		if one, two := m.encode(), m.append(nil); string(one) != string(two) {
			t.Errorf("%x, then %x", one, two)
		}
	}
}

func boxed[R any](decode func(*pack.Cursor) (R, error)) func(*pack.Cursor) (any, error) {
	return func(in *pack.Cursor) (any, error) { return decode(in) }
}

func TestRepliesThatAreWrong(t *testing.T) {
	good := "cd012c" + "07" + "02" + goldenUser + goldenSession
	for name, x := range map[string]struct {
		data   []byte
		decode func(*pack.Cursor) (any, error)
		want   string
	}{
		"field missing":   {hexed("91", "05", "06"), boxed(DecodeSendReply), "at least 2"},
		"no message":      {hexed("93", "01", "02", "91", "c0"), boxed(DecodeHistoryReply), "want an array"},
		"message of five": {hexed("92", goldenRoom, "95", good, "c0"), boxed(DecodeMessageEvent), "at least 6"},
		"short sender": {hexed("92", goldenRoom, "96", "0107", "02", "c40105", goldenSession, "c0"),
			boxed(DecodeMessageEvent), "sender of 1"},
		"number 0": {hexed("92", goldenRoom, "96", "00", good[6:], "c0"),
			boxed(DecodeMessageEvent), "number 0"},
		"negative time": {hexed("92", goldenRoom, "96", "01ff", good[8:], "c0"),
			boxed(DecodeMessageEvent), "at -1"},
		"number too high": {hexed("92", goldenRoom, "96", "cf8000000000000000", good[6:], "c0"),
			boxed(DecodeMessageEvent), "number 9223372036854775808"},
		"no stream": {hexed("92", "9107", "96", good, "c0"),
			boxed(DecodeMessageEvent), "stream of 1 field"},
		"signal of nobody": {hexed("94", goldenRoom, goldenSession, "c401ff", "a178"),
			boxed(DecodeSignalEvent), "user id of 1 byte"},
	} {
		in := pack.NewCursor(x.data)
		if _, err := x.decode(&in); err == nil || !strings.Contains(err.Error(), x.want) {
			t.Errorf("%s: %v, want %q", name, err, x.want)
		}
	}
}

func TestMerge(t *testing.T) {
	whole := func(revision uint64, content string) Message {
		return Message{Seq: 5, Time: 9, Revision: revision, Sender: person(1), Session: 7,
			Content: content, Removed: content == ""}
	}
	amends := func(revision uint64, content string) Message {
		return Message{Seq: 5, Revision: revision, Content: content, Removed: content == ""}
	}
	anonymous := Message{Seq: 5, Time: 9, Revision: 2, Removed: true}
	other := whole(9, "other")
	other.Seq = 6
	for name, x := range map[string]struct {
		stored, row, want *Message // want is nil if nothing should change
		fails             bool
	}{
		"new":                       {nil, new(whole(0, "a")), new(whole(0, "a")), false},
		"new and changed":           {nil, new(whole(3, "a")), new(whole(3, "a")), false},
		"again":                     {new(whole(0, "a")), new(whole(0, "a")), nil, false},
		"later":                     {new(whole(1, "a")), new(whole(2, "b")), new(whole(2, "b")), false},
		"earlier":                   {new(whole(3, "a")), new(whole(2, "b")), nil, false},
		"removed":                   {new(whole(1, "a")), new(whole(2, "")), new(whole(2, "")), false},
		"amendment of nothing":      {nil, new(amends(2, "b")), nil, false},
		"amendment":                 {new(whole(1, "a")), new(amends(2, "b")), new(whole(2, "b")), false},
		"earlier amendment":         {new(whole(3, "a")), new(amends(2, "b")), nil, false},
		"removal by amendment":      {new(whole(1, "a")), new(amends(2, "")), new(whole(2, "")), false},
		"amendment of a removed":    {new(whole(1, "")), new(amends(2, "b")), nil, false},
		"sender of a removed":       {new(whole(1, "")), &anonymous, &anonymous, false},
		"sender that comes back":    {&anonymous, new(whole(3, "a")), nil, false},
		"another message's":         {new(whole(1, "a")), &other, nil, true},
		"amendment of an amendment": {new(amends(1, "a")), new(amends(2, "b")), new(amends(2, "b")), false},
	} {
		var stored []byte
		if x.stored != nil {
			stored = x.stored.encode()
		}
		merged, changed, err := Merge(stored, x.row.encode())
		switch {
		case (err != nil) != x.fails || changed != (x.want != nil && !x.fails):
			t.Errorf("%s: changed %v, %v", name, changed, err)
		case err != nil:
		case !changed && string(merged) != string(stored):
			t.Errorf("%s: another message without a change", name)
		case changed && string(merged) != string(x.want.encode()):
			t.Errorf("%s: %x, want %x", name, merged, x.want.encode())
		}
	}
	good := new(whole(1, "a")).encode()
	if _, _, err := Merge([]byte{1}, good); err == nil {
		t.Error("merged with an invalid message")
	}
	if _, _, err := Merge(good, append(good, 1)); err == nil {
		t.Error("merged what is more than a message")
	}
}
