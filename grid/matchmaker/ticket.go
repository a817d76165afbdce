package matchmaker

import (
	"bytes"
	"cmp"
	"encoding/json"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/query"
	"github.com/thronggrid/throng/grid/pack"
)

// Ticket describes a player or party and the match that it is looking for.
//
//codec:generate request read=.read
type Ticket struct {
	ID grid.ID `codec:"id"` // a random id chosen by the client
	// Query must match every other ticket in the match, unless the server's matching is one-sided.
	// It refers to their properties as "properties.NAME"; see package query. An empty query matches
	// all tickets.
	Query string `codec:"view"`
	// Properties is an optional JSON object of strings and numbers.
	Properties string `codec:"view" sdk:"json"`
	// Min and Max limit the total number of players in the match, from 2 to CountMax.
	Min int `codec:"count" nakama:"min_count"`
	Max int `codec:"count" nakama:"max_count"`
	// If Multiple is set, the player count, Min and Max must be multiples of it.
	Multiple int `codec:"count"`
	// Patience is how long the ticket waits for Max players before it accepts fewer. Zero means
	// PatienceDefault.
	Patience time.Duration `codec:"wait"`
	// Wider lists the queries that replace Query over time, ordered by After.
	Wider []Stage `codec:"stages"`
}

// Stage is a replacement query for a ticket. It takes effect once the ticket has waited for the
// duration After.
type Stage struct {
	After time.Duration `codec:"wait"`
	Query string
}

const ticketFields = 8

// appendWait encodes a number of milliseconds. It is rounded up, because a patience of zero means
// the default.
//
//protocol:wire number
func appendWait(b []byte, d time.Duration) []byte {
	if d%time.Millisecond > 0 {
		return pack.AppendInt(b, d.Milliseconds()+1)
	}
	return pack.AppendInt(b, d.Milliseconds())
}

func readCount(in *pack.Cursor) int { return int(max(-1, min(in.Int(), math.MaxInt32))) }

func readWait(in *pack.Cursor) time.Duration {
	return time.Duration(readCount(in)) * time.Millisecond
}

func invalid(format string, args ...any) error {
	return fault.New(fault.InvalidArgument, format, args...)
}

// readStages decodes a ticket's wider queries, which alias the input.
func readStages(in *pack.Cursor) (all []Stage, _ error) {
	n := in.Array()
	if n > StagesMax {
		return nil, fault.OverLimit("a ticket with %d wider queries: use up to %d", n, StagesMax)
	}
	for range n {
		more := in.Fields(2)
		all = append(all, Stage{readWait(in), pack.View(in.String())})
		_ = in.End(more) // any error is returned by in.Err below
	}
	return all, in.Err()
}

// validate checks a decoded ticket, but does not parse its queries or properties.
func (t *Ticket) validate() error { return cmp.Or(t.checkCounts(), t.checkSizes(), t.checkTimes()) }

// copyStrings copies a decoded ticket's strings, so that they no longer alias the input.
func (t *Ticket) copyStrings() {
	var all strings.Builder
	all.Grow(t.bytes())
	own := func(text *string) {
		all.WriteString(*text)
		*text = all.String()[all.Len()-len(*text):]
	}
	own(&t.Query)
	own(&t.Properties)
	for i := range t.Wider {
		own(&t.Wider[i].Query)
	}
}

func (t *Ticket) checkCounts() error {
	switch step := max(t.Multiple, 1); {
	case t.Min < 2 || t.Max < t.Min || t.Max > CountMax:
		return fault.InvalidOrOver(t.Max > CountMax,
			"a match of %d to %d players: use 2 to %d, the least count first",
			t.Min, t.Max, CountMax)
	case t.Multiple < 0 || t.Min%step != 0 || t.Max%step != 0:
		return invalid("a multiple of %d: it must divide %d and %d", t.Multiple, t.Min, t.Max)
	}
	return nil
}

func (t *Ticket) checkSizes() error {
	players := min(max(t.Max, 1), CountMax)
	if most := PushedBytesMax / (players * players); len(t.Properties) > most {
		return fault.OverLimit("properties of %d bytes: use up to %d for a match of %d",
			len(t.Properties), most, t.Max)
	}
	if queries := t.bytes() - len(t.Properties); queries > QueriesBytesMax {
		return fault.OverLimit(
			"queries of %d bytes together: use up to %d", queries, QueriesBytesMax)
	}
	return nil
}

func (t *Ticket) checkTimes() error {
	if t.Patience < 0 || t.Patience > WaitMax {
		return invalid("a patience of %v: use up to %v", t.Patience, WaitMax)
	}
	var last time.Duration
	for _, s := range t.Wider {
		if s.After <= last || s.After > WaitMax {
			return invalid("a wider query after %v: each comes later than the last, within %v",
				s.After, WaitMax)
		}
		last = s.After
	}
	return nil
}

// bytes returns the total size of the ticket's queries and properties.
func (t *Ticket) bytes() int {
	n := len(t.Query) + len(t.Properties)
	for _, s := range t.Wider {
		n += len(s.Query)
	}
	return n
}

// queryAt returns the ticket's original query for stage 0, and a query from t.Wider for later
// stages.
func (t *Ticket) queryAt(stage int) string {
	if stage == 0 {
		return t.Query
	}
	return t.Wider[stage-1].Query
}

// checkTexts validates the queries and properties. It must not run in Apply, because replicas on
// different releases may have different parsers.
func (t *Ticket) checkTexts() error {
	for stage := range 1 + len(t.Wider) {
		steps, err := query.Check(t.queryAt(stage))
		if err != nil {
			return err
		}
		if steps > QueryStepsMax {
			return fault.OverLimit("query is too complex (%d steps, including wildcards and "+
				"regexps); use up to %d", steps, QueryStepsMax)
		}
	}
	return checkProperties(t.Properties)
}

// checkOperators applies query.CheckOperators to all queries of the ticket.
func (t *Ticket) checkOperators(c *grid.Caller) error {
	for stage := range 1 + len(t.Wider) {
		if err := query.CheckOperators(c, t.queryAt(stage)); err != nil {
			return err
		}
	}
	return nil
}

// checkProperties validates a ticket's properties. It runs on an event loop for every ticket, so it
// does not allocate for typical input.
func checkProperties(text string) error {
	n, fits := 0, true
	if text == "" || jsonscan.Plain(text, func(_, value string) {
		n++
		// A plain number with fewer than 300 digits always fits in a float64.
		fits = fits && n <= PropertiesMax && (value[0] == '"' || len(value) < 300)
	}) && fits {
		return nil
	}
	b := bytes.TrimLeft([]byte(text), " \t\r\n")
	if !grid.IsObject(b) {
		return invalid("properties must be a JSON object, got %.64q", text)
	}
	n = 0
	for name, rest := jsonscan.Next(b[1:]); name != nil; name, rest = jsonscan.Next(rest) {
		var value []byte
		if value, rest = jsonscan.Next(rest); value[0] != '"' {
			if _, err := strconv.ParseFloat(string(value), 64); err != nil {
				return invalid("properties must be strings or numbers, got %.64q", text)
			}
		}
		n++
	}
	if n > PropertiesMax {
		return fault.OverLimit("too many properties (%d); use up to %d", n, PropertiesMax)
	}
	return nil
}

// Properties parses a ticket's properties. Each value is a string or a float64.
func Properties(text string) (all map[string]any, err error) {
	if err = checkProperties(text); err == nil && text != "" {
		err = json.Unmarshal([]byte(text), &all)
	}
	return all, err
}
