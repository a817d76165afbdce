package leaderboard

import (
	"bytes"
	"cmp"
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// stripe identifies one partition of a striped board. Stripe 0, the root, is stored under the
// board's name and has all settings. Each other stripe is stored as a separate board, in the slot
// that its key hashes to.
type stripe struct {
	name   string // the board's name
	born   int64  // the board's creation time, so that a recreated board gets new stripe keys
	of     int    // the total number of stripes
	number int
}

// keyBytesMax is the maximum length of a stripe key. A key is the board's name, a zero byte, and
// three numbers separated by dots: the creation time in hexadecimal, the stripe count and the
// stripe number.
const keyBytesMax = BoardNameBytesMax + 1 + 16 + 1 + 2 + 1 + 2

// append appends the key of the stripe.
func (s *stripe) append(b []byte) []byte {
	b = append(append(b, s.name...), 0)
	b = append(strconv.AppendUint(b, uint64(s.born), 16), '.')
	b = append(strconv.AppendInt(b, int64(s.of), 10), '.')
	return strconv.AppendInt(b, int64(s.number), 10)
}

func (s *stripe) key() string { return string(s.append(nil)) }

// parseStripe parses a stripe key, accepting only the canonical form. s.name aliases the key.
func parseStripe(key string) (s stripe, ok bool) {
	name, rest, cut := strings.Cut(key, "\x00")
	born, rest, _ := strings.Cut(rest, ".")
	of, number, _ := strings.Cut(rest, ".")
	if !cut || len(key) > keyBytesMax {
		return s, false
	}
	at, err := strconv.ParseUint(born, 16, 64)
	s = stripe{name: name, born: int64(at), of: digits(of), number: digits(number)}
	if err != nil || s.of < 2 || s.of > StripesMax || s.number >= s.of {
		return stripe{}, false
	}
	var room [keyBytesMax]byte
	if string(s.append(room[:0])) != key {
		return stripe{}, false
	}
	return s, true
}

// digits parses a small decimal number. Errors are ignored, because parseStripe checks the result
// by encoding it again.
func digits(text string) int {
	n, _ := strconv.ParseUint(text, 10, 7)
	return int(n)
}

// displayName returns the board name that clients use, by stripping any internal suffix from a key.
func displayName(key string) string {
	name, _, _ := strings.Cut(key, "\x00")
	return name
}

// NameOf returns the board name in a routing key, without any stripe suffix. The result aliases
// key.
func NameOf(key []byte) []byte {
	name, _, _ := bytes.Cut(key, []byte{0})
	return name
}

// stripeOf returns the number of an owner's stripe. It scrambles the owner's hash first, because
// the hash table in ranking.Set uses the same hash. Without scrambling, all owners in a stripe
// would have similar hashes, and that table would fill unevenly.
func stripeOf(owner *grid.ID, of int) int {
	mixed := xxhash.Sum64(owner[:]) * 0x9e3779b97f4a7c15
	return int(mixed >> 32 * uint64(of) >> 32)
}

// stripe returns the identifier of the board's stripe with the given number. x must be the board's
// first stripe, because only that stripe stores the stripe count and creation time.
func (x *board) stripe(number int) stripe {
	return stripe{name: x.name, born: x.born, of: x.stripes, number: number}
}

// stripeCommand creates a stripe.
//
//codec:generate command
type stripeCommand struct {
	key      string `codec:"stripeKey"`
	end      int64  // the end of the board's current period
	settings `codec:"inline"`
}

// unstripeCommand drops a stripe, or confirms that it was dropped.
//
//codec:generate command
type unstripeCommand struct {
	key string `codec:"stripeKey"`
}

// createStripes asks other slots to create a new board's stripes, starting from stripe 1.
func (x *board) createStripes(o grid.Outbox) {
	for number := 1; number < x.stripes; number++ {
		s := x.stripe(number)
		c := stripeCommand{s.key(), x.now.end, x.settings}
		o.Send(grid.SlotOf(c.key), kindStripe, appendStripeCommand(nil, c))
	}
}

// dropStripes sends the outbox messages that drop a deleted board's stripes. It returns a tombstone
// that reserves the board's name until all stripes are gone. Without the tombstone, a write to a
// leftover stripe could be mistaken for a write to a new board with the same name.
func (x *board) dropStripes(gen uint64, o grid.Outbox) *board {
	left := &board{gen: gen, name: x.name, born: x.born, now: period{set: ranking.New(gen)}}
	left.stripes = x.stripes
	for number := 1; number < x.stripes; number++ {
		s := x.stripe(number)
		key := s.key()
		o.Send(grid.SlotOf(key), kindUnstripe, appendUnstripeCommand(nil, unstripeCommand{key}))
		left.leaving |= 1 << number
	}
	return left
}

// addStripe creates a stripe in this slot at the request of the board's own slot. It is idempotent.
func (b *Boards) addStripe(_ *grid.Turn, c stripeCommand) error {
	switch err := c.check(); {
	case err != nil:
		return err
	case c.end < 0 || c.end > endMax || !c.hasPeriods() && c.end != 0:
		return fault.New(fault.InvalidArgument, "a stripe whose first period ends at %d", c.end)
	case b.stripes >= StripesPerSlotMax:
		return fault.New(fault.ResourceExhausted,
			"the slot has %d stripes, the most it may", b.stripes)
	}
	if _, there := b.byName.Get(c.key); there {
		return nil
	}
	x := &board{gen: b.gen, name: strings.Clone(c.key), settings: c.settings}
	x.part, _ = parseStripe(x.name)
	x.now = period{end: c.end, set: ranking.New(b.gen)}
	// Derive the tournament round from the period end in the message, not from the current time.
	// The stripe then starts in the same round as its board, even if the message arrives late.
	x.window = x.windowAt(cmp.Or(c.end, endMax)*second - 1)
	b.add(x)
	return nil
}

// dropStripe deletes a stripe of a deleted board, and sends a confirmation to the board's own slot.
func (b *Boards) dropStripe(t *grid.Turn, c unstripeCommand) error {
	if x, there := b.byName.Get(c.key); there {
		b.drop(x)
	}
	t.Outbox.Send(grid.SlotOf(displayName(c.key)), kindUnstriped, appendUnstripeCommand(nil, c))
	return nil
}

// dropRoot records that one stripe of a deleted board is gone. Once all stripes are gone, it makes
// the board's name available again.
func (b *Boards) dropRoot(_ *grid.Turn, m unstripeCommand) error {
	s, _ := parseStripe(m.key)
	x, there := b.byName.Get(s.name)
	if !there || x.born != s.born || x.leaving == 0 {
		return nil
	}
	b.drop(x)
	if left := x.leaving &^ (1 << s.number); left != 0 {
		c := *x
		c.leaving = left
		b.add(&c)
	}
	return nil
}

// readStripeKey reads the key of a stripe other than stripe 0. The result aliases the input.
func readStripeKey(in *pack.Cursor) (string, error) {
	key, err := readBoardName(in)
	if s, ok := parseStripe(key); err == nil && (!ok || s.number == 0) {
		err = fault.New(fault.InvalidArgument, "%q is not the key of a stripe", key)
	}
	return key, err
}

// write is implemented by the requests that change a record. Such a request can be redirected to a
// stripe.
type write interface {
	board() string
	rename(key string)
	appendBody(b []byte, by sender) []byte
}

// errRedirect signals that a write must go to another slot.
var errRedirect = errors.New("the owner's stripe or names are at another slot")

// redirect returns the grid.Redirect for a write that cannot be executed in this slot. The write is
// sent:
//
//   - to the owner's slot to look up the names, or back from there;
//   - from the board's own slot to the owner's stripe;
//   - to the board's own slot, if the edge's cache named a stripe that does not exist.
func (b *Boards) redirect(t *grid.Turn, w write, owner *grid.ID, by sender) error {
	if by.forNames(t, w.board()) {
		by.learn(t, *owner)
		return &grid.Redirect{Slot: grid.SlotOf(w.board()), Body: w.appendBody(nil, by)}
	}
	if x, ok := b.get(w.board()); ok {
		if x.holds(owner) {
			by.asked = true
			return &grid.Redirect{Slot: grid.SlotOf(owner[:]), Body: w.appendBody(nil, by)}
		}
		s := x.stripe(stripeOf(owner, x.stripes))
		key := s.key()
		w.rename(key)
		by.fresh = true
		return &grid.Redirect{Slot: grid.SlotOf(key), Body: w.appendBody(nil, by)}
	}
	s, _ := parseStripe(w.board())
	if by.fresh {
		return notYet(beingCreated, s.name)
	}
	w.rename(s.name)
	return &grid.Redirect{Slot: grid.SlotOf(s.name), Body: w.appendBody(nil, by)}
}

var errPlace = fault.New(fault.InvalidArgument, "invalid record position in a tally query")

// The formats for notYet. Apply returns these texts, so they must not change.
const (
	beingCreated = "board %q was just made and is not ready at all its slots: ask again"
	beingDeleted = "board %q was just deleted and is not gone from all its slots: ask again"
)

// notYet returns the retryable error for a board whose stripes are still being created or deleted.
func notYet(format string, name string) error {
	e := fault.New(fault.Unavailable, format, name)
	e.Retry = 20 * time.Millisecond
	return e
}

// tally counts how many of a stripe's records rank before each given sort key. The query is [stripe
// key, period end, sort keys], where the sort keys are one flat array of score, subscore, timestamp
// and owner. The reply is [records in the stripe, [count for each sort key, …]].
func (b *Boards) tally(in *pack.Cursor, n int, reader *grid.ID, out []byte) ([]byte, error) {
	key, err := boardName(in, n, 3)
	if err != nil {
		return out, err
	}
	x, out, err := b.lookup(pack.View(key), out)
	if err != nil {
		return out, err
	}
	p := b.view(x, in.Int(), reader)
	count := in.Array() / placeFields
	if p.period == nil {
		p.period = &period{set: ranking.New(0)}
	}
	reply := pack.AppendUint(pack.AppendArray(out, 2), uint64(p.len()))
	reply = pack.AppendArray(reply, count)
	for range count {
		k, ok := x.sort.readPlace(in)
		if !ok {
			return out, errPlace
		}
		before, _ := p.seek(&k)
		reply = pack.AppendUint(reply, uint64(before))
	}
	return reply, in.Err()
}
