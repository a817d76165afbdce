package cli

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/pflag"
)

// Direction is how a TimeFlag reads a duration.
type Direction string

// The directions of a TimeFlag.
const (
	FromNow Direction = "from now"
	Ago     Direction = "ago"
)

// TimeFlag adds a flag that takes a time in RFC 3339, or a duration.
func TimeFlag(f *pflag.FlagSet, to *time.Time, name string, d Direction, usage string) {
	forms := fmt.Sprintf("a `time` such as 2027-03-01T04:00:00Z, or 30m for so long %s", d)
	f.Func(name, usage+": "+forms, func(text string) (err error) {
		if span, wrong := time.ParseDuration(text); wrong == nil && span >= 0 {
			if d == Ago {
				span = -span
			}
			*to = time.Now().Add(span).UTC()
		} else if *to, err = time.Parse(time.RFC3339, text); err != nil {
			return errors.New("want " + strings.ReplaceAll(forms, "`", ""))
		}
		return nil
	})
}
