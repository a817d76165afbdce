package mail

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// These mark the failures that are retried.
type (
	temporary struct{ error } // nothing was sent
	uncertain struct{ error } // a retry may send the e-mail twice
)

// delivery is an e-mail and the state of its retries.
type delivery struct {
	order     *grid.MailOrder
	mail      *grid.Mail
	until     time.Time
	pause     time.Duration // before the last retry; 0 during the first attempt
	uncertain int
	err       error // of the last attempt
}

// attempt tries to send an e-mail, and reports whether it is left for a retry.
func (m *Mailer) attempt(ctx context.Context, d *delivery) (again bool) {
	first := d.pause == 0
	if first || time.Now().Before(d.until) {
		if d.err = m.send(ctx, d.mail); d.err == nil {
			m.sent.Add(1)
			return false
		}
		if ctx.Err() != nil { // the node is stopping, and the order stays for the next one
			return true
		}
		if again = errors.As(d.err, new(temporary)); errors.As(d.err, new(uncertain)) {
			d.uncertain++
			again = d.uncertain < uncertainMax
		}
	}
	if !again || first && !m.admit(d) {
		m.failed.Add(1)
		m.log.Error("an e-mail was not sent", "user", d.mail.User, "error", d.err)
		return false
	}
	d.pause = min(max(2*d.pause, pauseMin), pauseMax)
	time.AfterFunc(d.pause+rand.N(d.pause/4), func() { m.due <- d })
	return true
}

// admit counts an e-mail as deferred, unless there are too many.
func (m *Mailer) admit(d *delivery) bool {
	if m.deferred.Add(1) > DeferredMax {
		m.deferred.Add(-1)
		return false
	}
	m.log.Warn("sending an e-mail failed, and is retried", "user", d.mail.User, "error", d.err)
	return true
}

// send makes one attempt with the current settings.
func (m *Mailer) send(ctx context.Context, mail *grid.Mail) error {
	s, game := m.settings.Load(), m.game()
	letter, err := s.Templates.Render(mail)
	if err != nil {
		m.log.Error("a template failed, so the built-in text is sent", "error", err)
		plain, _ := LoadTemplates("") // the node has loaded them before
		if letter, err = plain.Render(mail); err != nil {
			return err
		}
	}
	if game == nil {
		m.connections <- struct{}{}
		defer func() { <-m.connections }()
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	switch {
	case game == nil && s.SMTP == nil:
		return errUnset
	case game == nil:
		return s.SMTP.send(ctx, letter)
	}
	if err = game(ctx, letter); err == nil {
		return nil
	} else if e := fault.Of(err); e.Code == fault.Unavailable && !e.Unknown {
		return temporary{err}
	}
	return uncertain{err}
}
