package main

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

// TestDescriptionFitsTheGoldenVectors reads every golden frame as a client would that knows only protocol.json.
func TestDescriptionFitsTheGoldenVectors(t *testing.T) {
	var p protocol
	readJSON(t, filepath.Join(generated.Root, "docs/reference/protocol.json"), &p)
	files, _ := filepath.Glob(filepath.Join(generated.Root, "netio/wire/testdata/*.json"))
	checked := 0
	for _, file := range files {
		var vector struct {
			Hex    string
			Fields []struct{ Name string }
		}
		readJSON(t, file, &vector)
		b, _ := hex.DecodeString(vector.Hex)
		f, _, err := wire.Next(b, wire.FrameBytesMax)
		if err != nil {
			t.Fatal(file, err)
		}
		if name, skip := p.bodyOf(f); name != "" {
			checked++
			in := pack.NewCursor(f.Body)
			if len(vector.Fields) > 0 && vector.Fields[0].Name == "age" { // a replica's reply is [age, reply]
				in.Array()
				in.Uint()
			}
			if err := p.check(&in, name, skip); err != nil {
				t.Errorf("%s: %v", filepath.Base(file), err)
			}
		}
	}
	if want := 2*len(p.Operations) + len(p.Pushes); checked < want {
		t.Errorf("checked %d frames, want at least %d", checked, want)
	}
	for name, s := range p.Structs {
		for _, f := range s.Fields {
			if of := strings.TrimRight(f.Type, "[]{}"); p.Structs[of] == nil && kinds[of] == nil && of != "any" {
				t.Errorf("%s.%s has the undefined type %s", name, f.Name, f.Type)
			}
		}
	}
}

func readJSON(t *testing.T, file string, to any) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, to)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// bodyOf returns the type of a frame's body, and the number of elements before its first field.
func (p *protocol) bodyOf(f wire.Frame) (name string, skip int) {
	if i := slices.IndexFunc(p.Pushes, func(x push) bool { return x.Kind == f.Kind }); i >= 0 {
		return p.Pushes[i].Body, 0
	}
	switch i := slices.IndexFunc(p.Operations, func(o operation) bool { return o.Kind == f.Kind }); {
	case i < 0 || f.Flags&wire.Error != 0:
		return "", 0
	case f.Flags&wire.Reply != 0:
		return p.Operations[i].Reply, 0
	case p.Operations[i].Write:
		return p.Operations[i].Request, 2
	default:
		return p.Operations[i].Request, 0
	}
}

var kinds = map[string][]pack.Kind{"bool": {pack.KindBool}, "number": {pack.KindNumber}, "string": {pack.KindString},
	"bytes": {pack.KindBytes}, "id": {pack.KindBytes}, "session": {pack.KindBytes}, "stream": {pack.KindArray},
	"party": {pack.KindArray}, "names": {pack.KindNil, pack.KindString, pack.KindArray},
	"empty": {pack.KindArray}}

// check consumes a value, and returns an error if it does not have the named type.
func (p *protocol) check(in *pack.Cursor, name string, skip int) error {
	s := p.Structs[name]
	if element, list := strings.CutSuffix(name, "[]"); list {
		for range in.Array() {
			if err := p.check(in, element, 0); err != nil {
				return err
			}
		}
		return in.Err()
	} else if element, isMap := strings.CutSuffix(name, "{}"); isMap {
		for range in.Map() {
			if err := cmp.Or(p.check(in, "string", 0), p.check(in, element, 0)); err != nil {
				return err
			}
		}
		return in.Err()
	} else if s == nil {
		if name != "any" && !slices.Contains(kinds[name], in.Kind()) {
			return fmt.Errorf("%x is not a %s", in.Raw(), name)
		}
		in.Skip()
		return in.Err()
	}
	n := in.Array() - skip
	if n > len(s.Fields) || n >= 0 && n < len(s.Fields) && !s.Fields[n].Optional || in.End(skip) != nil {
		return fmt.Errorf("%s has %d elements (%v)", name, n, in.Err())
	}
	for _, f := range s.Fields[:n] {
		if !f.Nullable || !in.Nil() {
			if err := p.check(in, f.Type, 0); err != nil {
				return fmt.Errorf("%s.%s: %w", name, f.Name, err)
			}
		}
	}
	return in.Err()
}
