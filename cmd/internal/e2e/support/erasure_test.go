package support_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/leaderboard"
)

const (
	day = 24 * time.Hour
	// erasedWithin is the time that docs/howto/deletion.md promises.
	erasedWithin = 8 * day
	// timersNotice is enough for the slots' timers to notice a jump of the clock.
	timersNotice = 2500 * time.Millisecond
)

func TestDeletedPlayerLeavesEveryFile(t *testing.T) {
	t.Parallel()
	erase(t, "", `records/.*\.sst`)
}

func TestDeletedPlayerLeavesEveryTable(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a database")
	}
	t.Parallel()
	erase(t, postgres.Start(t).Empty(t),
		`table .*checkpoint_chunks`, `table .*storage_objects`, `table .*chat_messages`)
}

// erase deletes a player on an otherwise idle node. The search must first find the player in the usual places, and
// in those that the patterns match.
func erase(t *testing.T, url string, places ...string) {
	n, skew := startSkewed(t, t.TempDir(), func(c *config.Config) {
		c.Node.Shards = 1
		c.Node.SwapAfter = 400 * time.Millisecond
		c.Node.DatabaseURL = url
		c.Cluster.Bootstrap = url != ""
		c.Events.File = filepath.Join(t.TempDir(), "events.jsonl")
	})
	f := fixture{Node: n, staff: n.Token}
	search := func() (found traces, err error) {
		err = found.searchFiles(n.Dir)
		if err == nil && url != "" {
			err = found.searchTables(t.Context(), url)
		}
		return found, err
	}
	awaitTraces := func(patterns ...string) {
		program.AwaitEvery(t, "the search finds the player", 200*time.Millisecond, func() error {
			found, err := search()
			for _, pattern := range patterns {
				if !slices.ContainsFunc(found, regexp.MustCompile("^"+pattern).MatchString) {
					return fmt.Errorf("nothing in %s, only %s: %v", pattern, found, err)
				}
			}
			return nil
		})
	}

	eve := f.player(t, personal+"Name")
	f.fillBoards(t)
	f.leaveTraces(t, eve, "first")
	skew(6 * day)
	awaitTraces(append(places, `snapshots/`, `segments/`, `swap/`)...)
	eve = f.player(t, personal+"Name")
	f.leaveTraces(t, eve, "second")
	awaitTraces(`log/`, `events.*/`)
	f.backend(t, "account.delete", `{"user":%q}`, eve.id)

	// The time passes in parts, because the commands that free the name and drop stored replies must age too.
	snapshots := func() string {
		names, err := filepath.Glob(filepath.Join(n.Dir, "snapshots", "0", "*.snap"))
		program.Must(t, err)
		return fmt.Sprint(names)
	}
	before := snapshots()
	skew(6*day + erasedWithin/3)
	program.Eventually(t, "the deletion leads to a snapshot", func() bool { return snapshots() != before })
	time.Sleep(timersNotice)
	skew(6*day + erasedWithin*2/3)
	time.Sleep(timersNotice)
	skew(6*day + erasedWithin)
	program.AwaitEvery(t, "the player is erased", 200*time.Millisecond, func() error {
		found, err := search()
		if len(found) > 0 {
			return fmt.Errorf("the deleted player is still in %s", found)
		}
		return err
	})
	contains(t, f.player(t, "bob").must(t, http.MethodGet, "/v2/leaderboard/small", ""), "somebody")
}

// fillBoards creates a board that moves to the swap file, one whose periods are sealed, and one that checkpoints store
// by its changes.
func (f fixture) fillBoards(t *testing.T) {
	backend := program.DialBackend(t, f.ClientAddr, f.Dir)
	for _, b := range []struct {
		name, schedule         string
		players, metadataBytes int
	}{{"small", "", 1, 0}, {"daily", "@daily", 80, 15_000}, {"large", "", 1200, 1000}} {
		create := leaderboard.CreateRequest{Board: b.name, Schedule: b.schedule}
		if b.schedule != "" {
			create.Keep = leaderboard.KeepForever
		}
		_, err := backend.CreateBoard(t.Context(), create)
		program.Must(t, err, call.Each(b.players, func(i int) error {
			r := leaderboard.WriteRequest{Board: b.name, Owner: grid.ID{1, byte(i), byte(i >> 8)}, Score: int64(i),
				Metadata: fmt.Sprintf(`{"x":"%s"}`, strings.Repeat("x", b.metadataBytes)),
				Username: "somebody"}
			_, err := backend.WriteScore(t.Context(), r)
			return err
		}))
	}
}

// leaveTraces writes personal text with every feature whose data a deletion removes.
func (f fixture) leaveTraces(t *testing.T, p player, round string) {
	send := func(method, path, body string) { p.must(t, method, path, strings.ReplaceAll(body, "EVE", personal)) }
	for _, board := range []string{"small", "daily", "large"} {
		send(http.MethodPost, "/v2/leaderboard/"+board, `{"score":"5","metadata":"{\"home\":\"EVEScore\"}"}`)
	}
	send(http.MethodPut, "/v2/account", `{"display_name":"EVEDisplay","location":"EVETown`+round+`"}`)
	send(http.MethodPost, "/v2/account/link/email", `{"email":"EVEMail@example.com","password":"a long password"}`)
	send(http.MethodPut, "/v2/storage",
		`{"objects":[{"collection":"saves","key":"`+round+`","value":"{\"a\":\"EVESave\"}"}]}`)
	other := f.player(t, "friend-"+round)
	send(http.MethodPost, "/v2/friend?usernames=friend-"+round, "")
	other.must(t, http.MethodPost, "/v2/friend?usernames="+personal+"Name", "")
	f.player(t, "asked-"+round)
	send(http.MethodPost, "/v2/friend?usernames=asked-"+round, "")
	var group struct{ ID string }
	created := other.must(t, http.MethodPost, "/v2/group", `{"name":"`+round+`","open":true}`)
	program.Must(t, json.Unmarshal([]byte(created), &group))
	send(http.MethodPost, "/v2/group/"+group.ID+"/join", "")
	p.join(t, "inn", `{"text":"`+personal+`Chat"}`)
	other.join(t, "inn", `{"text":"hello"}`)
	f.backend(t, "wallet.update", `{"changes":[{"user":%q,"amounts":{"gems":5},"metadata":%q}]}`,
		p.id, `{"why":"`+personal+`Ledger"}`)
}

func (p player) must(t *testing.T, method, path, body string) string {
	t.Helper()
	r := p.http.Do(t, method, path, body)
	if r.Status != http.StatusOK {
		t.Fatalf("%s %s: %v", method, path, r)
	}
	return r.Body
}
