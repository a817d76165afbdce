package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	calls "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/wallet"
)

// The cup is a plain match that ticks and never ends by itself. It awards prizes in its ticks, directly and through
// tasks, and for the signals of the payroll's jobs. Each prize has a wallet of its own.

const (
	cupModule = "cup"
	// prizeEvery is how rarely a tick awards a prize in each of the two ways.
	prizeEvery = 12
)

type cupState struct {
	Luck    int64          // depends on the random numbers of all ticks
	Prizes  []int64        // their amounts
	Signals map[string]int // how often each job's signal has been handled
}

// prize is also the data of a task.
type prize struct {
	Cup    grid.ID
	Number int
	Amount int64
}

func (p prize) user() grid.ID { return grid.UserID(p.Cup.String(), strconv.Itoa(p.Number)) }

func (p prize) pay(ctx context.Context, l *life) error {
	change := wallet.Change{User: p.user(), Amounts: wallet.Amounts{"times": 1, "amount": p.Amount}}
	_, err := calls.Do(ctx, job.WithHistory(l.calls), backend, wallet.Update,
		&wallet.UpdateRequest{Changes: []wallet.Change{change}})
	return err
}

// cups has the last state of each cup, which is nil until it has ended. A failed creation may leave a cup too.
type cups struct {
	mu   sync.Mutex
	last map[grid.ID]*cupState
}

func (c *cups) note(id grid.ID, last *cupState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.last[id] == nil {
		c.last[id] = last
	}
}

func (c *cups) all() (ids []grid.ID, last map[grid.ID]*cupState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	ids = slices.SortedFunc(maps.Keys(c.last), func(a, b grid.ID) int { return slices.Compare(a[:], b[:]) })
	return ids, maps.Clone(c.last)
}

// cupMatch implements authoritative.Handler.
type cupMatch struct {
	authoritative.Handler // it has no players, so it needs few of the methods
	w                     *world
	life                  *life
	host                  authoritative.Dispatcher
	id                    grid.ID
	state                 cupState
}

func (*cupMatch) Rules() authoritative.Rules {
	return authoritative.Rules{Defined: true, Ends: true, HasEmptyTime: true, EmptyTime: authoritative.Forever}
}

func (c *cupMatch) Init([]byte) (authoritative.Settings, error) {
	c.state.Signals = map[string]int{}
	c.w.payroll.cups.note(c.id, nil)
	return authoritative.Settings{Rate: 10, Checkpoint: time.Second}, nil
}

func (c *cupMatch) Save() ([]byte, error) { return json.Marshal(c.state) }
func (*cupMatch) Terminate(int64) error   { return nil }

func (c *cupMatch) Restore(_ int64, _ authoritative.Settings, state []byte) error {
	return json.Unmarshal(state, &c.state)
}

func (c *cupMatch) award() prize {
	c.state.Prizes = append(c.state.Prizes, 1+c.state.Luck)
	return prize{c.id, len(c.state.Prizes) - 1, 1 + c.state.Luck}
}

// Loop does not catch the error of a payment, which must not end the match.
func (c *cupMatch) Loop(int64, []authoritative.Input) error {
	around := c.host.Surroundings()
	seed := around.Seed()
	c.state.Luck += int64(seed[0])
	switch seed[1] % prizeEvery {
	case 0:
		return c.award().pay(around, c.life)
	case 1:
		return c.host.AddTask("pay", toJSON(c.award()))
	}
	return nil
}

func (c *cupMatch) Signal(_ int64, number string) (string, error) {
	c.state.Signals[number]++
	return "", c.host.AddTask("pay", toJSON(c.award()))
}

func (c *cupMatch) Ended(_ int64, reason string) error {
	c.w.failIf(reason != "stopped", "the cup has ended as %s", reason)
	c.w.payroll.cups.note(c.id, &c.state)
	return nil
}

func (p *payroll) runTask(ctx context.Context, l *life, j job.Job) error {
	var owed prize
	err := json.Unmarshal([]byte(j.Data), &owed)
	p.w.failIf(err != nil, "decode a task: %v", err)
	p.w.count("runs of a cup's tasks", 1)
	return owed.pay(ctx, l)
}

// openCup creates the cup, unless that has succeeded before.
func (p *payroll) openCup(ctx context.Context, l *life) {
	if p.cup != (grid.ID{}) {
		return
	}
	request := &authoritative.CreateRequest{Module: cupModule}
	created, err := calls.Do(ctx, l.calls, backend, authoritative.Create, request)
	if err == nil && !l.crashed.Load() {
		p.cup = created.ID
	}
}

// signalCup reports whether the cup has answered a job's signal. It may have ended, or not be known yet.
func signalCup(ctx context.Context, l *life, cup, number string) (isAnswered bool, _ error) {
	id, _ := grid.ParseID(cup)
	if id == (grid.ID{}) {
		return false, nil
	}
	_, err := calls.Do(ctx, job.WithHistory(l.calls), backend, authoritative.Signal,
		&authoritative.SignalRequest{ID: id, Data: number})
	if fault.CodeOf(err) == fault.NotFound {
		return false, nil
	}
	return err == nil, err
}

// closeCups ends the cups, as an operator.
func (p *payroll) closeCups() {
	p.w.await(settleWithin, func() string {
		ids, _ := p.cups.all()
		for _, id := range ids {
			l := p.w.nodes[0].gateway()
			if l == nil {
				return "the first node is down"
			}
			ctx, cancel := context.WithTimeout(l.ctx, askWithin)
			err := l.matches.Stop(ctx, id)
			cancel()
			if err != nil && fault.CodeOf(err) != fault.NotFound {
				return fmt.Sprint("a cup does not end: ", err)
			}
		}
		return ""
	})
}

// checkCups compares the wallets with the cups' last states. It returns what has not happened yet.
func (p *payroll) checkCups() string {
	const undoneMax = 10 // prizes that a crash may have taken back, beyond the last one
	ids, last := p.cups.all()
	if p.cup != (grid.ID{}) && last[p.cup] == nil {
		return "the cup has not run ended"
	}
	for _, id := range ids {
		var amounts []int64
		if last[id] != nil {
			amounts = last[id].Prizes
		}
		for number := range len(amounts) + undoneMax {
			paid, err := wallet.OfUser(context.Background(), p.w.records.store, prize{Cup: id, Number: number}.user())
			p.w.failIf(err != nil, "read a wallet: %v", err)
			want := wallet.Amounts{}
			if number < len(amounts) {
				want = wallet.Amounts{"times": 1, "amount": amounts[number]}
			}
			if maps.Equal(paid, want) {
				continue
			}
			problem := fmt.Sprintf("the cup's prize %d has paid %v instead of %v", number, paid, want)
			p.w.failIf(len(paid) > 0, "%s", problem)
			return problem
		}
	}
	return ""
}

// checkSignal checks that the cup has handled a job's signal once if it has answered, and never twice.
func (p *payroll) checkSignal(number int, isAnswered bool) {
	_, last := p.cups.all()
	if cup := last[p.cup]; cup != nil {
		times := cup.Signals[strconv.Itoa(number)]
		isLost := isAnswered && times == 0
		p.w.failIf(isLost || times > 1, "the cup has handled the signal %d %d times", number, times)
	}
}
