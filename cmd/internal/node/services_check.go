package node

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/durable/backup/store"
	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/netio/webhook"
)

// serviceTimeout limits the check of one service.
const serviceTimeout = 20 * time.Second

// The values of ServiceResult.Status.
const (
	ServiceOK     = "ok"
	ServiceFailed = "failed"
	ServiceUnset  = "unset"
)

// ServiceResult is the result of checking an outside service. The JSON names are stable.
type ServiceResult struct {
	Key       string  `json:"key"`
	Status    string  `json:"status"`
	RoundTrip float64 `json:"round_trip_seconds,omitempty"`
	Detail    string  `json:"detail,omitempty"`
	Cause     string  `json:"cause,omitempty"`
	Remedy    string  `json:"remedy,omitempty"`
}

// ServiceCheck uses the outside services of a configuration as a node would. It changes no game
// data, and may run while the nodes do.
type ServiceCheck struct {
	Config  *config.Config
	Version string
	MailTo  string // receives a test e-mail; may be empty
}

// Run checks all services at once.
func (s ServiceCheck) Run(ctx context.Context) []ServiceResult {
	ctx, cancel := context.WithTimeout(ctx, serviceTimeout)
	defer cancel()
	services := []struct {
		key, url string
		check    func(context.Context, *ServiceResult) error
		remedies []remedy
	}{
		{"database_url", s.Config.Node.DatabaseURL, s.database, databaseRemedies},
		{"script_sql_url", s.Config.Scripts.SQLURL, s.gameDatabase, databaseRemedies},
		{"backup_url", s.Config.Backups.URL, s.backups, backupRemedies},
		{"smtp_url", s.Config.Mail.URL, s.mail, mailRemedies},
		{"events_url", s.Config.Events.URL, s.webhook, webhookRemedies},
	}
	results := make([]ServiceResult, len(services))
	var running sync.WaitGroup
	for i, service := range services {
		running.Go(func() {
			r := ServiceResult{Key: service.key, Status: ServiceOK}
			if service.url == "" {
				r.Status = ServiceUnset
			} else if err := service.check(ctx, &r); err != nil {
				r = ServiceResult{Key: service.key, Status: ServiceFailed}
				r.Cause, r.Remedy = explainService(err, service.remedies)
			}
			results[i] = r
		})
	}
	running.Wait()
	return results
}

// measure runs a request, and records its duration as the round trip.
func (r *ServiceResult) measure(ctx context.Context, request func(context.Context) error) error {
	began := time.Now()
	err := request(ctx)
	r.RoundTrip = time.Since(began).Seconds()
	return err
}

func (s ServiceCheck) database(ctx context.Context, r *ServiceResult) error {
	db, err := sql.Open(ctx, sql.Options{URL: s.Config.Node.DatabaseURL, Tables: DatabaseTables(),
		Clock: clock.Real(), Random: rand.Int64N})
	if err != nil {
		return err
	}
	defer db.Close()
	if r.Detail, err = db.Check(ctx); err != nil {
		return err
	}
	return r.measure(ctx, db.Ping)
}

func (s ServiceCheck) gameDatabase(ctx context.Context, r *ServiceResult) (err error) {
	c := &s.Config.Scripts
	db := NewGameDatabase(c, budget.NewSet(clock.Real(), 1), slog.New(slog.DiscardHandler))
	defer db.Close()
	if err := db.SetURL(c.SQLURL); err != nil {
		return err
	}
	if r.Detail, err = db.Check(ctx, s.Config.Node.DatabaseURL); err != nil {
		return err
	}
	return r.measure(ctx, db.Ping)
}

func (s ServiceCheck) backups(ctx context.Context, r *ServiceResult) error {
	to, err := store.Open(s.Config.Backups.URL, clock.Real())
	if err != nil {
		return err
	}
	if r.Detail, err = to.Check(ctx); err != nil {
		return err
	}
	return r.measure(ctx, func(ctx context.Context) error {
		_, err := to.List(ctx)
		return err
	})
}

func (s ServiceCheck) mail(ctx context.Context, r *ServiceResult) error {
	settings, key, err := mailSettings(&s.Config.Mail)
	if err != nil {
		return fmt.Errorf("read %s: %w", key, err)
	}
	took, err := settings.SMTP.Check(ctx, s.MailTo)
	if r.RoundTrip, r.Detail = took.Seconds(), "sent an e-mail to "+s.MailTo; s.MailTo == "" {
		r.Detail = "the sender is accepted so far; add --mail-to to send a test e-mail"
	}
	return err
}

func (s ServiceCheck) webhook(ctx context.Context, r *ServiceResult) error {
	keys, err := readEventKeys(&s.Config.Events)
	if err != nil {
		return fmt.Errorf("read events_secret_file: %w", err)
	}
	to := webhook.New(s.Config.Events.URL, "throng/"+s.Version, keys)
	defer to.Close()
	r.Detail = "posted a signed batch without events"
	return r.measure(ctx, func(ctx context.Context) error { return to.Send(ctx, nil) })
}
