package record

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
)

// markName is the file that stores the high-water mark: the number of the last transaction known to
// be on disk.
const markName = "records.facts"

// markMagic is the magic number at the start of the high-water mark file.
const markMagic = "thrgrecs"

// numberBytes is the stored size of a transaction number, including its checksum.
const numberBytes = disk.SealBytes + 8

// numberKey returns the Pebble key that stores the last transaction's number.
func numberKey() []byte { return []byte{numberPrefix} }

// appendNumber appends the stored form of a transaction's number.
func appendNumber(b, key []byte, n uint64) []byte {
	start := len(b)
	b = append(b, storeVersion, 0, 0, 0, 0)
	b = binary.BigEndian.AppendUint64(b, n)
	disk.Seal(key, b[start:])
	return b
}

// decodeNumber decodes a stored transaction number and verifies its checksum.
func decodeNumber(key, value []byte) (n uint64, ok bool) {
	if len(value) != numberBytes || value[0] != storeVersion || !disk.Sealed(key, value) {
		return 0, false
	}
	return binary.BigEndian.Uint64(value[disk.SealBytes:]), true
}

// readValue returns a copy of the value that Pebble stores under key.
func readValue(from pebble.Reader, key []byte) ([]byte, error) {
	value, closer, err := from.Get(key)
	if err != nil {
		return nil, err
	}
	return bytes.Clone(value), closer.Close()
}

// lastNumber reads the number of the last transaction that Pebble has; 0 means none.
func lastNumber(db *pebble.DB) (uint64, error) {
	value, err := readValue(db, numberKey())
	if errors.Is(err, pebble.ErrNotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, fmt.Errorf("read the number of the last transaction: %w", err)
	}
	n, ok := decodeNumber(numberKey(), value)
	if !ok {
		return 0, disk.Corrupt("the number of the last transaction", "its checksum does not match")
	}
	return n, nil
}

// mark is the high-water mark file, which stores the number of the last synced transaction. Only
// the syncing goroutine uses it.
type mark struct {
	file vfs.File
	b    []byte // write buffer
}

// openMark opens or creates the high-water mark file and returns the transaction number stored in
// it. The number is 0 if the file is new or damaged. Damage is not an error, because the file is
// not synced and a power loss can tear it.
func openMark(fs vfs.FS, dir string) (m *mark, n uint64, err error) {
	path := fs.PathJoin(dir, markName)
	f, err := fs.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, 0, fmt.Errorf("open %s: %w", path, err)
	}
	if n, err = readMark(f, path); err != nil {
		return nil, 0, errors.Join(err, f.Close())
	}
	return &mark{file: f}, n, nil
}

// readMark reads the transaction number from the high-water mark file.
func readMark(f io.ReaderAt, path string) (n uint64, err error) {
	b := make([]byte, len(markMagic)+numberBytes)
	read, err := f.ReadAt(b, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return 0, fmt.Errorf("read %s: %w", path, err)
	}
	// Ignore a short or invalid file.
	if head := b[:len(markMagic)]; read == len(b) && string(head) == markMagic {
		n, _ = decodeNumber(head, b[len(markMagic):])
	}
	return n, nil
}

// write records that all transactions up to n are on disk. The file is not synced, so a power loss
// may leave an older value, which is harmless: Open only checks that Pebble has at least that many
// transactions.
func (m *mark) write(n uint64) error {
	magic := append(m.b[:0], markMagic...)
	m.b = appendNumber(magic, magic, n)
	if _, err := m.file.WriteAt(m.b, 0); err != nil {
		return fmt.Errorf("write %s: %w", markName, err)
	}
	return nil
}

func (m *mark) close() error {
	if err := m.file.Close(); err != nil {
		return fmt.Errorf("close %s: %w", markName, err)
	}
	return nil
}

// check returns a corruption error if Pebble is missing transactions that were acknowledged.
func check(has, acknowledged uint64) error {
	if has >= acknowledged {
		return nil
	}
	return disk.Corrupt("the log of the record tables", fmt.Sprintf(
		"it ends at transaction %d, transactions up to %d were acknowledged: %d are missing",
		has, acknowledged, acknowledged-has))
}
