package game

import (
	"encoding/base64"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/retention"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes that remove old chat and idle guests.
var (
	GetRetention = route.New(route.Spec{Name: "retention.get", Pattern: "GET /admin/retention",
		Doc: "Show how long chat and guests are kept", Scope: route.ClusterRead}, getRetention)
	PreviewRetention = route.New(route.Spec{Name: "retention.preview",
		Pattern: "GET /admin/retention/preview", Doc: "Count what retention rules would remove",
		Scope: route.RetentionWrite, Slow: true}, previewRetention)
	SetRetention = route.New(route.Spec{Name: "retention.set",
		Pattern: "POST /admin/retention/set", Doc: "Set how long chat and guests are kept",
		Scope: route.RetentionWrite, Changes: true}, setRetention)

	retentionRoutes = route.List(GetRetention, PreviewRetention, SetRetention)
)

// RetentionCounts holds how much was removed, or would be.
type RetentionCounts struct {
	Messages int64 `json:"messages,string"`
	Guests   int64 `json:"guests,string"`
}

// Retention describes the rules, and the running or latest pass that applies them.
type Retention struct {
	State     string          `json:"state"`      // "off", "on", "running" or "paused"
	ChatDays  int             `json:"chat_days"`  // 0 keeps all messages
	GuestDays int             `json:"guest_days"` // 0 keeps all guests
	Started   time.Time       `json:"started,omitzero"`
	Finished  time.Time       `json:"finished,omitzero"`
	Removed   RetentionCounts `json:"removed"`
	// Cause and Remedy explain a pause.
	Cause  string `json:"cause,omitempty"`
	Remedy string `json:"remedy,omitempty"`
	// IdleSince is when a restore or the end of a pause last made every guest count as seen.
	IdleSince time.Time `json:"idle_since,omitzero"`
}

func retentionOf(c *route.Call) retention.Client { return route.Service[retention.Client](c) }

// nodeTime returns the time by which the rules are applied, in Unix microseconds.
func nodeTime(c *route.Call) int64 { return route.Service[clock.Clock](c).Micros() }

func getRetention(c *route.Call, _ *route.Empty) (Retention, error) {
	s, err := retentionOf(c).Get(c)
	r := Retention{State: "on", ChatDays: int(s.Rules.ChatDays), GuestDays: int(s.Rules.GuestDays),
		Started: timeOf(s.Pass.Started), Finished: timeOf(s.Pass.Finished),
		Removed: RetentionCounts(s.Pass.Removed), IdleSince: timeOf(s.IdleSince)}
	switch {
	case s.Rules == retention.Rules{}:
		r.State = "off"
	case s.Paused(nodeTime(c)):
		r.State = "paused"
		r.Cause = s.Cause()
		r.Remedy = retentionOf(c).Remedy(&s)
	case s.Pass.Started != 0 && s.Pass.Finished == 0:
		r.State = "running"
	}
	return r, err
}

// RetentionRequest gives the days for which things are kept. With 0, they are kept forever. A
// missing field keeps its stored value.
type RetentionRequest struct {
	ChatDays  *int `json:"chat_days,omitempty" audit:"detail"`
	GuestDays *int `json:"guest_days,omitempty" audit:"detail"`
}

func (q *RetentionRequest) rules(c *route.Call) (retention.Rules, error) {
	s, err := retentionOf(c).Get(c)
	if err != nil {
		return s.Rules, err
	}
	if q.ChatDays != nil {
		s.Rules.ChatDays = int64(*q.ChatDays)
	}
	if q.GuestDays != nil {
		s.Rules.GuestDays = int64(*q.GuestDays)
	}
	return s.Rules, s.Rules.Check()
}

func setRetention(c *route.Call, q *RetentionRequest) (Retention, error) {
	rules, err := q.rules(c)
	if err != nil {
		return Retention{}, err
	}
	if err := retentionOf(c).Set(c, rules, nodeTime(c)); err != nil {
		return Retention{}, err
	}
	return getRetention(c, nil)
}

// RetentionPreviewRequest asks for one page of a preview.
type RetentionPreviewRequest struct {
	RetentionRequest
	Cursor string `json:"cursor,omitempty"` // from the previous reply
}

// RetentionPreview holds the counts of one page. Add up the pages until the cursor is empty.
type RetentionPreview struct {
	RetentionCounts
	Cursor string `json:"cursor,omitempty"`
}

func previewRetention(c *route.Call, q *RetentionPreviewRequest) (RetentionPreview, error) {
	rules, err := q.rules(c)
	if err != nil {
		return RetentionPreview{}, err
	}
	cursor, err := base64.RawURLEncoding.DecodeString(q.Cursor)
	if err != nil {
		return RetentionPreview{}, grid.ErrCursor
	}
	found, next, err := retentionOf(c).Preview(c, c.Records, rules, nodeTime(c), cursor)
	return RetentionPreview{RetentionCounts(found), base64.RawURLEncoding.EncodeToString(next)}, err
}
