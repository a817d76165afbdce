package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
)

func TestGeneratedFilesAreCurrent(t *testing.T) {
	files, err := generateAll()
	if err != nil || len(files) == 0 {
		t.Fatalf("%d files, %v", len(files), err)
	}
	if stale := generated.Stale(generated.Root, files); stale != nil {
		t.Errorf("%q are out of date: run make generate", stale)
	}
	text, err := generateFrom([]string{"sample_test.go"})
	if err != nil {
		t.Fatal(err)
	}
	if generated.Stale(".", []generated.File{{Path: "sample_gen_test.go", Text: text}}) != nil {
		t.Error("sample_gen_test.go is out of date: see sample_test.go")
	}
}

func TestInvalidDeclarations(t *testing.T) {
	for _, tc := range []struct{ directive, typ, want string }{
		{"request", "int", "T is not a struct"},
		{"request required=x", "struct{}", "required must be a number"},
		{"request order=B", "struct{ A int }", "unknown field B"},
		{"request", "struct{ A float64 }", "cannot encode type float64"},
		{"decode=f", "struct{ A map[int]int }", "cannot decode type map[int]int"},
		{"decode=f", "struct{ A grid.NodeSet }", "hand-written encoder"},
		{"request", "struct{ A int `codec:\"omitemty\"` }", `unknown option or format "omitemty"`},
		{"request", "struct{ A grid.ID `codec:\"user,id\"` }", "only one format"},
		{"request", "struct{ A int `codec:\"omitempty\"`; B int }", "must be omitempty or grouped"},
		{"request", "struct{ A int32 }", "cannot encode type int32"},
		{"request", "struct{ K []T }", "recursive type T"},
		{"decode=f", "struct{ K *U }; type U struct{ K []T }", "recursive type T"},
		{"read=f", "struct{ K L }; type L []L", "recursive type L"},
		{"request", "struct{ A int `codec:\"page=9\"`; Cursor []byte `codec:\"view\"` }", "takes no options"},
	} {
		expectError(t, "//codec:generate "+tc.directive+"\ntype T "+tc.typ, "a.go:3:", tc.want)
	}
}

func TestInvalidTags(t *testing.T) {
	for _, tc := range []struct{ typ, tag, want string }{
		{"grid.Names", "inline,omitempty", "inline cannot be combined"},
		{"int", "-,nil", "- cannot be combined"},
		{"int", "omitempty,grouped", "cannot be combined"},
		{"int", "nil,default=1", "cannot be combined"},
		{"int", "size,uint=9", "cannot be combined"},
		{"string", "stream,view", "cannot be combined"},
		{"int", "grouped", "must follow an optional field"},
		{"int", "size=9", "takes no value"},
		{"[]int", "cap", "needs a value"},
		{"*grid.Names", "inline", "inline does not apply"},
		{"int", "view", "view does not apply"},
		{"int", "bytes", "bytes does not apply"},
		{"int", "stream", "stream does not apply"},
		{"int", "max=9", "max does not apply"},
		{"[]int", "of=items", "of does not apply"},
		{"int", "with=B", "with does not apply"},
		{"string", "cap=9", "cap does not apply"},
		{"[]grid.ID", "users=9,cap=9", "cap does not apply"},
		{"[]byte", "cursor,view", "view does not apply"},
		{"int32", "uint", "uint does not apply"},
		{"float64", "uint", "uint does not apply"},
		{"uint8", "size", "may overflow uint8"},
		{"[]uint16", "uint=65536", "may overflow uint16"},
		{"uint8", "uint=untyped", "may overflow uint8"},
	} {
		field := "A " + tc.typ + " `codec:\"" + tc.tag + "\"`"
		expectError(t, "//codec:generate request read=f\ntype T struct{\n"+field+"}", "a.go:4:", tc.want)
	}
}

func TestInvalidDirectives(t *testing.T) {
	for line, want := range map[string]string{
		"// codec:generate request":  "no space",
		"//codec:generate":           "OPTIONS",
		"//codec:generate reqest":    `unknown directive option "reqest"`,
		"//codec:generate read":      "read needs a function name",
		"//codec:generate append=.":  "append needs a function name",
		"//codec:generate request=f": "takes no value",
		"//codec:generate required":  "needs a value",
	} {
		expectError(t, line+"\ntype T struct{}", "a.go:2:", want)
	}
}

// expectError checks that the generator rejects source with the given error position and text. The source is written to
// a.go after a package clause, so it starts at line 2.
func expectError(t *testing.T, source, position, want string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "a.go")
	if err := os.WriteFile(file, []byte("package a\n"+source), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := generateFrom([]string{file})
	if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), position) {
		t.Errorf("%s: got %v, want %q at %s", source, err, want, position)
	}
}
