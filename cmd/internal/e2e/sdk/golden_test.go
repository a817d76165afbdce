package sdk_test

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/netio/wire"
)

func readJSON(t *testing.T, path string, to any) {
	text, err := os.ReadFile(path)
	program.Must(t, err, json.Unmarshal(text, to))
}

// vectors returns the golden frames. It unwraps the replies to stale reads, which the game SDKs do not make.
func vectors(t *testing.T) (all []wire.Frame) {
	files, _ := filepath.Glob("../../../../netio/wire/testdata/*.json")
	for _, file := range files {
		var v struct {
			Hex    string
			Fields []struct{ Name string }
		}
		readJSON(t, file, &v)
		b, _ := hex.DecodeString(v.Hex)
		f, _, err := wire.Next(b, wire.FrameBytesMax)
		if program.Must(t, err); len(v.Fields) > 0 && v.Fields[0].Name == "age" {
			f.Body = encode(nil, fields(f)[1])
		}
		all = append(all, f)
	}
	return all
}

// description is docs/reference/protocol.json.
type description struct {
	Operations []describedOperation
	Pushes     []struct {
		Name, Body string
		Kind       grid.Kind
	}
	Structs map[string]struct{ Fields []describedField }
}

type describedOperation struct{ Name, Request, Reply string }

type describedField struct {
	Name, Type string
	Hints      []string
	Words      []string
}

type object = map[string]any

// object converts an array to the form in which a game sees it. Drivers read and write that form as JSON.
func (p *description) object(name string, values list) object {
	o := object{}
	for i, v := range values {
		f := p.Structs[name].Fields[i]
		switch pair, isList := v.(list); {
		case f.Type == "names" && isList:
			o["username"], o["displayName"] = pair[0], pair[1]
		case f.Type == "names" && v != nil:
			o["username"] = v
		case f.Type == "names":
		case f.Name == "status" && v == true:
			o["hidden"] = true
		case f.Name == "content" && v == nil:
			o["removed"] = true
		case f.Name == "content" && reflect.TypeOf(v).Kind() == reflect.Int64:
			o["note"] = chat.Note(0).Words()[v.(int64)]
		case f.Name == "amounts" || f.Name == "properties" && isList:
			o[f.Name] = pairsToObject(pair)
		case f.Words != nil && v != nil:
			o[nakama.CamelCase(f.Name)] = f.Words[v.(int64)]
		default:
			o[nakama.CamelCase(f.Name)] = p.value(f.Type, v)
		}
	}
	return o
}

// pairsToObject converts [[name, value], …] or [name, value, …].
func pairsToObject(all list) object {
	o := object{}
	for i := 0; i < len(all); i++ {
		pair, nested := all[i].(list)
		if !nested {
			pair, i = all[i:i+2], i+1
		}
		o[pair[0].(string)] = new(description).value("", pair[1])
	}
	return o
}

func (p *description) value(kind string, value any) any {
	switch v := value.(type) {
	case int64:
		if v > 1<<53-1 || v < 1-1<<53 {
			return object{"$int": fmt.Sprint(v)}
		}
		return float64(v)
	case []byte:
		switch kind {
		case "id":
			return grid.ID(v).String()
		case "session":
			return hex.EncodeToString(v)
		}
		return object{"$bytes": hex.EncodeToString(v)}
	case list:
		if element, isList := strings.CutSuffix(kind, "[]"); isList {
			all := list{}
			for _, e := range v {
				all = append(all, p.value(element, e))
			}
			return all
		} else if kind == "party" {
			return p.value("id", v[1])
		} else if kind != "stream" {
			return p.object(kind, v)
		}
		text := map[int64]string{1: "status", 2: "room", 3: "direct", 4: "group", 5: "match", 6: "party",
			16: "custom"}[v[0].(int64)]
		ids, isID := v[1].([]byte)
		for id := range slices.Chunk(ids, 16) {
			text += ":" + grid.ID(id).String()
		}
		if !isID {
			text += ":" + v[1].(string)
		}
		return text
	}
	return value
}

// contains reports whether got has all of want. It may have more, because the SDKs fill in omitted fields.
func (d *driver) contains(got, want any) bool {
	switch want := want.(type) {
	case nil:
		return got == nil || d.name == godot.name && isEmpty(got) // its ids and cursors cannot be null
	case object:
		o, is := got.(object)
		for name, value := range want {
			if _, has := o[name]; !has || !d.contains(o[name], value) {
				return false
			}
		}
		return is
	case list:
		all, is := got.(list)
		return is && slices.EqualFunc(all, want, d.contains)
	}
	return got == want
}

func isEmpty(value any) bool {
	return slices.ContainsFunc(list{nil, "", false, int64(0), list{}, object{"$bytes": ""}},
		func(empty any) bool { return reflect.DeepEqual(value, empty) })
}

func (d *driver) checkJSON(t *testing.T, what, text string, want any) {
	t.Helper()
	var got any
	if err := json.Unmarshal([]byte(text), &got); err != nil || !d.contains(got, want) {
		t.Errorf("%s was decoded as\n%s, want\n%v", what, text, want)
	}
}

// TestGoldenVectors calls every operation that players may use, and delivers every push. It lists the operations from
// the server's own declarations, so it fails if an SDK lacks one. The Go SDK is left out, because it shares the codecs
// that netio/wire checks against the same vectors.
func TestGoldenVectors(t *testing.T) {
	var p description
	readJSON(t, "../../../../docs/reference/protocol.json", &p)
	all := vectors(t)
	of := func(kind grid.Kind, flags wire.Flags) []wire.Frame {
		return slices.DeleteFunc(slices.Clone(all), func(f wire.Frame) bool {
			return f.Kind != kind || f.Flags&(wire.Reply|wire.Error) != flags
		})
	}
	each(t, []sdk{sdks[1], sdks[2], godot}, func(t *testing.T, d *driver) {
		player, c := newMock(t).connect(d, login{})
		for _, op := range slot.Ops(new(grid.Services)) {
			i := slices.IndexFunc(p.Operations, func(o describedOperation) bool { return o.Name == op.Name })
			requests, replies := of(op.Kind, 0), of(op.Kind, wire.Reply)
			if op.ServerOnly {
				continue
			} else if i < 0 || len(requests) == 0 || len(replies) == 0 {
				t.Fatalf("%s has no description or no golden vectors", op.Name)
			}
			for n := range max(len(requests), len(replies)) {
				reply := fields(replies[n%len(replies)])
				got := p.exchange(player, c, &op, p.Operations[i].Request, fields(requests[n%len(requests)]), reply)
				d.checkJSON(t, op.Name, got, p.object(p.Operations[i].Reply, reply))
			}
		}
		player.do("pushes")
		for _, push := range p.Pushes {
			for n, f := range of(push.Kind, 0) {
				c.push(f.Kind, fields(f)...)
				prefix := fmt.Sprintf("push %s ", strings.NewReplacer(".", "", "_", "").Replace(push.Name))
				player.await(func() bool { return len(player.events(prefix)) > n }, func() string { return prefix })
				d.checkJSON(t, push.Name, player.events(prefix)[n], p.object(push.Body, fields(f)))
			}
		}
	})
}

// exchange has the SDK send a golden request, answers it, and returns the decoded reply.
func (p *description) exchange(player *player, c *mockConn, op *grid.Op, name string, want, reply list) string {
	t, skip := player.t, 0
	if op.Write {
		skip = 2
	}
	want = want[skip:]
	request := p.object(name, want)
	delete(request, "username") // only a backend may set names
	delete(request, "displayName")
	for i, field := range p.Structs[name].Fields[:len(want)] {
		if slices.Contains(field.Hints, "nonempty") && isEmpty(want[i]) {
			delete(request, field.Name) // the protocol has no other way to omit it
		}
	}
	text, _ := json.Marshal(request)
	call := player.start("op", op.Name, string(text))
	var f wire.Frame
	select {
	case f = <-c.frames:
	case a := <-call.answer:
		t.Fatalf("%s %s: %+v", op.Name, text, a.Error)
	}
	got := fields(f)[skip:]
	for i, field := range p.Structs[name].Fields[:min(len(want), len(got))] {
		if field.Type == "names" || field.Name == "id" && field.Type == "id" && want[i] == nil { // a random default
			want[i] = got[i]
		}
		if cursor, is := want[i].([]byte); is && len(cursor) == 0 && got[i] == nil && player.d.name == godot.name {
			want[i] = nil
		}
	}
	for len(want) > len(got) && want[len(want)-1] == nil {
		want = want[:len(want)-1] // C# cannot tell an optional nil from an omitted field
	}
	for player.d.name == godot.name && len(want) > len(got) && isEmpty(want[len(want)-1]) {
		want = want[:len(want)-1] // GDScript cannot tell a zero from an omitted field
	}
	// Comparing the bytes also checks that each value has its shortest encoding.
	if body := encode(nil, append(fields(f)[:skip], want...)); f.Kind != op.Kind || !slices.Equal(f.Body, body) {
		t.Errorf("%s %s was sent as\n%#x %x, want\n%#x %x", op.Name, text, f.Kind, f.Body, op.Kind, body)
	}
	c.reply(f, reply...)
	return call.value()
}
