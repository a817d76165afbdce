package callback

import (
	"context"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/script/nk"
)

// MailFunc sends an e-mail whose template has produced the given subject and body.
type MailFunc func(ctx context.Context, m *grid.Mail, subject, body string) error

// MailCallback returns the function that is registered with register_mail, or nil.
func (s *Set) MailCallback() MailFunc {
	k := nk.Key{Mode: nk.Mail}
	if !s.Registered[k] {
		return nil
	}
	return func(ctx context.Context, m *grid.Mail, subject, body string) error {
		fields := map[string]string{"purpose": m.Purpose, "to": m.To, "language": m.Language,
			"code": m.Code, "user": m.User.String(), "username": m.Username, "subject": subject,
			"body": body, "logins": m.Logins}
		var record nk.Record
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			record = append(record, nk.Field{Name: name, Value: fields[name]})
		}
		err := s.Runtime.Enter(ctx, k, func(vm nk.VM, run Run) error {
			if vm == nil {
				_, err := run(k, 0, fields)
				return err
			}
			_, err := run(k, 0, record)
			return err
		})
		if err != nil {
			return s.Runtime.Fail(k.Mode, err)
		}
		return nil
	}
}
