package report_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/note"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/report"
)

// reported is a player with one open report.
type reported struct {
	*testing.T
	grid.Services
	shards *slottest.Shards
	user   grid.ID
}

func newReported(t *testing.T) *reported {
	r := &reported{T: t, shards: slottest.New()}
	r.shards.SetTime(1e6)
	r.Calls = r.shards.Client(r.shards.Timed, func(s *grid.Services) { r.Services = *s })
	r.user = slottest.SignUp(t, r.Calls, "rude_name").User
	_, err := call.Do(t.Context(), r.Calls, grid.Caller{Server: true}, report.Create,
		&report.CreateRequest{User: r.user, Reason: "spam"})
	slottest.Must(t, err)
	return r
}

func (r *reported) prepare(s account.Sanction) []account.Command {
	s.User = r.user
	all, err := s.Prepare(r.Context(), &r.Services)
	slottest.Must(r.T, err)
	return all
}

func (r *reported) deliver(all []account.Command) error {
	_, err := r.Calls.Repeat(r.Context(), grid.SlotOf(r.user[:]), all[0].Kind, all[0].Body)
	return err
}

func (r *reported) account() *account.Account {
	x, err := (&account.Client{Calls: r.Calls}).Get(r.Context(), r.user)
	slottest.Must(r.T, err)
	return x
}

// unreachable loses commands, like a node that dies after its transaction.
type unreachable struct{ grid.Calls }

func (unreachable) Repeat(context.Context, grid.Slot, grid.Kind, []byte) ([]byte, error) {
	return nil, fault.New(fault.Unavailable, "no leader")
}

func TestDecisionSurvivesCrashAndAppliesOnce(t *testing.T) {
	r := newReported(t)
	ban, dying, q := r.prepare(account.Sanction{}), r.Services, report.CloseRequest{User: r.user, Last: 1}
	dying.Calls = unreachable{r.Calls}
	slottest.Must(t, report.Decide(t.Context(), &dying, q, &note.Note{ID: grid.ID{1}}, ban))
	err := report.Decide(t.Context(), &r.Services, q, &note.Note{ID: grid.ID{2}},
		r.prepare(account.Sanction{MuteSeconds: 60}))
	slottest.Equal(t, fault.CodeOf(err), fault.FailedPrecondition)
	waiting, _ := tables.Scan(t.Context(), r.Records, outbox.Table, record.Range{Limit: 9})
	notes, _ := call.Do(t.Context(), r.Calls, grid.Caller{Server: true}, note.List, &note.ListRequest{User: r.user})
	slottest.Equal(t, fmt.Sprint(len(waiting.Rows), len(notes.Notes), r.account().MutedUntil), "1 1 0")
	for _, first := range []bool{true, false} { // a repeated delivery must not undo the unban
		slottest.Must(t, r.deliver(ban))
		slottest.Equal(t, r.account().Banned, first)
		slottest.Must(t, (&account.Client{Calls: r.Calls}).Ban(t.Context(), r.user, false))
	}
}

func TestLateRenameStillRemovesName(t *testing.T) {
	r := newReported(t)
	rename := r.prepare(account.Sanction{Username: "polite"})
	r.shards.SetTime(time.Hour.Microseconds())
	slottest.Must(t, r.deliver(rename))
	slottest.Equal(t, len(r.account().Username), len(account.LettersOf(r.user)))
}

func TestLongerSanctionStays(t *testing.T) {
	for short, long := range map[account.Sanction]account.Sanction{
		{BanUntil: 1e9}: {}, {BanUntil: 2e9}: {BanUntil: 3e9}, {MuteSeconds: 60}: {MuteSeconds: 600},
	} {
		r := newReported(t)
		overtaken := r.prepare(short)
		slottest.Must(t, r.deliver(r.prepare(long)))
		short.User = r.user
		slottest.Equal(t, errors.Is(short.Impose(t.Context(), &r.Services), account.ErrLonger), true)
		slottest.Equal(t, errors.Is(r.deliver(overtaken), account.ErrLonger), true)
		short.Shorten = true
		slottest.Must(t, short.Impose(t.Context(), &r.Services))
		slottest.Equal(t, r.account().BanUntil == short.BanUntil && r.account().MutedUntil < 100e6, true)
	}
}
