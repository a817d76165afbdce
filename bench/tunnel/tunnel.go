// Package tunnel provides in-memory connections, so that one machine can hold more connections
// than its kernel allows.
//
// An in-memory connection is only a struct at each end. Many connections send their bytes
// over one real socket, the tunnel. The load generator therefore stays in its own
// process, and the server's memory and CPU time can be measured separately. The server's edge runs
// unchanged on its usual event loops. It pays for no system call per connection, and never sees a
// slow reader.
//
// A tunnel carries frames: an operation (1 byte), a connection ID and a payload size (4 bytes each,
// big-endian), and the payload.
package tunnel

import "encoding/binary"

// Frame operations.
const (
	opOpen = iota
	opData
	opClose
)

const headerBytes = 9

func appendFrame(b []byte, op byte, id uint32, payload ...[]byte) []byte {
	start := len(b)
	b = append(binary.BigEndian.AppendUint32(append(b, op), id), 0, 0, 0, 0)
	for _, p := range payload {
		b = append(b, p...)
	}
	binary.BigEndian.PutUint32(b[start+5:], uint32(len(b)-start-headerBytes))
	return b
}

// scan calls handle for each complete frame at the start of b, and returns their total size.
func scan(b []byte, handle func(op byte, id uint32, payload []byte)) (used int) {
	for len(b) >= headerBytes {
		end := headerBytes + int64(binary.BigEndian.Uint32(b[5:]))
		if end > int64(len(b)) {
			break
		}
		handle(b[0], binary.BigEndian.Uint32(b[1:]), b[headerBytes:end:end])
		b, used = b[end:], used+int(end)
	}
	return used
}
