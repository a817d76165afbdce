package sessions

import (
	"context"
	"encoding/json"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/broadcast"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

const (
	playersTick = 1024 // players whose matches a loop checks in each tick
	// The pause between a player's attempts to reach one node doubles, within these limits.
	movePauseMin = time.Second
	movePauseMax = 5 * time.Minute
	// settleTime is how long a player stays after a move, even if the match goes elsewhere.
	settleTime = 5 * time.Second
)

// player is a client that can move, and is in a match.
type player struct {
	target    uint32        // the node of the latest attempt
	pause     time.Duration // the wait after that attempt
	nextAt    time.Duration // when the next may start
	departure *departure    // the attempt under way, or nil
}

// departure is the old node's part of a move.
type departure struct {
	ticket    ticket
	catch     *broadcast.Catch
	takenOver bool
}

// handedOver is the body of session.KindHandedOver, as JSON.
type handedOver struct {
	Seen     []uint64 // the numbers of the messages that the old node has dealt with
	Complete bool     // the client has missed nothing
	Notice   []byte   // the maintenance notice that the client has had, if any
}

// visitPlayers checks a random sample of the loop's players.
func (l *Loop) visitPlayers() {
	for _, number := range l.TakeJoined() {
		k := sessionOf(l.Find(number))
		if k != nil && l.players[k] == nil {
			l.players[k] = new(player)
		}
	}
	left := playersTick
	for k, p := range l.players {
		if left == 0 || l.Shutdown {
			return
		}
		left--
		l.visitPlayer(k, p)
	}
}

// visitPlayer starts a move, if the player's match is on another node and it is time to try.
func (l *Loop) visitPlayer(k *Client, p *player) {
	m := l.server.moves
	now := time.Duration(l.Nanos())
	if p.departure != nil || k.State != conns.Open {
		return
	}
	key, count := l.Matches(&k.Member)
	// The entry outlives the match until the pause is over, so that joining again does not end it.
	if count == 0 && now >= p.nextAt {
		delete(l.players, k)
	}
	if count != 1 { // a player in several matches would bounce between their nodes
		return
	}
	target := m.Cluster.OtherLeader(key)
	// A relayed match runs nowhere. Its slot's leader is only a meeting place that all agree on.
	needsNoHost := match.SortOfKey(key).IsRelayed() && !m.Cluster.IsSpread(key)
	if target == 0 || needsNoHost {
		return
	}
	if target != p.target {
		p.target = target
		p.pause = 0
		p.nextAt = min(p.nextAt, now+settleTime)
	}
	if now < p.nextAt || !m.mayDepart(now) {
		return
	}
	p.pause = min(max(2*p.pause, movePauseMin), movePauseMax)
	l.depart(k, p, key)
}

func (m *moves) mayDepart(now time.Duration) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.out.allow(now)
}

func (l *Loop) ticketOf(k *Client, matchKey []byte) ticket {
	user := k.User
	login := l.logins[k]
	return ticket{
		From: grid.Address{Session: k.Session, Origin: l.server.options.Origin, Conn: k.Number()},
		User: user[:], Match: append([]byte(nil), matchKey...), Keys: l.Streams(&k.Member),
		Login: login[:], Expires: k.expires, Vars: l.vars[k],
		Connections: l.server.conns.Counts.Open.Load(),
	}
}

// depart asks the match's node to expect a player.
func (l *Loop) depart(k *Client, p *player, matchKey []byte) {
	m := l.server.moves
	d := &departure{ticket: l.ticketOf(k, matchKey)}
	d.catch = m.fan.Catch(d.ticket.Keys, nil)
	p.departure = d
	target := p.target
	question, _ := json.Marshal(d.ticket) // cannot fail
	l.postAfter(moveTime, func() { l.endDeparture(p, d) })
	m.spawn(func() {
		ctx, cancel := context.WithTimeout(m.running, overlap+2*stepTime)
		defer cancel()
		url, err := m.Cluster.AskGateway(ctx, target, question)
		if err != nil || len(url) == 0 {
			m.refused.Add(1)
			l.post(func() { l.endDeparture(p, d) })
			return
		}
		m.sleep(overlap)
		l.post(func() { l.offer(k, p, d, string(url)) })
	})
}

// offer pushes the new node's URL, unless the session's streams have changed meanwhile.
func (l *Loop) offer(k *Client, p *player, d *departure, url string) {
	if p.departure != d || k.State != conns.Open {
		return
	}
	current := l.ticketOf(k, nil)
	if current.fingerprint() != d.ticket.fingerprint() || d.catch.HasGaps() {
		l.endDeparture(p, d)
		return
	}
	l.server.moves.offered.Add(1)
	k.Push(wire.KindMove, pack.AppendString(pack.AppendArray(nil, 1), url))
}

// endDeparture gives up an attempt, unless it has ended.
func (l *Loop) endDeparture(p *player, d *departure) {
	if p.departure == d {
		d.catch.Abandon()
		p.departure = nil
		p.nextAt = time.Duration(l.Nanos()) + p.pause
	}
}

// forgetPlayer drops what moves keep for a connection.
func (l *Loop) forgetPlayer(k *Client) {
	if p := l.players[k]; p != nil && p.departure != nil {
		l.endDeparture(p, p.departure)
	}
	delete(l.players, k)
}

// isTakenOver reports whether k only waits for its hand-over.
func (l *Loop) isTakenOver(k *Client) bool {
	p := l.players[k]
	return p != nil && p.departure != nil && p.departure.takenOver
}

// takenOver handles the news that the session is bound to its new connection.
func (l *Loop) takenOver(k *Client, body []byte) {
	m := l.server.moves
	to, err := session.TakenOverBy(k.Session, body)
	if err != nil || m == nil {
		l.sessionEnded(k, session.Replaced)
		return
	}
	k.Mark(bound, false)
	delete(l.watched, k) // the new node reports the end of the socket
	p := l.players[k]
	if p == nil || p.departure == nil { // the attempt has expired
		l.sendOff(k, to, handedOver{})
		return
	}
	d := p.departure
	d.takenOver = true
	m.spawn(func() {
		// The client's last messages must arrive everywhere before it sends from the new node.
		// Also, messages from before the tap may still be on their way here.
		ctx, cancel := context.WithTimeout(m.running, stepTime)
		defer cancel()
		err := m.Cluster.Barrier(ctx)
		l.post(func() {
			seen, complete := l.HandOver(&k.Member, d.catch)
			l.sendOff(k, to, handedOver{Seen: seen, Complete: complete && err == nil})
		})
	})
}

// sendOff ends the old connection of a session that has moved.
func (l *Loop) sendOff(k *Client, to grid.Address, h handedOver) {
	m := l.server.moves
	if k.State == conns.Open {
		k.Goodbye(wire.Moved)
	}
	h.Notice = l.gate.rules.Notice()
	body, _ := json.Marshal(h) // cannot fail
	m.push(to, session.KindHandedOver, body)
	// Parties and the matchmaker learn the new address a little later.
	old := k.Number()
	l.Redirect(old, func(kind grid.Kind, body []byte) { m.push(to, kind, body) })
	l.postAfter(moveTime, func() { l.Redirect(old, nil) })
}
