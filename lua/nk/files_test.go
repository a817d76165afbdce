package nk_test

import (
	"bytes"
	"testing"
	"testing/fstest"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/lua/luatest"
)

func TestFileRead(t *testing.T) {
	files := luatest.Function(refused + `
		assert(nk.json_decode(nk.file_read("shop/items.json")).sword == 120)
		assert(nk.file_read("./shop/../words.txt") == "darn")
		for _, name in ipairs({"none.json", "server.key", ".hidden.json", "shop", "../other.txt"}) do
			refused("failed to open file: " .. name, nk.file_read, name)
		end`)
	files["shop/items.json"], files["words.txt"] = `{"sword": 120}`, "darn"
	files["server.key"], files[".hidden.json"] = "secret", "{}"
	luatest.New(t, files).Call("test", "")
}

// TestFilesGoWithTheirModules checks that data files are included in the modules' archive only if a module calls
// file_read. Files over the size limit must be rejected.
func TestFilesGoWithTheirModules(t *testing.T) {
	archive := func(module string, size int) ([]byte, error) {
		m, err := luatest.Read(fstest.MapFS{"a.lua": {Data: []byte(module)}, "items.json": {Data: make([]byte, size)}})
		if err == nil {
			m, err = luatest.Languages.Unpack(m.Archive())
		}
		if err != nil {
			return nil, err
		}
		return m.Archive(), nil
	}
	const reads = `require("nakama").file_read("x.json")`
	if b, err := archive(reads, 10); !bytes.Contains(b, []byte("items.json")) {
		t.Errorf("the file is not in the archive: %v", err)
	}
	if b, err := archive("", script.DataBytesMax+1); err != nil || bytes.Contains(b, []byte("items.json")) {
		t.Errorf("a file that nobody reads counts: %v", err)
	}
	if _, err := archive(reads, script.DataBytesMax+1); err == nil {
		t.Error("too large a file is taken")
	}
}
