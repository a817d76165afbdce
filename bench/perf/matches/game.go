package matches

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
)

type game struct {
	players [Players]*participant
	fast    *atomic.Bool   // whether players send at full speed
	took    load.Latencies // time from a message's scheduled send to its receipt
	turn    int            // messages sent at the fixed rate

	named  sync.Once // sets id and prefix once
	id     string
	prefix []byte // the JSON prefix of the match's data messages
}

// play makes the players send in turn, each at the given rate, until ctx ends.
func (g *game) play(ctx context.Context, first time.Time, rate float64) error {
	for due := range load.Schedule(ctx, first, load.Seconds(1/rate/Players)) {
		if err := g.players[g.turn%Players].sendOne(due); err != nil {
			return err
		}
		g.turn++
	}
	return nil
}

type participant struct {
	game  *game
	index int
	conn  net.Conn

	met     map[string]bool // sessions seen in the match
	session string
	next    [Players]uint64 // the next message number expected from each sender
	got     atomic.Int64    // messages received

	mu struct {
		sync.Mutex
		sent uint64 // messages sent so far
		out  []byte
	}
}

func newParticipant(g *game, index int) *participant {
	p := &participant{game: g, index: index, met: make(map[string]bool)}
	for from := range p.next {
		p.next[from] = nextFor(from, 0, index)
	}
	return p
}

// dataBytes is the payload size of a match message. The payload holds the sender, the message
// number, the scheduled send time and padding.
const dataBytes = 64

// goesTo reports whether a player's n-th message is addressed to the given recipient.
func goesTo(from int, n uint64, to int) bool {
	if isListed(n) {
		return to == from || to == (from+1)%Players
	}
	return to != from
}

// isListed reports whether a player's n-th message names its recipients instead of going to the
// whole match.
func isListed(n uint64) bool { return n%8 == 7 }

// send sends match messages until the player's total reaches the until argument.
func (p *participant) send(until uint64, due time.Time) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.mu.out = p.mu.out[:0]
	for ; p.mu.sent < until; p.mu.sent++ {
		p.mu.out = player.AppendMessage(p.mu.out, p.text(p.mu.sent, due))
	}
	if len(p.mu.out) == 0 {
		return nil
	}
	_, err := p.conn.Write(p.mu.out)
	return err
}

func (p *participant) sendOne(due time.Time) error {
	p.mu.Lock()
	until := p.mu.sent + 1
	p.mu.Unlock()
	return p.send(until, due)
}

// due returns the expected number of deliveries of this player's messages.
func (p *participant) due() (n int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	const turn = 8 // one message in eight has a recipient list
	n = int64(p.mu.sent/turn) * ((turn-1)*(Players-1) + 2)
	return n + int64(p.mu.sent%turn)*(Players-1)
}

func (p *participant) text(n uint64, due time.Time) []byte {
	var data [dataBytes]byte
	data[0] = byte(p.index)
	binary.BigEndian.PutUint64(data[1:], n)
	binary.BigEndian.PutUint64(data[9:], uint64(due.UnixMicro()))
	to := ""
	if isListed(n) {
		other := p.game.players[(p.index+1)%Players]
		to = `{"session_id":"` + p.session + `"},{"session_id":"` + other.session + `"}`
	}
	const form = `{"match_data_send":{"match_id":"%s","op_code":"1","data":"%s","presences":[%s]}}`
	return fmt.Appendf(nil, form, p.game.id, base64.StdEncoding.EncodeToString(data[:]), to)
}

// readPresence reads one message from the server, and records any match members listed in it.
func (p *participant) readPresence() error {
	text, err := player.Read(p.conn)
	if err != nil {
		return err
	}
	type presence struct {
		Session string `json:"session_id"`
	}
	var e struct {
		Match struct {
			ID        string `json:"match_id"`
			Self      presence
			Presences []presence
		}
		Event struct{ Joins []presence } `json:"match_presence_event"`
		Error json.RawMessage
	}
	if err := json.Unmarshal(text, &e); err != nil || e.Error != nil {
		return fmt.Errorf("enter a match: %s, %v", text, err)
	}
	if e.Match.ID != "" {
		p.session, p.met[e.Match.Self.Session] = e.Match.Self.Session, true
		p.game.named.Do(func() {
			p.game.id = e.Match.ID
			p.game.prefix = []byte(`{"match_data":{"match_id":"` + e.Match.ID + `",`)
		})
	}
	for _, other := range append(e.Match.Presences, e.Event.Joins...) {
		p.met[other.Session] = true
	}
	return nil
}

// refill sends more messages as earlier ones arrive, to keep a fixed number in flight. It does
// nothing outside the full-speed phase.
func (p *participant) refill() error {
	if !p.game.fast.Load() {
		return nil
	}
	least := p.next[(p.index+1)%Players]
	for from, n := range p.next {
		if from != p.index {
			least = min(least, n)
		}
	}
	return p.send(least+window, time.Time{})
}

func (p *participant) receive(text []byte) error {
	rest, is := bytes.CutPrefix(text, p.game.prefix)
	if !is {
		return nil // ignore presence events
	}
	_, rest, _ = bytes.Cut(rest, []byte(`"data":"`))
	var data [dataBytes + 2]byte
	size := min(len(rest), base64.StdEncoding.EncodedLen(dataBytes))
	n, err := base64.StdEncoding.Decode(data[:], rest[:size])
	from, number := int(data[0]), binary.BigEndian.Uint64(data[1:])
	if err != nil || n != dataBytes || from >= Players || number != p.next[from] {
		return fmt.Errorf("player %d received %s, want that sender's message %d: %v",
			p.index, text, p.next[from%Players], err)
	}
	p.next[from] = nextFor(from, number+1, p.index)
	p.got.Add(1)
	if due := int64(binary.BigEndian.Uint64(data[9:])); due > 0 {
		p.game.took.Record(time.Since(time.UnixMicro(due)))
	}
	return nil
}

// nextFor returns the number of the sender's next message to the given recipient, starting the
// search at n.
func nextFor(from int, n uint64, to int) uint64 {
	for !goesTo(from, n, to) {
		n++
	}
	return n
}

// enter sends a request to create or join a match, and waits for the reply.
func (p *participant) enter(conn net.Conn, request string) error {
	p.conn = conn
	_, err := conn.Write(player.AppendMessage(nil, request))
	for err == nil && p.session == "" {
		err = p.readPresence()
	}
	return err
}

// awaitPlayers waits until the player has seen all others join, as a game does before it starts.
// Until then, the player's node does not know which nodes the other players are on.
func (p *participant) awaitPlayers() (err error) {
	for err == nil && len(p.met) < Players {
		err = p.readPresence()
	}
	return err
}

// listen passes each message to the callback and answers pings, until ctx ends or an error occurs.
func (p *participant) listen(ctx context.Context, take func(text []byte) error) error {
	defer context.AfterFunc(ctx, func() { p.conn.Close() })()
	return load.Consume(p.conn, 4<<10, func(b []byte) (int, error) {
		used, err := player.Scan(p.conn, b, take)
		if err == nil {
			err = p.refill()
		}
		return used, err
	})
}
