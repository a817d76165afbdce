package recovery

import (
	"context"
	"log/slog"
	"strconv"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
)

// The table holds requests rather than e-mails. A row therefore has no code to steal, and storing
// it takes the same work whether or not the address has an account.
//
// A node has a lease on each request that its grid.Mailer works on, and keeps renewing it. Any node
// takes over a request whose lease has expired, and issues a new code for it.

// mailsLevel is the feature level from which requests are stored.
const mailsLevel = 8

const (
	leaseTime = 30 * time.Second
	// patrolPause is short enough for several attempts to renew a lease in its second half.
	patrolPause = 5 * time.Second
)

// mailRequest is a request for an e-mail that has not been sent yet.
//
//codec:generate row
type mailRequest struct {
	id       grid.ID `key:"id"`
	expires  int64   `column:"expires"`  // the lease's end in Unix microseconds; 0 if not stored
	created  int64   `column:"created"`  // in Unix microseconds
	address  string  `column:"address"`  // for a reset, as the caller gave it
	user     grid.ID `column:"user_id"`  // for a verification
	language string  `column:"language"` // empty selects the account's
	trusted  bool    `column:"trusted"`  // the request is from staff or a backend
	counted  bool    `column:"counted"`  // the request has passed the limits of I3
}

var mails = mailRequest{}.table(record.Table{Name: "recovery_mails",
	Indexes: []record.Index{tables.ByExpiry}})

func (r *mailRequest) isStored() bool { return r.expires != 0 }

func (r *mailRequest) purpose() string {
	if r.address != "" {
		return ForReset
	}
	return ForVerify
}

// accept stores a new request, and queues it on this node.
func (s *service) accept(ctx context.Context, r *mailRequest) error {
	r.created = s.Clock.Micros()
	// Requests for one recipient in the same microsecond may share an e-mail.
	r.id = hash("request", r.address, string(r.user[:]), strconv.FormatInt(r.created, 10))
	if s.AtLevel(mailsLevel) {
		r.expires = r.created + leaseTime.Microseconds()
		isRepeat, err := commit.Once(ctx, s.Services, grid.StepRequest(ctx).Part(0), nil,
			func(tx record.Tx) error { return tx.Put(mails, r.row()) })
		if isRepeat || err != nil {
			return err
		}
	}
	err := s.Mailer.Queue(s.order(r))
	if err != nil {
		_ = s.remove(ctx, r) // if this fails, the e-mail may be sent despite the error
	}
	return err
}

func (s *service) order(r *mailRequest) grid.MailOrder {
	return grid.MailOrder{ID: r.id,
		Compose: func(ctx context.Context) (*grid.Mail, error) { return s.compose(ctx, r) },
		Done:    func(ctx context.Context) error { return s.remove(ctx, r) }}
}

// compose returns a request's e-mail, or nil if there is no account with an address.
func (s *service) compose(ctx context.Context, r *mailRequest) (_ *grid.Mail, err error) {
	var x *account.Account
	if r.purpose() == ForReset {
		x, err = s.owner(ctx, r.address)
	} else {
		x, err = s.accounts.Get(ctx, r.user)
	}
	if fault.CodeOf(err) == fault.NotFound {
		return nil, nil
	}
	if err != nil || x.Email() == "" {
		return nil, err
	}
	return s.issue(ctx, r, x)
}

func (s *service) remove(ctx context.Context, r *mailRequest) error {
	if !r.isStored() {
		return nil
	}
	return s.Records.Update(ctx, func(tx record.Tx) error {
		return tx.Delete(mails, record.UUID(r.id))
	})
}

// markCounted exempts a request from the limits, which its lost code may have used up.
func markCounted(tx record.Tx, id grid.ID) error {
	row, err := tx.Get(mails, record.UUID(id))
	if row == nil {
		return err
	}
	r := mailRequestOf(row)
	r.counted = true
	return tx.Put(mails, r.row())
}

func newTask(services *grid.Services, log *slog.Logger) grid.Task {
	if services.Records == nil {
		return grid.Task{}
	}
	return grid.Task{Run: func(ctx context.Context, _ grid.Origin) {
		s := newService(services)
		wasFailing := false
		for s.Mailer != nil && clock.Sleep(ctx, s.Clock, patrolPause) == nil {
			err := s.patrol(ctx)
			if err != nil && !wasFailing && ctx.Err() == nil {
				log.Warn("checking for unsent e-mails failed, and is retried", "error", err)
			}
			wasFailing = err != nil
		}
	}}
}

// patrol renews this node's leases, and takes over the requests whose lease has expired.
func (s *service) patrol(ctx context.Context) error {
	if !s.AtLevel(mailsLevel) {
		return nil
	}
	ctx, cancel := clock.WithTimeout(ctx, s.Clock, leaseTime)
	defer cancel()
	now := s.Clock.Micros()
	soon := tables.Expired(now + leaseTime.Microseconds()/2)
	soon.Limit = 100
	var refusal error // must not keep the later pages from being renewed
	for {
		page, err := tables.Scan(ctx, s.Records, mails, soon)
		if err != nil {
			return err
		}
		taken, err := s.lease(ctx, page.Rows, now)
		if err != nil {
			return err
		}
		for i := 0; i < len(taken) && refusal == nil; i++ {
			refusal = s.Mailer.Queue(s.order(&taken[i]))
		}
		if page.Next == nil {
			return refusal
		}
		soon.After = page.Next
	}
}

// lease renews or takes the leases of some requests, and returns the requests that it has taken.
func (s *service) lease(
	ctx context.Context, rows []*record.Row, now int64,
) (taken []mailRequest, err error) {
	mayLease := func(r mailRequest) bool { return r.expires <= now || s.Mailer.Has(r.id) }
	var keys [][]record.Value
	for _, row := range rows {
		if mayLease(mailRequestOf(row)) {
			keys = append(keys, row.Key)
		}
	}
	if len(keys) == 0 {
		return nil, nil
	}
	err = s.Records.Update(ctx, func(tx record.Tx) error {
		taken = nil
		current, err := tx.GetMany(mails, keys...)
		for i := 0; i < len(current) && err == nil; i++ {
			r := mailRequestOf(current[i])
			if current[i] == nil || !mayLease(r) { // it was sent, or another node was faster
				continue
			}
			if r.created+CodeLife.Microseconds() <= now { // the player has stopped waiting
				err = tx.Delete(mails, keys[i]...)
				continue
			}
			if r.expires <= now && !s.Mailer.Has(r.id) {
				taken = append(taken, r)
			}
			r.expires = s.Clock.Micros() + leaseTime.Microseconds()
			err = tx.Put(mails, r.row())
		}
		return err
	})
	return taken, err
}
