package report

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/revision"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/jsonform"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
)

// A report copies this many messages before and after the reported one, and this much of each.
const (
	contextBefore, contextAfter = 10, 5
	contextBytesMax             = 1 << 10
)

// CreateRequest reports a player, or one of a player's stored chat messages.
//
//codec:generate request read=readCreate required=2
type CreateRequest struct {
	User    grid.ID `codec:"user,nil"` // the reported player; may be omitted for a message
	Reason  string  `sdk:"required"`   // a short word that the game defines, such as "insult"
	Details string  // the reporter's own words, up to 1,000 characters
	Channel string  // the message's channel: such as "room:lobby", or Nakama's channel id
	Message string  // the message's number in its channel, or Nakama's message id
	// the reporter; defaults to the caller, and a backend may name any player or none
	By grid.ID `codec:"user,nil"`
}

func (r *CreateRequest) validate() error {
	switch {
	case strings.TrimSpace(r.Reason) == "":
		return fault.New(fault.InvalidArgument, "a report needs a reason")
	case !utf8.ValidString(r.Details) || utf8.RuneCountInString(r.Details) > DetailsCharactersMax:
		return fault.OverLimit(
			"the details must be text of up to %d characters", DetailsCharactersMax)
	case (r.Channel == "") != (r.Message == ""), r.Channel == "" && r.User == grid.ID{}:
		return fault.New(fault.InvalidArgument,
			"a report needs a user, or a channel and a message")
	}
	return grid.CheckText("reason", r.Reason)
}

var errNoMessage = fault.New(fault.NotFound,
	"The message was not found. Report its sender instead.")

func (s service) create(ctx context.Context, c *grid.Caller, q *CreateRequest) (_ Done, err error) {
	now := s.Clock.Micros()
	r := stored{q.User, Report{Created: now, Expires: now + KeptFor.Microseconds(),
		Reporter: q.By, Reason: q.Reason, Details: q.Details}}
	if !c.Server {
		r.Reporter, err = c.Whom(q.By)
	}
	if err == nil && q.Channel != "" {
		err = s.copyMessages(ctx, c, q, &r)
	}
	if err != nil {
		return Done{}, err
	} else if r.user == r.Reporter {
		return Done{}, fault.New(fault.InvalidArgument, "Players cannot report themselves.")
	}
	x, err := (&account.Client{Calls: s.Calls}).Get(ctx, r.user)
	if err != nil {
		return Done{}, err
	}
	r.Username, r.DisplayName = x.Username, x.DisplayName
	p := new(record.Plan)
	if p.Get(cases, record.UUID(r.user)); r.Reporter != (grid.ID{}) {
		p.Get(senders, record.UUID(r.Reporter))
	}
	_, err = commit.Once(ctx, s.Services, grid.StepRequest(ctx).Part(0), p, r.file)
	return Done{}, err
}

// copyMessages adds the reported message and its context to r, as the caller sees them.
func (s service) copyMessages(
	ctx context.Context, c *grid.Caller, q *CreateRequest, r *stored,
) error {
	key, seq, err := s.locate(ctx, c, q)
	if err != nil {
		return err
	}
	// A page of long messages is short, so the reported one starts both pages.
	read := func(limit int, backward bool) ([]chat.Message, error) {
		page, err := call.Do(ctx, s.Calls, *c, chat.History,
			&chat.HistoryRequest{Key: key, From: seq, Limit: 1 + limit, Backward: backward})
		return page.Messages, err
	}
	after, err := read(contextAfter, false)
	if fault.CodeOf(err) == fault.PermissionDenied {
		return fault.New(fault.PermissionDenied,
			"Only players who can read a channel can report its messages.")
	} else if err != nil {
		return err
	} else if len(after) == 0 || after[0].Seq != seq || after[0].Note > 0 ||
		after[0].Sender == (grid.ID{}) || after[0].Sender == grid.ServersUser() {
		return errNoMessage
	} else if r.user != (grid.ID{}) && r.user != after[0].Sender {
		return fault.New(fault.InvalidArgument, "the message is not from the reported user")
	}
	r.user, r.Channel, r.Seq = after[0].Sender, grid.StreamText([]byte(key)), seq
	before, unread := read(contextBefore, true)
	earlier, err := revision.By(ctx, s.Calls, r.user)
	before = slices.DeleteFunc(before, func(m chat.Message) bool { return m.Seq >= seq })
	for _, m := range append(before, after...) {
		if m.Seq != seq && len(m.Content) > contextBytesMax {
			m.Content = strings.ToValidUTF8(m.Content[:contextBytesMax], "") + "…"
		}
		if m.Note == 0 && m.Sender != (grid.ID{}) {
			r.Messages = append(r.Messages, Message{m.Seq, m.Time, m.Sender, m.Username, m.Content,
				m.Removed, earlier.Of(key, m.Seq)})
		}
	}
	return cmp.Or(unread, err)
}

// locate returns the channel's key and the message's number.
func (s service) locate(
	ctx context.Context, c *grid.Caller, q *CreateRequest,
) (key string, seq uint64, err error) {
	key, valid := alias.Channel(q.Channel)
	if !valid {
		key, valid = jsonform.ParseStream(q.Channel)
	}
	if !valid {
		return "", 0, fault.New(fault.InvalidArgument, "invalid channel %.64q", q.Channel)
	}
	if seq, err = strconv.ParseUint(q.Message, 10, 63); err == nil {
		return key, seq, nil
	}
	id, err := grid.ParseID(q.Message)
	if err != nil {
		return "", 0, fault.New(fault.InvalidArgument, "invalid message id %.64q", q.Message)
	} else if seq = alias.Message(key, q.Message); seq >= 1<<62 { // a message that was not stored
		return "", 0, errNoMessage
	} else if seq != 0 {
		return key, seq, nil
	}
	found, err := call.Do(ctx, s.Calls, *c, chat.Find, &chat.FindRequest{Key: key, ImportedID: id})
	return key, found.Seq, err
}

// file stores a new report and opens its case.
func (r stored) file(tx record.Tx) error {
	row, err := tx.Get(cases, record.UUID(r.user))
	f := caseFileOf(row)
	if err != nil {
		return err
	}
	from, repeated, err := r.countSender(tx, f)
	if err != nil || repeated {
		return err
	} else if f.last-f.closed >= OpenMax {
		return fault.New(fault.ResourceExhausted, "This player has already been reported.")
	}
	f = caseFile{r.user, cmp.Or(f.since, r.Created), f.last + 1, f.closed, r.Reason}
	r.Number = f.last
	event.Of(tx).Add(reportCreated, event.ID(r.user), event.Int(r.Number), event.ID(r.Reporter),
		event.Text(r.Reason))
	if r.Reporter != (grid.ID{}) {
		err = tx.Put(senders, from.row())
	}
	return cmp.Or(err, tx.Put(cases, f.row()), tx.Put(reports, r.row()))
}

// countSender returns the reporter's recent reports including r, unless r repeats an open one.
func (r *stored) countSender(tx record.Tx, open caseFile) (from sender, repeated bool, _ error) {
	if r.Reporter == (grid.ID{}) {
		return from, false, nil
	}
	row, err := tx.Get(senders, record.UUID(r.Reporter))
	if err == nil {
		from, err = parseSender(row)
	}
	day := 24 * time.Hour.Microseconds()
	recent := slices.DeleteFunc(from.recent, func(f filed) bool { return f.at+day <= r.Created })
	about := r.digest()
	binary.BigEndian.PutUint64(about[8:], open.last+1)
	if err != nil || slices.ContainsFunc(recent, func(f filed) bool {
		return bytes.Equal(f.about[:8], about[:8]) &&
			binary.BigEndian.Uint64(f.about[8:]) > open.closed
	}) {
		return from, true, err
	}
	if len(recent) >= PerDayMax {
		return from, false, fault.Define(fault.ResourceExhausted, "report.too_many",
			"A player can send %d reports a day.", PerDayMax)
	}
	return sender{r.Reporter, r.Created + day, append(recent, filed{about, r.Created})}, false, nil
}

// digest hashes a report without the surrounding messages, which may change between two attempts.
func (r *stored) digest() grid.ID {
	parts := []string{r.Reason, r.Details, r.Username, r.DisplayName, r.Channel}
	for _, m := range r.Messages {
		if m.Seq == r.Seq {
			parts = append(append(parts, m.Content), m.Earlier...)
		}
	}
	return grid.ClientID(r.user, fmt.Appendf(nil, "%q %d", parts, r.Seq))
}
