package player

import (
	"bufio"
	"context"
	"encoding/json"
	"net"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/fault"
)

// link is a player's realtime socket. One goroutine sends requests and another reads.
type link struct {
	url     string  // the node's HTTP base URL
	session session // used only by the goroutine that sends requests
	conn    net.Conn
	replies chan *envelope // the reply to the one request in flight

	drop func()        // closes the socket; may be called repeatedly
	lost chan struct{} // closed when the socket is lost
}

// envelope holds the fields of a server message that simulated players use.
type envelope struct {
	CID   string
	Error *struct {
		Code    int
		Message string
	}
	Ack *struct {
		ID string `json:"message_id"`
	} `json:"channel_message_ack"`
	Message *struct{ Content string } `json:"channel_message"`
	Party   *struct {
		ID string `json:"party_id"`
	}
	Leader *struct{ Presence presence } `json:"party_leader"`
	Data   *struct {
		OpCode int64 `json:"op_code,string"`
	} `json:"party_data"`
	Shown *struct{ Joins []presence } `json:"status_presence_event"`
}

type presence struct {
	Session string `json:"session_id"`
}

func (e *envelope) content() string {
	if e.Message == nil {
		return ""
	}
	return e.Message.Content
}

type buffered struct {
	net.Conn
	in *bufio.Reader
}

func (b *buffered) Read(p []byte) (int, error) { return b.in.Read(p) }

func newLink(url string, s session, conn net.Conn) *link {
	lost := make(chan struct{})
	drop := sync.OnceFunc(func() {
		close(lost)
		conn.Close()
	})
	return &link{url: url, session: s, conn: &buffered{conn, bufio.NewReader(conn)},
		replies: make(chan *envelope, 1), lost: lost, drop: drop}
}

func (l *link) isLost() bool {
	select {
	case <-l.lost:
		return true
	default:
		return false
	}
}

var errLost = &fault.Error{Code: fault.Unavailable, Unknown: true,
	Message: "the connection was lost before the reply"}

// ask sends a request and waits for the reply. If ctx ends first, it closes the socket.
func (l *link) ask(ctx context.Context, name string, fields map[string]any) (*envelope, error) {
	text, err := json.Marshal(map[string]any{"cid": "1", name: fields})
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, l.drop)()
	if _, err := l.conn.Write(AppendMessage(nil, string(text))); err != nil {
		l.drop()
	}
	select {
	case e := <-l.replies:
		return e, nil
	case <-l.lost:
	}
	select {
	case e := <-l.replies: // the reply arrived just before the connection was lost
		return e, nil
	default:
		return nil, errLost
	}
}

func (l *link) receive(ctx context.Context, take func(*envelope)) {
	defer context.AfterFunc(ctx, func() { l.conn.SetReadDeadline(time.Unix(1, 0)) })()
	for {
		var e envelope
		text, err := Read(l.conn)
		if err == nil {
			err = json.Unmarshal(text, &e)
		}
		switch {
		case ctx.Err() != nil:
			return
		case err != nil:
			l.drop()
			return
		case e.CID != "":
			l.replies <- &e
		default:
			take(&e)
		}
	}
}
