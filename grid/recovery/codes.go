package recovery

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
)

// entry is a code or a rate limit. A limit expires when it has refilled.
//
//codec:generate row
type entry struct {
	id      grid.ID `key:"id"`
	expires int64   `column:"expires"`
}

var table = entry{}.table(record.Table{Name: "recovery_codes",
	Indexes: []record.Index{tables.ByExpiry}})

// A code has 60 random bits, so that it cannot be guessed, nor found from its hash in time. The
// alphabet is Crockford's, which leaves out the letters that look like digits.
const (
	alphabet   = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
	codeLength = 12
)

func newCode(random func([]byte)) string {
	var b [codeLength]byte
	random(b[:])
	for i := range b {
		b[i] = alphabet[int(b[i])%len(alphabet)]
	}
	return string(b[:4]) + "-" + string(b[4:8]) + "-" + string(b[8:])
}

func hash(parts ...string) grid.ID {
	var b []byte
	for _, part := range parts {
		b = pack.AppendString(b, part)
	}
	sum := sha256.Sum256(b)
	return grid.ID(sum[:])
}

// codeID returns the key under which a code is stored. It ignores the usual typing errors, and
// the separators and invisible characters that come with pasted text.
func codeID(purpose string, x *account.Account, code string) grid.ID {
	code = strings.Map(func(r rune) rune {
		if r >= '！' && r <= '～' { // the full-width forms of ASCII
			r -= '！' - '!'
		}
		switch r = unicode.ToUpper(r); {
		case r == 'O':
			return '0'
		case r == 'I' || r == 'L':
			return '1'
		case !strings.ContainsRune(alphabet, r):
			return -1
		}
		return r
	}, code)
	return hash("code", purpose, string(x.User[:]), x.Email(), string(x.Secret), code)
}

// limitIDs returns the keys of the rate limits for an e-mail to an account.
func limitIDs(purpose string, x *account.Account) []grid.ID {
	address := strings.ToLower(x.Email())
	ids := []grid.ID{hash("account", purpose, string(x.User[:])), hash("address", purpose, address)}
	// Addresses that differ only after a plus sign, or in their notation, reach the same mailbox.
	mailbox, _ := Mailbox(address)
	local, host, _ := strings.Cut(mailbox, "@")
	local, _, tagged := strings.Cut(local, "+")
	if (tagged || mailbox != address) && x.Verified == 0 {
		ids = append(ids, hash("mailbox", purpose, local, host))
	}
	return ids
}

// describe lists the providers of logins. It omits the ids, which are enough to log in.
func describe(logins []account.Identity) string {
	counts := map[string]int{}
	for _, i := range logins {
		counts[i.Provider]++
	}
	names := slices.Sorted(maps.Keys(counts))
	for i, name := range names {
		if counts[name] > 1 {
			names[i] = fmt.Sprintf("%s (%d)", name, counts[name])
		}
	}
	return strings.Join(names, ", ")
}

// issue stores a new code, and returns its e-mail. A rate limit makes it RESOURCE_EXHAUSTED. Staff
// and backends (trusted) have limits of their own, which an intruder cannot use up.
func (s *service) issue(
	ctx context.Context, r *mailRequest, x *account.Account,
) (*grid.Mail, error) {
	purpose, language := r.purpose(), r.language
	m := &grid.Mail{Purpose: purpose, To: x.Email(), Code: newCode(s.Calls.Random),
		Minutes: int(CodeLife / time.Minute), User: x.User, Names: x.Names, Language: language}
	if purpose == ForReset {
		m.Logins = describe(x.OtherLogins())
	}
	if language == "" {
		found, err := call.Do(ctx, s.Calls, grid.Caller{Server: true}, profile.Get,
			&profile.GetRequest{Users: []grid.ID{x.User}})
		if err != nil || len(found.Users) == 0 {
			return nil, err
		}
		m.Language = found.Users[0].Profile.Language
	}
	now, life, limits := s.Clock.Micros(), CodeLife.Microseconds(), limitIDs(purpose, x)
	if r.counted {
		limits = nil
	} else if r.trusted {
		limits = limitIDs("trusted "+purpose, x)
	}
	limited := false
	err := s.Records.Update(ctx, func(tx record.Tx) error {
		rows, err := tx.GetMany(table, tables.Keys(limits)...)
		entries := []entry{{codeID(purpose, x, m.Code), now + life}}
		limited = false
		for i, row := range rows {
			e := entry{limits[i], max(entryOf(row).expires, now) + life}
			entries, limited = append(entries, e), limited || e.expires > now+MailsMax*life
		}
		for i := 0; i < len(entries) && err == nil && !limited; i++ {
			err = tx.Put(table, entries[i].row())
		}
		if err == nil && !limited && r.isStored() {
			err = markCounted(tx, r.id)
		}
		return err
	})
	if err == nil && limited {
		err = fault.New(fault.ResourceExhausted, "user %v has had too many e-mails", x.User)
	}
	return m, err
}

func (s *service) check(from record.Reader, id grid.ID) error {
	row, err := from.Get(table, record.UUID(id))
	if err == nil && entryOf(row).expires <= s.Clock.Micros() {
		return ErrCode
	}
	return err
}

const redeemTimeout = 15 * time.Second

// redeem uses up a code, and then changes the account. It finishes even if the caller leaves.
func (s *service) redeem(
	ctx context.Context, id grid.ID, change func(context.Context) error,
) error {
	ctx, cancel := clock.WithTimeout(context.WithoutCancel(ctx), s.Clock, redeemTimeout)
	defer cancel()
	request := grid.StepRequest(ctx).Part(0)
	_, err := commit.Once(ctx, s.Services, request, nil, func(tx record.Tx) error {
		if err := s.check(tx, id); err != nil {
			return err
		}
		return tx.Delete(table, record.UUID(id))
	})
	if err == nil {
		err = change(ctx)
	}
	if fault.CodeOf(err) == fault.NotFound {
		return ErrCode
	}
	return err
}
