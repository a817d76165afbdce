package aged

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/internal/readback"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/client"
)

const (
	sessionEvery   = 500 * time.Millisecond
	sessionTimeout = 30 * time.Second
	matchInputs    = 10
	lobby          = "lobby"
	readsAtOnce    = 16
)

// sessions simulates new players. Each signs up, sends inputs in a relayed match, saves, sends a
// chat message and leaves.
type sessions struct {
	addrs   []string
	started atomic.Int64

	mu    sync.Mutex
	acked []*session // the sessions that have signed up
}

// session holds the writes that one player saw acknowledged.
type session struct {
	login   string // the custom ID, which is also the text of the save and of the message
	user    grid.ID
	saved   bool
	message uint64 // the number in the lobby, or 0
}

func newSessions(places []process.Place) *sessions {
	s := &sessions{}
	for _, p := range places {
		s.addrs = append(s.addrs, p.Client)
	}
	return s
}

// start begins sessions at a fixed rate until stop is called. Stop waits for the running sessions,
// and returns the errors of the failed ones. It may be called repeatedly.
func (s *sessions) start(ctx context.Context) (stop func() []error) {
	arriving, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	var failures []error
	running.Go(func() {
		for range load.Schedule(arriving, time.Now(), sessionEvery) {
			running.Go(func() {
				err := s.play(ctx)
				if err != nil {
					s.mu.Lock()
					defer s.mu.Unlock()
					failures = append(failures, err)
				}
			})
		}
	})
	return func() []error {
		cancel()
		running.Wait()
		return failures
	}
}

// play runs one session.
func (s *sessions) play(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, sessionTimeout)
	defer cancel()
	number := int(s.started.Add(1))
	x := &session{login: fmt.Sprint("newcomer-", number)}
	cluster := process.Throng{Addr: strings.Join(s.addrs, ",")}
	c, err := cluster.Dial(ctx, client.Options{Credential: client.Custom(x.login)})
	if err != nil {
		return err
	}
	defer c.Close()
	x.user = c.User()
	s.mu.Lock()
	s.acked = append(s.acked, x)
	s.mu.Unlock()
	err = playMatch(ctx, c)
	if err != nil {
		return fmt.Errorf("play a match: %w", err)
	}
	_, err = c.WriteObjects(ctx, x.save())
	if err != nil {
		return fmt.Errorf("save: %w", err)
	}
	x.saved = true
	room, err := c.Join(ctx, lobby, client.JoinOptions{})
	if err != nil {
		return fmt.Errorf("join the lobby: %w", err)
	}
	sent, err := room.Send(ctx, x.login)
	if err != nil {
		return fmt.Errorf("chat: %w", err)
	}
	x.message = sent.Seq
	return nil
}

func playMatch(ctx context.Context, c *client.Client) error {
	match, err := c.CreateMatch(ctx)
	if err != nil {
		return err
	}
	for range matchInputs {
		err := match.Send(ctx, 1, []byte("input"))
		if err != nil {
			return err
		}
	}
	return match.Leave(ctx)
}

func (x *session) save() storage.Object {
	return storage.Object{Collection: "saves", Key: "main", Owner: x.user,
		Value: fmt.Sprintf(`{"login":%q}`, x.login)}
}

// verify describes each session that has lost an acknowledged write. No session may be running.
func (s *sessions) verify(ctx context.Context, backend *client.Client) ([]string, error) {
	room, err := backend.Join(ctx, lobby, client.JoinOptions{})
	if err != nil {
		return nil, err
	}
	messages := map[uint64]string{}
	_, err = readback.Messages(ctx, room, func(m chat.Message) { messages[m.Seq] = m.Content })
	if err != nil {
		return nil, err
	}
	lost := make([]string, len(s.acked))
	err = load.Each(ctx, len(s.acked), readsAtOnce, func(i int) (err error) {
		lost[i], err = s.acked[i].verify(ctx, backend, messages)
		return err
	})
	return slices.DeleteFunc(lost, func(text string) bool { return text == "" }), err
}

// verify describes a write of the session that is missing, or returns "".
func (x *session) verify(
	ctx context.Context, backend *client.Client, messages map[uint64]string,
) (string, error) {
	_, err := backend.FindAccount(ctx, account.FindRequest{User: x.user})
	if fault.CodeOf(err) == fault.NotFound {
		return x.login + " has no account", nil
	}
	if err != nil {
		return "", err
	}
	save := x.save()
	stored, err := backend.ReadObjects(ctx, save.ID())
	switch {
	case err != nil:
		return "", err
	case x.saved && (len(stored) != 1 || stored[0].Value != save.Value):
		return fmt.Sprintf("%s has the save %+v", x.login, stored), nil
	case x.message != 0 && messages[x.message] != x.login:
		return fmt.Sprintf("the message of %s is %q", x.login, messages[x.message]), nil
	}
	return "", nil
}
