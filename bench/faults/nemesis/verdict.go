package nemesis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
)

// verdict counts and describes the violations of the cluster's guarantees that a check found.
type verdict struct {
	illegal  int // histories that are not linearizable
	unknown  int // histories whose check timed out
	lost     int // missing acknowledged writes
	doubled  int // writes that were done twice
	leaked   int // messages delivered to non-members
	apart    int // disagreements about a party's leader or members
	bypassed int // times a blocked player reached the blocker
	texts    []string
}

func (v *verdict) add(o verdict) {
	v.illegal += o.illegal
	v.unknown += o.unknown
	v.lost += o.lost
	v.doubled += o.doubled
	v.leaked += o.leaked
	v.apart += o.apart
	v.bypassed += o.bypassed
	v.texts = append(v.texts, o.texts...)
}

// take returns the violations in v, and clears v.
func (v *verdict) take() (found verdict) {
	found, *v = *v, verdict{}
	return found
}

func (v *verdict) bad() bool {
	return v.illegal+v.unknown+v.lost+v.doubled+v.leaked+v.apart+v.bypassed > 0
}

func (v *verdict) say(format string, args ...any) {
	v.texts = append(v.texts, fmt.Sprintf(format, args...))
}

const examplesMax = 8

func examples(texts []string) string {
	if len(texts) == 0 {
		return "none"
	}
	more := ""
	if n := len(texts) - examplesMax; n > 0 {
		more = fmt.Sprintf("; and %d more", n)
	}
	return strings.Join(texts[:min(len(texts), examplesMax)], "; ") + more
}

// compare describes how two sorted session lists differ, or returns "" if they match.
func compare(got, want []grid.SessionID) string {
	var wrong []string
	for _, s := range got {
		if !slices.Contains(want, s) {
			wrong = append(wrong, fmt.Sprintf("stale session %v", s))
		}
	}
	for _, s := range want {
		if !slices.Contains(got, s) {
			wrong = append(wrong, fmt.Sprintf("missing session %v", s))
		}
	}
	if len(wrong) == 0 && len(got) != len(want) {
		wrong = append(wrong, "a duplicate session")
	}
	return strings.Join(wrong, ", ")
}

// count adds n to one of v's counters and describes the violation.
func (v *verdict) count(counter *int, n int, format string, args ...any) {
	*counter += n
	v.say(format, args...)
}

func (v *verdict) lose(format string, args ...any) { v.count(&v.lost, 1, format, args...) }

func (v *verdict) double(format string, args ...any) { v.count(&v.doubled, 1, format, args...) }
