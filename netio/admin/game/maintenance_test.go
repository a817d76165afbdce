package game

import (
	"reflect"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/maintenance"
)

func TestEditingAClosureKeepsWhatIsOmitted(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	in := func(d time.Duration) int64 { return now.Add(d).UnixMicro() }
	const grace = 10 * time.Second
	type closure = maintenance.Closure
	plan := closure{Starts: in(time.Hour), Ends: in(2 * time.Hour), Grace: time.Minute.Microseconds(),
		Message: "Planned", Testers: []grid.ID{{1}}}
	edited := func(edit func(*closure)) closure {
		c := plan
		edit(&c)
		return c
	}
	closing := edited(func(c *closure) { c.Starts = in(30 * time.Second) })
	closed := edited(func(c *closure) { c.Starts = in(-time.Hour) })
	for name, c := range map[string]struct {
		old  closure
		q    CloseRequest
		want closure
	}{
		"new":      {want: closure{Starts: in(grace), Grace: grace.Microseconds()}},
		"message":  {plan, CloseRequest{Message: new("")}, edited(func(c *closure) { c.Message = "" })},
		"grace":    {plan, CloseRequest{GraceSeconds: new(0)}, edited(func(c *closure) { c.Grace = 0 })},
		"no end":   {plan, CloseRequest{NoEnd: true}, edited(func(c *closure) { c.Ends = 0 })},
		"now":      {plan, CloseRequest{Now: true}, closure{Starts: in(grace), Grace: grace.Microseconds()}},
		"repeated": {closing, CloseRequest{Now: true}, closing},
		"closed":   {closed, CloseRequest{Now: true}, closed},
		"sooner": {closing, CloseRequest{Now: true, GraceSeconds: new(0)},
			edited(func(c *closure) { c.Starts, c.Grace = in(0), 0 })},
		"after its end": {plan, CloseRequest{Starts: now.Add(3 * time.Hour)},
			edited(func(c *closure) { c.Starts, c.Ends = in(3*time.Hour), 0 })},
	} {
		if got, err := c.q.apply(c.old, grace, now); err != nil || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: %+v, %v; want %+v", name, got, err, c.want)
		}
	}
	if _, err := new(CloseRequest).apply(plan, grace, now); err == nil {
		t.Error("a request to close has succeeded, but has left the game open and the plan unchanged")
	}
}
