package nakama

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"
	"sync"

	"github.com/thronggrid/throng/grid/group"
)

func (s *server) newName() string { return fmt.Sprintf("%s-n%d", s.run, s.names.Add(1)) }

// added records a request that adds an entry to one of a player's lists. A new player takes over
// before a list outgrows one page or the player runs out of strangers to befriend.
func (c *client) added(a *account, entry string, err error) error {
	if !a.written {
		a.entries = nil // they belong to an earlier workload
	}
	if err == nil {
		a.entries, a.written = append(a.entries, entry), true
	}
	if a.tried++; a.tried >= min(group.PageMax, (len(c.seeded)-1)/2) {
		next := account{index: a.index, name: c.newName()}
		if err = cmp.Or(err, c.register(&next)); next.token != "" {
			*a = next
		}
	}
	return err
}

// listed makes an action that checks that a player's list has each acknowledged entry once.
func listed(route string) action {
	return func(c *client, a *account) error {
		reply, err := c.call(a, strings.Replace(route, "{id}", a.id, 1), "")
		for _, entry := range a.entries {
			if err == nil && bytes.Count(reply, []byte(`"`+entry+`"`)) != 1 {
				return wrong(reply, "%s once in the list of %s", entry, a.name)
			}
		}
		return err
	}
}

func (c *client) notify(a *account) error {
	text := c.newName()
	return c.added(a, text, c.expect(a, "POST /v2/rpc/bench_notify?unwrap", text, "subject", text))
}

// requestFriend picks from the half of all players that follow the sender, so that no pair occurs
// twice in either direction.
func (c *client) requestFriend(a *account) error {
	n := len(c.seeded)
	id := c.seeded[(a.index+1+(a.index*7919+a.tried)%((n-1)/2))%n].id
	return c.added(a, id, c.expect(a, "POST /v2/friend?ids="+id, ""))
}

// createGroup creates an open group, and leaves its ID in c.group.
func (c *client) createGroup(a *account) error {
	name := c.newName()
	err := c.expect(a, "POST /v2/group", fmt.Sprintf(`{"name":"%s","open":true,"max_count":%d}`,
		name, group.MembersMax), "name", name, "creator_id", a.id)
	id, _ := field(c.body.Bytes(), "id")
	c.group = string(id)
	return c.added(a, c.group, err)
}

// joinGroup is the workload in which all connections send their players into one group. The first
// connection to run out of players or places creates the next group.
func joinGroup(t *turn) error {
	var mu sync.Mutex
	open, joined := "", make([]int, t.inFlight)
	return rest(func(c *client, _ *account) error {
		mu.Lock()
		id, i := open, c.index+t.inFlight*joined[c.index]
		if id == "" || i >= min(len(c.accounts), group.MembersMax) {
			defer mu.Unlock()
			err := c.createGroup(&c.accounts[c.index])
			clear(joined)
			open, joined[c.index] = c.group, 1
			return err
		}
		joined[c.index]++
		mu.Unlock()
		a := &c.accounts[i]
		return c.added(a, id, c.expect(a, "POST /v2/group/"+id+"/join", ""))
	})(t)
}
