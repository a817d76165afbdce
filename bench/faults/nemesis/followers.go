package nemesis

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/wire"
)

const (
	followName = "nemesis/followers"
	// followedEach is the number of followed players in a round.
	followedEach = 24
	// staleStatus is the planted bug that this workload must find.
	staleStatus = "stale-status"
)

// followLoad is a workload in which a Nakama socket on each node follows players on all nodes. Each
// player changes its status only once in a round, so that no later change hides a lost one.
type followLoad struct {
	sockets []*statusSocket // the followed players, then one follower per node
	streams []*client.Stream
	changed int // number of players that have changed their status
}

// statusSocket is a Nakama client, with the statuses that it has received.
type statusSocket struct {
	player.Device
	user grid.ID

	mu    sync.Mutex
	shown map[string]string // statuses of other users, by session id
}

// open connects the followed players and their followers. It also connects an observer, which reads
// the actual statuses for comparison.
func (f *followLoad) open(ctx context.Context, w *world, guests *player.Crowd, round int) error {
	observer, err := guests.Dial(ctx, round, fmt.Sprint("nemesis-observer-", round))
	if err != nil {
		return err
	}
	var ids []string
	for i := range followedEach + w.nodes {
		name := fmt.Sprintf("nemesis-status-%d-%d", round, i)
		s := &statusSocket{user: grid.UserID(wire.ProviderCustom, name), shown: map[string]string{}}
		s.Dial = player.TCP(w.Cluster.Nodes[i%w.nodes].Place.Client, nil)
		f.sockets = append(f.sockets, s)
		if i >= followedEach {
			s.connect(ctx, name, ids)
			continue
		}
		s.connect(ctx, name, nil)
		stream, err := observer.Follow(ctx, s.user)
		if err != nil {
			return fmt.Errorf("follow a player: %w", err)
		}
		ids, f.streams = append(ids, `"`+s.user.String()+`"`), append(f.streams, stream)
	}
	if !slices.ContainsFunc(f.sockets[followedEach:], (*statusSocket).HasSocket) {
		w.Logf("round %d does not check statuses: no follower could connect", round)
	}
	return nil
}

// connect opens the socket and follows users. If the node is still recovering from the previous
// fault, the socket stays closed and takes no part in the round.
func (s *statusSocket) connect(ctx context.Context, name string, ids []string) {
	ctx, cancel := context.WithTimeout(ctx, helloTimeout)
	defer cancel()
	if s.Login(ctx, player.APIKey, name, true) != nil || s.Connect(ctx, s) != nil {
		s.Close()
		return
	}
	reply, err := s.Send(ctx, "status_follow", `{"user_ids":[`+strings.Join(ids, ",")+`]}`)
	if s.Pushed(reply); err != nil {
		s.Close()
	}
}

// Pushed records the statuses in a status event or in a status_follow reply. It implements
// player.SocketEvents.
func (s *statusSocket) Pushed(message []byte) {
	type presences []struct {
		User    string `json:"user_id"`
		Session string `json:"session_id"`
		Status  string
	}
	var m struct {
		Status struct{ Presences presences }
		Event  struct{ Joins, Leaves presences } `json:"status_presence_event"`
	}
	_ = json.Unmarshal(message, &m) // a decode error shows up later as a missing status
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range m.Event.Leaves {
		delete(s.shown, p.Session)
	}
	for _, p := range append(m.Status.Presences, m.Event.Joins...) {
		if p.User != s.user.String() {
			s.shown[p.Session] = p.Status
		}
	}
}

// Disconnected implements player.SocketEvents.
func (s *statusSocket) Disconnected() {}

// change makes the next player change its status or leave. It does not matter whether that
// succeeds, because check reads the outcome from the cluster.
func (f *followLoad) change(ctx context.Context, random *rand.Rand) error {
	if f.changed == followedEach {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, backoffMax)
	defer cancel()
	if s := f.sockets[f.changed]; s.HasSocket() && random.IntN(3) > 0 {
		_, _ = s.Send(ctx, "status_update", `{"status":"changed"}`)
	} else {
		s.Close()
	}
	f.changed++
	return nil
}

// check waits until every follower that is still connected shows the true statuses.
func (f *followLoad) check(ctx context.Context) (v verdict) {
	var err error
	if !process.Poll(ctx, deliveryTimeout, 100*time.Millisecond, func() bool {
		err = f.compare(ctx)
		return err == nil
	}) {
		v.lose("%s: %v", followName, err)
	}
	return v
}

func (f *followLoad) compare(ctx context.Context) error {
	want := map[string]string{}
	for _, stream := range f.streams {
		page, err := stream.Presences(ctx, 0, 0)
		if err != nil {
			return fmt.Errorf("read a status: %w", err)
		}
		for _, m := range page.Members {
			want[alias.OfSession(m.Session).String()] = m.Status
		}
	}
	for i, s := range f.sockets[followedEach:] {
		s.mu.Lock()
		got := maps.Clone(s.shown)
		s.mu.Unlock()
		if maps.Equal(got, want) || !s.HasSocket() {
			continue
		}
		// The node may have closed this connection during a partition. Send a ping to find out.
		pinging, cancel := context.WithTimeout(ctx, callTimeout)
		_, err := s.Send(pinging, "ping", "{}")
		if cancel(); err == nil {
			return fmt.Errorf("follower %d shows the statuses %q, want %q", i, got, want)
		}
	}
	return nil
}

func (f *followLoad) close() {
	for _, s := range f.sockets {
		s.Close()
	}
	*f = followLoad{}
}
