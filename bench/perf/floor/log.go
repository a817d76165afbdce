package floor

import (
	"errors"
	"fmt"
	"os"

	"github.com/panjf2000/gnet/v2"

	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

// logBytes is the log's fixed size. It is overwritten in place, so syncs change no metadata.
const logBytes = 4 << 20

// log is the baseline server's write-ahead log for one event loop, with the batch of score
// submissions waiting to be written.
type log struct {
	file    *os.File
	fail    func(error)
	at      int64
	bodies  []byte
	answers []byte
	waiting []waiter
}

// waiter is a connection that is waiting for the next sync. Its replies end at the given offset in
// log.answers.
type waiter struct {
	conn gnet.Conn
	end  int
}

func newLog(dir string, fail func(error)) (*log, error) {
	f, err := os.CreateTemp(dir, "floor")
	if err != nil {
		return nil, err
	}
	// Write page by page: large writes can leave large pages in the cache, which slow syncs.
	page := make([]byte, os.Getpagesize())
	for n := 0; n < logBytes && err == nil; n += len(page) {
		_, err = f.Write(page)
	}
	if err = errors.Join(err, f.Sync()); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return &log{file: f, fail: fail}, nil
}

// submit queues a score submission and its reply until the next fsync. It decodes only the score,
// skipping the two sequence numbers, the leaderboard and the owner.
func (g *log) submit(l *loop, c gnet.Conn, f wire.Frame) {
	in := pack.NewCursor(f.Body)
	in.Array()
	for range 4 {
		in.Skip()
	}
	b := pack.AppendArray(wire.Begin(g.answers, f.Kind, wire.Reply, f.ID), 3)
	b = pack.AppendBool(pack.AppendInt(pack.AppendInt(b, in.Int()), 0), true)
	g.bodies, g.answers = append(g.bodies, f.Body...), wire.End(b, len(g.answers))
	n := len(g.waiting)
	if n == 0 {
		l.later(g.commit)
	} else if g.waiting[n-1].conn == c {
		n--
	}
	g.waiting = append(g.waiting[:n], waiter{c, len(g.answers)})
}

// commit writes and syncs the pending submissions, and then sends their replies. It deliberately
// blocks the event loop, which saves the cost of waking another goroutine.
func (g *log) commit() {
	if g.at+int64(len(g.bodies)) > logBytes {
		g.at = 0
	}
	n, err := g.file.WriteAt(g.bodies, g.at)
	if err = errors.Join(err, SyncData(g.file)); err != nil {
		g.fail(fmt.Errorf("write the floor's log: %w", err))
		return
	}
	g.at += int64(n)
	from := 0
	for _, w := range g.waiting {
		// Skip closed connections, whose file descriptors may have been reused.
		if w.conn.Context() != nil {
			_, _ = w.conn.Write(g.answers[from:w.end])
		}
		from = w.end
	}
	g.bodies, g.answers, g.waiting = g.bodies[:0], g.answers[:0], g.waiting[:0]
}
