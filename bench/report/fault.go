package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Fault is what a bench did to its servers, and what its clients saw of that until all
// was well again.
type Fault struct {
	At         float64        `json:"at"`     // seconds since the bench began to work
	Sort       string         `json:"sort"`   // "killed"
	Target     string         `json:"target"` // "node 3"
	Operations int64          `json:"operations"`
	NextWrite  float64        `json:"next_write"` // seconds to the next one acked there; -1: none
	AllWrites  float64        `json:"all_writes"` // to one everywhere; -1: never
	Errors     map[string]int `json:"errors"`     // that clients saw, by code
}

func faultRows(fs []Fault) [][]string {
	if len(fs) == 0 {
		return nil
	}
	rows := [][]string{{"at", "what", "sort", "writes", "next write", "everywhere", "errors"}}
	for _, f := range fs {
		rows = append(rows, []string{
			Number(f.At) + " s", f.Target, f.Sort, Number(float64(f.Operations)),
			Number(f.NextWrite) + " s", Number(f.AllWrites) + " s", f.Saw(),
		})
	}
	return rows
}

// Saw says which errors clients saw, and how many; "" is none.
func (f *Fault) Saw() string {
	var all []string
	for _, code := range slices.Sorted(maps.Keys(f.Errors)) {
		all = append(all, fmt.Sprintf("%d %s", f.Errors[code], code))
	}
	return strings.Join(all, ", ")
}
