package support_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/jackc/pgx/v5"
	"github.com/klauspost/compress/zstd"
)

// personal starts every text that the deleted player has written. It is in lower case, like a normalised address.
const personal = "zq9eve"

// traces lists the places that have personal text, each with an excerpt.
type traces []string

func (all *traces) search(place string, content []byte) {
	if i := bytes.Index(content, []byte(personal)); i >= 0 {
		*all = append(*all, fmt.Sprintf("%s: %q", place, content[max(0, i-60):min(len(content), i+40)]))
	}
}

// searchFiles searches a data directory, including the parts of files that a node would not read.
func (all *traces) searchFiles(dir string) error {
	return filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		switch {
		case err != nil:
		case strings.HasSuffix(path, ".snap") && filepath.Base(filepath.Dir(path)) == "0":
			content, err = snapshotContent(content)
		case strings.HasSuffix(path, ".sst"):
			content, err = sstableContent(content)
		}
		all.search(filepath.ToSlash(path[len(dir)+1:]), content)
		return err
	})
}

// snapshotContent decompresses a snapshot; see package snapshot for the format.
func snapshotContent(file []byte) ([]byte, error) {
	const metaLengthAt, headBytes, blockHeadBytes = 9, 17, 8
	blocks := file[headBytes+binary.LittleEndian.Uint32(file[metaLengthAt:]):]
	var payload []byte
	for size := binary.LittleEndian.Uint32(blocks); size > 0; size = binary.LittleEndian.Uint32(blocks) {
		payload = append(payload, blocks[blockHeadBytes:][:size]...)
		blocks = blocks[blockHeadBytes+size:]
	}
	z, err := zstd.NewReader(bytes.NewReader(payload))
	if err != nil {
		return nil, err
	}
	defer z.Close()
	return io.ReadAll(z)
}

// sstableContent returns all keys and values of a file of Pebble, even if they are deleted or overwritten.
func sstableContent(file []byte) (content []byte, err error) {
	readable, err := sstable.NewSimpleReadable(vfs.NewMemFile(file))
	if err != nil {
		return nil, err
	}
	r, err := sstable.NewReader(context.Background(), readable, pebble.DefaultOptions().MakeReaderOptions())
	if err != nil {
		return nil, err
	}
	defer r.Close()
	it, err := r.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		return nil, err
	}
	for kv := it.First(); kv != nil && err == nil; kv = it.Next() {
		var value []byte
		value, _, err = kv.Value(nil)
		content = append(append(content, kv.K.UserKey...), value...)
	}
	return content, errors.Join(err, it.Close())
}

// searchTables searches every row of a database.
func (all *traces) searchTables(ctx context.Context, url string) error {
	c, err := pgx.Connect(ctx, url)
	if err != nil {
		return err
	}
	defer c.Close(ctx)
	texts := func(query string) ([]string, error) {
		rows, _ := c.Query(ctx, query) // CollectRows returns the error
		return pgx.CollectRows(rows, pgx.RowTo[string])
	}
	tables, err := texts(`select format('%I.%I', schemaname, relname) from pg_stat_user_tables`)
	if err != nil {
		return err
	}
	inHex := hex.EncodeToString([]byte(personal))
	for _, table := range tables {
		rows, err := texts(`select t::text from ` + table + ` t`)
		if err != nil {
			return err
		}
		all.search("table "+table, []byte(strings.ReplaceAll(strings.Join(rows, "\n"), inHex, personal)))
	}
	return nil
}
