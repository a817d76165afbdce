package steady

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/grid"
)

// loginsPerAccount is the average. The first login creates the account.
const loginsPerAccount = 4

// visitors are the players who only log in and leave.
type visitors struct {
	mu       sync.Mutex
	users    map[string]grid.ID // by custom ID
	failures []string
	changed  []string // custom IDs that led to two accounts
}

// AddLogins makes rate players a second connect, log in and leave.
func (p *Load) AddLogins(ctx context.Context, rate float64) {
	p.visitors = &visitors{users: map[string]grid.ID{}}
	p.work.Go(func() {
		logins := 0
		for due := range load.Schedule(p.working, time.Now(), load.Seconds(1/rate)) {
			account := logins / loginsPerAccount
			if logins%loginsPerAccount != 0 {
				account = rand.N(account + 1)
			}
			node := logins % len(p.run.Servers)
			p.work.Go(func() { p.login(ctx, node, fmt.Sprint("visitor-", account), due) })
			logins++
		}
	})
}

func (p *Load) login(ctx context.Context, node int, id string, due time.Time) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	sample := p.Logins.begin(due, 0)
	c, err := p.run.Players.Open(ctx, node, id, p.run.Players.Options)
	if err != nil {
		p.Logins.fail(sample)
		p.visitors.failed(fmt.Errorf("%s: %w", id, err))
		return
	}
	p.Logins.succeed(sample, time.Now())
	p.visitors.entered(id, c.User())
	c.Close()
}

func (v *visitors) failed(err error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.failures = append(v.failures, err.Error())
}

func (v *visitors) entered(id string, user grid.ID) {
	v.mu.Lock()
	defer v.mu.Unlock()
	earlier, known := v.users[id]
	if known && earlier != user {
		v.changed = append(v.changed, id)
	}
	v.users[id] = user
}

// checkLogins needs the load to have stopped.
func (p *Load) checkLogins() {
	v := p.visitors
	if v == nil {
		return
	}
	p.run.Check("no login failed", len(v.failures) == 0, "%d of %d failed%s",
		len(v.failures), p.Logins.count(), report.Examples(v.failures))
	p.run.Check("returning players kept their accounts", len(v.changed) == 0,
		"%d of %d changed%s", len(v.changed), len(v.users), report.Examples(v.changed))
}
