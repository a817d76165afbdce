package importer_test

import (
	"bytes"
	"encoding/base64"
	"encoding/gob"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"uuid"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/importer/importtest"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/storage"
)

func TestStorageKeepsObjects(t *testing.T) {
	t.Parallel()
	s := importtest.NewSource(t)
	text := strings.Repeat("x ", 3<<19)
	s.Exec(`insert into storage (collection, key, value, version, read, write, create_time, update_time)
		values ('c', 'k', $1, 'as-sent', 2, 0, to_timestamp(1e9), to_timestamp(2e9))`,
		`{"a": 12345678901234567890.10, "b": "`+text+`"}`)
	want := storage.Object{Collection: "c", Key: "k", Value: `{"a":12345678901234567890.10,"b":"` + text + `"}`,
		Version: "as-sent", Read: storage.ByAll, Write: storage.ByNone, Created: 1e15, Updated: 2e15}
	importtest.EachStore(t, func(t *testing.T, n *importtest.Node) {
		if r := importtest.Import(t, s, n); !strings.Contains(fmt.Sprint(r.Notes), "storage_value_bytes_max") {
			t.Errorf("notes: %+v", r.Notes)
		}
		c := program.DialBackend(t, n.Addr, n.Dir)
		defer c.Close()
		page, err := c.ListObjects(t.Context(), storage.ListRequest{Collection: "c", Public: true})
		if err != nil || !slices.Equal(page.Objects, []storage.Object{want}) {
			t.Errorf("got %.60v, %v", page.Objects, err)
		}
	})
	n := importtest.StartNode(t, "--storage-value-bytes-max", "4095KiB")
	importtest.Import(t, s, n)
	_, err := call.Do(t.Context(), n.Services.Calls, grid.Caller{Server: true}, storage.Write,
		&storage.WriteRequest{Objects: []storage.Object{want}}) // expects Nakama's version
	program.Must(t, err)
}

// binaryID is encoded as Nakama's UUID type is.
type binaryID [16]byte

func (id binaryID) MarshalBinary() ([]byte, error) { return id[:], nil }

// storageCursor has the name and the fields of Nakama's cursor.
type storageCursor struct {
	Key    string
	UserID binaryID
	Read   int32
}

func TestStorageOrderAndOldCursors(t *testing.T) {
	t.Parallel()
	s, n := importtest.NewSource(t), importtest.StartNode(t)
	s.Exec(`insert into storage (collection, key, read) values
		('c', 'a', 2), ('c', 'b', 2), ('c', 'c', 2), ('c', 'd', 1), ('c', 'e', 1), ('c', 'f', 0), ('c', 'g', 2)`)
	importtest.Import(t, s, n)
	s.Exec(`update storage set read = 3 - read where key in ('b', 'e'); delete from storage where key = 'g'`)
	importtest.Import(t, s, n)
	for _, test := range []struct {
		public, hidden bool
		after          storageCursor
		want           string
	}{
		{false, false, storageCursor{Key: "0"}, "fbdace"},
		{false, false, storageCursor{Key: "b", Read: 1}, "dace"},
		{true, false, storageCursor{Key: "a", Read: 2}, "ce"},
		{true, false, storageCursor{Key: "a", Read: 2, UserID: binaryID(uuid.Max())}, "ce"},
		{true, true, storageCursor{Key: "b", Read: 1}, "aced"},
		{true, true, storageCursor{Key: "c", Read: 2}, "e"},
	} {
		var cursor bytes.Buffer
		program.Must(t, gob.NewEncoder(&cursor).Encode(&test.after))
		q := &storage.ListRequest{Collection: "c", Limit: 2, ByPermission: true,
			Public: test.public, Hidden: test.hidden}
		nakama.SetStorageCursor(q, base64.RawURLEncoding.EncodeToString(cursor.Bytes()))
		got := ""
		for q.Cursor != nil {
			page, err := call.Do(t.Context(), n.Services.Calls, grid.Caller{Server: true}, storage.List, q)
			program.Must(t, err)
			for _, o := range page.Objects {
				got += o.Key
			}
			q.Cursor = page.Next
		}
		if got != test.want {
			t.Errorf("%+v: got %s", test, got)
		}
	}
}

func TestStorageIndexFollowsImports(t *testing.T) {
	t.Parallel()
	modules := t.TempDir()
	program.Must(t, os.WriteFile(filepath.Join(modules, "index.lua"),
		[]byte(`require("nakama").register_storage_index("numbers", "c", "", {"n"}, {"n"}, 100, true)`), 0o600))
	s, n := importtest.NewSource(t), importtest.StartNode(t, "--script-dir", modules)
	for _, objects := range []string{"", "a1 b2 c3 ", "c3 a4 d5 "} {
		setObjects(s, objects)
		importtest.Import(t, s, n)
		program.Eventually(t, "the index has "+objects, func() bool {
			page, err := call.Do(t.Context(), n.Services.Calls, grid.Caller{Server: true}, index.Find,
				&index.FindRequest{Index: "numbers", Query: "*", Order: []string{"value.n"}, Limit: 10})
			got := ""
			for _, o := range page.Objects {
				got += o.Key + strings.Trim(o.Value, `{"n:}`) + " "
			}
			return err == nil && got == objects
		})
	}
}
