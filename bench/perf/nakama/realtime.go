package nakama

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"sync/atomic"

	"github.com/thronggrid/throng/bench/load"
)

const (
	roomSize  = 4
	matches   = 50
	matchSize = 8
)

// content returns a sender's nth message.
func content(n int) string {
	return `{"n":` + strconv.Itoa(n) + `,"text":"meet me at the north gate in five minutes"}`
}

// echo makes a workload that calls a function over the socket.
func echo(function string) func(*turn) error {
	return func(t *turn) error {
		t.ops = make([]func() error, t.inFlight)
		return load.Each(t.ctx, t.inFlight, setupConns, func(i int) error {
			s, err := t.open(&t.accounts[i])
			n := i
			t.ops[i] = func() error {
				n += t.inFlight
				payload := content(n)
				reply, err := s.request(rpcCall, message{}.text(1, function).text(2, payload))
				if err == nil && string(reply.get(rpcCall).get(2)) != payload {
					return wrong(reply, "%s", payload)
				}
				return err
			}
			return err
		})
	}
}

// member is a player in a chat room or a match.
type member struct {
	*socket
	*account
	place    string    // the ID of the channel or match
	group    []*member // everyone in that place
	sent     int
	received [matchSize]int // messages from each member of the group

	pending atomic.Int32  // deliveries and acknowledgements that the last message still needs
	done    chan struct{} // signals that pending has reached zero
}

// gather connects groups of players. The join function returns the ID of the place that it joined,
// and send sends a message there. An operation ends after the given number of confirmations.
func (t *turn) gather(
	groups, size int, confirmations int32,
	join func(m *member) (message, error), send func(m *member, text string) error,
) ([]*member, error) {
	all := make([]*member, groups*size)
	t.ops = make([]func() error, len(all))
	return all, load.Each(t.ctx, groups, setupConns, func(g int) (err error) {
		for seat := range size {
			i := g*size + seat
			m := &member{account: &t.accounts[i], group: all[g*size:][:size],
				done: make(chan struct{}, 1)}
			all[i] = m
			if m.socket, err = t.open(m.account); err != nil {
				return err
			}
			if err := load.Within(t.ctx, m.conn, replyTimeout, func() error {
				id, err := join(m)
				m.place = string(id)
				return err
			}); err != nil {
				return err
			}
			// Interleave the groups, so that scheduled messages do not reach a group in bursts.
			t.ops[seat*groups+g] = func() error {
				m.sent++
				m.pending.Store(confirmations)
				if err := send(m, content(m.sent)); err != nil {
					return err
				}
				select {
				case <-m.done:
					return nil
				case <-t.ctx.Done():
					return context.Cause(t.ctx)
				}
			}
		}
		for _, m := range all[g*size:][:size] {
			t.readers.Go(func() { t.fail(m.listen()) })
		}
		return nil
	})
}

func (m *member) listen() error {
	for {
		envelope, err := m.receive()
		if err == nil {
			err = m.handle(envelope)
		}
		if err != nil {
			return err
		}
	}
}

// handle checks that each sender's messages arrive unchanged, once and in order.
func (m *member) handle(envelope message) error {
	var sender, text message
	if data := envelope.get(matchData); data != nil {
		if sender, text = data.get(2).get(1), data.get(4); string(sender) == m.id {
			return wrong(envelope, "data from another player")
		}
	} else if said := envelope.get(channelMessage); said != nil {
		sender, text = said.get(4), said.get(6)
	} else if envelope.get(channelMessageAck) != nil {
		return m.confirm(envelope)
	} else {
		return nil // a presence event
	}
	i := slices.IndexFunc(m.group, func(other *member) bool { return other.id == string(sender) })
	if i < 0 || string(text) != content(m.received[i]+1) {
		return wrong(envelope, "the next message of a member")
	}
	m.received[i]++
	return m.group[i].confirm(envelope)
}

func (m *member) confirm(envelope message) error {
	left := m.pending.Add(-1)
	if left < 0 {
		return wrong(envelope, "no further message")
	}
	if left == 0 {
		m.done <- struct{}{}
	}
	return nil
}

// relay is the workload in which every player of a relayed match sends data to the others.
func relay(t *turn) error {
	_, err := t.gather(matches, matchSize, matchSize-1, func(m *member) (reply message, err error) {
		if host := m.group[0]; m == host {
			reply, err = m.request(matchCreate, nil)
		} else {
			reply, err = m.request(matchJoin, message{}.text(1, host.place))
		}
		return reply.get(matchReply).get(1), err
	}, func(m *member, text string) error {
		return m.send(matchDataSend, message{}.text(1, m.place).number(2, 1).text(3, text))
	})
	if t.inFlight < Defaults().InFlight {
		t.ops = t.ops[:t.inFlight]
	}
	return err
}

// chat is the workload in which every member of a room sends stored messages. The sender receives
// both the message and an acknowledgement.
func chat(t *turn) error {
	rooms := (t.inFlight + roomSize - 1) / roomSize
	all, err := t.gather(rooms, roomSize, roomSize+1, func(m *member) (message, error) {
		const room = 1
		name := fmt.Sprintf("%s-%d", m.group[0].name, t.turns)
		persistent := string(message{}.number(1, 1))
		reply, err := m.request(channelJoin,
			message{}.text(1, name).number(2, room).text(3, persistent))
		return reply.get(channelReply).get(1), err
	}, func(m *member, text string) error {
		return m.send(channelMessageSend, message{}.text(1, m.place).text(2, text))
	})
	t.ops = t.ops[:t.inFlight]
	t.verify = func() error {
		return t.each(t.ctx, 1, func(c *client, _ int) error {
			return c.readHistory(all[t.turns*roomSize%len(all)])
		})
	}
	return err
}

// readHistory checks that the history of a member's room has every message once.
func (c *client) readHistory(m *member) error {
	type key struct {
		sender string
		N      int
	}
	missing := map[key]bool{}
	for _, sender := range m.group {
		for n := range sender.sent {
			missing[key{sender.id, n + 1}] = true
		}
	}
	for cursor := ""; len(missing) > 0; {
		reply, err := c.call(m.account, "GET /v2/channel/"+url.PathEscape(m.place)+
			"?limit=100&forward=true&cursor="+url.QueryEscape(cursor), "")
		if err != nil {
			return err
		}
		var page struct {
			Messages []struct {
				Sender  string `json:"sender_id"`
				Content string
			}
			Next string `json:"next_cursor"`
		}
		err = json.Unmarshal(reply, &page)
		for _, stored := range page.Messages {
			k := key{sender: stored.Sender}
			if json.Unmarshal([]byte(stored.Content), &k) != nil || !missing[k] {
				return wrong([]byte(stored.Content), "each message once in the history")
			}
			delete(missing, k)
		}
		if cursor = page.Next; err != nil || cursor == "" && len(missing) > 0 {
			return wrong(reply, "%d more messages in the history", len(missing))
		}
	}
	return nil
}
