package backup

import (
	"cmp"
	"fmt"
	"io"

	"github.com/thronggrid/throng/grid/pack"
)

// Node describes the node that was backed up.
type Node struct {
	Version  string // Throng version that wrote the backup
	Number   uint32 // node number
	Settings []Setting
}

// Setting is a node-level key-value pair, as stored by package durable/wal.
type Setting struct {
	Key   string
	Value []byte
}

// Secret is one of the node's key files. Name is the file name without a directory.
type Secret struct {
	Name string
	Text []byte
}

// settingsMax limits the number of settings, and of secrets, in a backup.
const settingsMax = 64

const nodeFields = 3

// Encode serializes n as the msgpack array [Throng version, node number, settings], in which each
// setting is a [key, value] pair.
func (n *Node) Encode() []byte {
	b := pack.AppendArray(nil, nodeFields)
	b = pack.AppendString(b, n.Version)
	b = pack.AppendUint(b, uint64(n.Number))
	b = pack.AppendArray(b, len(n.Settings))
	for _, s := range n.Settings {
		b = appendPair(b, s.Key, s.Value)
	}
	return b
}

// Decode parses the output of Encode into n.
func (n *Node) Decode(b []byte) error {
	in := pack.NewCursor(b)
	more := in.Fields(nodeFields)
	n.Version = string(in.String())
	n.Number = uint32(in.Uint())
	pairs(&in, func(key, value []byte) {
		n.Settings = append(n.Settings, Setting{string(key), append([]byte(nil), value...)})
	})
	return endValue(&in, more)
}

func appendPair(b []byte, key string, value []byte) []byte {
	return pack.AppendBytes(pack.AppendString(pack.AppendArray(b, 2), key), value)
}

// pairs decodes a list of [string, bytes] pairs and passes each pair to the callback.
func pairs(in *pack.Cursor, each func(key, value []byte)) {
	for range min(in.Array(), settingsMax) {
		more := in.Fields(2)
		key, value := in.String(), in.Bytes()
		if in.End(more) != nil {
			return
		}
		each(key, value)
	}
}

// endValue finishes decoding a msgpack array and rejects trailing bytes. The more argument is the
// number of unread fields to skip.
func endValue(in *pack.Cursor, more int) error { return cmp.Or(in.End(more), in.Done()) }

func encodeSecrets(secrets []Secret) []byte {
	b := pack.AppendArray(pack.AppendArray(nil, 1), len(secrets))
	for _, s := range secrets {
		b = appendPair(b, s.Name, s.Text)
	}
	return b
}

func decodeSecrets(b []byte) (secrets []Secret, err error) {
	in := pack.NewCursor(b)
	more := in.Fields(1)
	pairs(&in, func(name, text []byte) {
		secrets = append(secrets, Secret{string(name), append([]byte(nil), text...)})
	})
	return secrets, endValue(&in, more)
}

// Node reads the node's description from the current part of the backup, which must be of KindNode.
func (r *Reader) Node() (n Node, err error) {
	b, err := r.readSmall()
	if err == nil {
		if err = n.Decode(b); err != nil {
			err = r.corrupt("decode the node part: %v", err)
		}
	}
	return n, err
}

// Secrets reads the node's key files from the current part of the backup, which must be of
// KindKeys.
func (r *Reader) Secrets() ([]Secret, error) {
	b, err := r.readSmall()
	if err != nil {
		return nil, err
	}
	secrets, err := decodeSecrets(b)
	if err != nil {
		return nil, r.corrupt("decode the keys part: %v", err)
	}
	return secrets, nil
}

// readSmall reads the current part of the backup file into memory. It fails if the part is longer
// than NodeBytesMax.
func (r *Reader) readSmall() ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(r, NodeBytesMax+1))
	if err == nil && len(b) > NodeBytesMax {
		err = r.corrupt("the part %s has more than %d bytes", r.Part().Name(), NodeBytesMax)
	}
	return b, err
}

// writeSmall writes b as one part of the backup file. It fails if b is longer than NodeBytesMax.
func (w *Writer) writeSmall(kind Kind, b []byte) error {
	if len(b) > NodeBytesMax {
		return fmt.Errorf("write the backup: %d bytes of %s, at most %d",
			len(b), kind, NodeBytesMax)
	}
	if err := w.Begin(Part{Kind: kind}); err != nil {
		return err
	}
	if _, err := w.Write(b); err != nil {
		return err
	}
	return w.End(0, 0)
}
