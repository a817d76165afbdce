package route

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/fault"
)

// Recorder writes the audit log.
type Recorder interface {
	// Begin stores an entry before its action runs. An error cancels the action.
	Begin(context.Context, audit.Class, audit.Entry) error
	// End records an action with its result.
	End(audit.Class, audit.Entry)
}

// NewEntry returns an audit entry with the current time and a new id.
func NewEntry() audit.Entry {
	now := time.Now().UTC()
	return audit.Entry{ID: audit.NewID(now, rand.Text()[:8]), Time: now}
}

// Target adds a part, such as a user id, to the target of the request's audit entry.
func (c *Call) Target(part string) {
	if len(c.entry.Target) > audit.FieldBytesMax {
		return
	} else if c.entry.Target != "" && part != "" {
		c.entry.Target += "/"
	}
	c.entry.Target += part
}

// detailRunesMax limits each detail, so that a long one leaves room for the others.
const detailRunesMax = 200

// Detail adds a named value to the request's audit entry. The value must not be a secret.
func (c *Call) Detail(name string, value any) {
	text := fmt.Sprintf("%.*s", detailRunesMax, textOf(value))
	isText := reflect.Indirect(reflect.ValueOf(value)).Kind() == reflect.String
	if isText && strings.ContainsAny(text, ` ="`) { // so that it cannot pose as further details
		text = strconv.Quote(text)
	}
	c.entry.Details = strings.TrimSpace(c.entry.Details + " " + name + "=" + text)
}

// textOf returns the JSON of a value, or the text itself if the JSON is a string.
func textOf(value any) (text string) {
	b, _ := json.Marshal(value) // a value that cannot be encoded is left empty
	if json.Unmarshal(b, &text) != nil {
		return string(b)
	}
	return text
}

// describe copies the fields that have an audit tag from a request to the audit entry.
func (c *Call) describe(request reflect.Value) {
	for _, f := range FieldsOf(request.Type()) {
		if v := request.FieldByIndex(f.index); !f.Optional || !v.IsZero() {
			c.describeTagged(f.audit, f.Name, v.Interface())
		}
	}
}

func (c *Call) describeTagged(tag, name string, value any) {
	switch tag {
	case "target":
		c.Target(textOf(value))
	case "detail":
		c.Detail(name, value)
	}
}

// Concerns puts a change into the history of players that its target does not name. Calling
// BeginChange afterwards makes that survive a crash.
func (c *Call) Concerns(users ...grid.ID) { c.players = append(c.players, users...) }

// NoChange begins the details of a request that succeeded without changing anything.
const NoChange = "changed=false"

// Unchanged records that the request has nothing to do, if the condition holds.
func (c *Call) Unchanged(condition bool) {
	if condition {
		c.unchanged = func() bool { return true }
	}
}

// Watch calls read now and after the request. Equal results other than nil mean that the request
// has changed nothing.
func (c *Call) Watch(read func() (any, error)) {
	if before, err := read(); before != nil && err == nil {
		c.unchanged = func() bool {
			after, err := read()
			return err == nil && reflect.DeepEqual(before, after)
		}
	}
}

// IsUnchanged reports whether the request is known to have changed nothing so far.
func (c *Call) IsUnchanged() bool { return c.unchanged != nil && c.unchanged() }

// Refuse marks the request as refused for the audit log, and returns err, which may be nil.
func (c *Call) Refuse(err error) error {
	c.refused = true
	return err
}

// RecordFailure marks the request as failed in the audit log, although its handler returns a reply.
// The error's message is left out, because it may quote the request.
func (c *Call) RecordFailure(e *fault.Error) {
	c.failure = &fault.Error{Code: e.Code, Unknown: e.Unknown, Thrown: true}
}

// BeginChange stores the request's audit entry with an unknown result, so that the change leaves a
// trace even if the node crashes. Only a route that does not set Spec.Changes, because just some of
// its requests are changes, needs to call it. After an error the change must not be made.
func (c *Call) BeginChange() error {
	if !c.begun && c.Observe != nil && c.NotReady == nil {
		c.Observe(c, new(c.entryWith(audit.Unknown)), &c.fields)
	}
	c.audited, c.begun, c.class = true, true, audit.Changes
	if c.Backend {
		c.class = audit.Backend
	}
	return c.Recorder.Begin(c, c.class, c.entryWith(audit.Unknown))
}

// Finish records the outcome of a request that was audited or refused.
func (c *Call) Finish(err error) {
	if !c.audited && !c.refused {
		return
	}
	result := audit.OK
	if err = cmp.Or(err, c.failure); err != nil {
		f := fault.Of(err)
		result, c.entry.Error = audit.Failed, f.Code.String()
		if !f.Thrown { // a script's message may quote its payload
			c.entry.Error += ": " + f.Message
		}
		if f.Unknown {
			result = audit.Unknown
		}
	} else if c.IsUnchanged() {
		c.entry.Details = strings.TrimSpace(NoChange + " " + c.entry.Details)
	}
	if c.refused {
		result = audit.Refused
	}
	if c.refused && !c.begun { // a stored entry is replaced only within its own class
		c.class = audit.Refusals
	}
	if c.Actor.Kind == "" {
		c.class = audit.Anonymous
	}
	c.Recorder.End(c.class, c.entryWith(result))
}

func (c *Call) entryWith(result string) audit.Entry {
	if c.entry.ID == "" {
		fresh := NewEntry()
		c.entry.ID, c.entry.Time = fresh.ID, fresh.Time
	}
	e := c.entry
	e.Actor, e.Role, e.Action, e.Result = c.Actor.String(), string(c.Actor.Role), c.Action, result
	e.Address = c.Request.RemoteAddr
	if host, _, err := net.SplitHostPort(e.Address); err == nil {
		e.Address = host
	}
	e.Truncate()
	if len(c.players) > 0 && c.begun && !c.Backend {
		e.SetPlayers(c.players)
	}
	return e
}
