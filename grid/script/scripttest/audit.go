package scripttest

import (
	"context"
	"fmt"
	"regexp"
	"sync"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/bundle"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/touch"
	"github.com/thronggrid/throng/grid/wallet"
)

// Audit observes the operations that modules call, so that a test can compare them with the
// functions' declared nk.Writes. It is safe for concurrent use.
type Audit struct {
	grid.Calls
	t        testing.TB
	ops      map[grid.Kind]grid.Op
	services grid.Services
	touches  *touch.Recorder

	mu      sync.Mutex
	changes map[string]nk.Writes // since the last Take, by the name of the operation
}

func (a *Audit) attach(t testing.TB, calls *call.Client, s grid.Services) {
	a.Calls = calls
	a.t = t
	a.ops = map[grid.Kind]grid.Op{}
	for _, op := range calls.Ops() {
		a.ops[op.Kind] = op
	}
	a.services = s
	a.services.Calls = calls
	a.touches = touch.NewRecorder(&a.services, grid.OriginOf(1, 1))
	a.changes = map[string]nk.Writes{}
}

// operations tells what each changing operation writes. The first match counts. A slot's
// internal command is named by its kind.
var operations = []struct {
	names  string
	writes nk.Writes
}{
	{`wallet\.update`, nk.Wallets},
	{`wallet\.annotate`, nk.LedgerMetadata},
	{`storage\..*`, nk.Objects},
	{`gift\.send`, nk.Gifts | nk.Notifications},
	{`gift\.stop`, nk.GiftStops},
	{`purchase\..*|0x05c0`, nk.Purchases},
	{`board\.(write|submit|submit_record|remove|delete)`, nk.Scores},
	{`tournament\.(write|submit|remove)`, nk.Scores},
	// No wildcard, or a new way to write a score would pass for a board's setting.
	{`board\.(create|keep|ranks)|tournament\.(edit|join|add_attempts)`, nk.Boards},
	{`profile\..*|account\.(rename|display_name)|0x058[5e]`, nk.Profiles},
	{`account\.delete|0x0584`, nk.Accounts},
	{`account\.(link|unlink|move_login)|recovery\..*|0x058[67]`, nk.Credentials},
	{`account\.logout|session\.end|0x0588|0x0292`, nk.Sessions},
	{`account\.(ban|mute)|(report|note)\..*`, nk.Moderation},
	{`friend\..*`, nk.Friends},
	{`group\..*`, nk.Groups},
	{`notification\..*`, nk.Notifications},
	{`chat\..*`, nk.Chat},
	{`(match|turn)\..*`, nk.Matches},
	{`event\..*`, nk.Events},
	{`presence\..*|session\.(join|leave)`, nk.Nothing}, // they end with the session
	{`0x0581|0x0582`, nk.Nothing},                      // a reservation, and its end
}

// WritesOf returns what an operation writes, or 0 if that is unknown.
func WritesOf(op *grid.Op) nk.Writes {
	if !op.Write && !op.Changes {
		return nk.Nothing
	}
	for _, o := range operations {
		if regexp.MustCompile(`^(` + o.names + `)$`).MatchString(op.Name) {
			return o.writes
		}
	}
	return 0
}

// note adds an operation, unless it has failed.
func (a *Audit) note(kind grid.Kind, err error) {
	op, listed := a.ops[kind]
	if !listed {
		op = grid.Op{Name: fmt.Sprintf("%#04x", uint16(kind)), Write: true}
	}
	if writes := WritesOf(&op); err == nil && writes != nk.Nothing {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.changes[op.Name] = writes
	}
}

// Call implements grid.Calls.
func (a *Audit) Call(
	ctx context.Context, by grid.Caller, kind grid.Kind, q grid.Request,
) ([]byte, error) {
	reply, err := a.Calls.Call(ctx, by, kind, q)
	if b, isBundle := q.(*bundle.Request); isBundle {
		for _, part := range b.Writes {
			a.note(part.Kind(), err)
		}
	} else {
		a.note(kind, err)
	}
	return reply, err
}

// Command implements grid.Calls.
func (a *Audit) Command(
	ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte,
) ([]byte, error) {
	reply, err := a.Calls.Command(ctx, slot, kind, body)
	a.note(kind, err)
	return reply, err
}

// Repeat implements grid.Calls.
func (a *Audit) Repeat(
	ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte,
) ([]byte, error) {
	reply, err := a.Calls.Repeat(ctx, slot, kind, body)
	a.note(kind, err)
	return reply, err
}

// Check compares the operations since the previous Check with a function's declaration. Their
// recorded writes must be found under the given source. It returns what they have written.
func (a *Audit) Check(f nk.Function, source string) (written nk.Writes) {
	a.mu.Lock()
	changes := a.changes
	a.changes = map[string]nk.Writes{}
	a.mu.Unlock()
	for name, writes := range changes {
		if writes == 0 {
			a.t.Errorf("%s calls %s: add that to operations in scripttest/audit.go", f.Name, name)
		} else if writes&^f.Writes != 0 {
			a.t.Errorf("%s calls %s, but does not declare what that writes", f.Name, name)
		}
		written |= writes
	}
	if want := written & nk.Recorded; want != 0 && want&^a.Found(source) != 0 {
		a.t.Errorf("a search for %s does not find all recorded writes of %s", source, f.Name)
	}
	return written
}

// Found returns the kinds of writes that the searches for a source find.
func (a *Audit) Found(source string) (found nk.Writes) {
	ctx, filter := a.t.Context(), grid.Writes{Function: source}
	ledger, err := tables.Scan(ctx, a.services.Records, wallet.Entries,
		record.Range{Limit: record.RowsMax})
	a.must(err)
	for _, row := range ledger.Rows {
		by, at, err := wallet.Written(row)
		a.must(err)
		if filter.Has(by, at) {
			found |= nk.Wallets
		}
	}
	a.touches.Begin(ctx) // stores them
	touches, _, err := touch.Scan(ctx, a.services.Records, nil)
	a.must(err)
	for _, t := range touches {
		if t.Matches(&filter) && t.Board != "" {
			found |= nk.Scores
		} else if t.Matches(&filter) {
			found |= nk.Objects
		}
	}
	gifts, _, err := gift.Find(ctx, &a.services, filter, nil)
	a.must(err)
	if len(gifts) > 0 {
		found |= nk.Gifts
	}
	return found
}

func (a *Audit) must(err error) {
	if err != nil {
		a.t.Error(err)
	}
}
