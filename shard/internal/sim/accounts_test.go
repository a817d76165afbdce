package sim

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// names lists the usernames that simulated users compete for. Some names stay reserved for most of a run.
var names = strings.Fields("ann bob cat dan eve fay gus hal ivy joe kim leo")

const (
	registrars = 2
	namedUsers = 5
	lateUser   = namedUsers - 1 // this user logs in only after the faults have ended
)

// naming is an account operation in the history: reading the username, logging in or renaming.
type naming struct {
	user   int
	name   string // requested name; empty for a read
	change bool
}

// named is the result of an account operation. The zero value means an unknown outcome, which the model always accepts.
type named struct {
	known   bool
	name    string // the username, or empty if there is no account
	created bool
}

// accounts holds each user's name, or "" if there is no account.
type accounts [namedUsers]string

// accountModel is the linearizability model for accounts. It requires usernames to be unique.
var accountModel = porcupine.Model{
	Init: func() any { return accounts{} },
	Step: func(state, in, out any) (bool, any) {
		s, i, o := state.(accounts), in.(naming), out.(named)
		was := s[i.user]
		switch {
		case i.name == "", was != "" && !i.change:
			return !o.known || o == named{known: true, name: was}, s
		case was == "" && i.change: // there is no account to change
			return !o.known, s
		case was != i.name && slices.Contains(s[:], i.name):
			return !o.known, s // the name is taken, so the operation cannot have succeeded
		}
		s[i.user] = i.name
		o.created = false // ignore this flag, since a retry finds the account already created
		return !o.known || o == named{known: true, name: i.name}, s
	},
	DescribeOperation: describe,
}

// registrar performs account operations through account.Client, as an edge does.
type registrar struct {
	*client
	accounts account.Client
	drawn    int // number of logins that requested a generated username
}

func (w *world) newRegistrar(n uint64) *registrar {
	r := &registrar{client: w.newClient(n, newNumbers(byte(n)))}
	r.accounts.Calls = slotCalls{client: r.client}
	return r
}

// operate reads, logs in to or renames a random account.
func (r *registrar) operate() {
	if r.rand.IntN(8) == 0 {
		r.draw()
		return
	}
	in := naming{user: r.rand.IntN(lateUser)}
	if r.rand.IntN(3) > 0 {
		in.name, in.change = names[r.rand.IntN(len(names))], r.rand.IntN(2) == 0
	}
	r.observe(in)
}

// observe runs an account operation and records it in the history.
func (r *registrar) observe(in naming) (err error) {
	ctx, id, out := context.Background(), account.Identity{Provider: "custom", ID: fmt.Sprint("user", in.user)},
		named{known: true}
	o := porcupine.Operation{ClientId: r.name, Input: in, Call: r.w.event()}
	switch {
	case in.name == "":
		out.name, err = nameOf(r.accounts.Get(ctx, id.User()))
	case in.change:
		out.name, err = in.name, r.accounts.Rename(ctx, id.User(), in.name)
		if fault.CodeOf(err) == fault.NotFound { // record it as a read that found no account
			in = naming{user: in.user}
			o.Input, out.name, err = in, "", nil
		}
	default:
		before := r.unsureCreates
		var x *account.Account
		x, out.created, err = r.accounts.Login(ctx, account.Registration{Identity: id, Name: in.name}, true)
		out.name, err = nameOf(x, err)
		if err == nil && r.unsureCreates > before {
			r.recordLostAttempt(o)
		}
	}
	o.Output, o.Return = out, r.w.event()
	switch code := fault.CodeOf(err); {
	case code == fault.AlreadyExists: // somebody has the name, or has reserved it
		r.w.count("names that were taken", 1)
		return err
	case err == nil:
	case code != fault.Unavailable && code != fault.Aborted:
		r.w.failIf(true, "%+v: %v", in, err)
		return err
	case in.name == "" || !fault.Of(err).Unknown:
		return err // omit it from the history, since nothing was changed or read
	default:
		o.Output, o.Return = named{}, math.MaxInt64
		r.name = r.w.name()
	}
	if err == nil && in.change {
		r.w.count("names set", 1)
	}
	r.w.record(o, err == nil)
	return err
}

// recordLostAttempt records a login's earlier attempt as an operation of its own. It may have created the account, and
// the next attempt then returns that account with any changes that others have made in between.
func (r *registrar) recordLostAttempt(login porcupine.Operation) {
	login.ClientId = r.w.name()
	login.Output = named{}
	login.Return = math.MaxInt64
	r.w.record(login, false)
}

// nameOf returns the username from an account lookup, or "" if the account does not exist.
func nameOf(x *account.Account, err error) (string, error) {
	switch {
	case err == nil:
		return x.Username, nil
	case fault.CodeOf(err) == fault.NotFound:
		return "", nil
	}
	return "", err
}

// draw logs in a new user without a username. No other client uses the account, so the replies are predictable.
func (r *registrar) draw() bool {
	ctx := context.Background()
	id := account.Identity{Provider: "custom", ID: fmt.Sprint("new", r.numbers.id[0], r.drawn)}
	r.drawn++
	x, created, err := r.accounts.Login(ctx, account.Registration{Identity: id}, true)
	if err != nil {
		return false
	}
	r.w.count("names drawn", 1)
	again, err := nameOf(r.accounts.Get(ctx, id.User()))
	r.w.failIf(err == nil && again != x.Username,
		"a new user is called %q, created: %v, and then %q, %v", x.Username, created, again, err)
	return err == nil
}

// settleAccounts has a new user try every name, then appends all final usernames to the history.
func (w *world) settleAccounts() {
	r := w.newRegistrar(22)
	r.patient = true
	for _, name := range names {
		err := r.observe(naming{user: lateUser, name: name, change: true})
		w.failIf(err != nil && fault.CodeOf(err) != fault.AlreadyExists, "rename: %v", err)
	}
	for user := range namedUsers {
		err := r.observe(naming{user: user})
		w.failIf(err != nil, "no account can be read in the healed world: %v", err)
	}
	w.failIf(!r.draw(), "nobody new can log in to the healed world")
}

// slotCalls implements the part of grid.Calls that account.Client needs, over a simulated client.
type slotCalls struct {
	grid.Calls
	*client
}

// Seen implements grid.Calls.
func (slotCalls) Seen(grid.ID) {}

// Random implements grid.Calls.
func (c slotCalls) Random(b []byte) {
	defer c.takeTurn()()
	for i := range b {
		b[i] = byte(c.rand.Uint32())
	}
}

// Query implements grid.Calls.
func (c slotCalls) Query(
	_ context.Context, s grid.Slot, kind grid.Kind, body []byte,
) (reply []byte, err error) {
	defer c.takeTurn()()
	for until := time.Now().Add(giveUp / 4); time.Now().Before(until); c.nextNode() {
		reply, err = c.query(grid.Leader, s, kind, body)
		if fault.CodeOf(err) != fault.Unavailable {
			break
		}
	}
	return reply, err
}

// Call implements grid.Calls, for reads.
func (c slotCalls) Call(
	_ context.Context, caller grid.Caller, kind grid.Kind, q grid.Request,
) ([]byte, error) {
	defer c.takeTurn()()
	was := c.caller
	c.caller = caller
	defer func() { c.caller = was }()
	reply, ok := c.read(grid.Leader, kind, q)
	if !ok {
		return nil, errDown
	}
	return reply, nil
}

// Repeat implements grid.Calls. It uses request IDs, so a retry returns the original reply.
func (c slotCalls) Repeat(
	ctx context.Context, s grid.Slot, kind grid.Kind, body []byte,
) ([]byte, error) {
	return c.Command(ctx, s, kind, body)
}

// Command implements grid.Calls. It occasionally simulates a gateway that crashes after reserving a username but before
// updating the account, which leaves the name reserved.
func (c slotCalls) Command(
	_ context.Context, s grid.Slot, kind grid.Kind, body []byte,
) ([]byte, error) {
	defer c.takeTurn()()
	if (kind == account.KindCreate || kind == account.KindSetName) && !c.patient && c.rand.IntN(16) == 0 {
		return nil, errDown
	}
	a, fate := c.repeat(kind, grid.MarkOf(body), func() (grid.Slot, []byte) { return s, body })
	if kind == account.KindCreate && fate == unknown {
		c.unsureCreates++
	}
	switch {
	case fate != done:
		return nil, &fault.Error{Code: fault.Unavailable, Message: "no answer", Unknown: fate == unknown}
	case a.status != 0:
		in := pack.NewCursor(a.body)
		refusal, err := fault.Decode(&in)
		c.w.failIf(err != nil || refusal.Unknown, "a command was forgotten: %v, %v", refusal, err)
		return nil, refusal
	}
	return a.body, nil
}
