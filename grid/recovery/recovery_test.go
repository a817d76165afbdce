package recovery_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/width"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/recovery"
)

// world is a server whose e-mails are sent at once.
type world struct {
	*testing.T
	*slottest.Shards
	calls    *call.Client
	accounts account.Client
	records  record.Store
	mails    []*grid.Mail
	now      int64

	services *grid.Services
	refusal  error // of Queue
	hangs    bool  // orders stay in queued
	queued   []grid.MailOrder
}

func newWorld(t *testing.T) *world {
	w := &world{T: t, Shards: slottest.New()}
	w.wait(1e6 * time.Minute)
	w.calls = w.Client(w.Timed, func(s *grid.Services) {
		s.Mailer = w
		w.records = s.Records
		w.services = s
	})
	w.services.Calls = w.calls
	w.accounts.Calls = w.calls
	return w
}

func (w *world) Queue(o grid.MailOrder) error {
	if w.refusal != nil {
		return w.refusal
	}
	if w.hangs {
		w.queued = append(w.queued, o)
		return nil
	}
	if m, err := o.Compose(w.Context()); m != nil && err == nil {
		w.mails = append(w.mails, m)
	}
	return o.Done(w.Context())
}

func (w *world) Has(id grid.ID) bool {
	return slices.ContainsFunc(w.queued, func(o grid.MailOrder) bool { return o.ID == id })
}

func (w *world) wait(d time.Duration) {
	w.now += d.Microseconds()
	w.Tick(w.now)
}

// send asks for a code as a backend, and returns the latest code.
func (w *world) send(address string) string {
	_, err := call.Do(w.Context(), w.calls, grid.Caller{Server: true}, recovery.SendReset,
		&recovery.SendResetRequest{Email: address})
	slottest.Must(w.T, err)
	return w.mails[len(w.mails)-1].Code
}

func (w *world) reset(address, code string) error {
	_, err := call.Do(w.Context(), w.calls, grid.Caller{}, recovery.Reset,
		&recovery.ResetRequest{Email: address, Code: code, Password: "new password"})
	return err
}

func (w *world) rows() (n int) {
	for _, table := range recovery.Feature.Tables {
		slottest.Must(w.T, w.records.View(w.Context(), func(v record.Reader) error {
			page, err := v.Scan(table, record.Range{Limit: 100})
			n += len(page.Rows)
			return err
		}))
	}
	return n
}

func TestReset(t *testing.T) {
	w := newWorld(t)
	ann := slottest.SignUp(t, w.calls, "ann")
	slottest.SignUp(t, w.calls, "bob")
	before, _ := w.accounts.Get(t.Context(), ann.User)
	expired := w.send("ann@example.com")
	w.wait(recovery.CodeLife)
	first, second, bobs := w.send("Ann@Example.com"), w.send("ann@example.com"), w.send("bob@example.com")
	w.send("nobody@example.com")
	slottest.Equal(t, len(w.mails), 4)
	slottest.Equal(t, w.mails[1].To+w.mails[1].Language, "ann@example.comen")
	for _, code := range []string{expired, bobs, "", first[1:]} {
		slottest.Equal(t, w.reset("ann@example.com", code), error(recovery.ErrCode))
	}
	slottest.Equal(t, w.reset("nobody@example.com", first), error(recovery.ErrCode))

	slottest.Must(t, w.reset("ann@example.com",
		strings.NewReplacer("-", " ", "0", "o").Replace(strings.ToLower(first))))
	after, _ := w.accounts.Get(t.Context(), ann.User)
	slottest.Must(t, w.accounts.VerifyPassword(t.Context(), "new password", after.Secret))
	slottest.Equal(t, after.Accepts(grid.Grant{Version: before.Version}), false)
	slottest.Equal(t, after.Verified, w.now/1e6)
	for _, code := range []string{first, second} {
		slottest.Equal(t, w.reset("ann@example.com", code), error(recovery.ErrCode))
	}

	slottest.Must(t, slot.Expire(t.Context(), w.records, w.now))
	slottest.Must(t, w.reset("bob@example.com", bobs))
	slottest.Must(t, slot.Expire(t.Context(), w.records, w.now+(recovery.MailsMax*recovery.CodeLife).Microseconds()))
	slottest.Equal(t, w.rows(), 0)
}

func TestVerify(t *testing.T) {
	w := newWorld(t)
	ann := slottest.SignUp(t, w.calls, "ann")
	send := func() string {
		_, err := call.Do(t.Context(), w.calls, ann, recovery.SendVerification, new(recovery.SendVerificationRequest))
		slottest.Must(t, err)
		return w.mails[len(w.mails)-1].Code
	}
	verifies := func(code string) bool {
		_, err := call.Do(t.Context(), w.calls, ann, recovery.Verify, &recovery.VerifyRequest{Code: code})
		x, _ := w.accounts.Get(t.Context(), ann.User)
		return err == nil && x.Verified != 0
	}
	code, unused := send(), send()
	slottest.Equal(t, w.reset("ann@example.com", code), error(recovery.ErrCode))
	slottest.Equal(t, verifies(w.send("ann@example.com")), false)
	slottest.Equal(t, verifies(code), true)
	slottest.Equal(t, verifies(code), false)

	slottest.Must(t, w.accounts.Link(t.Context(), ann.User,
		account.Identity{Provider: account.Email, ID: "a@example.org"}, nil))
	x, _ := w.accounts.Get(t.Context(), ann.User)
	slottest.Equal(t, x.Verified, 0)
	slottest.Equal(t, verifies(unused), false)
}

func TestLimits(t *testing.T) {
	w := newWorld(t)
	ann := slottest.SignUp(t, w.calls, "ann")
	flood := func(address func(i int) string) int {
		before := len(w.mails)
		for i := range 3 * recovery.MailsMax {
			w.send(address(i))
		}
		return len(w.mails) - before
	}
	slottest.Equal(t, flood(func(int) string { return "ann@example.com" }), recovery.MailsMax)
	w.wait(recovery.CodeLife)
	slottest.Equal(t, flood(func(int) string { return "ann@example.com" }), 1)
	slottest.Equal(t, flood(func(i int) string { // one account, many addresses
		address := account.Identity{Provider: account.Email, ID: fmt.Sprint(i, "@example.org")}
		slottest.Must(t, w.accounts.Link(t.Context(), ann.User, address, nil))
		return address.ID
	}), 0)
	slottest.Equal(t, flood(func(i int) string { // many accounts, one mailbox
		return slottest.SignUp(t, w.calls, fmt.Sprint("victim+", i)).Username + "@example.com"
	}), recovery.MailsMax)

	for _, by := range []grid.Caller{ann, {Peer: &grid.Peer{Addr: "192.0.2.1:1"}}} {
		var err error
		for i := 0; i < 50 && fault.CodeOf(err) != fault.ResourceExhausted; i++ {
			_, err = call.Do(t.Context(), w.calls, by, recovery.Reset, &recovery.ResetRequest{Password: "a password"})
		}
		slottest.Equal(t, fault.CodeOf(err), fault.ResourceExhausted)
	}
}

func FuzzRequests(f *testing.F) {
	slottest.FuzzServed(f, map[grid.Kind]grid.Request{
		recovery.KindSendReset:        &recovery.SendResetRequest{Email: "player@example.com"},
		recovery.KindReset:            &recovery.ResetRequest{Email: "player@example.com", Password: "a password"},
		recovery.KindReclaim:          &recovery.ReclaimRequest{Email: "player@example.com", Password: "a password"},
		recovery.KindSendVerification: &recovery.SendVerificationRequest{User: slottest.Player()},
		recovery.KindVerify:           &recovery.VerifyRequest{User: slottest.Player(), Code: "0"},
	})
}

func TestPastedCodes(t *testing.T) {
	w := newWorld(t)
	slottest.SignUp(t, w.calls, "ann")
	for _, paste := range []func(string) string{
		func(code string) string { return "\ufeff\u202a" + code + "\u202c\u200b\u00a0\u3164\ufe0f\r\n" },
		func(code string) string { return strings.ReplaceAll(code, "-", "\u00adー") },
		width.Widen.String,
		func(code string) string { return width.Widen.String(strings.ToLower(code)) },
	} {
		slottest.Must(t, w.reset("ann@example.com", paste(w.send("ann@example.com"))))
	}
}

func TestReclaim(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	ann := slottest.SignUp(t, w.calls, "ann")
	others := []account.Identity{{Provider: "google", ID: "1"}, {Provider: "device", ID: "2"},
		{Provider: "device", ID: "3"}}
	for _, i := range others {
		slottest.Must(t, w.accounts.Link(ctx, ann.User, i, nil))
	}
	r := &recovery.ReclaimRequest{Email: "ann@example.com", Code: w.send("ann@example.com"), Password: "new password",
		Unlink: true}
	slottest.Equal(t, w.mails[0].Logins, "device (2), google")

	slottest.Must(t, w.accounts.Ban(ctx, ann.User, true))
	_, err := call.Do(ctx, w.calls, grid.Caller{}, recovery.Reclaim, r)
	slottest.Equal(t, err, error(account.ErrBanned))
	slottest.Must(t, w.accounts.Ban(ctx, ann.User, false))
	reply, err := call.Do(ctx, w.calls, grid.Caller{}, recovery.Reclaim, r)
	slottest.Must(t, err)
	slottest.Equal(t, fmt.Sprint(reply.Logins), fmt.Sprint(others))
	w.send("ann@example.com")
	slottest.Equal(t, w.mails[1].Logins, "")
}

// An intruder's requests have passed their checks before the reset, and reach the account after it.
func TestRequestsInFlightCannotUndoAReset(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	intruder := slottest.SignUp(t, w.calls, "ann")
	before, _ := w.accounts.Get(ctx, intruder.User)
	intruder.Peer = &grid.Peer{Grant: grid.Grant{Login: grid.ID{1}, Version: before.Version}}
	slottest.Must(t, w.reset("ann@example.com", w.send("ann@example.com")))

	_, err := call.Do(ctx, w.calls, intruder, account.Link,
		&account.LinkRequest{Identity: before.Identities[0], Password: "the intruder's"})
	slottest.Equal(t, errors.Is(err, grid.ErrRevoked), true)
	_, err = w.accounts.LoginAlone(ctx, before)
	slottest.Equal(t, fault.CodeOf(err), fault.Aborted)
}

func TestAnIntruderCannotUseUpTheCodesOfStaff(t *testing.T) {
	w := newWorld(t)
	intruder := slottest.SignUp(t, w.calls, "ann")
	for range recovery.MailsMax + 2 {
		_, err := call.Do(t.Context(), w.calls, intruder, recovery.SendReset,
			&recovery.SendResetRequest{Email: "ann@example.com"})
		slottest.Must(t, err)
	}
	w.send("ann@example.com")
	slottest.Equal(t, len(w.mails), recovery.MailsMax+1)
}

// patrol lets time pass, and then does the task's work once.
func (w *world) patrol(d time.Duration) {
	w.wait(d)
	slottest.Must(w.T, recovery.Patrol(w.Context(), w.services))
}

func (w *world) requestReset(address string) error {
	_, err := call.Do(w.Context(), w.calls, grid.Caller{Server: true}, recovery.SendReset,
		&recovery.SendResetRequest{Email: address, Language: "de"})
	return err
}

func TestMailsSurviveACrash(t *testing.T) {
	w := newWorld(t)
	ann := slottest.SignUp(t, w.calls, "ann")
	for range recovery.MailsMax - 1 {
		w.send("ann@example.com")
	}
	w.mails = nil
	w.hangs = true
	slottest.Must(t, w.requestReset("ann@example.com"))
	slottest.Must(t, w.requestReset("nobody@example.com"))
	_, err := call.Do(t.Context(), w.calls, ann, recovery.SendVerification, new(recovery.SendVerificationRequest))
	slottest.Must(t, err)
	_, err = w.queued[0].Compose(t.Context()) // this code reaches the limit, and is lost
	slottest.Must(t, err)
	for range 20 {
		w.patrol(5 * time.Second)
	}
	slottest.Equal(t, len(w.queued), 3)

	w.queued = nil // the crash
	w.hangs = false
	w.patrol(5 * time.Second)
	slottest.Equal(t, len(w.mails), 0) // the other node may still be alive
	w.patrol(30 * time.Second)
	w.patrol(time.Minute)
	slottest.Equal(t, len(w.mails), 2)
	slices.SortFunc(w.mails, func(a, b *grid.Mail) int { return strings.Compare(a.Purpose, b.Purpose) })
	slottest.Equal(t, w.mails[0].Language+w.mails[1].Purpose, "de"+recovery.ForVerify)
	slottest.Must(t, w.reset("ann@example.com", w.mails[0].Code))
}

func TestRefusedAndOldRequestsAreDeleted(t *testing.T) {
	w := newWorld(t)
	slottest.SignUp(t, w.calls, "ann")
	w.refusal = fault.New(fault.Unavailable, "the queue is full")
	slottest.Equal(t, fault.CodeOf(w.requestReset("ann@example.com")), fault.Unavailable)
	slottest.Equal(t, w.rows(), 0)

	w.refusal = nil
	w.hangs = true
	slottest.Must(t, w.requestReset("ann@example.com"))
	w.queued = nil
	w.patrol(recovery.CodeLife)
	slottest.Equal(t, w.rows()+len(w.queued), 0)
}
