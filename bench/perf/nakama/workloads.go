package nakama

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

// dataset is a set of the kinds of data that workloads need besides accounts.
type dataset int

const (
	saves dataset = 1 << iota
	friendships
	scores  // a leaderboard that workloads write to
	ranking // a leaderboard that never changes, so that every rank is known
)

const (
	friendCount = 50
	readBackMax = 2000 // the number of players whose writes are read back after a workload
	// archiveDelay covers the interval at which Throng moves chat from its log to its store.
	archiveDelay = 250 * time.Millisecond
)

// action makes requests as a player, and checks the replies.
type action func(c *client, a *account) error

// workload is one row of the comparison. A name that ends in -lua or -js counts only in that
// language's mean. The goals in run.targets refer to workloads by name.
type workload struct {
	name, title string
	needs       dataset
	connect     func(*turn) error // sets the turn's operations
	stored      action            // optional; reads a player's writes back
	deferred    time.Duration     // how long a server may idle before it finishes the work
	social      bool              // in no mean; failed requests are counted and do not end the run
}

func (w workload) writes() bool { return w.stored != nil || w.deferred > 0 }

// workloads returns the workloads in the order in which they run. Those from chat on leave a faster
// server with more data, so they come last. Friend requests add notifications, so notify is first.
func workloads() []workload {
	groups := listed("GET /v2/user/{id}/group?limit=100")
	return []workload{
		{name: "login", title: "Log in", connect: rest((*client).login)},
		{name: "account", title: "Get the account", connect: rest((*client).getAccount)},
		{name: "read", title: "Read an object", needs: saves, connect: rest((*client).readSave)},
		{name: "friends", title: "List 50 friends", needs: friendships,
			connect: rest((*client).listFriends)},
		{name: "around", title: "Ten records around a player", needs: ranking,
			connect: rest((*client).listAround)},
		{name: "write", title: "Write an object", needs: saves,
			connect: rest((*client).writeSave), stored: (*client).readSave},
		{name: "score", title: "Write a score", needs: scores,
			connect: rest((*client).writeScore), stored: (*client).readScore},
		{name: "script-lua", title: "Lua: read, save, pay, score", needs: saves | scores,
			connect: rest(play("bench_play_lua")), stored: (*client).readProgress},
		{name: "script-js", title: "JavaScript: read, save, pay, score", needs: saves | scores,
			connect: rest(play("bench_play_js")), stored: (*client).readProgress},
		{name: "echo-lua", title: "Lua echo over the socket", connect: echo("bench_echo_lua")},
		{name: "echo-js", title: "JavaScript echo over the socket", connect: echo("bench_echo_js")},
		{name: "relay", title: "Relayed data, matches of 8", connect: relay},
		{name: "chat", title: "Stored chat, rooms of 4", connect: chat, deferred: archiveDelay},
		{name: "signup", title: "Sign up", connect: rest((*client).signUp),
			stored: (*client).login},
		{name: "notify", title: "Lua: send a stored notification", social: true,
			connect: rest((*client).notify), stored: listed("GET /v2/notification?limit=100")},
		{name: "add-friend", title: "Add a friend", social: true,
			connect: rest((*client).requestFriend), stored: listed("GET /v2/friend?limit=1000")},
		{name: "new-group", title: "Create a group", social: true,
			connect: rest((*client).createGroup), stored: groups},
		{name: "join-group", title: "Join one group", social: true, connect: joinGroup,
			stored: groups},
	}
}

// goWorkloads returns the workloads that Options.Go adds. They count in no mean.
func goWorkloads() []workload {
	return []workload{
		{name: "script-go", title: "Go: read, save, pay, score", needs: saves | scores,
			connect: rest(play("bench_play_go")), stored: (*client).readProgress},
		{name: "echo-go", title: "Go echo over the socket", connect: echo("bench_echo_go")},
	}
}

// Workloads returns the names that Options.Only accepts.
func Workloads() (names []string) {
	for _, w := range append(workloads(), goWorkloads()...) {
		names = append(names, w.name)
	}
	return names
}

// rest makes a workload that performs an action for random players. Each player belongs to one
// connection, so the player's state is always known.
func rest(do action) func(*turn) error {
	return func(t *turn) error {
		for i := range t.inFlight {
			c, err := t.dial(t.ctx, i)
			if err != nil {
				return err
			}
			random := rand.New(rand.NewPCG(uint64(t.turns), uint64(i)))
			owned := (len(t.accounts) - i + t.inFlight - 1) / t.inFlight
			t.ops = append(t.ops, func() error {
				return do(c, &t.accounts[i+t.inFlight*random.IntN(owned)])
			})
		}
		return nil
	}
}

// seed creates n accounts, and the data that the workloads need.
func (s *server) seed(ctx context.Context, n int, selected []workload) error {
	var needs dataset
	for _, w := range selected {
		needs |= w.needs
	}
	s.accounts = make([]account, n)
	for i := range s.accounts {
		s.accounts[i] = account{index: i, name: fmt.Sprintf("%s-%d", s.run, i)}
	}
	for _, step := range []struct {
		part    dataset
		players int
		do      action
	}{
		{0, n, (*client).register},
		{scores | ranking, 1, (*client).createBoards},
		{saves, n, (*client).writeSave},
		{scores, n, (*client).writeScore},
		{ranking, n, (*client).enterRanking},
		{friendships, s.listers(), (*client).befriend},
	} {
		if step.part != 0 && step.part&needs == 0 {
			continue
		}
		err := s.each(ctx, step.players, func(c *client, i int) error {
			defer func() { s.accounts[i].written = false }()
			return step.do(c, &s.accounts[i])
		})
		if err != nil {
			return err
		}
	}
	s.seeded = slices.Clone(s.accounts)
	return s.analyze(ctx)
}

// register creates an account, with a token that outlasts the run.
func (c *client) register(a *account) error {
	token, expires, err := c.authenticate(a, true)
	if a.token = token; err != nil || time.Until(expires) > 12*time.Hour {
		return err
	}
	reply, err := c.rpc(a, "bench_token", "{}")
	a.token = string(reply)
	return err
}

func (c *client) createBoards(a *account) error {
	_, first := c.rpc(a, "bench_board", c.run+"-scores")
	_, second := c.rpc(a, "bench_board", c.run+"-ranking")
	return cmp.Or(first, second)
}

func (c *client) enterRanking(a *account) error {
	return c.submit(a, "-ranking", strconv.Itoa(len(c.accounts)-a.index))
}

// listers returns the number of players who have friendCount friends. They are the first accounts,
// and have no friends in common: account i is a friend of account i modulo that number.
func (s *server) listers() int { return len(s.accounts) / (friendCount + 1) }

// addFriends retries a request that the server rejects as temporarily unavailable.
func (c *client) addFriends(a *account, ids ...string) error {
	for attempt := 1; ; attempt++ {
		err := c.expect(a, "POST /v2/friend?ids="+strings.Join(ids, "&ids="), "")
		if attempt == 5 || !hasStatus(err, http.StatusServiceUnavailable) {
			return err
		}
		c.retries.Add(1)
	}
}

// befriend builds a player's list on one connection, so that its changes never contend.
func (c *client) befriend(a *account) error {
	var ids []string
	for i := range friendCount {
		friend := &c.accounts[a.index+(i+1)*c.listers()]
		if err := c.addFriends(friend, a.id); err != nil {
			return err
		}
		c.conn.SetDeadline(time.Now().Add(replyTimeout))
		ids = append(ids, friend.id)
	}
	for some := range slices.Chunk(ids, 10) {
		if err := c.addFriends(a, some...); err != nil {
			return err
		}
	}
	return nil
}

// readBack checks the stored data of an even sample of the players that a workload has changed.
func (s *server) readBack(ctx context.Context, w workload) error {
	var changed []*account
	for _, list := range append(s.signedUp[:], s.accounts) {
		for i := range list {
			if list[i].written {
				changed, list[i].written = append(changed, &list[i]), false
			}
		}
	}
	n := min(len(changed), readBackMax)
	return s.each(ctx, n, func(c *client, i int) error {
		return w.stored(c, changed[i*len(changed)/n])
	})
}
