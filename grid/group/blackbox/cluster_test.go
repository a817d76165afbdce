package group_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// TestCluster sends concurrent requests to three nodes, and then checks the package's invariants in the tables.
func TestCluster(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a cluster and a database")
	}
	c := startCluster(t)
	t.Run("model", func(t *testing.T) {
		var all sync.WaitGroup
		for seed := range uint64(4) {
			all.Go(func() { t.Run(fmt.Sprint(seed), func(t *testing.T) { c.followModel(t, seed) }) })
		}
		all.Wait()
	})
	t.Run("crowd", c.joinOneGroup)
	t.Run("names", c.raceForNames)
	t.Run("deletion", c.deleteSuperadmins)
	c.checkTables(t)
	c.checkDocuments(t)
}

// violations has a query for each invariant, which returns the rows that break it. The tests use lower-case names.
var violations = map[string]string{
	"groups without a superadmin": `SELECT id FROM groups
		WHERE id NOT IN (SELECT group_id FROM group_members WHERE state = 0)`,
	"groups that share a name": `SELECT name_folded FROM groups GROUP BY name_folded HAVING count(*) > 1`,
	"names that do not match their groups": `SELECT id, name_folded, group_id, name FROM groups
		FULL JOIN group_names ON (group_id, name) = (id, name_folded) WHERE id IS NULL OR group_id IS NULL`,
	"wrong member counts": `SELECT id, members, real.* FROM groups FULL JOIN (
			SELECT group_id, count(*) FILTER (WHERE state <= 2) AS n FROM group_members GROUP BY group_id
		) AS real ON group_id = id WHERE members IS DISTINCT FROM n`,
	"wrong notification counts": `SELECT * FROM notification_counts FULL JOIN (
			SELECT user_id, count(*) AS n, count(DISTINCT number) AS numbers, max(number) AS newest
			FROM notifications GROUP BY user_id) AS real USING (user_id)
		WHERE coalesce(kept_players, 0) <> coalesce(n, 0) OR kept_studio <> 0 OR numbers <> n OR newest > last`,
}

// checkDocuments compares the numbers in each group's document with its members.
func (c *cluster) checkDocuments(t *testing.T) {
	var id string
	var doc []byte
	var members, requests, banned int64
	rows, _ := c.db.Query(t.Context(), `SELECT id::TEXT, g._doc, members, count(*) FILTER (WHERE state = 3),
		count(*) FILTER (WHERE state = 4) FROM groups AS g JOIN group_members ON group_id = id
		GROUP BY id, g._doc, members`)
	_, err := pgx.ForEachRow(rows, []any{&id, &doc, &members, &requests, &banned}, func() error {
		in, numbers := pack.NewCursor(doc), map[string]int64{}
		for range in.Map() {
			if name := string(in.String()); name == "most" || name == "requests" || name == "banned" {
				numbers[name] = in.Int()
			} else {
				in.Skip()
			}
		}
		if members > numbers["most"] || requests != numbers["requests"] || banned != numbers["banned"] {
			t.Errorf("%s has %d members, %d requests and %d bans, but stores %v",
				id, members, requests, banned, numbers)
		}
		return in.Done()
	})
	program.Must(t, err)
}

// create creates a group as a backend.
func (c *cluster) create(t *testing.T, user grid.ID, open bool, most int) grid.ID {
	t.Helper()
	id := grid.UserID("group", fmt.Sprint(rand.Uint64()))
	request := fmt.Sprintf(`POST op/group.create {"id":"%v","user":"%v","name":"%[1]v","open":%[3]t,"max_members":%d}`,
		id, user, open, most)
	succeed(t, together(3, func(node int) string { return c.send(node, c.key, request, nil) })) // idempotent
	return id
}

// step is a request, and its effect on the model.
type step struct {
	by      int // a player's index, or -1 for the backend
	request string
	apply   func(*model) (next *model, why string)
	why     string // the error that the cluster returned
}

func (s step) String() string { return fmt.Sprintf("\n%d: %s: %q", s.by, s.request, s.why) }

// backendVerbs has the operation of each verb, and the fields of its request.
var backendVerbs = map[string]string{"add": `add {`, "kick": `kick {`, "ban": `ban {`,
	"promote": `rank {"promote":true,`,
	"demote":  `rank {`, "to superadmin": `rank {"state":"superadmin",`, "to admin": `rank {"state":"admin",`,
	"to member": `rank {"state":"member",`}

func (m *model) randomStep(random *rand.Rand) step {
	by, path := random.IntN(len(m.players)), fmt.Sprint("POST group/", m.id, "/")
	switch n := random.IntN(40); {
	case n < 12:
		return step{by: by, request: path + "join", apply: func(m *model) (*model, string) { return m.join(by) }}
	case n < 18:
		return step{by: by, request: path + "leave", apply: func(m *model) (*model, string) { return m.leave(by) }}
	case n < 19:
		return step{by: by, request: fmt.Sprint("DELETE group/", m.id), apply: func(m *model) (*model, string) {
			if m.stand[by] != '0' {
				return m, "Group not found or you're not allowed to delete."
			}
			return &model{world: m.world, stand: []byte(strings.Repeat("-", len(m.stand)))}, ""
		}}
	}
	name := slices.Sorted(maps.Keys(verbs))[random.IntN(len(verbs))]
	users := random.Perm(len(m.players))[:2]
	first, second := m.players[users[0]].User, m.players[users[1]].User
	request := fmt.Sprintf("%s%s?user_ids=%v&user_ids=%v", path, name, first, second)
	if strings.HasPrefix(name, "to ") || random.IntN(4) == 0 {
		by = -1
		request = fmt.Sprintf(`POST op/group.%s"group":"%v","users":["%v","%v"]}`,
			backendVerbs[name], m.id, first, second)
	}
	act := func(m *model) (*model, string) { return m.act(verbs[name], by, users) }
	return step{by: by, request: request, apply: act}
}

// explain calls found with the model after each order of the steps in which they return the observed errors.
func (m *model) explain(steps []step, found func(*model)) {
	if m.count(in) == 0 { // the group is deleted, so the other requests must fail or have no effect
		if !slices.ContainsFunc(steps, func(s step) bool {
			left := s.why == "" && strings.HasSuffix(s.request, "/leave")
			return !left && !strings.HasPrefix(s.why, "Group not found")
		}) {
			found(&model{world: m.world, stand: []byte(strings.Repeat("-", len(m.stand)))})
		}
		return
	}
	if len(steps) == 0 {
		found(m)
	}
	for i, s := range steps {
		if next, why := s.apply(m); why == s.why {
			next.explain(slices.Concat(steps[:i], steps[i+1:]), found)
		}
	}
}

// followModel sends bursts of concurrent requests, of which some are repetitions. The errors, memberships and number
// of system messages must be what the model predicts for some order of each burst.
func (c *cluster) followModel(t *testing.T, seed uint64) {
	ids, tokens := c.login(t, 5)
	w, random := &world{}, rand.New(rand.NewPCG(seed, 0))
	for _, id := range ids {
		w.players = append(w.players, &grid.Caller{User: id})
	}
	tokens = append([]string{c.key}, tokens...)
	var possible []*model // they differ only in their system messages
	for round := range 30 {
		if round%10 == 0 || possible[0].count(in) == 0 {
			c.checkMessages(t, possible)
			m := &model{world: w, stand: []byte("0----"), open: random.IntN(3) > 0, most: 2 + random.IntN(3)}
			m.id, possible = c.create(t, ids[0], m.open, m.most), []*model{m}
		}
		m, steps := possible[0], make([]step, 5)
		for i := range steps {
			if steps[i] = m.randomStep(random); i > 0 && random.IntN(4) == 0 {
				steps[i] = steps[i-1]
			}
		}
		together(len(steps), func(i int) string {
			steps[i].why = c.send(round+i, tokens[steps[i].by+1], steps[i].request, nil)
			return ""
		})
		got, byMessages := c.memberships(t, m.id, ids), map[int]*model{}
		for _, m := range possible {
			m.explain(steps, func(next *model) {
				if string(next.stand) == got {
					byMessages[len(next.said)] = next
				}
			})
		}
		if possible = slices.Collect(maps.Values(byMessages)); len(possible) == 0 {
			t.Fatalf("open %t, limit %d, players %v: no order leads from %s to %s: %v",
				m.open, m.most, ids, m.stand, got, steps)
		}
	}
	c.checkMessages(t, possible)
}

// memberships returns the players' states in the form of model.stand.
func (c *cluster) memberships(t *testing.T, id grid.ID, players []grid.ID) string {
	stand := []byte(strings.Repeat("-", len(players)))
	for _, row := range c.query(t, fmt.Sprintf("SELECT state, user_id FROM group_members WHERE group_id = '%v'", id)) {
		stand[slices.IndexFunc(players, func(p grid.ID) bool { return strings.Contains(row, p.String()) })] = row[1]
	}
	return string(stand)
}

// checkMessages checks that a group's channel has as many system messages as one of the models.
func (c *cluster) checkMessages(t *testing.T, possible []*model) {
	if len(possible) == 0 || possible[0].count(in) == 0 {
		return
	}
	var want []int
	for _, m := range possible {
		want = append(want, len(m.said))
	}
	var history struct{ Messages []any }
	request := fmt.Sprintf(`POST op/chat.history {"stream":"group:%v","limit":100}`, possible[0].id)
	program.Eventually(t, "the system messages arrive", func() bool {
		succeed(t, []string{c.send(0, c.key, request, &history)})
		return len(history.Messages) >= slices.Min(want)
	})
	if !slices.Contains(want, len(history.Messages)) {
		t.Errorf("the channel has %d messages, want one of %v", len(history.Messages), want)
	}
}

// joinOneGroup lets more players join a group than it has room for.
func (c *cluster) joinOneGroup(t *testing.T) {
	const players, room = 90, 60
	ids, tokens := c.login(t, players+1)
	id := c.create(t, ids[players], true, room+1)
	join := fmt.Sprint("POST group/", id, "/join")
	messages := together(players, func(i int) string { return c.send(i, tokens[i], join, nil) })
	stand, outcomes := c.memberships(t, id, ids), map[string]int{}
	for i, why := range messages {
		outcomes[string(stand[i])+" "+why]++
	}
	if want := map[string]int{"2 ": room, "- Group is full.": players - room}; !maps.Equal(outcomes, want) {
		t.Errorf("the players' states and errors are %v, want %v", outcomes, want)
	}
}

// raceForNames lets players create groups with one name, while others rename their groups to it.
func (c *cluster) raceForNames(t *testing.T) {
	ids, tokens := c.login(t, 6)
	var groups []grid.ID
	for _, user := range ids[:3] {
		groups = append(groups, c.create(t, user, true, 1))
	}
	for round := range 10 {
		messages := together(len(ids), func(i int) string {
			route := "POST group"
			if i < len(groups) {
				route = fmt.Sprint("PUT group/", groups[i])
			}
			return c.send(i, tokens[i], fmt.Sprintf(`%s {"name":"owls-%d"}`, route, round), nil)
		})
		want := append([]string{""}, slices.Repeat([]string{"Group name is in use."}, len(ids)-1)...)
		if slices.Sort(messages); !slices.Equal(messages, want) {
			t.Errorf("the errors are %q, want one success and a name in use", messages)
		}
	}
}

// deleteSuperadmins deletes the accounts of a group's superadmin and admin, while its other members come and go.
func (c *cluster) deleteSuperadmins(t *testing.T) {
	const groups, each = 4, 6
	ids, tokens := c.login(t, groups*each)
	for first := 0; first < len(ids); first += each {
		id := c.create(t, ids[first], true, each)
		path := fmt.Sprint("POST group/", id)
		add := fmt.Sprintf("%s/add?user_ids=%v&user_ids=%v&user_ids=%v", path, ids[first+1], ids[first+2], ids[first+5])
		succeed(t, []string{c.send(0, tokens[first], add, nil),
			c.send(1, tokens[first], fmt.Sprint(path, "/promote?user_ids=", ids[first+1]), nil)})
		// The last player stays, so the group survives.
		requests := []string{"DELETE account", "DELETE account", path + "/leave", path + "/join", path + "/join"}
		messages := together(len(requests), func(i int) string {
			return c.send(i, tokens[first+i], requests[i], nil)
		})
		if strings.HasSuffix(messages[2], "last superadmin.") { // the player was promoted first
			messages[2] = ""
		}
		succeed(t, messages)
	}
}

// cluster is three nodes that reach their database with a round trip of 2 ms.
type cluster struct {
	addrs []string
	key   string
	db    *pgxpool.Pool // has no delay
}

func startCluster(t *testing.T) *cluster {
	url := postgres.Start(t).Empty(t)
	proxy, through := postgres.NewProxy(t, url)
	proxy.Latency = 2 * time.Millisecond
	proxy.Up(t)
	db, err := pgxpool.New(t.Context(), url)
	program.Must(t, err)
	t.Cleanup(db.Close)
	nodes := program.StartCluster(t, program.Options{Database: through, Flags: []string{"--shards", "2"}})
	return &cluster{nodes.Addrs(), nodes.Key, db}
}

// send sends a request of the form "METHOD path body" to a node. It returns the message of an error, or "".
func (c *cluster) send(node int, token, request string, reply any) string {
	parts := append(strings.SplitN(request, " ", 3), "")
	caller := program.API(c.addrs[node%3], token)
	caller.KeepAlive = true // concurrent requests race more closely on open connections
	r, err := caller.Try(context.Background(), parts[0], "/v2/"+parts[1], parts[2])
	if err != nil {
		return err.Error()
	}
	var failure struct{ Message string }
	if r.Status != http.StatusOK {
		reply = &failure
		failure.Message = r.String()
	}
	if err := json.Unmarshal([]byte(r.Body), &reply); err != nil {
		return err.Error()
	}
	return failure.Message
}

// login creates n players, and returns their IDs and tokens.
func (c *cluster) login(t *testing.T, n int) (ids []grid.ID, tokens []string) {
	ids, tokens = make([]grid.ID, n), make([]string, n)
	succeed(t, together(n, func(i int) string {
		var session struct{ Token string }
		name := fmt.Sprint(t.Name(), "-", i)
		why := c.send(i, "", fmt.Sprintf(`POST account/authenticate/custom {"id":%q}`, name), &session)
		ids[i], tokens[i] = grid.UserID("custom", name), session.Token
		return why
	}))
	return ids, tokens
}

// together sends n requests at once, and returns their error messages.
func together(n int, send func(i int) string) []string {
	messages := make([]string, n)
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { messages[i] = send(i) })
	}
	all.Wait()
	return messages
}

func succeed(t *testing.T, messages []string) {
	t.Helper()
	if failed := slices.DeleteFunc(slices.Clone(messages), func(m string) bool { return m == "" }); len(failed) > 0 {
		t.Fatalf("%d of %d requests failed, the first with: %s", len(failed), len(messages), failed[0])
	}
}

// query returns the rows of a query as text.
func (c *cluster) query(t *testing.T, query string) []string {
	t.Helper()
	rows, _ := c.db.Query(t.Context(), "SELECT x::TEXT FROM ("+query+") AS x") // CollectRows returns the error
	all, err := pgx.CollectRows(rows, pgx.RowTo[string])
	program.Must(t, err)
	return all
}

func (c *cluster) checkTables(t *testing.T) {
	for what, query := range violations {
		if rows := c.query(t, query); len(rows) > 0 {
			t.Errorf("%s: %.2000s", what, strings.Join(rows, "\n"))
		}
	}
}
