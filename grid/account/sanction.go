package account

import (
	"cmp"
	"context"
	"errors"
	"math"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

const (
	kindSanction grid.Kind = 0x05b0
	// sanctionLevel introduced kindSanction.
	sanctionLevel = 5
	// A backend's commands. Unlike kindSanction, they recognise a retry by its request id.
	kindExtendBan  grid.Kind = 0x05b1
	kindExtendMute grid.Kind = 0x05b2
	// extendLevel introduced kindExtendBan and kindExtendMute.
	extendLevel = 8
	// sanctionMemory is how long a slot recognises a repeated sanction.
	sanctionMemory = 30 * 24 * time.Hour
)

// ErrLonger refuses a sanction that would end the player's ban or mute sooner.
var ErrLonger = fault.Define(fault.FailedPrecondition, "account.longer_sanction",
	"the player's current ban or mute lasts longer: use the option shorten to replace it")

// Sanction is a ban, unless MuteSeconds or Username is set.
type Sanction struct {
	User        grid.ID
	Reason      string
	BanUntil    int64 // Unix microseconds; 0 for a permanent ban
	MuteSeconds int64
	Username    string // replaces the username, and clears the display name
	Shorten     bool   // replace a ban or mute that lasts longer
}

// Command is an encoded command for a user's slot.
type Command struct {
	Kind grid.Kind
	Body []byte
}

// sanctionCommand applies another command at most once.
//
//codec:generate command append=.append
type sanctionCommand struct {
	id      grid.ID
	kind    uint16
	shorten bool
	body    `codec:"inline"`
}

// Prepare checks a sanction, reserves its username, and returns its commands. They may be delivered
// late or repeatedly.
func (n *Sanction) Prepare(ctx context.Context, s *grid.Services) (all []Command, _ error) {
	c := Client{Calls: s.Calls}
	x, err := c.Get(ctx, n.User)
	mute := MuteRequest{User: n.User, Seconds: n.MuteSeconds, Reason: n.Reason}
	if err = cmp.Or(err, mute.validate()); err != nil {
		return nil, err
	}
	add := func(kind grid.Kind, b body) {
		b.user = n.User
		r := sanctionCommand{kind: uint16(kind), shorten: n.Shorten, body: b}
		err = cmp.Or(err, r.check(x, s.Clock.Micros()))
		s.Calls.Random(r.id[:])
		all = append(all, Command{kindSanction, r.append(nil)})
	}
	switch {
	case n.Username != "":
		r := body{user: n.User, handle: nameHandle(n.Username)}
		if err = CheckName(n.Username); err == nil {
			err = c.hold(ctx, &r)
		}
		add(KindSetName, r)
		add(KindSetDisplayName, body{})
	case n.MuteSeconds > 0:
		add(kindSetMuted, body{text: n.Reason, until: n.MuteSeconds})
	default:
		add(KindSetBanned, body{flag: true, text: n.Reason, until: n.BanUntil})
	}
	if errors.Is(err, ErrLonger) { // the caller may rely on the longer sanction
		err = cmp.Or(AwaitCaches(ctx, s.Calls, n.User), err)
	}
	return all, err
}

// Impose applies a sanction.
func (n *Sanction) Impose(ctx context.Context, s *grid.Services) error {
	all, err := n.Prepare(ctx, s)
	for i := 0; i < len(all) && err == nil; i++ {
		_, err = s.Calls.Command(ctx, grid.SlotOf(n.User[:]), all[i].Kind, all[i].Body)
	}
	n.Await(ctx, s)
	return err
}

// Await waits briefly until the player's connections know of an applied mute or name.
func (n *Sanction) Await(ctx context.Context, s *grid.Services) {
	handlers{Client: &Client{Calls: s.Calls}, services: *s}.awaitGateways(ctx, n.User)
}

// extending returns the handler of a command that acts like another kind, but refuses to replace a
// longer ban or mute.
func extending(kind grid.Kind) grid.Handler[*Accounts] {
	return changing(func(a *Accounts, t *grid.Turn, x *Account, b body) error {
		r := sanctionCommand{kind: uint16(kind), body: b}
		if err := r.check(x, t.Stamp); err != nil {
			return err
		}
		return sanctions[kind](a, t, x, b)
	})
}

func (r *sanctionCommand) check(x *Account, now int64) error {
	kind := grid.Kind(r.kind)
	ban := kind == KindSetBanned && x.Banned &&
		now < r.until && r.until < cmp.Or(x.BanUntil, math.MaxInt64)
	if !r.shorten && (ban || kind == kindSetMuted && r.until < (x.MutedUntil-now)/1_000_000) {
		return ErrLonger
	}
	return nil
}

var sanctions = map[grid.Kind]func(*Accounts, *grid.Turn, *Account, body) error{
	KindSetBanned: (*Accounts).setBanned, kindSetMuted: (*Accounts).setMuted,
	KindSetName: (*Accounts).setName, KindSetDisplayName: (*Accounts).setDisplayName,
}

func (a *Accounts) sanction(t *grid.Turn, r sanctionCommand) error {
	x, apply := a.account(r.user), sanctions[grid.Kind(r.kind)]
	if x == nil || apply == nil {
		return errNone
	} else if a.spend(t, spendCommand{digest: r.id}) != nil {
		return nil // already applied, and perhaps lifted since
	}
	err := r.check(x, t.Stamp)
	if err == nil {
		err = apply(a, t, x, r.body)
	}
	// If the reservation has expired, use random letters in this slot, which need none.
	for id := r.id; errors.Is(err, errLate); id = grid.ClientID(id, []byte("name")) {
		err = a.setName(t, x, body{handle: nameHandle(LettersOf(id))})
	}
	// Remember a refused command too, so that it cannot take effect later.
	return cmp.Or(err, a.spend(t, spendCommand{digest: r.id, life: sanctionMemory.Microseconds()}))
}
