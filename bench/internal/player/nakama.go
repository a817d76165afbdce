package player

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

const (
	connectTimeout = 5 * time.Second // time allowed for one node before trying the next
	joinTimeout    = 30 * time.Second
	// leftMin is the remaining lifetime below which a token is renewed.
	leftMin = time.Minute
	// idleMax is how long an idle HTTP connection is kept. It is shorter than the server's timeout,
	// because a request sent just as the server closes the connection has an unknown outcome.
	idleMax = 30 * time.Second
	// connsMax limits HTTP connections per node. Players share them to save file descriptors.
	connsMax = 64
)

// JoinNakama logs a player in on Nakama's protocol and joins a room. It tries the nodes in turn,
// starting at the given index (modulo the number of nodes). It fails with UNAUTHENTICATED if the
// API key is rejected.
func (c *Crowd) JoinNakama(ctx context.Context, first int, id, room string) (*Nakama, error) {
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	p := &Nakama{crowd: c, id: id, room: room, turn: first, links: make(chan *link, 1)}
	l, err := p.connect(ctx)
	if err != nil {
		return nil, err
	}
	p.user, p.reading, p.sending = l.session.user, l, l
	c.onClose(p.Close)
	return p, nil
}

// fresh returns s, or logs in again if its session token is about to expire.
func (c *Crowd) fresh(ctx context.Context, url, id string, s session) (session, error) {
	if time.Until(s.expires) >= leftMin {
		return s, nil
	}
	return login(ctx, &c.web, url, c.APIKey, id)
}

// connect tries the nodes in turn until one accepts the player or rejects the login permanently.
func (p *Nakama) connect(ctx context.Context) (*link, error) {
	for ; ; p.turn++ {
		l, err := p.try(ctx)
		var login *fault.Error
		if err == nil || errors.As(err, &login) && login.Retry == 0 {
			return l, err
		}
		if process.Pause(ctx, again); ctx.Err() != nil {
			return nil, err // the last connection error explains more than ctx.Err would
		}
	}
}

func (p *Nakama) try(ctx context.Context) (_ *link, err error) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	addr, url := p.crowd.addr(p.turn), p.crowd.url(p.turn)
	if p.session, err = p.crowd.fresh(ctx, url, p.id, p.session); err != nil {
		return nil, err
	}
	conn, err := load.Dial(ctx, addr, p.crowd.tls, func(conn net.Conn) error {
		return join(conn, p.session.token, p.room)
	})
	if err != nil {
		return nil, err
	}
	return newLink(url, p.session, conn), nil
}

const closeTimeout = 5 * time.Second

// Nakama is a Player that behaves like a game on Nakama's SDKs: it logs in and scores over HTTP,
// and chats on a realtime socket. The SDKs leave reconnecting to the game; here Listen does that.
type Nakama struct {
	crowd    *Crowd
	id, room string
	user     grid.ID

	// turn is the index of the node to try next. Only Listen uses this and the next two fields.
	turn    int
	session session
	reading *link

	links   chan *link // passes a new connection from Listen to Say and Score
	sending *link      // the connection that Say and Score use
}

// User implements Player.
func (p *Nakama) User() grid.ID { return p.user }

// Listen implements Player. It reconnects when the connection is lost.
func (p *Nakama) Listen(ctx context.Context, take func(content string)) {
	push := func(e *envelope) { take(e.content()) }
	for p.reading.receive(ctx, push); ctx.Err() == nil; {
		l, err := p.connect(ctx)
		if err != nil {
			process.Pause(ctx, again)
			continue
		}
		select {
		case <-p.links: // discard an earlier connection that Say and Score never picked up
		default:
		}
		p.links <- l
		p.reading = l
		l.receive(ctx, push)
	}
}

// link returns the current connection, waiting for a reconnect if necessary.
func (p *Nakama) link(ctx context.Context) (*link, error) {
	for p.sending.isLost() {
		select {
		case p.sending = <-p.links:
		case <-ctx.Done():
			return nil, &fault.Error{Code: fault.Unavailable, Retry: again,
				Message: "could not reconnect to any node"}
		}
	}
	return p.sending, nil
}

// codeFailed is the only error code on Nakama's socket after which a request may still have been
// applied.
const codeFailed = 0

// Say implements Player.
func (p *Nakama) Say(ctx context.Context, text string) (seq uint64, content string, err error) {
	l, err := p.link(ctx)
	if err != nil {
		return 0, "", err
	}
	b, err := json.Marshal(map[string]string{"text": text})
	if err != nil {
		return 0, "", err
	}
	e, err := l.ask(ctx, "channel_message_send",
		map[string]any{"channel_id": "2..." + p.room, "content": string(b)})
	switch {
	case err != nil:
		return 0, "", err
	case e.Error != nil:
		f := fault.New(fault.FailedPrecondition, "send a message: %s", e.Error.Message)
		f.Unknown = e.Error.Code == codeFailed
		return 0, "", f
	case e.Ack == nil:
		return 0, "", fmt.Errorf("unexpected reply to a message: %+v", e)
	}
	id, err := grid.ParseID(e.Ack.ID)
	// The last 8 bytes of a message ID are the message's sequence number in its room.
	return binary.BigEndian.Uint64(id[8:]), string(b), err
}

// Score implements Player. It retries temporary errors until ctx ends.
func (p *Nakama) Score(ctx context.Context, board string, points int64) error {
	for {
		l, err := p.link(ctx)
		if err != nil {
			return err
		}
		if l.session, err = p.crowd.fresh(ctx, l.url, p.id, l.session); err == nil {
			_, err = post(ctx, &p.crowd.web, l.url+"/v2/leaderboard/"+url.PathEscape(board),
				"Bearer "+l.session.token, fmt.Sprintf(`{"score":"%d"}`, points))
		}
		if err == nil || fault.Of(err).Retry == 0 || ctx.Err() != nil {
			return err
		}
		process.Pause(ctx, again)
	}
}

// Close closes the socket, and returns once the server has ended the player's session.
func (p *Nakama) Close() {
	conn := p.reading.conn
	_ = load.Within(context.Background(), conn, closeTimeout, func() error {
		if _, err := conn.Write(closing); err != nil {
			return err
		}
		_, err := io.Copy(io.Discard, conn)
		return err
	})
	p.reading.drop()
}

// Drop implements Player.
func (p *Nakama) Drop() { p.reading.drop() }
