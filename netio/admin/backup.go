package admin

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

// BackupStall is the default write timeout while streaming a backup.
const BackupStall = 30 * time.Second

// BackupQuery selects what is in a backup. The zero value is the whole game, without keys.
type BackupQuery struct {
	Keys           bool // include the node's key files
	WithoutRecords bool // leave out the records if they are in a database
}

// DiskRoom describes a node's disk, in bytes, as disk.Room does. It accompanies a backup, so that a
// client that writes to the same disk can leave room for the node.
type DiskRoom struct{ Free, Size, Min, Kept int64 }

const (
	diskRoomHeader = "Throng-Disk-Room"
	diskRoomFormat = "free=%d size=%d min=%d kept=%d"
)

func (r DiskRoom) String() string {
	return fmt.Sprintf(diskRoomFormat, r.Free, r.Size, r.Min, r.Kept)
}

// DiskRoomOf returns the DiskRoom in the headers of a backup, or zero if they have none.
func DiskRoomOf(h http.Header) (r DiskRoom) {
	_, err := fmt.Sscanf(h.Get(diskRoomHeader), diskRoomFormat, &r.Free, &r.Size, &r.Min, &r.Kept)
	if err != nil {
		return DiskRoom{}
	}
	return r
}

// backup streams a backup of the node. An error before the first byte is sent as a response. A
// later error aborts the connection, leaving the client with an incomplete file.
func backup(c *route.Call) (any, error) {
	s, r := serverOf(c), c.Request
	if s.options.Node.Backup == nil {
		return nil, fault.New(fault.Unimplemented, "this node does not support backups")
	}
	q, err := readBackupQuery(r.URL.Query())
	if err != nil {
		return nil, err
	}
	if q.Keys { // whoever has them can act as the backend, and as any player
		if err := c.Require(route.StaffManage); err != nil {
			return nil, err
		}
	}
	if measure := s.options.Node.DiskRoom; measure != nil {
		c.Writer.Header().Set(diskRoomHeader, measure().String())
	}
	out := newStream(c, "throng.backup")
	err = s.options.Node.Backup(r.Context(), out, q)
	switch {
	case err == nil:
		s.options.Logger.Info("a backup was taken over HTTP", "bytes", out.bytes, "keys", q.Keys)
	case c.Sent():
		s.options.Logger.Warn("a backup over HTTP ended early and is incomplete",
			"bytes", out.bytes, "error", err)
	}
	return nil, err
}

func readBackupQuery(values url.Values) (BackupQuery, error) {
	for _, name := range []string{"keys", "records"} {
		if text := values.Get(name); text != "" && text != "0" && text != "1" {
			return BackupQuery{}, fault.New(fault.InvalidArgument, "%s=%q: want 0 or 1", name, text)
		}
	}
	return BackupQuery{
		Keys:           values.Get("keys") == "1",
		WithoutRecords: values.Get("records") == "0",
	}, nil
}

// stream is a response body that sets a new deadline before each write, to detect a stalled client.
type stream struct {
	w       io.Writer
	control *http.ResponseController
	stall   time.Duration
	bytes   int64
}

func newStream(c *route.Call, name string) *stream {
	out := &stream{w: c.Attach(name, "application/octet-stream"),
		control: http.NewResponseController(c.Writer),
		stall:   cmp.Or(serverOf(c).options.Node.BackupStall, BackupStall)}
	// A download can take arbitrarily long, so clear the read deadline. If clearing it fails, the
	// server's default deadline still applies.
	_ = out.control.SetReadDeadline(time.Time{})
	return out
}

func (s *stream) Write(b []byte) (int, error) {
	_ = s.control.SetWriteDeadline(time.Now().Add(s.stall))
	n, err := s.w.Write(b)
	s.bytes += int64(n)
	if err != nil {
		err = fmt.Errorf("send to the client: %w", err)
	}
	return n, err
}

// Backup writes a backup of the node. It stops when the context ends or a write fails. If it fails
// before writing anything, the client receives the error as the response.
type Backup func(context.Context, io.Writer, BackupQuery) error
