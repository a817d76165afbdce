package cli

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/thronggrid/throng/cmd/internal/config"
)

// Direction is how a TimeFlag reads a duration.
type Direction string

// The directions of a TimeFlag.
const (
	FromNow Direction = "from now"
	Ago     Direction = "ago"
)

// TimeFlag adds a flag that takes a time, a date, or a duration such as 30m or 2d. A date alone
// means midnight in UTC. A time without a zone is local, because the console shows local times.
func TimeFlag(f *pflag.FlagSet, to *time.Time, name string, d Direction, usage string) {
	forms := fmt.Sprintf("a `time` such as 2027-03-01T04:00:00Z, a date, or 30m for so long %s", d)
	f.Var(&timeValue{to: to, direction: d}, name, usage+": "+forms)
}

type timeValue struct {
	to        *time.Time
	direction Direction
	local     bool // the text had no zone, so the local zone was assumed
}

func (v *timeValue) String() string { return "" }
func (v *timeValue) Type() string   { return "time" }

func (v *timeValue) Set(text string) error {
	at, local, err := parseTime(text, v.direction, time.Now())
	if err != nil {
		return err
	}
	*v.to = at.UTC()
	v.local = local
	return nil
}

// parseTime reads the value of a TimeFlag. It reports whether it assumed the time zone of now.
func parseTime(text string, d Direction, now time.Time) (_ time.Time, local bool, _ error) {
	text = strings.TrimSpace(text)
	if text == "now" {
		return now, false, nil
	}
	span, err := config.ParseDuration(strings.TrimSuffix(text, " "+string(d)))
	if err == nil && span >= 0 {
		if d == Ago {
			span = -span
		}
		return now.Add(span), false, nil
	}
	// The second layout is the console's tooltip. Go would take any other zone's name for UTC.
	for _, layout := range []string{time.DateOnly, "Mon, 02 Jan 2006 15:04:05 GMT"} {
		if at, err := time.Parse(layout, text); err == nil {
			return at, false, nil
		}
	}
	text = strings.Replace(strings.ToUpper(text), " ", "T", 1)
	for _, layout := range []string{"2006-01-02T15:04:05", "2006-01-02T15:04"} {
		if at, err := time.ParseInLocation(layout, text, now.Location()); err == nil {
			return at, true, nil
		}
		for _, zone := range []string{"Z07:00", "Z0700", " Z07:00", " Z0700", " UTC", " GMT"} {
			if at, err := time.Parse(layout+zone, text); err == nil {
				return at, false, nil
			}
		}
	}
	return time.Time{}, false, errors.New("want a time such as 2027-03-01T04:00:00Z or " +
		"'2027-03-01 04:00', a date such as 2027-03-01, or 30m or 2d for so long " + string(d))
}
